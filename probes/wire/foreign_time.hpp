#pragma once
#include <algorithm>
#include <chrono>
#include <cstdint>

#include "daemon/base/time.hpp"

namespace qw::wire {

/// So many units of time as a server tells them, and ten years at most: sums of a few do not overflow.
template <class Unit>
Nanoseconds bounded_time(std::uint64_t units) {
  constexpr std::uint64_t kMost = std::chrono::years(10) / Unit(1);
  return Unit(std::min(units, kMost));
}

}  // namespace qw::wire
