#pragma once
#include <cstdint>
#include <memory>
#include <unordered_map>
#include <vector>

#include "daemon/core/model/consumer_facts.hpp"

namespace qw::signals {

/// The owners of each group's partitions as of the last listing, which the rounds between listings need too.
class PartitionOwners {
 public:
  using Owners = std::shared_ptr<const std::vector<PartitionOwner>>;

  void observe(const ConsumerGroup& group, std::uint32_t listing);
  /// Forgets the owners that this listing did not report.
  void keep_only(std::uint32_t listing);
  /// `key` is a consumer_key(). Null if no owner is known.
  Owners find(std::uint64_t key) const;

 private:
  struct Entry {
    Owners owners;
    std::uint32_t listing = 0;
  };
  std::unordered_map<std::uint64_t, Entry> entries_;
};

}  // namespace qw::signals
