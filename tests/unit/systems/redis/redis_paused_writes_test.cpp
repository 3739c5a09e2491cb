#include "probes/systems/redis/redis_paused_writes.hpp"

#include <gtest/gtest.h>

namespace qw::probes {
namespace {

std::uint64_t held_in(RedisPausedWrites& pauses, const std::string& info) {
  return pauses.count_held(
      wire::read_redis_blocked_clients("blocked_clients:6\r\nclients_in_timeout_table:1\r\n" + info));
}

TEST(RedisPausedWrites, BeforeRedis72EachBlockingCallMayBeAnIdleWorker) {
  RedisPausedWrites pauses;
  EXPECT_EQ(held_in(pauses, "cmdstat_incr:calls=900,usec=1\r\n"), 5U);
  EXPECT_EQ(held_in(pauses, "cmdstat_blpop:calls=2,usec=1\r\n"), 3U);
  EXPECT_EQ(held_in(pauses, "cmdstat_blpop:calls=2,usec=1\r\ncmdstat_xread:calls=9,usec=1\r\n"), 0U);
  EXPECT_EQ(held_in(pauses, ""), 0U) << "after CONFIG RESETSTAT";
  EXPECT_EQ(held_in(pauses, ""), 0U);
}

TEST(RedisPausedWrites, LaterVersionsShowWhetherAnyClientWaitsForAKey) {
  RedisPausedWrites pauses;
  EXPECT_EQ(held_in(pauses, "total_blocking_keys:1\r\n"), 0U);
  EXPECT_EQ(held_in(pauses, "total_blocking_keys:0\r\ncmdstat_brpop:calls=900,usec=1\r\n"), 5U);
}

TEST(RedisPausedWrites, ValkeyStatesThePause) {
  RedisPausedWrites pauses;
  EXPECT_EQ(held_in(pauses, "total_blocking_keys:0\r\npaused_actions:none\r\n"), 0U);
  EXPECT_EQ(held_in(pauses, "total_blocking_keys:1\r\npaused_actions:write\r\n"), 5U);
}

}  // namespace
}  // namespace qw::probes
