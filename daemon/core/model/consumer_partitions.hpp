#pragma once
#include <cstdint>
#include <limits>
#include <memory>
#include <vector>

namespace qw {

enum class ConsumerStatus : std::uint8_t;  // consumers.hpp
struct PartitionOwner;                     // consumer_facts.hpp

/// A partition that has a backlog, or a status other than ok.
struct PartitionLag {
  std::int32_t partition = 0;
  ConsumerStatus status{};
  float seconds = 0;  ///< a lower bound if the lag is not known exactly
  float retention_seconds = std::numeric_limits<float>::infinity();  ///< until it may lose a message
};

/// The partitions of a group on a topic. Unlike the series, they are not limited by `worst_partitions`.
struct ConsumerPartitions {
  std::uint64_t key = 0;  ///< consumer_key()
  std::size_t total = 0;
  std::vector<PartitionLag> lagging;                          ///< by partition
  std::shared_ptr<const std::vector<PartitionOwner>> owners;  ///< null if none are known
};

}  // namespace qw
