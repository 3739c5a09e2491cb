#pragma once
#include "daemon/core/base/time.hpp"

/// How the tests of this folder hold work to a limit.
namespace qw::test {

/// Limits are those of what is shipped; sanitizers and builds without optimisation are slower by any factor.
#ifdef __OPTIMIZE__
inline constexpr bool kOptimised = true;
#else
inline constexpr bool kOptimised = false;
#endif

/// What this thread has had of the CPU: what another program does on the same core does not count.
Nanoseconds cpu_time();

/// How many times as long fixed work takes here and now as where the limits were set, at least 1. A limit is
/// multiplied by it, as machines differ, and as a neighbour on the same core makes even CPU time longer.
double slowness();

}  // namespace qw::test
