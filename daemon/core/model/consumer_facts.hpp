#pragma once
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "daemon/core/model/request_times.hpp"

/// Facts about logs and their consumers (see facts.hpp).
namespace qw {

struct Tuning;

enum class ConsumerState : std::uint8_t {
  unknown,
  stable,
  rebalancing,
  empty,  ///< it has commits and no member
  dead,   ///< its coordinator no longer knows it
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
  bool operator==(const PartitionOwner&) const = default;
};

struct GroupTopic {
  std::string topic;
  std::vector<Commit> commits;                    ///< by partition, each once
  std::vector<std::int32_t> assigned;             ///< partitions that are assigned to a live member; sorted
  std::optional<bool> subscribed = std::nullopt;  ///< a live member subscribes to the topic; unset if unknown
  std::vector<PartitionOwner> owners = {};        ///< empty if the system does not report them
};

/// One consumer group, as its coordinator reports it. A group whose commits could not be read is absent, and
/// its coordinator is in `unanswered`.
struct ConsumerGroup {
  std::string name;
  RequestTimes asked;       ///< of the commits, which are read before the end offsets (truth rule 6)
  std::string coordinator;  ///< the member that answered
  ConsumerState state = ConsumerState::unknown;
  std::optional<std::uint32_t> members;  ///< live members; unset if unknown
  bool reads_on = false;                 ///< its members keep reading during a rebalance
  /// Changes with each rebalance. Unset if unknown.
  std::optional<std::uint64_t> generation;
  std::vector<GroupTopic> topics;
};

/// One partition (or queue), as its leader reports it.
struct PartitionLog {
  std::int32_t partition = 0;
  bool leaderless = false;
  std::optional<std::uint64_t> end;         ///< high watermark; unset if its leader did not respond
  std::optional<std::uint64_t> stable_end;  ///< the limit for read_committed consumers; unset if not queried
  std::optional<std::uint64_t> start;       ///< the oldest retained offset at the last query
  RequestTimes asked_end;
};

struct TopicLog {
  std::string topic;
  /// Changes when the topic is deleted and created again. Empty if the system has no topic IDs.
  std::string identity;
  std::optional<Nanoseconds> retention;  ///< unset if unlimited or unknown
  std::optional<std::uint64_t> retention_bytes =
      std::nullopt;        ///< per partition; unset if unlimited or unknown
  bool compacted = false;  ///< some offsets have no message
  bool deletes = true;  ///< retention deletes the oldest messages; false if only compaction removes messages
  /// Producers set the timestamps, so a message may arrive long after its timestamp. Unset if unknown.
  std::optional<bool> producers_stamp = std::nullopt;
  /// Some offsets may be transaction markers or aborted messages. False if the cluster has never had any.
  bool may_have_transactions = true;
  std::vector<PartitionLog> partitions;  ///< by partition, each once
};

/// The offsets of a topic, summed over its partitions. A sum is unset if any partition is unknown.
struct TopicSize {
  std::string topic;
  std::optional<std::uint64_t> produced;  ///< the end offsets
  std::optional<std::uint64_t> retained;  ///< those of them that retention has not deleted
};

/// A query for the first message at or after `at`. Probes that do not support it ignore it.
struct OffsetQuestion {
  std::string topic;
  std::int32_t partition = 0;
  WallTime at;  ///< on the clock that stamps the messages
};

/// The result of an OffsetQuestion. It is exact for the log at the time of the request.
struct OffsetAt {
  OffsetQuestion question;
  RequestTimes asked;
  WallTime asked_wall;                  ///< the daemon's clock when the request was sent
  std::optional<std::uint64_t> offset;  ///< unset if no message is that recent
  std::optional<WallTime> timestamp;    ///< of that message
};

/// A query for the first message at or after `from` that a read_committed consumer receives. Transaction
/// markers and aborted messages have offsets but are not delivered. Probes that do not support it ignore it.
struct ReadQuestion {
  std::string topic;
  std::int32_t partition = 0;
  std::uint64_t from = 0;
  bool operator==(const ReadQuestion&) const = default;
};

/// The result of a ReadQuestion.
struct FirstReadable {
  ReadQuestion question;
  RequestTimes asked;
  std::optional<std::uint64_t> offset;  ///< unset if there is no message before `until`
  std::uint64_t until = 0;              ///< the offset after the last one that was read
};

/// The configured level of detail of the consumer series.
struct ConsumerDetail {
  std::uint32_t worst_partitions = 3;   ///< per group and topic, in addition to unhealthy partitions
  std::uint32_t series_limit = 20'000;  ///< of groups, topics and partitions; the rest is only counted
  Nanoseconds window = std::chrono::minutes(1);  ///< over which a consumer is evaluated
  /// Also export the series under the names of Kafka Lag Exporter.
  bool kafka_lag_exporter_names = false;
  /// Overrides by consumer pattern. Set by probes::Target, not by probes, and not recorded.
  std::shared_ptr<const Tuning> tuning = nullptr;
};

}  // namespace qw
