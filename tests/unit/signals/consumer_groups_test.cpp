// What happens to groups besides reading: they commit rarely, leave a topic, never get past their first
// message, are forgotten, or find their topic made again.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/core/model/affected_partitions.hpp"
#include "steady_consumer.hpp"

namespace qw::signals {
namespace {

constexpr auto kNothing = std::nullopt;

/// A job that reads everything at once, commits with its checkpoints and is no member of its group.
class Checkpoints : public Steady {
 protected:
  Checkpoints() { story.group("g").leave(); }
  /// One poll; the job commits every `polls` polls.
  void poll_committing_every(int polls) {
    const bool commits = ++number % polls == 0;
    for (double t = 0; t < kInterval; t += 100) {
      story.pass(100);
      story.write("t", 0, 1);
    }
    if (commits) story.group("g").commit("t", 0, story.log("t").end);
    story.look();
  }
  int number = 0;
};

TEST_F(Checkpoints, AJobIsOkBetweenTwoOfThemOnceTwoWereSeen) {
  for (const int polls : {30, 120, 720}) {  // 150 s, 10 min, 1 h
    SCOPED_TRACE(polls);
    story.restart();
    number = 0;
    for (int i = 0; i < 2 * polls; ++i) poll_committing_every(polls);
    for (int i = 0; i < 4 * polls; ++i) {
      poll_committing_every(polls);
      ASSERT_EQ(story.status(), "ok") << i;
    }
    int until_stopped = 0;
    while (story.status() != "stopped" && until_stopped < 3 * polls) {
      poll_committing_every(1'000'000);
      ++until_stopped;
    }
    EXPECT_GT(until_stopped, polls);
    EXPECT_LE(until_stopped, 2 * polls) << "clearly more than usual";
  }
}

TEST_F(Checkpoints, AJobThatWasThereBeforeUsIsNotStoppedBeforeItCommits) {
  story.group("g").stay_out();
  for (const int polls : {30, 120, 720}) {  // 150 s, 10 min, 1 h
    SCOPED_TRACE(polls);
    for (int i = 0; i < polls * 3 / 2; ++i) poll_committing_every(polls);
    story.restart();
    for (int i = 0; i < 4 * polls; ++i) {
      poll_committing_every(polls);
      ASSERT_TRUE(story.status() == "ok" || story.status() == "unknown") << i << " " << story.status();
    }
    EXPECT_EQ(story.status(), "ok");
  }
  story.group("g").commit("t", 0, story.log("t").end);
  story.restart();
  int until_stopped = 0;
  while (story.status() != "stopped" && until_stopped < 2000) {
    poll_committing_every(1'000'000);
    ++until_stopped;
  }
  EXPECT_NEAR(until_stopped, 90.0 * 60 / 5, 20) << "no job is that slow";
}

/// Little comes: a message waits for a part of the time between two checkpoints, mostly a small one.
TEST_F(Checkpoints, AJobWithLittleToReadIsNotStoppedWhenAMessageWaitsForLong) {
  story.group("g").stay_out();
  constexpr int kPolls = 120;  // 10 min
  const auto pass = [&](int before) {
    for (int i = 0; i < 2 * kPolls; ++i) {
      story.pass(kInterval);
      if (i == kPolls - before) story.write("t", 0, 1);
      if (i % kPolls == 0) story.group("g").commit("t", 0, story.log("t").end);
      story.look();
      ASSERT_NE(story.status(), "stopped") << before << " " << i;
      ASSERT_NE(story.status(), "slow") << before << " " << i;
    }
  };
  for (const int before : {2, 3, 1, 119, 2, 4, 1, 3, 2, 1, 2, 118}) pass(before);
}

TEST_F(Checkpoints, AnOutageIsNoHabit) {
  for (int i = 0; i < 150; ++i) poll_committing_every(30);
  for (int i = 0; i < 1000; ++i) poll_committing_every(1'000'000);
  EXPECT_EQ(story.status(), "stopped");
  number = 29;
  for (int i = 0; i < 61; ++i) poll_committing_every(30);
  EXPECT_EQ(story.status(), "ok");
  int until_stopped = 0;
  while (story.status() != "stopped" && until_stopped < 1000) {
    poll_committing_every(1'000'000);
    ++until_stopped;
  }
  EXPECT_LE(until_stopped, 60);
}

TEST_F(Steady, AnUnsubscribedTopicIsNoProblem) {
  auto& group = story.group("g");
  group.subscribed["t"] = true;
  intervals(12);
  group.subscribed["t"] = false;
  group.assigned["t"].clear();
  group.assigned["other"] = {0};
  story.log("other");
  group.commit("other", 0, 0);
  for (int i = 0; i < 30; ++i) {
    interval(0);
    EXPECT_EQ(story.status(), "unsubscribed");
    EXPECT_EQ(story.status("g", "other"), "ok");
    EXPECT_EQ(story.of("lag_seconds"), kNothing);
    EXPECT_EQ(story.of("retention_seconds"), kNothing);
  }
  group.leave();  // for a restart
  interval(0);
  EXPECT_EQ(story.status(), "unsubscribed");
  group.members = 1;
  group.state = ConsumerState::stable;
  group.subscribed["t"] = true;
  group.assigned["t"] = {0};
  EXPECT_LE(until("stalled", 0), 3) << "it wants to read it again, and does not";
}

TEST_F(Steady, APartitionThatAMemberNeverCommitsIsStalledInTime) {
  intervals(12);
  story.log("t", 1);
  story.group("g").assigned["t"] = {0, 1};
  interval();
  EXPECT_EQ(story.status(), "ok");
  EXPECT_EQ(story.of("lag_messages"), 0) << "nothing waits there";
  EXPECT_EQ(story.of("partitions_unknown"), 0);
  story.write("t", 1, 500);
  interval();
  EXPECT_EQ(story.of("lag_messages"), 500);
  EXPECT_EQ(story.of("partitions_unknown"), 1) << "it may be more";
  EXPECT_EQ(story.error()->method, "at_least");
  EXPECT_LE(until("stalled", 1), 14);
  EXPECT_NEAR(*story.of("lag_seconds"), 65, 10);
  EXPECT_NE(story.of("retention_seconds"), kNothing);
  story.group("g").commit("t", 1, 500);
  intervals(2);
  EXPECT_EQ(story.status(), "ok");
  EXPECT_EQ(story.of("partitions_unknown"), 0);
}

TEST_F(Steady, ANewApplicationThatFailsAtItsFirstMessageIsStalled) {
  story.group("other").commit("t", 0, 0);
  auto& group = story.group("g");
  group.exists = false;
  group.commits.clear();
  intervals(12, 0);
  group.exists = true;
  interval(0);
  EXPECT_EQ(story.status(), "uncommitted");
  EXPECT_LE(until("stalled", 0), 15);
  EXPECT_GT(*story.of("lag_messages"), 0);
  intervals(720, 0);
  EXPECT_EQ(story.status(), "uncommitted") << "it keeps its place elsewhere, as it seems";
  EXPECT_EQ(story.of("lag_messages"), kNothing);
}

TEST_F(Steady, AGroupThatNeverCommitsIsLeftAlone) {
  story.group("g").commits.clear();
  for (int i = 0; i < 100; ++i) {
    interval(0);
    ASSERT_EQ(story.status(), "uncommitted");
    ASSERT_EQ(story.of("lag_messages"), kNothing);
    ASSERT_EQ(story.of("lag_seconds"), kNothing);
  }
}

TEST_F(Steady, AnOffsetThatExpiresWhileMessagesWaitIsReportedForAWhile) {
  intervals(12);
  story.group("g").leave();
  intervals(3, 0);
  EXPECT_EQ(story.status(), "stopped");
  const auto unread = story.of("lag_messages");
  story.group("g").exists = false;  // and has no members
  intervals(2, 0);
  EXPECT_EQ(story.status(), "unknown") << "it may be moving to another coordinator";
  interval(0);
  EXPECT_EQ(story.status(), "forgotten");
  EXPECT_EQ(story.of("lag_messages"), unread);
  EXPECT_EQ(story.of("lag_seconds"), kNothing);
  EXPECT_EQ(story.value("consumer_members{consumer_group=g}"), kNothing);
  intervals(600, 0);
  EXPECT_EQ(story.status(), "forgotten");
  intervals(130, 0);
  EXPECT_EQ(story.status(), "none");
}

TEST_F(Steady, AForgottenGroupThatReturnsIsEvaluatedAgain) {
  intervals(12);
  story.group("g").leave();
  intervals(3, 0);
  story.group("g").exists = false;
  intervals(3, 0);
  ASSERT_EQ(story.status(), "forgotten");
  story.group("g").exists = true;
  story.group("g").state = ConsumerState::stable;
  story.group("g").members = 1;
  committed = written;
  interval();
  EXPECT_EQ(story.status(), "ok");
}

TEST_F(Steady, AGroupThatIsDeletedWithNothingUnreadIsGone) {
  intervals(12);
  story.group("g").leave();
  intervals(3, 1, 0);
  story.group("g").exists = false;
  interval(0);
  EXPECT_EQ(story.status(), "none");
}

/// The topic is made again, and its commits are gone with it.
class MadeAgain : public Steady {
 protected:
  void make_again() {
    story.topics["t"].identity = "id-2";
    story.log("t") = StoryLog{};
    written = committed = 0;
  }
};

TEST_F(MadeAgain, IsReportedAndNothingIsLost) {
  intervals(12);
  make_again();
  EXPECT_EQ(until("recreated", 1), 1);
  EXPECT_EQ(story.of("lag_messages"), 0);
  EXPECT_EQ(story.of("lost_messages_total"), 0);
  intervals(13);
  EXPECT_EQ(story.status(), "ok");
}

TEST_F(MadeAgain, IsAlsoReportedWithoutAnyCommit) {
  intervals(12);
  make_again();
  story.group("g").commits.clear();
  story.group("g").assigned.clear();
  interval(0);
  EXPECT_EQ(story.status(), "recreated");
  EXPECT_EQ(story.of("lag_messages"), kNothing);
  intervals(13, 0);
  EXPECT_EQ(story.status(), "none");
}

TEST_F(MadeAgain, ARealLagIsNotHidden) {
  intervals(12);
  make_again();
  interval(1);
  EXPECT_LE(until("stalled", 0), 3);
}

TEST_F(MadeAgain, WhatWaitedInTheOldTopicIsLost) {
  intervals(12);
  story.group("g").leave();
  intervals(3, 0);
  const auto unread = story.of("lag_messages");
  make_again();
  story.group("g").commits["t"][0] = 0;
  interval(0);
  EXPECT_EQ(story.of("lost_messages_total"), unread);
}

TEST_F(MadeAgain, ACommitBeyondTheNewEndIsAFaultOnlyWhenItStays) {
  intervals(12);
  const auto before = story.log("t").end;
  make_again();
  story.group("g").commit("t", 0, before);
  for (int i = 0; i < 11; ++i) {
    story.pass(kInterval);
    story.look();
    EXPECT_EQ(story.status(), "recreated") << i;
  }
  story.pass(3 * kInterval);
  story.look();
  EXPECT_EQ(story.status(), "truncated");
}

TEST_F(Steady, MembersThatReadDuringARebalanceAreEvaluatedByTheirProgress) {
  story.group("g").reads_on = true;
  intervals(12);
  story.group("g").state = ConsumerState::rebalancing;
  for (int i = 0; i < 12; ++i) {
    story.group("g").generation = static_cast<std::uint64_t>(i);
    interval();
    EXPECT_EQ(story.status(), "ok");
  }
  EXPECT_LE(until("stalled", 0), 3) << "it is not hidden";
}

TEST_F(Steady, TheEarlierBacklogOfAPartitionWithoutACommitIsUnknown) {
  story.log("t", 1);
  story.write("t", 1, 500);
  story.group("g").assigned["t"] = {0, 1};
  intervals(30);
  EXPECT_EQ(story.of("partitions_unknown"), 1);
  EXPECT_EQ(story.status(), "ok") << "it may have begun at the end on purpose";
}

/// The same job as a member of its group.
class MemberCheckpoints : public Checkpoints {
 protected:
  MemberCheckpoints() {
    auto& group = story.group("g");
    group.state = ConsumerState::stable;
    group.members = 1;
    group.assigned["t"] = {0};
  }
  int polls_until_stalled() {
    int polls = 0;
    for (; story.status() != "stalled" && polls < 1000; ++polls) poll_committing_every(1'000'000);
    return polls;
  }
};

TEST_F(MemberCheckpoints, ASlowRhythmIsOkUntilACommitIsOverdue) {
  for (const auto& [polls, to_learn] : {std::pair(24, 1), std::pair(36, 1), std::pair(240, 2)}) {
    SCOPED_TRACE(polls);
    poll_committing_every(1);
    story.restart();
    number = 0;
    for (int i = 0; i < to_learn * polls; ++i) poll_committing_every(polls);
    for (int i = 0; i < 3 * polls; ++i) {
      poll_committing_every(polls);
      ASSERT_EQ(story.status(), "ok") << i;
      ASSERT_LT(story.of("lag_seconds"), story.of("allowed_pause_seconds"));
    }
    EXPECT_NEAR(polls_until_stalled(), polls * 1.5, 4);
  }
}

TEST_F(MemberCheckpoints, OneStallIsNoRhythm) {
  for (int i = 0; i < 20; ++i) poll_committing_every(1);
  for (int i = 0; i < 100; ++i) poll_committing_every(1'000'000);
  poll_committing_every(1);
  EXPECT_EQ(story.of("allowed_pause_seconds"), kNothing);
  EXPECT_LE(polls_until_stalled(), 6);
}

TEST_F(Steady, RareCommitsThatLeaveTheBacklogAreNoRhythm) {
  for (int period = 0; period < 4; ++period) {
    intervals(35, 0);
    EXPECT_EQ(story.status(), "stalled");
    interval(1);
  }
}

TEST_F(Steady, StalledPartitionsAreNotDescribedAsTheWholeGroup) {
  auto& group = story.group("g");
  for (std::int32_t partition = 1; partition < 50; ++partition) {
    story.log("t", partition);
    group.commit("t", partition, 0).assigned["t"].push_back(partition);
  }
  intervals(2);
  story.write("t", 42, 3);
  story.write("t", 7, 4);
  intervals(6);
  EXPECT_EQ(describe(consumers_of(story.samples()).at(0)),
            "2 of 50 partitions have not advanced, and 7 messages are pending");
  EXPECT_THAT(affected_partitions(story.round(), consumers_of(story.samples()).at(0)).ids,
              testing::ElementsAre(7, 42));
  std::erase(group.assigned["t"], 42);
  intervals(2);
  EXPECT_EQ(describe(consumers_of(story.samples()).at(0)),
            "1 of 50 partitions has no consumer, and 7 messages are pending");
  EXPECT_THAT(affected_partitions(story.round(), consumers_of(story.samples()).at(0)).ids,
              testing::ElementsAre(42));
}

}  // namespace
}  // namespace qw::signals
