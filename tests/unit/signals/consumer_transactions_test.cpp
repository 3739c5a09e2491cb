// Marks of transactions, and what was aborted, are offsets and no messages: no lag, no loss, no alert.
#include <gtest/gtest.h>

#include "probes/signals/consumers/unreadable_offsets.hpp"
#include "steady_consumer.hpp"

namespace qw::signals {
namespace {

constexpr auto kNothing = std::nullopt;

/// A topic that rests after a transaction, and a group that has read all there is. Like most clients it
/// commits what follows the last message.
class AtRest : public testing::Test {
 protected:
  AtRest() {
    story.topics["t"].retention = std::chrono::minutes(30);
    story.group("g").assigned["t"] = {0};
    for (int i = 0; i < 5; ++i) story.transact("t", 0, 1, true);
    story.group("g").commit("t", 0, story.log("t").end - 1);
  }
  void looks(int count) {
    for (int i = 0; i < count; ++i) {
      story.pass(kInterval);
      story.look();
    }
  }
  void abort(std::uint64_t messages) { story.transact("t", 0, messages, false); }
  void expect_nothing_wrong(const std::string& when) {
    EXPECT_EQ(story.status(), "ok") << when;
    EXPECT_EQ(story.of("lag_seconds"), 0) << when;
    EXPECT_EQ(story.of("retention_seconds"), kNothing) << when;
    EXPECT_EQ(story.of("lost_messages_total"), 0) << when;
  }

  ConsumerStory story;
};

TEST_F(AtRest, AMarkIsNothingToWaitFor) {
  looks(300);
  expect_nothing_wrong("after 25 minutes");
  EXPECT_EQ(story.of("lag_messages"), 0);
  EXPECT_EQ(story.error()->seconds, 0) << "it was read";
  story.restart();
  looks(1);
  expect_nothing_wrong("at the first look");
}

TEST(WithoutTransactions, AConsumerThatHangsOnAFewMessagesIsStalledWithoutReadPermission) {
  for (const std::uint64_t messages : {1U, 40U}) {
    ConsumerStory story;
    story.may_read = false;
    story.topics["t"].may_have_transactions = false;
    story.group("g").assigned["t"] = {0};
    story.write("t", 0, 5);
    story.group("g").commit("t", 0, 5);
    story.look();
    story.write("t", 0, messages);
    for (int round = 0; round < 300; ++round) {
      story.pass(kInterval);
      story.look();
    }
    EXPECT_EQ(story.status(), "stalled") << messages;
    EXPECT_GT(story.of("lag_seconds"), 1400) << messages;
  }
}

TEST_F(AtRest, AMarkerRaisesNoAlertWithoutReadPermission) {
  story.may_read = false;
  looks(300);
  expect_nothing_wrong("after 25 minutes");
  EXPECT_GT(story.error()->seconds, 1400) << "should it be a message after all";
  story.restart();
  looks(3);
  expect_nothing_wrong("after a restart");
  story.log("t").start = story.log("t").end;
  looks(3);
  expect_nothing_wrong("after retention");
}

TEST_F(AtRest, WhatWasAbortedIsNeitherLagNorLoss) {
  looks(3);
  abort(5);
  looks(300);
  expect_nothing_wrong("after 25 minutes");
  EXPECT_EQ(story.of("lag_messages"), 0);
  EXPECT_EQ(story.reads(), 0U) << "what was read is remembered";
  story.log("t").start = story.log("t").end;
  looks(3);
  expect_nothing_wrong("after retention");
}

TEST_F(AtRest, WhatComesAfterAnAbortedTransactionIsAsOldAsItIs) {
  abort(5);
  looks(100);
  story.transact("t", 0, 3, true);
  looks(6);
  EXPECT_EQ(story.status(), "stalled");
  EXPECT_EQ(story.of("lag_messages"), 4) << "three and their mark";
  EXPECT_NEAR(*story.of("lag_seconds"), 30, 3);
  EXPECT_NEAR(*story.of("retention_seconds"), 1770, 3);
}

TEST_F(AtRest, ASingleMessageThatWaitsIsFoundWhereLogsMayBeRead) {
  looks(12);
  story.write("t", 0, 1);
  story.log("t").stable_end = story.log("t").end;
  story.group("g").leave();
  looks(3);
  EXPECT_EQ(story.status(), "stopped");
  EXPECT_NEAR(*story.of("lag_seconds"), 15, 3);
  looks(300);
  EXPECT_LT(*story.of("retention_seconds"), 300);
  story.log("t").start = story.log("t").end;
  looks(1);
  EXPECT_EQ(story.of("lost_messages_total"), 1);
}

TEST_F(AtRest, PossiblyAbortedMessagesDoNotPage) {
  story.may_read = false;
  looks(12);
  abort(5);
  looks(300);
  EXPECT_EQ(story.status(), "stalled") << "a warning, no more";
  EXPECT_EQ(story.of("retention_seconds"), kNothing);
  story.log("t").start = story.log("t").end;
  looks(1);
  EXPECT_EQ(story.of("lost_messages_total"), 0);
}

TEST_F(AtRest, ADeadConsumerIsReportedWithoutReadPermission) {
  story.may_read = false;
  looks(12);
  story.group("g").leave();
  for (int i = 0; i < 3; ++i) {
    story.transact("t", 0, 2, true);
    looks(2);
  }
  EXPECT_EQ(story.status(), "stopped");
  EXPECT_NE(story.of("retention_seconds"), kNothing);
}

TEST_F(AtRest, FailingReadsAreRarelyRepeated) {
  story.may_read = false;
  for (std::int32_t p = 0; p < 300; ++p) {
    story.transact("t", p, 1, true);
    story.group("g").commit("t", p, story.log("t", p).end - 1);
  }
  std::size_t reads = 0;
  for (int i = 0; i < 120; ++i) {
    looks(1);
    EXPECT_LE(story.reads(), 100U);
    reads += story.reads();
  }
  EXPECT_LE(reads, 1100U) << "ten minutes";
}

FirstReadable read(std::uint64_t from, std::optional<std::uint64_t> message, std::uint64_t until) {
  return {.question = {.topic = "t", .partition = 0, .from = from},
          .asked = {},
          .offset = message,
          .until = until};
}

TEST(UnreadableOffsets, AnswersAreJoinedAndBounded) {
  UnreadableOffsets known;
  EXPECT_EQ(known.skip(7), 7U);
  known.add(read(10, {}, 20));
  known.add(read(20, 25, 30));
  EXPECT_EQ(known.size(), 1U);
  EXPECT_EQ(known.skip(9), 9U);
  EXPECT_EQ(known.skip(10), 25U);
  EXPECT_EQ(known.skip(25), 25U);
  EXPECT_TRUE(known.is_message(25));
  EXPECT_FALSE(known.is_message(24));
  known.add(read(40, {}, 40));
  known.add(read(50, {}, 45));
  EXPECT_EQ(known.size(), 1U) << "nothing was learnt";
  known.truncate(22);
  EXPECT_EQ(known.skip(10), 10U);
  for (std::uint64_t i = 0; i < 100; ++i) known.add(read(i * 10, i * 10 + 5, i * 10 + 5));
  EXPECT_EQ(known.size(), UnreadableOffsets::kMaxStretches);
  EXPECT_EQ(known.skip(990), 995U) << "readers go forward";
}

}  // namespace
}  // namespace qw::signals
