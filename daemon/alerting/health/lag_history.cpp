#include "daemon/alerting/health/lag_history.hpp"

#include <algorithm>

namespace qw::health {
namespace {

/// A shorter lag is too far below the default thresholds to affect them.
constexpr double kLongLag = 300;
/// Covers two weekends.
constexpr double kClearedLagLifetime = 15 * 24 * 3600;
constexpr double kShortestComparison = 60;

}  // namespace

void ClearedLags::follow(double lag, bool is_working, double elapsed) {
  for (auto& cleared : kept) cleared.age += elapsed;
  std::erase_if(kept, [](const Lag& cleared) { return cleared.age > kClearedLagLifetime; });

  if (lag >= kLongLag) peak = std::max(peak, lag);
  if (peak == 0 || lag >= std::min(peak / 2, kLongLag)) return;
  if (is_working) {
    // The newest stays, because it outlives the longer ones.
    if (kept.size() >= kMaxKept)
      kept.erase(std::ranges::min_element(kept.begin(), kept.end() - 1, {}, &Lag::length));
    kept.push_back({.length = peak});
  }
  if (is_working || lag == 0) peak = 0;
}

double ClearedLags::usual() const {
  double longest = 0, second = 0;
  for (const auto& cleared : kept) {
    second = std::max(second, std::min(longest, cleared.length));
    longest = std::max(longest, cleared.length);
  }
  return second;
}

void LagTrend::follow(double lag, std::uint64_t backlog, bool has_progressed, double elapsed) {
  if (lag < kLongLag) {
    *this = {};
    return;
  }
  if (mark_) mark_->age += elapsed;
  if (!has_progressed || (mark_ && mark_->age < kShortestComparison)) return;
  stays_behind_ = mark_ && lag >= mark_->lag && backlog >= mark_->backlog;
  mark_ = Mark{.lag = lag, .backlog = backlog};
}

}  // namespace qw::health
