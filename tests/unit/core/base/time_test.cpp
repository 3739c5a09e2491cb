#include "daemon/core/base/time.hpp"

#include <gtest/gtest.h>

namespace qw {
namespace {

using namespace std::chrono_literals;

TEST(NextTick, IsTheSameForAllCallersWithinOneBeat) {
  EXPECT_EQ(next_tick(SteadyTime(10s + 1ns), 5s), SteadyTime(15s));
  EXPECT_EQ(next_tick(SteadyTime(15s - 1ns), 5s), SteadyTime(15s));
  EXPECT_EQ(next_tick(SteadyTime(14'300ms), 1s), SteadyTime(15s));
}

TEST(NextTick, IsNeverNow) {
  EXPECT_EQ(next_tick(SteadyTime(15s), 5s), SteadyTime(20s));
}

}  // namespace
}  // namespace qw
