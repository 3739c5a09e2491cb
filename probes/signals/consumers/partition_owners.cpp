#include "probes/signals/consumers/partition_owners.hpp"

#include "daemon/core/model/consumer_activity.hpp"

namespace qw::signals {

void PartitionOwners::observe(const ConsumerGroup& group, std::uint32_t listing) {
  for (const auto& topic : group.topics) {
    if (topic.owners.empty()) continue;
    auto& entry = entries_[consumer_key(group.name, topic.topic)];
    entry.listing = listing;
    // Assignments rarely change, so successive rounds share one copy.
    if (!entry.owners || *entry.owners != topic.owners)
      entry.owners = std::make_shared<const std::vector<PartitionOwner>>(topic.owners);
  }
}

void PartitionOwners::keep_only(std::uint32_t listing) {
  std::erase_if(entries_, [listing](const auto& entry) { return entry.second.listing != listing; });
}

PartitionOwners::Owners PartitionOwners::find(std::uint64_t key) const {
  const auto found = entries_.find(key);
  return found == entries_.end() ? nullptr : found->second.owners;
}

}  // namespace qw::signals
