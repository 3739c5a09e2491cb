#include "probes/signals/service/limits.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "daemon/core/base/byte_size.hpp"
#include "probes/signals/service/service_metrics.hpp"

namespace qw::signals {
namespace {

/// The name of a disk is already a label.
std::string describe_headroom(const Headroom& use, double ratio) {
  if (use.detail.empty()) return {};
  if (use.resource != "disk") return fmt::format("{:.0f}% free ({})", ratio * 100, use.detail);
  return fmt::format("{:.0f}% free ({} of {})", ratio * 100, print_bytes(ratio * use.limit),
                     print_bytes(use.limit));
}

}  // namespace

void Limits::observe(const Facts& facts) {
  for (const auto& use : facts.headroom) {
    if (!(use.limit > 0 && use.used >= 0)) continue;
    const double ratio = std::max(0.0, 1 - (use.used / use.limit));
    // The database with the oldest transaction changes too often to have a series of its own.
    const bool is_named = use.resource == "disk" || use.resource == "connections";
    auto& known = remaining_[{use.member, use.resource, is_named ? use.detail : ""}];
    if (known.read || ratio <= known.ratio) known = {ratio, describe_headroom(use, ratio), std::nullopt};
  }
  if (remaining_.empty()) return;
  std::set<std::string_view> responding;
  for (const auto& response : facts.responded) responding.insert(response.member);
  std::erase_if(remaining_,
                [&](const auto& entry) { return !responding.contains(std::get<0>(entry.first)); });
}

void Limits::report(SteadyTime now) {
  constexpr Nanoseconds kKept = std::chrono::minutes(5);
  for (auto& [key, value] : remaining_) value.read = value.read.value_or(now);
  std::erase_if(remaining_, [&](const auto& entry) {
    // Probes report only the fullest database or virtual host, and do so in every round.
    const auto& [member, resource, name] = entry.first;
    return now - *entry.second.read > (resource == "connections" && !name.empty() ? Nanoseconds{} : kKept);
  });
}

void Limits::add_readings(std::vector<Reading>& into) const {
  for (const auto& [key, value] : remaining_) {
    const auto& [member, resource, name] = key;
    into.push_back(
        {&kHeadroomRatio, {{"member", member}, {"resource", resource}}, value.ratio, value.detail});
    if (!name.empty()) into.back().labels.emplace_back("name", name);
  }
}

}  // namespace qw::signals
