#pragma once
#include "daemon/core/base/time.hpp"

namespace qw::test {

/// The clocks of this machine, which a test can put forward.
class AheadClock final : public Clock {
 public:
  SteadyTime steady() const override { return SystemClock().steady() + ahead; }
  WallTime wall() const override { return SystemClock().wall() + ahead; }
  Nanoseconds ahead{};
};

}  // namespace qw::test
