#pragma once
#include <string>

#include "daemon/core/base/time.hpp"

namespace qw::recording {

/// A period in which one process probed with the same clocks.
struct Run {
  WallTime began;      ///< identifies the run
  Nanoseconds line{};  ///< wall time minus steady time; gives a timeline that continues across reboots
  std::string version;
  bool operator==(const Run&) const = default;
};

}  // namespace qw::recording
