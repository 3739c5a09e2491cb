#pragma once
#include <algorithm>
#include <chrono>
#include <cstdint>

#include "daemon/core/base/time.hpp"

namespace qw::wire {

/// A duration that a server reports, limited to ten years so that sums do not overflow.
template <class Unit>
Nanoseconds bounded_time(std::uint64_t units) {
  constexpr std::uint64_t kMaxUnits = std::chrono::years(10) / Unit(1);
  return Unit(std::min(units, kMaxUnits));
}

}  // namespace qw::wire
