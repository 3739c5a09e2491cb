#include <gtest/gtest.h>

#include "daemon/core/model/tuning.hpp"
#include "steady_consumer.hpp"

namespace qw::signals {
namespace {

TEST(TopicCounts, ATopicWithoutAGroupIsCountedWhileAllItsPartitionsAreKnown) {
  ConsumerStory story;
  story.write("t", 0, 70);
  story.write("t", 1, 30);
  story.log("t").start = 50;
  story.look();
  EXPECT_EQ(story.value("topic_messages_total{topic=t}"), 100);
  EXPECT_EQ(story.status(""), "none");

  story.log("t", 1).leaderless = true;
  story.look();
  EXPECT_EQ(story.value("topic_messages_total{topic=t}"), std::nullopt);
}

TEST(TopicCounts, TheCounterResetsForARecreatedTopicButNotForATruncatedLog) {
  ConsumerStory story;
  const auto count_at = [&story](std::uint64_t end) {
    story.log("t").end = end;
    story.pass(5000);
    story.look();
    return story.value("topic_messages_total{topic=t}");
  };
  EXPECT_EQ(count_at(1000), 1000);
  EXPECT_EQ(count_at(990), 1000);
  EXPECT_EQ(count_at(995), 1005);
  EXPECT_EQ(count_at(3), 3);
}

TEST_F(Steady, TopicCountersDisplaceNeitherGroupsNorPartitions) {
  story.detail.series_limit = 100;
  for (int i = 0; i < 500; ++i) story.log("other-" + std::to_string(i));
  intervals(4);
  intervals(10, 0);
  EXPECT_EQ(story.status(), "stalled");
  EXPECT_TRUE(story.value("consumer_partition_lag_seconds{consumer_group=g,partition=0,topic=t}"));
  EXPECT_EQ(story.value("topic_messages_total{topic=other-0}"), 0);
  EXPECT_GT(story.value("consumer_left_out{what=topic_counter}"), 400);
  EXPECT_LE(story.samples().size(), 103U) << "the limit, and three counts of what is left out";
}

class DeadLetters : public Steady {
 protected:
  ConsumerTuning& declare() {
    auto tuning = std::make_shared<Tuning>();
    story.detail.tuning = tuning;
    auto& entry = tuning->consumers.emplace_back();
    entry.purpose = QueueUse::dead_letters;
    return entry;
  }
};

TEST_F(DeadLetters, ATopicWithoutAGroupCountsWhatItRetains) {
  declare().topic = *Pattern::compile("dlq");
  story.write("dlq", 0, 40);
  story.log("dlq").start = 10;
  interval();
  EXPECT_EQ(story.value("consumer_dead_letters{state=parked,topic=dlq}"), 30);
  EXPECT_EQ(story.status("", "dlq"), "parked");
  EXPECT_EQ(story.value("consumer_dead_letters{state=parked,topic=t}"), std::nullopt);
}

TEST_F(DeadLetters, AGroupWithoutMembersIsParkedAndTheTopicIsCountedOnce) {
  declare().topic = *Pattern::compile("t");
  intervals(2);
  story.group("g").leave();
  intervals(200, 0);
  EXPECT_EQ(story.status(), "parked");
  EXPECT_EQ(story.of("lag_messages"), 10'000);
  EXPECT_EQ(story.of("lag_seconds"), std::nullopt);
  EXPECT_EQ(story.of("retention_seconds"), std::nullopt);
  EXPECT_EQ(story.of("dead_letters"), std::nullopt);
  EXPECT_EQ(story.of("dead_letters", ""), 10'100);

  story.group("g").exists = false;
  intervals(5, 0);
  EXPECT_EQ(story.status(), "none") << "its expired offsets are no loss";
}

TEST_F(DeadLetters, AParkedGroupStillShowsThatTheLogHasLostMessages) {
  declare().topic = *Pattern::compile("t");
  intervals(2);
  story.group("g").leave().commit("t", 0, 5000);
  intervals(3, 0);
  EXPECT_EQ(story.status(), "truncated");
}

TEST_F(DeadLetters, ADeclaredGroupCountsItsBacklogAndCanStillStall) {
  declare().match = *Pattern::compile("g");
  intervals(2);
  intervals(10, 0);
  EXPECT_EQ(story.status(), "stalled");
  EXPECT_EQ(story.of("dead_letters"), 500);
  EXPECT_EQ(story.of("dead_letters", ""), std::nullopt);
}

}  // namespace
}  // namespace qw::signals
