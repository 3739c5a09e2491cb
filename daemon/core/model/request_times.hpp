#pragma once
#include "daemon/core/base/time.hpp"

namespace qw {

/// When a request was sent and when its whole response had arrived, on the daemon's monotonic clock. The
/// response was true at some instant in between: it can wait for seconds in the socket of a stopped process.
struct RequestTimes {
  SteadyTime sent;
  SteadyTime received;
};

}  // namespace qw
