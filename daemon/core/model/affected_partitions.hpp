#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "daemon/core/model/consumer_facts.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/round.hpp"

namespace qw {

/// Some partitions of a group on a topic, and the consumer instances that own them. Empty for a queue.
struct AffectedPartitions {
  std::size_t total = 0;          ///< including those that are not affected
  std::vector<std::int32_t> ids;  ///< sorted
  /// Each owner has only its affected partitions. Ordered by the first of them.
  std::vector<PartitionOwner> owners;
};

AffectedPartitions select_partitions(const Round& round, const ConsumerRow& row,
                                     const std::function<bool(const PartitionLag&)>& is_affected);
/// The partitions that have the consumer's status. None if that status is ok or parked.
AffectedPartitions partitions_with_status(const Round& round, const ConsumerRow& row);
/// The partitions whose lag exceeds `threshold` seconds.
AffectedPartitions partitions_beyond(const Round& round, const ConsumerRow& row, double threshold);

/// The highest lag threshold that the consumer is past, in seconds.
std::optional<double> exceeded_threshold(const Round& round, const ConsumerRow& row);
/// The partitions that have the consumer's status, or else those that are past exceeded_threshold().
AffectedPartitions affected_partitions(const Round& round, const ConsumerRow& row);

/// "2 of 50 partitions (17, 42)", "all 6 partitions" or "the only partition". Empty if none is affected.
std::string name_partitions(const AffectedPartitions& affected);
/// "partitions 0, 2 owned by billing-1 on 10.0.0.7", shortened if there are many. Empty without owners.
std::string describe_owners(std::span<const PartitionOwner> owners);

}  // namespace qw
