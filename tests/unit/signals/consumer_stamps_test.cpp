// Producers stamp their messages: a copy, an import or a replay has old stamps, and came a moment ago.
#include <gtest/gtest.h>

#include "steady_consumer.hpp"

namespace qw::signals {
namespace {

constexpr double kYear = 365 * 86'400'000.0;

class Stamped : public Steady {
 protected:
  Stamped() { story.topics["t"].producers_stamp = true; }
  double truth() const {
    return (story.now - story.topics.at("t").partitions.at(0).came(static_cast<std::uint64_t>(committed))) /
           1000;
  }
  void idle(int looks) {
    for (int i = 0; i < looks; ++i) {
      story.pass(kInterval);
      story.look();
    }
  }
};

TEST_F(Stamped, MessagesThatAreStampedAsTheyComeAreDatedByThat) {
  intervals(6);
  intervals(400, 0);
  story.restart();
  interval(0);
  EXPECT_EQ(story.error()->method, "bisection");
  EXPECT_NEAR(*story.of("lag_seconds"), truth(), truth() / 20);
  EXPECT_LE(story.looks(), 16);
}

TEST_F(Stamped, OldStampsAreNoLagOfYears) {
  story.topics["t"].retention.reset();
  story.stamp_error = -3 * kYear;
  story.write("t", 0, 100);
  story.group("g").commit("t", 0, 50);
  committed = 50;
  story.pass(11'000);
  idle(1);
  EXPECT_FALSE(story.of("lag_seconds")) << "a lower bound of 0 is not exported";
  for (int i = 1; i < 30; ++i) {
    idle(1);
    ASSERT_TRUE(story.of("lag_seconds"));
    EXPECT_LE(*story.of("lag_seconds"), truth());
    EXPECT_LE(truth() - *story.of("lag_seconds"), story.error()->seconds);
  }
  EXPECT_GE(*story.of("lag_seconds"), 140) << "since our first look";
}

TEST_F(Stamped, RetentionCountsFromTheStamps) {
  story.stamp_error = -23 * 3'600'000.0;  // a copy of yesterday's messages
  intervals(6);
  intervals(30, 0);
  EXPECT_NEAR(*story.of("lag_seconds"), truth(), 3);
  EXPECT_NEAR(*story.of("retention_seconds"), 3600 - truth(), 601);
}

TEST_F(Stamped, ALowerBoundComesWithTheProducersTimestamp) {
  story.stamp_error = -kYear;
  story.write("t", 0, 100);
  story.group("g").commit("t", 0, 50);
  story.pass(11'000);
  idle(3);
  EXPECT_EQ(story.error()->method, "at_least");
  EXPECT_NEAR(story.of("oldest_message_timestamp_seconds").value_or(0), seconds(kStoryBegan) - (kYear / 1000),
              600);
  story.group("g").commit("t", 0, 100);
  idle(1);
  EXPECT_FALSE(story.of("oldest_message_timestamp_seconds"));
}

}  // namespace
}  // namespace qw::signals
