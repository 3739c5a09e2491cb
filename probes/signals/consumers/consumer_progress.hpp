#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "daemon/core/model/consumer_activity.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/facts.hpp"
#include "probes/signals/common/rhythm.hpp"
#include "probes/signals/consumers/commit_waits.hpp"
#include "probes/signals/consumers/offset_search.hpp"
#include "probes/signals/consumers/partition_logs.hpp"
#include "probes/signals/consumers/rebalances.hpp"

namespace qw::signals {

/// How far one group has come in one partition. There are very many of them: fields are packed.
struct Place {
  std::int32_t partition = 0;
  ConsumerStatus status = ConsumerStatus::unknown;
  DatedBy dated_by = DatedBy::at_least;
  std::uint8_t looks = 0, frozen_looks = 0, growing_looks = 0;
  bool has_commit : 1 = false;
  bool assigned : 1 = false;
  bool dated : 1 = false;      ///< the three instants below are those of the oldest unread message
  bool lag_known : 1 = false;  ///< in this round
  bool shown : 1 = false;      ///< it is to have series of its own
  bool exported : 1 = false;   ///< it had them in the round before
  bool rewound : 1 = false, lost : 1 = false;  ///< `event` says when
  bool fed : 1 = false;                        ///< more came while it stood still
  Rhythm rhythm = {};
  /// What was committed. Where nothing was, but a member has the partition: where the log ended when we first
  /// saw that, as what came since waits in any case.
  std::uint64_t committed = 0;
  std::uint64_t lag = 0;            ///< messages; where it is not known, at least
  std::uint64_t oldest_unread = 0;  ///< which message is dated
  std::uint64_t lost_until = 0;     ///< lost messages are counted up to here
  SteadyTime moved{};               ///< the commit moved, or it began to be behind
  SteadyTime frozen_until{};        ///< last look that found it where it was
  SteadyTime event{};
  SteadyTime shown_since{};                           ///< it last deserved to be shown
  std::uint32_t lag_before = 0, lag_long_before = 0;  ///< half a window ago, up to a window ago
  SteadyTime earliest{}, latest{}, about{};
  SteadyTime stamped{};  ///< of that message too, where stamps may be older than messages are here; else zero

  /// The first message that it has not read and that is still there.
  std::uint64_t position(const PartitionState& log) const { return log.first_message(committed); }
  /// Takes up where the log ends, and what of it is no message. `log` may be null.
  void measure(const PartitionState* log, std::uint32_t round);
};

/// One group on one topic.
struct Consumer {
  std::string topic;
  TopicState* log = nullptr;       ///< of this round; null: not told
  std::vector<Place> places = {};  ///< by partition
  std::uint32_t round = 0;         ///< the last one that it was told in
  ConsumerStatus status = ConsumerStatus::unknown;
  std::uint64_t lost = 0;
  std::uint64_t unread = 0;                 ///< messages that waited in vain when it was last judged
  SteadyTime forgotten{};                   ///< since when its place is not known any more
  SteadyTime made_again{};                  ///< when the topic was, as far as it has been taken into account
  bool unsubscribed = false;                ///< the group has members, and none wants to read the topic
  bool exported = false;                    ///< it had series in the round before
  std::uint32_t held = 0, held_before = 0;  ///< statuses of this hour and of the one before, by bit
  // What is usual between commits.
  Nanoseconds longest_gap{};
  Nanoseconds allowed_pause{};  ///< the longest that the rhythm of any partition allows
  std::uint16_t moves = 0;
  CommitWaits waits = {};      ///< of somebody who is no member
  bool has_committed = false;  ///< since `activity` was last updated
  std::uint64_t backlog = 0;   ///< of all partitions at that time
  std::optional<ConsumerActivity> activity = std::nullopt;
  // Sums over all partitions, half a window ago and up to a window ago.
  struct Sums {
    SteadyTime at{};
    std::uint64_t committed = 0, end = 0;
    std::size_t places = 0;
    bool operator==(const Sums&) const = default;
  };
  Sums now{}, before{}, long_before{};

  bool is_forgotten() const { return forgotten != SteadyTime{}; }
  Nanoseconds usual_gap() const;
  void learn_gap(Nanoseconds gap, bool in_trouble);
  /// The sums of half a window ago at least, for rates; null: they cannot be compared with those of now.
  const Sums* base() const;
};

struct Group {
  std::string name;
  std::vector<Consumer> consumers;
  Rebalances rebalances;
  ConsumerState state = ConsumerState::unknown;
  std::optional<std::uint32_t> members;
  bool assignment_known = false;
  bool commits_without_members = false;
  bool never_joined = false;    ///< nobody was ever a member: no state is told then
  bool had_no_members = false;  ///< in the look before
  bool reads_on = false;        ///< while it rebalances
  bool commits = false;         ///< it has been seen to, on any topic
  SteadyTime appeared{};        ///< under our eyes; zero: it was there before us
  // Of somebody who is no member.
  SteadyTime committed{};     ///< when it was last seen to, on any topic
  CommitWaits between = {};   ///< from one such commit to the next
  Nanoseconds usual_pause{};  ///< between two of them
  std::uint32_t round = 0;
  std::uint32_t missing_rounds = 0;  ///< since `round`, in which no request failed
  RequestTimes asked;
  Nanoseconds interval{};  ///< between the last two looks

  bool has_no_members() const {
    return state == ConsumerState::empty || state == ConsumerState::dead || members == 0U;
  }
  bool members_known() const { return has_no_members() || members.has_value(); }
  /// How rarely it commits. Who has never joined was there before us, perhaps, and commits at its next
  /// checkpoint.
  bool pace_known() const { return !never_joined || !between.empty(); }
  SteadyTime looked() const { return asked.sent + (asked.received - asked.sent) / 2; }
};

/// Takes up what the coordinator told of a group, against the logs of the same round.
void follow(Group& group, const ConsumerGroup& told, PartitionLogs& logs, std::uint32_t round,
            const ConsumerDetail& detail);

/// The coordinator does not know the group any more. Returns whether there is still something to say of it.
bool forget(Group& group, SteadyTime now);

}  // namespace qw::signals
