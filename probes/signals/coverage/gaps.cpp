#include "probes/signals/coverage/gaps.hpp"

#include <set>

#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/warnings.hpp"

namespace qw::signals {
namespace {

constexpr MetricFamily kIncomplete{
    metric::kTargetIncomplete, MetricType::gauge,
    "1 while a configured part of the target is not monitored, absent otherwise; reason is permission, "
    "timeout, limit, missing, unreadable, unavailable or unsupported.",
    "part reason"};
constexpr const MetricFamily* kGapFamilies[] = {&kIncomplete};

/// A failing server may alternate between timeouts and errors. While the part stays hidden, each reason keeps
/// its series for this long, so that the alert's `for` does not start over.
constexpr Nanoseconds kReasonKept = std::chrono::minutes(1);

}  // namespace

void Gaps::report(std::span<const Warning> warnings, SteadyTime now, Samples& out) {
  std::set<std::string_view> hidden;
  for (const auto& warning : warnings) {
    if (warning.reason == GapReason::none) continue;
    hidden.insert(warning.part);
    last_reported_[{warning.part, warning.reason}] = now;
  }
  std::erase_if(last_reported_, [&](const auto& entry) {
    return !hidden.contains(entry.first.first) || now - entry.second > kReasonKept;
  });
  for (const auto& [key, at] : last_reported_)
    out.add(kIncomplete, 1, {{"part", key.first}, {"reason", name(key.second)}});
}

std::span<const MetricFamily* const> Gaps::families() {
  return kGapFamilies;
}

}  // namespace qw::signals
