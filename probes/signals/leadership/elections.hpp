#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "probes/signals/common/succession.hpp"
#include "probes/signals/leadership/roster.hpp"

namespace qw::signals {

/// Counts elections from the epochs that the system counts itself, so that none between two looks is lost,
/// and tells from what was seen in between why each was held. Counting starts with the first epoch that is
/// seen to have a leader.
class Elections {
 public:
  void begin();
  /// `member` has just said what it says.
  void hear(Member& member);
  void miss(const Member& member);
  void observe(const MemberProcess& process);
  /// Counts what this round came to.
  void count(Roster& roster, const Traits& traits, SteadyTime now);

  const ElectionTally& tally() const { return tally_; }
  /// Why the latest election was held, as a sentence. Empty if that is unknown, and after 15 minutes.
  const std::string& reason() const { return reason_; }
  std::uint64_t regressions() const { return regressions_; }
  /// The newest epoch that is known to have had a leader, in the lineage that most members spoke of in this
  /// round.
  std::optional<std::uint64_t> newest_epoch() const;

 private:
  /// The succession within one lineage.
  struct Line {
    std::string lineage;
    std::uint64_t epoch = 0;            ///< the newest that had a leader
    std::string holder;                 ///< who leads in it
    std::optional<SteadyTime> claimed;  ///< when the holder was last asked and said so at once
    unsigned heard = 0;                 ///< claims of this lineage in this round
    bool fresh = true;         ///< not counted from yet: the newest epoch of its first round is the base
    bool unexplained = false;  ///< the epoch has risen, and no other leader has been named in it
  };
  /// An epoch with a leader that was not known before this round.
  struct Found {
    std::string lineage;
    std::uint64_t epoch;
    std::string holder;
  };
  /// A sole leader where nobody counts epochs.
  struct Sole {
    std::string holder;
    Tenure tenure;
    std::optional<SteadyTime> claimed;
    SteadyTime last_seen = {};   ///< when the holder was last probed in this tenure
    bool has_restarted = false;  ///< its process has started since then
  };
  /// A change of leader that is to be explained.
  struct Change {
    std::string_view from, to;
    std::optional<std::uint64_t> epoch;
    std::optional<SteadyTime> claimed;  ///< of the old leader, in an earlier round
    std::uint64_t rise = 1;
  };
  /// What was seen since the last round in which all was quiet.
  struct Evidence {
    bool handing_over = false;    ///< a leader said that it was told to pass on
    bool lost_leader = false;     ///< the old leader did not answer
    bool left_alone = false;      ///< nor had anybody taken its place by then
    bool lost_member = false;     ///< another member that could lead stopped answering
    bool without_leader = false;  ///< a member that had a leader has none, or stands for election
    Evidence operator|(const Evidence& other) const;
  };
  struct SlowSync {
    std::string member;
    Nanoseconds duration;
    SteadyTime at;
  };

  void watch_regression(Member& member, std::uint64_t epoch);
  void watch_line(const Member& member, std::uint64_t epoch);
  void note_evidence(const Member& member);
  bool is_holder(const std::string& member) const;

  unsigned count_epochs(Line& line, const Roster& roster, const Traits& traits, SteadyTime now);
  unsigned count_tenures(const Roster& roster, const Traits& traits, SteadyTime now);
  ElectionCause explain(const Change& change, const Roster& roster, const Traits& traits) const;
  void record(const Change& change, ElectionCause cause, unsigned elected, SteadyTime now);
  void update_reason(const Traits& traits, SteadyTime now);
  bool is_quiet(const Roster& roster) const;

  std::vector<Line> lines_;
  std::vector<Found> found_;
  std::optional<Sole> sole_;
  Evidence seen_;    ///< since the last quiet round
  Evidence before_;  ///< in that round
  ElectionTally tally_;
  std::string reason_;
  SteadyTime elected_at_;
  bool awaits_disk_ = false;           ///< a slow sync may still explain the latest election
  std::optional<SlowSync> slow_sync_;  ///< the slowest recent one
  std::uint64_t regressions_ = 0;
};

}  // namespace qw::signals
