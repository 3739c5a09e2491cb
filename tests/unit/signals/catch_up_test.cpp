#include "probes/signals/consumers/catch_up.hpp"

#include <gtest/gtest.h>

#include "steady_consumer.hpp"

namespace qw::signals {
namespace {

TEST(TimeToCatchUp, NeedsAnOldBacklogThatClearlyFalls) {
  EXPECT_EQ(time_to_catch_up(6000, {.in = 10, .out = 30, .seconds = 60}), 300);
  EXPECT_EQ(time_to_catch_up(20, {.in = 0, .out = 2, .seconds = 60}), 10);
  EXPECT_EQ(time_to_catch_up(40, {.in = 10, .out = 12, .seconds = 60}), std::nullopt);
  EXPECT_EQ(time_to_catch_up(6000, {.in = 10, .out = 10.01, .seconds = 60}), std::nullopt);
}

TEST_F(Steady, AConsumerThatIsUpToDateHasNoTimeToCatchUp) {
  for (std::uint64_t i = 0; i < 200; ++i) {
    story.group("g").commit("t", 0, story.log("t").end);
    story.pass(kInterval);
    story.write("t", 0, 20 + (i * i % 23));
    story.look();
    ASSERT_GT(story.of("lag_messages"), 0);
    ASSERT_EQ(story.of("catch_up_seconds"), std::nullopt) << i;
  }
}

}  // namespace
}  // namespace qw::signals
