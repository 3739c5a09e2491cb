#include "daemon/core/model/affected_partitions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw {
namespace {

std::vector<PartitionOwner> owners_among(std::span<const PartitionOwner> owners,
                                         std::span<const std::int32_t> ids) {
  std::vector<PartitionOwner> out;
  for (const auto& owner : owners) {
    auto owned = owner.partitions;
    std::erase_if(owned, [ids](std::int32_t id) { return !std::ranges::binary_search(ids, id); });
    if (!owned.empty())
      out.push_back({.client_id = owner.client_id, .host = owner.host, .partitions = std::move(owned)});
  }
  std::ranges::sort(out, {}, &PartitionOwner::partitions);
  return out;
}

/// "0, 1, 2, 3, 4, 5 and 2 more"
std::string list_partitions(std::span<const std::int32_t> ids) {
  constexpr std::size_t kMaxListed = 6;
  const auto shown = ids.first(std::min(ids.size(), kMaxListed));
  return fmt::format("{}{}", fmt::join(shown, ", "),
                     ids.size() > shown.size() ? fmt::format(" and {} more", ids.size() - shown.size()) : "");
}

std::string describe_owner(const PartitionOwner& owner) {
  return fmt::format("partition{} {} owned by {}{}", owner.partitions.size() == 1 ? "" : "s",
                     list_partitions(owner.partitions),
                     owner.client_id.empty() ? "a client without an ID" : owner.client_id,
                     owner.host.empty() ? "" : " on " + owner.host);
}

}  // namespace

AffectedPartitions select_partitions(const Round& round, const ConsumerRow& row,
                                     const std::function<bool(const PartitionLag&)>& is_affected) {
  const auto key = consumer_key(row.group, row.topic);
  const auto found = std::ranges::lower_bound(round.partitions, key, {}, &ConsumerPartitions::key);
  AffectedPartitions out;
  if (found == round.partitions.end() || found->key != key) return out;
  out.total = found->total;
  for (const auto& one : found->lagging) {
    if (is_affected(one)) out.ids.push_back(one.partition);
  }
  if (found->owners && !out.ids.empty()) out.owners = owners_among(*found->owners, out.ids);
  return out;
}

AffectedPartitions partitions_with_status(const Round& round, const ConsumerRow& row) {
  if (row.status >= ConsumerStatus::parked) return {};
  return select_partitions(round, row, [&row](const PartitionLag& one) { return one.status == row.status; });
}

AffectedPartitions partitions_beyond(const Round& round, const ConsumerRow& row, double threshold) {
  return select_partitions(round, row, [threshold](const PartitionLag& one) {
    return static_cast<double>(one.seconds) > threshold;
  });
}

std::optional<double> exceeded_threshold(const Round& round, const ConsumerRow& row) {
  const auto set =
      round.tuning ? round.tuning->thresholds_of(row.group, row.topic, round.facts->traits.consumers.window)
                   : Thresholds();
  if (const double critical = set.effective(Threshold::consumer_lag_critical); row.seconds > critical)
    return critical;
  const double warning = set.effective(Threshold::consumer_lag);
  return row.seconds > warning ? std::optional(warning) : std::nullopt;
}

AffectedPartitions affected_partitions(const Round& round, const ConsumerRow& row) {
  auto affected = partitions_with_status(round, row);
  if (!affected.ids.empty()) return affected;
  const auto threshold = exceeded_threshold(round, row);
  return threshold ? partitions_beyond(round, row, *threshold) : affected;
}

std::string name_partitions(const AffectedPartitions& affected) {
  if (affected.ids.empty()) return "";
  if (affected.total == 1) return "the only partition";
  if (affected.ids.size() == affected.total) return fmt::format("all {} partitions", affected.total);
  return fmt::format("{} of {} partitions ({})", affected.ids.size(), affected.total,
                     list_partitions(affected.ids));
}

std::string describe_owners(std::span<const PartitionOwner> owners) {
  constexpr std::size_t kMaxOwners = 5;
  std::string out;
  for (const auto& owner : owners.first(std::min(owners.size(), kMaxOwners)))
    out += (out.empty() ? "" : "; ") + describe_owner(owner);
  if (owners.size() > kMaxOwners) out += fmt::format(" ({} of {} owners shown)", kMaxOwners, owners.size());
  return out;
}

}  // namespace qw
