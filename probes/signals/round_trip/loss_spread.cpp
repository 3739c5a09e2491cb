#include "probes/signals/round_trip/loss_spread.hpp"

#include <algorithm>
#include <cmath>

#include "probes/signals/round_trip/loss_test.hpp"

namespace qw::signals {
namespace {

constexpr int kLeastLossyMinutes = 6;
constexpr double kStandardErrors = 2.5;
/// If losses continue at random times, a pause is longer than the last 11 together once in 2,000 times.
constexpr std::size_t kRecentLosses = 12;
constexpr Nanoseconds kShortestRecovery = std::chrono::seconds(90);

}  // namespace

void LossSpread::look(SteadyTime now, std::uint64_t sent, std::uint64_t lost) {
  auto& minute = minutes_.at(now);
  minute.sent += sent;
  minute.lost += lost;
  if (lost > 0) {
    if (recent_losses_.size() == kRecentLosses) recent_losses_.erase(recent_losses_.begin());
    recent_losses_.push_back(now);
  } else if (has_recovered(now)) {
    *this = {};
  }
}

bool LossSpread::has_recovered(SteadyTime now) const {
  return recent_losses_.size() == kRecentLosses &&
         now - recent_losses_.back() >
             std::max(kShortestRecovery, Nanoseconds(recent_losses_.back() - recent_losses_.front()));
}

bool LossSpread::confirmed(SteadyTime now) {
  double sent = 0, lost = 0;
  int lossy = 0;
  const auto& minutes = minutes_.window(now);
  for (const auto& minute : minutes) {
    sent += static_cast<double>(minute.sent);
    lost += static_cast<double>(minute.lost);
    lossy += minute.lost > 0;
  }
  if (lossy < kLeastLossyMinutes) return false;
  const double ratio = lost / sent;
  double variance = 0;  // of the number of lost packets, as the minutes differ
  for (const auto& minute : minutes) {
    const double off = static_cast<double>(minute.lost) - ratio * static_cast<double>(minute.sent);
    variance += off * off;
  }
  static const double kBetween = std::sqrt(LossTest::kHarmless * LossTest::kHarmful);
  return ratio - kStandardErrors * std::sqrt(variance) / sent > kBetween;
}

std::uint64_t LossSpread::packets(SteadyTime now) {
  std::uint64_t sent = 0;
  for (const auto& minute : minutes_.window(now)) sent += minute.sent;
  return sent;
}

}  // namespace qw::signals
