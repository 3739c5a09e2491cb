// When retention will overtake a consumer, and what it has lost.
#include <gtest/gtest.h>

#include "steady_consumer.hpp"

namespace qw::signals {
namespace {

constexpr auto kNothing = std::nullopt;

class LimitedInSize : public Steady {
 protected:
  LimitedInSize() {
    story.topics["t"].retention.reset();
    story.topics["t"].retention_bytes = 1'000'000;
  }
  /// The log has room for so many messages.
  void interval_with_room(std::uint64_t room, double share) {
    auto& log = story.log("t");
    log.start = log.end > room ? log.end - room : 0;
    interval(share);
  }
};

TEST_F(LimitedInSize, ALogThatNeverDeletedForetellsNothing) {
  intervals(12);
  intervals(12, 0);
  EXPECT_EQ(story.of("retention_seconds"), kNothing);
}

TEST_F(LimitedInSize, AFullLogShowsHowLongItRetainsMessages) {
  for (int i = 0; i < 60; ++i) interval_with_room(2000, 1);
  EXPECT_EQ(story.of("retention_seconds"), kNothing);
  for (int i = 0; i < 15; ++i) interval_with_room(2000, 0);
  EXPECT_EQ(story.of("retention_seconds"), kNothing) << "it is not near";
  for (int i = 0; i < 10; ++i) interval_with_room(2000, 0);
  EXPECT_NEAR(*story.of("retention_seconds"), 75, 15) << "200 s at 10 messages a second";
  EXPECT_EQ(story.of("lost_messages_total"), 0);
  for (int i = 0; i < 30; ++i) interval_with_room(2000, 0);
  EXPECT_GT(*story.of("lost_messages_total"), 100);
  EXPECT_EQ(story.status(), "lossy");
}

TEST_F(Steady, WhatAgeDeletesOfACompactedTopicIsLostToo) {
  story.topics["t"].compacted = true;
  intervals(12);
  const auto read = static_cast<std::uint64_t>(committed);
  intervals(6, 0);
  story.log("t").start = read + 250;
  interval(0);
  EXPECT_EQ(story.of("lost_messages_total"), 250);
}

TEST_F(Steady, WhatCompactionTakesIsNotLost) {
  story.topics["t"].compacted = true;
  story.topics["t"].deletes = false;
  story.topics["t"].retention.reset();
  intervals(12);
  const auto read = static_cast<std::uint64_t>(committed);
  intervals(6, 0);
  story.log("t").start = read + 250;
  interval(0);
  EXPECT_EQ(story.of("lost_messages_total"), 0);
  EXPECT_EQ(story.of("retention_seconds"), kNothing);
}

}  // namespace
}  // namespace qw::signals
