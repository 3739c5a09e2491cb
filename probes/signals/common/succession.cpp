#include "probes/signals/common/succession.hpp"

#include <algorithm>
#include <utility>

namespace qw::signals {
namespace {

constexpr std::array<std::string_view, 4> kCauses{"planned", "unplanned", "unknown", "failed"};
// Bounds the memory use, whatever the members report.
constexpr std::size_t kMaxRecent = 4096;
constexpr Nanoseconds kLongestWindow = std::chrono::minutes(15);
// The slowest of the usual defaults: Sentinel's down-after-milliseconds and Patroni's ttl.
constexpr Nanoseconds kUsualFailover = std::chrono::seconds(30);
// Time for a successor to take over, and for a poll to observe it.
constexpr Nanoseconds kTakingOffice = std::chrono::seconds(15);

}  // namespace

void ElectionTally::add(ElectionCause cause, std::uint64_t elections, SteadyTime now) {
  totals_[std::to_underlying(cause)] += elections;
  if (elections == 0 || cause == ElectionCause::failed) return;
  std::erase_if(recent_, [now](const Held& held) { return held.at + kLongestWindow <= now; });
  if (recent_.size() == kMaxRecent) recent_.erase(recent_.begin());
  recent_.push_back({now, elections});
}

double ElectionTally::recent(Nanoseconds window, SteadyTime now) const {
  double sum = 0;
  for (const auto& held : recent_) {
    if (held.at + window > now) sum += static_cast<double>(held.elections);
  }
  return sum;
}

void ElectionTally::report(SteadyTime now, ScopeSamples& out) const {
  for (std::size_t i = 0; i < kCauses.size(); ++i)
    out.add(kElections, static_cast<double>(totals_[i]), {"cause", kCauses[i]});
  const double lately = recent(kLongestWindow, now);
  out.add(kRecent, recent(std::chrono::minutes(1), now), {"window", "1m"});
  out.add(kRecent, lately, {"window", "15m"});
  if (lately > 0) out.note(Urgency::unsettled);
}

bool Absence::report(Nanoseconds absent, std::optional<Nanoseconds> failover_time, ScopeSamples& out) {
  if (unseen_ == Nanoseconds{} || absent < unseen_) unseen_ = absent;
  out.add(kAbsent, seconds(absent));
  const auto limit = failover_time.value_or(kUsualFailover) + std::max(kTakingOffice, unseen_);
  out.add(kAbsentLimit, seconds(limit));
  if (absent > Nanoseconds{}) out.note(Urgency::failing);
  return absent > limit;
}

}  // namespace qw::signals
