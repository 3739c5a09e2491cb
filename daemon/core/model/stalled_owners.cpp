#include "daemon/core/model/stalled_owners.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "daemon/core/base/text.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw {
namespace {

using GroupAndTopic = std::pair<std::string_view, std::string_view>;

std::map<GroupAndTopic, std::set<std::int64_t>> stalled_partitions(const Round& round) {
  std::map<GroupAndTopic, std::set<std::int64_t>> out;
  for (const auto& [series, value] : round.samples) {
    if (series->family->name != metric::kConsumerPartitionStatus || value != 1) continue;
    const auto& labels = series->labels;
    if (labels.get("status") != name(ConsumerStatus::stalled)) continue;
    if (const auto partition = parse_int64(labels.get("partition")))
      out[{labels.get("consumer_group"), labels.get("topic")}].insert(*partition);
  }
  return out;
}

std::vector<PartitionOwner> owners_among(const GroupTopic& topic, const std::set<std::int64_t>& stalled) {
  std::vector<PartitionOwner> out;
  for (auto owner : topic.owners) {
    std::erase_if(owner.partitions, [&](std::int32_t partition) { return !stalled.contains(partition); });
    if (!owner.partitions.empty()) out.push_back(std::move(owner));
  }
  std::ranges::sort(out, {}, &PartitionOwner::partitions);
  return out;
}

std::string describe_owner(const PartitionOwner& owner) {
  constexpr std::size_t kMaxPartitions = 4;
  const auto count = owner.partitions.size();
  const auto shown = std::span(owner.partitions).first(std::min(count, kMaxPartitions));
  return fmt::format("partition{} {}{} owned by {}{}", count == 1 ? "" : "s", fmt::join(shown, ", "),
                     count > shown.size() ? fmt::format(" and {} more", count - shown.size()) : "",
                     owner.client_id.empty() ? "a client without an ID" : owner.client_id,
                     owner.host.empty() ? "" : " on " + owner.host);
}

}  // namespace

StalledOwners::StalledOwners(const Round& round) {
  if (round.facts->groups.empty()) return;
  const auto stalled = stalled_partitions(round);
  if (stalled.empty()) return;
  for (const auto& group : round.facts->groups) {
    for (const auto& topic : group.topics) {
      const auto found = stalled.find({group.name, topic.topic});
      if (found != stalled.end()) owners_[found->first] = owners_among(topic, found->second);
    }
  }
}

std::span<const PartitionOwner> StalledOwners::of(std::string_view group, std::string_view topic) const {
  const auto found = owners_.find({group, topic});
  if (found == owners_.end()) return {};
  return found->second;
}

std::string describe_owners(std::span<const PartitionOwner> owners) {
  constexpr std::size_t kMaxOwners = 2;
  std::string out;
  for (const auto& owner : owners.first(std::min(owners.size(), kMaxOwners)))
    out += (out.empty() ? "" : "; ") + describe_owner(owner);
  if (owners.size() > kMaxOwners) out += fmt::format(" ({} of {} owners shown)", kMaxOwners, owners.size());
  return out;
}

}  // namespace qw
