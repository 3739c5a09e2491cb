#pragma once
#include <algorithm>

#include "daemon/core/base/time.hpp"

namespace qw {

/// The next pause of an exponential back-off. Zero is followed by `shortest`.
constexpr Nanoseconds doubled(Nanoseconds pause, Nanoseconds shortest, Nanoseconds longest) {
  return std::clamp(2 * pause, shortest, longest);
}

}  // namespace qw
