#pragma once
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "daemon/model/request_times.hpp"

/// Facts about logs and those who read them. facts.hpp says what a fact is.
namespace qw {

struct Tuning;

enum class ConsumerState : std::uint8_t {
  unknown,
  stable,
  rebalancing,
  empty,  ///< it has commits and no member
  dead,   ///< its coordinator knows it no more
};

/// How far a consumer group has committed in one partition or queue.
struct Commit {
  std::int32_t partition = 0;
  std::uint64_t committed = 0;  ///< the next message that it will read
};

/// A live member of a consumer group and its partitions in one topic.
struct PartitionOwner {
  std::string client_id;
  std::string host;
  std::vector<std::int32_t> partitions;  ///< sorted
};

struct GroupTopic {
  std::string topic;
  std::vector<Commit> commits;         ///< by partition, each once
  std::vector<std::int32_t> assigned;  ///< partitions that a living member has; sorted
  std::optional<bool> subscribed =
      std::nullopt;                         ///< a living member wants to read the topic; nothing: not told
  std::vector<PartitionOwner> owners = {};  ///< empty if the system does not report them
};

/// One consumer group, as its coordinator tells it. What the coordinator did not tell is not here: a group
/// whose commits could not be read is absent, and `unanswered` names the member that should have told them.
struct ConsumerGroup {
  std::string name;
  RequestTimes asked;       ///< the commits; always before the ends of `TopicLog` (truth rule 6)
  std::string coordinator;  ///< the member that answered
  ConsumerState state = ConsumerState::unknown;
  std::optional<std::uint32_t> members;  ///< living ones; nothing: not told
  bool reads_on = false;                 ///< its members go on reading while it rebalances
  /// Of the members and what is assigned to them: another value means that a rebalance has passed. Nothing:
  /// not told.
  std::optional<std::uint64_t> generation;
  std::vector<GroupTopic> topics;
};

/// One partition (or queue), as its leader tells it.
struct PartitionLog {
  std::int32_t partition = 0;
  bool leaderless = false;
  std::optional<std::uint64_t> end;  ///< high watermark; nothing: its leader did not answer
  std::optional<std::uint64_t>
      stable_end;                      ///< what readers of committed messages can reach; nothing: not asked
  std::optional<std::uint64_t> start;  ///< the first message that is still there, when last asked
  RequestTimes asked_end;
};

struct TopicLog {
  std::string topic;
  /// Another one means that the topic was deleted and made again. Empty: the system has none.
  std::string identity;
  std::optional<Nanoseconds> retention;  ///< nothing: unlimited or not told
  std::optional<std::uint64_t> retention_bytes =
      std::nullopt;        ///< of a partition; nothing: unlimited or not told
  bool compacted = false;  ///< offsets are not messages: some are gone
  bool deletes =
      true;  ///< retention deletes from the start; false: compaction is all that takes messages away
  /// Producers stamp the messages, so that one may have come long after its stamp; nothing: not told.
  std::optional<bool> producers_stamp = std::nullopt;
  std::vector<PartitionLog> partitions;  ///< by partition, each once
};

/// "Which is the first message at or after `at`?" (probes that cannot answer leave it unanswered).
struct OffsetQuestion {
  std::string topic;
  std::int32_t partition = 0;
  WallTime at;  ///< on the clock that stamps the messages
};

/// The answer. It is exact for the log as it was when it was asked.
struct OffsetAt {
  OffsetQuestion question;
  RequestTimes asked;
  WallTime asked_wall;                  ///< our own clock when the question went out
  std::optional<std::uint64_t> offset;  ///< nothing: there is no message that young
  std::optional<WallTime> timestamp;    ///< of that message
};

/// "Which is the first message at or after `from` that a reader of committed messages gets?" Marks of
/// transactions and what was aborted are offsets and no messages (probes that cannot answer leave it
/// unanswered).
struct ReadQuestion {
  std::string topic;
  std::int32_t partition = 0;
  std::uint64_t from = 0;
  bool operator==(const ReadQuestion&) const = default;
};

/// The answer. It was read as far as `until`.
struct FirstReadable {
  ReadQuestion question;
  RequestTimes asked;
  std::optional<std::uint64_t> offset;  ///< nothing: there is none before `until`
  std::uint64_t until = 0;              ///< the offset after the last one that was read
};

/// How much of the consumers is exported; from the target's configuration.
struct ConsumerDetail {
  std::uint32_t worst_partitions = 3;   ///< single partitions of a group and topic, besides those in trouble
  std::uint32_t series_limit = 20'000;  ///< for groups and partitions together; the rest is counted
  Nanoseconds window = std::chrono::minutes(1);  ///< over which a consumer is judged
  /// The names that kafka-lag-exporter gave its series, besides ours.
  bool kafka_lag_exporter_names = false;
  /// Overrides by consumer pattern. Set by probes::Target, not by probes, and not recorded.
  std::shared_ptr<const Tuning> tuning = nullptr;
};

}  // namespace qw
