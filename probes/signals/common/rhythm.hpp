#pragma once
#include <algorithm>
#include <array>
#include <cstdint>

#include "daemon/core/base/time.hpp"

namespace qw::signals {

/// The period of a consumer that confirms its work in batches. It is the median of the last three pauses, so
/// neither one outage nor one early commit changes it. It is small because every partition has one.
class Rhythm {
 public:
  /// Call it whenever the consumer advances. The pause counts only if most of the backlog was then cleared.
  void add(Nanoseconds pause, std::uint64_t backlog_before, std::uint64_t backlog_after) {
    const auto whole = std::chrono::floor<std::chrono::seconds>(pause).count();
    const bool counts = backlog_after <= backlog_before / 2 && whole > 0 && whole <= UINT16_MAX;
    seconds_ = {static_cast<std::uint16_t>(counts ? whole : 0), seconds_[0], seconds_[1]};
  }
  /// Takes the last pause as the period until the next one is known.
  void assume_regular() { seconds_[2] = seconds_[0]; }

  Nanoseconds period() const {
    const auto [shorter, longer] = std::minmax(seconds_[0], seconds_[1]);
    return std::chrono::seconds(std::clamp(seconds_[2], shorter, longer));
  }
  /// After this pause, the consumer is overdue. Zero unless the period is longer than `least`.
  Nanoseconds allowed_pause(Nanoseconds least) const {
    return period() > least ? period() * 3 / 2 : Nanoseconds{};
  }

 private:
  std::array<std::uint16_t, 3> seconds_{};  ///< the newest first
};

}  // namespace qw::signals
