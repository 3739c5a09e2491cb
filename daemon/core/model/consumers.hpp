#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/metric.hpp"
#include "daemon/core/model/queue_facts.hpp"

namespace qw {

/// How a consumer group fares with a topic. The worst first: of several partitions, the worst one counts.
enum class ConsumerStatus : std::uint8_t {
  truncated,     ///< it has committed beyond the end of the log: the log has lost messages
  lossy,         ///< messages were deleted before it read them
  stopped,       ///< messages wait and nobody is there to read them
  forgotten,     ///< messages waited, and the system knows no more how far it had read
  poison,        ///< a message of a queue is handed out again and again
  failing,       ///< consumers of a queue drop messages, or move most of them to an error queue
  stalled,       ///< messages wait, members are there, and nothing is committed
  unattended,    ///< a queue has a backlog and no consumer, and may not need one
  abandoned,     ///< consumers make progress, but an old message stays unacknowledged
  blocked,       ///< the backlog is behind an open transaction
  rebalancing,   ///< the members are sharing out the partitions again
  rewound,       ///< it went back to earlier messages
  slow,          ///< messages are produced faster than they are consumed
  leaderless,    ///< the partition has no leader, or the queue is down
  unknown,       ///< it could not be asked, or was not seen for long enough
  uncommitted,   ///< the group has never committed an offset
  recreated,     ///< the topic was deleted and made again a moment ago; else all is well
  unsubscribed,  ///< it has members, and none of them wants to read the topic
  parked,        ///< a queue has no consumers on purpose
  ok,
};
inline constexpr std::size_t kConsumerStatuses = 20;

/// Whether a consumer of a log can never have this status.
constexpr bool is_only_for_queues(ConsumerStatus status) {
  using enum ConsumerStatus;
  return status == poison || status == failing || status == unattended || status == abandoned ||
         status == parked;
}

/// "stalled", as in the label `status`.
std::string_view name(ConsumerStatus status);
std::optional<ConsumerStatus> consumer_status(std::string_view name);

/// As in the key `purpose` of the configuration.
std::string_view purpose_name(QueueUse use);

/// A group and a topic, as the samples of one round tell it.
struct ConsumerRow {
  std::string group, topic;
  ConsumerStatus status = ConsumerStatus::unknown;
  std::optional<double> messages, seconds, error_seconds;
  std::optional<double> blocked, lost, beyond_end, unknown_partitions, members, catch_up_seconds,
      retention_seconds;
  bool queue = false;  ///< it has no offsets
  std::optional<double> unacknowledged;
  std::optional<double> dropped = std::nullopt;
  std::string purpose = {};  ///< of a queue, as in the configuration; empty for a log
  bool purpose_inferred = false;
  /// Both are 0 unless the status applies to only some partitions.
  std::size_t partitions = 0, affected_partitions = 0;
};

/// "billing on orders"; a queue's name alone where there is no group.
std::string name_consumer(std::string_view group, std::string_view topic);

/// All of them, the worst first.
std::vector<ConsumerRow> consumers_of(std::span<const Sample> samples);

/// Why it is so, in words for a person on call: "the group has no members, and 8705 messages wait".
std::string describe(const ConsumerRow& row);

}  // namespace qw
