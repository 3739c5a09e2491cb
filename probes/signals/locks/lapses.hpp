#pragma once
#include <algorithm>
#include <vector>

#include "daemon/core/base/time.hpp"
#include "daemon/core/model/metric.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::signals {

inline constexpr MetricFamily kLockRisk{
    metric::kLockRisk, MetricType::gauge,
    "1 if a setting makes two leaders likely; reason is short_ttl (the TTL is below three round trips plus "
    "the clock error), no_delay (the lock is freed as soon as a session ends) or lapses (the lock keeps "
    "expiring, and the same holder acquires it again).",
    "reason scope"};

/// The last times that a holder lost its lock and acquired it again.
class LockLapses {
 public:
  void add(SteadyTime at) {
    if (times_.size() == kRepeated) times_.erase(times_.begin());
    times_.push_back(at);
  }
  bool empty() const { return times_.empty(); }

  /// Whether three lapses fell within `window`, and the series has not ended. It ends after twice its longest
  /// interval, or a minute if that is longer, because polls miss some lapses.
  bool are_repeating(SteadyTime now, Nanoseconds window) const {
    if (times_.size() < kRepeated || times_[2] - times_[0] > window) return false;
    const Nanoseconds longest = std::max(times_[1] - times_[0], times_[2] - times_[1]);
    return now - times_[2] < std::clamp<Nanoseconds>(2 * longest, std::chrono::minutes(1), window);
  }

 private:
  static constexpr std::size_t kRepeated = 3;
  std::vector<SteadyTime> times_;
};

}  // namespace qw::signals
