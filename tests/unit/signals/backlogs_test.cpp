#include <gmock/gmock.h>
#include <functional>
#include "daemon/core/model/tuning.hpp"
#include "daemon/core/model/warnings.hpp"
#include "tests/support/cpp/signal_rounds.hpp"

namespace qw::signals {
namespace {

using namespace std::chrono_literals;

class Queue : public ::testing::Test {
 protected:
  /// So many rounds of 5 s, in each of which these come, are done and are handed out again.
  std::string_view pass(int rounds, std::uint64_t added = 0, std::uint64_t done = 0,
                        std::uint64_t again = 0) {
    for (int i = 0; i < rounds; ++i) {
      backlog_.waiting += added - done;
      backlog_.added = backlog_.added.value_or(0) + added;
      backlog_.done = backlog_.done.value_or(0) + done;
      backlog_.redelivered = backlog_.redelivered.value_or(0) + again;
      poll(1);
    }
    return poll(0);
  }
  /// So many rounds of 5 s, before each of which `change` is called.
  std::string_view poll(int rounds, const std::function<void()>& change = [] {}) {
    for (int i = 0; i < rounds; ++i) {
      change();
      backlog_.asked = seen_.asked();
      Facts facts;
      facts.backlogs = {backlog_};
      facts.traits.consumers.tuning = tuning_;
      facts.traits.consumers.window = window_;
      seen_.round(facts);
    }
    return name(consumers_of(seen_.last().samples).at(0).status);
  }

  ConsumerTuning& add_entry(std::string_view match) {
    auto& entry = tuning_->consumers.emplace_back();
    entry.match = *Pattern::compile(match);
    return entry;
  }

  std::shared_ptr<Tuning> tuning_ = std::make_shared<Tuning>();
  Nanoseconds window_ = 1min;
  probes::SignalRounds seen_;
  Backlog backlog_{.topic = "jobs", .unacknowledged = 0, .consumers = 2};
};

TEST_F(Queue, AFullPrefetchIsHealthyWhileAcknowledgementsMove) {
  backlog_.unacknowledged = 500;
  EXPECT_EQ(pass(200, 1000, 1000), "ok");
  EXPECT_EQ(seen_("consumer_lag_messages"), 500);
  EXPECT_NEAR(seen_("consumer_lag_seconds").value_or(0), 2.5, 0.01);
  EXPECT_EQ(pass(13), "stalled");
}

TEST_F(Queue, TheAgeIsThatOfTheOldestByWhatCameAndWent) {
  pass(1);
  EXPECT_EQ(pass(40, 10, 5), "slow");
  // Message 201 of 400 arrived half a second after the 20th of 40 polls.
  EXPECT_EQ(seen_("consumer_lag_seconds"), 99.5);
  EXPECT_EQ(seen_("consumer_messages_per_second", "direction", "in"), 2);
  EXPECT_EQ(pass(30, 0, 5), "ok");
  EXPECT_EQ(seen_("consumer_catch_up_seconds"), 50);
}

TEST_F(Queue, APoisonMessageIsFoundThoughPollsAreMinutesApart) {
  backlog_.waiting = backlog_.unacknowledged.emplace(1);
  for (std::uint64_t poll = 0; poll < 4; ++poll) {
    backlog_.asked = seen_.asked();
    backlog_.done = 0;
    backlog_.redelivered = 100 * poll;
    Facts listed, deferred;
    listed.backlogs = {backlog_};
    deferred.traits.listing_deferred = true;
    seen_.round(listed, 5min);
    seen_.round(deferred);
  }
  EXPECT_EQ(poll(0), "poison");
  EXPECT_EQ(seen_("consumer_lag_messages"), 2);
}

TEST_F(Queue, ARisingCountAloneShowsNeitherAStallNorAnAge) {
  backlog_ = {.topic = "jobs", .waiting = 10};
  EXPECT_EQ(poll(100, [this] { backlog_.waiting += 5; }), "slow");
  EXPECT_FALSE(seen_("consumer_lag_seconds"));
}

TEST_F(Queue, ACachedAgeIsNoProgress) {
  backlog_ = {.topic = "jobs", .waiting = 10, .consumers = 1};
  int second = 0;
  const auto refresh_every_30s = [&] {
    second += 5;
    backlog_.oldest = std::chrono::seconds(second - (second % 30));
  };
  poll(30, refresh_every_30s);
  for (int i = 0; i < 60; ++i) ASSERT_EQ(poll(1, refresh_every_30s), "stalled") << second;
}

TEST_F(Queue, ACachedAgeOfAWorkingQueueIsNoStall) {
  backlog_ = {.topic = "jobs", .waiting = 10, .consumers = 1};
  int second = 0;
  const auto refresh_every_5min = [&] {
    second += 5;
    backlog_.oldest = std::chrono::seconds(20 + (second / 300));
  };
  for (int i = 0; i < 200; ++i) ASSERT_EQ(poll(1, refresh_every_5min), "ok") << second;
}

TEST_F(Queue, NamesThatJoinToTheSameTextAreDifferentQueues) {
  Facts facts;
  facts.backlogs = {{.topic = "ab", .group = "c", .asked = seen_.asked(), .waiting = 1},
                    {.topic = "a", .group = "bc", .asked = seen_.asked(), .waiting = 2}};
  seen_.round(facts);
  EXPECT_EQ(seen_("consumer_lag_messages", "consumer_group", "c"), 1);
  EXPECT_EQ(seen_("consumer_lag_messages", "topic", "a"), 2);
}

TEST_F(Queue, TheLargestCountIsStillKnown) {
  backlog_.consumers = UINT64_MAX;
  pass(1);
  EXPECT_GT(seen_("consumer_members"), 1e19);
  backlog_.consumers.reset();
  pass(1);
  EXPECT_FALSE(seen_("consumer_members"));
}

TEST_F(Queue, WithoutConsumersItIsStoppedUnlessItHasNoneOnPurpose) {
  backlog_.consumers = 0;
  EXPECT_EQ(pass(100), "ok");
  EXPECT_EQ(pass(2, 20), "stopped");
  backlog_.use = QueueUse::dead_letters;
  EXPECT_EQ(pass(1), "parked");
  EXPECT_EQ(seen_("consumer_dead_letters"), 40);
  EXPECT_FALSE(seen_("consumer_lag_seconds"));
}

TEST_F(Queue, AScheduledJobIsStoppedOnlyOnceItsBacklogIsOlderThanItsWindow) {
  add_entry("jo.*").window = 1h;
  backlog_.consumers = 0;
  pass(1, 20);
  EXPECT_EQ(pass(719), "ok");
  EXPECT_EQ(seen_("consumer_lag_seconds"), 3595);
  EXPECT_EQ(pass(1), "stopped");
}

TEST_F(Queue, ALongWindowDoesNotExtendALoss) {
  add_entry("jobs").window = 26h;
  backlog_.lost = 0;
  pass(1, 20, 20);
  backlog_.lost = 5;
  EXPECT_EQ(pass(1, 20, 15), "lossy");
  EXPECT_EQ(pass(13, 20, 20), "ok");
}

TEST_F(Queue, ALagThresholdOverridesParkedButNotADelayQueue) {
  auto& entry = add_entry("jobs");
  entry.labels = {{"team", "data"}};
  backlog_.consumers = 0;
  backlog_.use = QueueUse::parking;
  EXPECT_EQ(pass(3, 20), "parked");
  entry.thresholds[Threshold::consumer_lag] = 60;
  EXPECT_EQ(pass(1), "stopped");
  backlog_.use = QueueUse::delaying;
  EXPECT_EQ(pass(1), "parked");
}

TEST_F(Queue, WhoFetchesOneByOneIsAConsumer) {
  backlog_.consumers = 0;
  pass(1, 100);
  pass(1, 0, 1);
  EXPECT_EQ(pass(10), "ok");
  EXPECT_EQ(pass(3), "stopped");
}

TEST_F(Queue, OneLongJobIsHealthyButUnclaimedWorkIsNot) {
  backlog_.unacknowledged = 1;
  EXPECT_EQ(pass(100), "ok");
  backlog_.held = 2h;
  EXPECT_EQ(pass(1), "stalled");
  EXPECT_EQ(pass(1, 5, 5), "abandoned");
  EXPECT_EQ(pass(200), "abandoned") << "an idle group is not stalled";
  EXPECT_EQ(pass(2, 1), "abandoned");
  EXPECT_EQ(pass(12), "stalled") << "a real stall still shows";
}

TEST_F(Queue, AGroupThatWorksThroughALargeBatchIsHealthy) {
  backlog_ = {.topic = "jobs", .unacknowledged = 1000, .consumers = 0, .done = 0, .held = 1h, .floor = 0};
  poll(1);
  for (int i = 0; i < 20; ++i) {
    --*backlog_.unacknowledged, ++*backlog_.done, ++*backlog_.floor;
    EXPECT_EQ(poll(3), "ok");
  }
}

TEST_F(Queue, AConfiguredWindowAppliesToAQueueWithoutConsumers) {
  window_ = 30min;
  backlog_.consumers = 0;
  pass(1, 3);
  EXPECT_EQ(pass(359), "ok");
  EXPECT_EQ(pass(1), "stopped");
}

TEST_F(Queue, ARestartDoesNotBeginTheWindowAgain) {
  add_entry("jobs").window = 1h;
  backlog_.consumers = 0;
  backlog_.unmoved = 2h;
  EXPECT_EQ(pass(1, 3), "stopped");
}

TEST_F(Queue, WithoutCountersAFallingDepthIsProgressAndASteadyOneIsUnknown) {
  backlog_.waiting = 900;
  backlog_.unacknowledged = 10;
  EXPECT_EQ(poll(90, [this] { backlog_.waiting -= 10; }), "ok");
  EXPECT_EQ(poll(200), "unknown");
  EXPECT_FALSE(seen_("consumer_lag_seconds"));
  EXPECT_EQ(poll(5, [this] { backlog_.waiting += 10; }), "slow");
}

TEST_F(Queue, AGrowingBacklogOfUnknownAgeIsSlow) {
  backlog_ = {.topic = "jobs", .waiting = 1, .oldest = 0s, .oldest_exact = false, .floor = 0};
  const auto grow = [this](std::uint64_t by) {
    return [this, by] { backlog_.waiting += by, ++*backlog_.floor; };
  };
  EXPECT_EQ(poll(12, grow(500)), "ok");
  for (int i = 0; i < 150; ++i) ASSERT_EQ(poll(1, grow(500)), "slow") << i;
  EXPECT_EQ(poll(25, grow(0)), "ok");
  backlog_.oldest_exact = true;
  EXPECT_EQ(poll(25, grow(500)), "ok") << "the backlog is known to be young";
}

TEST_F(Queue, ALowerBoundOfZeroIsNotExportedAsTheLag) {
  backlog_ = {.topic = "jobs", .waiting = 500, .oldest = 0s, .oldest_exact = false, .floor = 0};
  poll(1);
  EXPECT_FALSE(seen_("consumer_lag_seconds"));
  backlog_.oldest = 5s;
  poll(1);
  EXPECT_EQ(seen_("consumer_lag_seconds"), 5);
  EXPECT_TRUE(seen_("consumer_lag_error_seconds", "method", "at_least"));
  backlog_.waiting = 0;
  poll(1);
  EXPECT_EQ(seen_("consumer_lag_seconds"), 0);
}

TEST_F(Queue, AQueueThatHidesItsConsumersStopsWhenNothingIsTaken) {
  backlog_ = {.topic = "jobs", .waiting = 1, .floor = 0};
  const auto push = [this] { ++backlog_.waiting; };
  EXPECT_EQ(poll(12, push), "ok");
  EXPECT_EQ(poll(6, push), "stalled");
  EXPECT_EQ(poll(1, push), "stopped");
  EXPECT_EQ(poll(200, push), "stopped");
  EXPECT_THAT(describe(consumers_of(seen_.last().samples).at(0)),
              ::testing::Not(::testing::HasSubstr("connected")));
  backlog_.waiting = 1;
  EXPECT_EQ(poll(1), "ok");
  backlog_.use = QueueUse::parking;
  EXPECT_EQ(poll(200), "parked");
}

TEST_F(Queue, WithOnlyAPublishCounterThroughputIsProgress) {
  backlog_.unacknowledged = 10;
  backlog_.added = 0;
  const auto publish = [this](std::uint64_t kept) {
    return [this, kept] { *backlog_.added += 100, backlog_.waiting += kept; };
  };
  EXPECT_EQ(poll(100, publish(0)), "ok");
  EXPECT_EQ(poll(40, publish(100)), "stalled");
}

TEST_F(Queue, AFallingDepthOutweighsAStillCounterUnlessMessagesExpire) {
  pass(1, 900);
  const auto drain = [this] { backlog_.waiting -= 10; };
  EXPECT_EQ(poll(30, drain), "ok");
  backlog_.evicts = true;
  EXPECT_EQ(poll(30, drain), "stalled");
}

TEST_F(Queue, ScheduledMessagesAreNotAStallButWaitingOnesAre) {
  backlog_.unacknowledged = 30;
  backlog_.consumer_is_waiting = true;
  EXPECT_EQ(pass(200), "ok");
  EXPECT_EQ(seen_("consumer_lag_seconds"), 0);
  backlog_.consumer_is_waiting = false;
  EXPECT_EQ(pass(14), "stalled");
  add_entry("jobs").holds_messages = true;
  EXPECT_EQ(pass(200), "ok");
  EXPECT_EQ(pass(2, 1), "ok");
  EXPECT_LE(seen_("consumer_lag_seconds"), 10);
  EXPECT_EQ(pass(12), "stalled");
}

TEST_F(Queue, OnePoisonMessageAmongGoodOnesHoldsTheFloor) {
  backlog_.unacknowledged = 1;
  backlog_.floor = 0;
  backlog_.retrying = 1;
  for (int delivery = 2; delivery <= 5; ++delivery) {
    EXPECT_EQ(pass(5, 50, 50), "ok");
    pass(1, 50, 50, 1);
  }
  EXPECT_EQ(pass(1, 50, 50), "poison");
  EXPECT_EQ(seen_("consumer_lag_seconds"), 100);
  backlog_.floor = 1200;
  EXPECT_EQ(pass(1, 50, 50), "ok");
}

TEST_F(Queue, WhereRetriesAreNormalOnlyLongOnesArePoison) {
  backlog_.deliveries = 9;
  backlog_.retried_for = 4min;
  EXPECT_EQ(poll(1), "ok");
  backlog_.retried_for = 5min;
  EXPECT_EQ(poll(1), "poison");
}

TEST_F(Queue, FailureIsNotProgress) {
  backlog_.failed = backlog_.dropped = 0;
  pass(1);
  const auto handle = [this](std::uint64_t failed) {
    return [this, failed] { *backlog_.added += 10, *backlog_.done += 10, *backlog_.failed += failed; };
  };
  EXPECT_EQ(poll(50, handle(2)), "ok");
  EXPECT_EQ(poll(25, handle(10)), "failing");
  EXPECT_EQ(poll(25, handle(0)), "ok");
  backlog_.dropped = 1;
  EXPECT_EQ(pass(50), "failing");
  EXPECT_EQ(describe(consumers_of(seen_.last().samples).at(0)),
            "consumers reject messages; at least 1 message was dropped");
  EXPECT_EQ(pass(12), "ok");
}

TEST_F(Queue, AQueueThatNeverHadAConsumerPagesOnlyOnceItGrows) {
  backlog_.consumers = 0;
  backlog_.waiting = 2;
  backlog_.had_consumer = false;
  EXPECT_EQ(pass(20), "unattended");
  backlog_.has_grown = true;
  EXPECT_EQ(pass(1, 1), "stopped");
}

TEST_F(Queue, AGuessNeitherPagesNorSilencesAQueueThatHadAConsumer) {
  backlog_.consumers = 0;
  backlog_.use = QueueUse::dead_letters;
  backlog_.basis = UseBasis::name;
  backlog_.had_consumer = false;
  EXPECT_EQ(pass(3, 5), "parked");
  const auto row = consumers_of(seen_.last().samples).at(0);
  EXPECT_EQ(row.purpose, "dead_letters");
  EXPECT_TRUE(row.purpose_inferred);
  backlog_.had_consumer = true;
  EXPECT_EQ(pass(1), "unattended");
  auto& entry = add_entry("jobs");
  entry.purpose = QueueUse::work;
  EXPECT_EQ(pass(1), "stopped");
  entry.purpose = QueueUse::dead_letters;
  EXPECT_EQ(pass(1), "parked");
  EXPECT_EQ(seen_("consumer_purpose", "source", "known"), 1);
}

TEST_F(Queue, AQueueThatIsDownGoneOrUnmeasuredKeepsAStatus) {
  pass(2, 5);
  backlog_.state = QueueState::down;
  EXPECT_EQ(poll(1), "leaderless");
  EXPECT_FALSE(seen_("consumer_lag_messages"));
  backlog_.state = QueueState::unmeasured;
  EXPECT_EQ(poll(200), "leaderless");
  backlog_.state = QueueState::gone;
  EXPECT_EQ(poll(1), "forgotten");
  backlog_.state = QueueState::up;
  EXPECT_EQ(poll(1), "ok");
}

TEST_F(Queue, RestartsAndRetriesAreNoPoison) {
  backlog_.unacknowledged = 100;
  pass(1, 50);
  EXPECT_EQ(pass(4, 0, 0, 100), "ok");
  EXPECT_EQ(pass(100, 100, 100, 10), "ok");
  backlog_.unacknowledged = 1;
  EXPECT_EQ(pass(3, 0, 0, 20), "poison");
  EXPECT_EQ(pass(1, 0, 1), "ok");
}

TEST_F(Queue, CountersThatRestartCountNothing) {
  pass(2, 0, 0, 3);
  backlog_.lineage = "another node";
  pass(1, 0, 0, 1000);
  EXPECT_EQ(seen_("consumer_redelivered_total"), 3);
}

TEST_F(Queue, AnUnreportedValueHasNoSeries) {
  backlog_.consumers = 0;
  pass(2, 5);
  seen_.round({}, 1min);
  EXPECT_FALSE(seen_("consumer_lag_messages"));
  EXPECT_EQ(seen_("consumer_status", "status", "stopped"), 1);
  seen_.round({});
  EXPECT_FALSE(seen_("consumer_status"));
}

TEST_F(Queue, AtTheLimitUnhealthyQueuesComeFirst) {
  Facts facts;
  facts.traits.consumers.series_limit = 100;
  for (int i = 0; i < 1000; ++i)
    facts.backlogs.push_back({.topic = std::to_string(i),
                              .asked = seen_.asked(),
                              .waiting = 1,
                              .deliveries = i == 999 ? 37U : 1U});
  seen_.round(facts);
  EXPECT_LE(seen_.last().samples.size(), 100U);
  EXPECT_EQ(seen_("consumer_status", "status", "poison"), 1);
  EXPECT_GT(seen_("consumer_left_out"), 900);
}

TEST_F(Queue, TheSameQueuesHaveSeriesFromTheFirstPollOn) {
  const auto left_out = [this] {
    Facts facts;
    facts.traits.consumers.series_limit = 1000;
    for (int i = 0; i < 1000; ++i)
      facts.backlogs.push_back({.topic = std::to_string(i), .asked = seen_.asked(), .done = 0});
    seen_.round(facts);
    return seen_("consumer_left_out");
  };
  const auto at_first = left_out();
  EXPECT_GT(at_first, 500);
  EXPECT_EQ(left_out(), at_first);
}

TEST_F(Queue, KeepsAnUnhealthyStatusWhileTheListCannotBeRead) {
  backlog_.consumers = 0;
  pass(2, 5);
  Facts blind;
  blind.warnings = {gap(GapPart::queues, GapReason::timeout, "too slow")};
  for (int minute = 0; minute < 30; ++minute) seen_.round(blind, 1min);
  EXPECT_EQ(seen_("consumer_status", "status", "stopped"), 1);
  EXPECT_FALSE(seen_("consumer_lag_messages"));

  Facts deleted;
  deleted.warnings = {gap(GapPart::queues, GapReason::permission, "another virtual host is hidden")};
  deleted.backlogs = {{.topic = "other", .asked = seen_.asked()}};
  seen_.round(deleted);
  EXPECT_FALSE(seen_("consumer_status", "topic", "jobs"));
}

TEST_F(Queue, AcknowledgingInSlowBatchesIsHealthyOnceItHasRepeated) {
  pass(1);
  for (const std::string_view status : {"stalled", "stalled", "ok", "ok"}) {
    EXPECT_EQ(pass(35, 10), status);
    EXPECT_EQ(pass(1, 10, 360), "ok");
  }
  EXPECT_GT(seen_("consumer_allowed_pause_seconds"), 180);
  EXPECT_EQ(pass(55, 10), "stalled");
  pass(1, 0, 550);
  backlog_.consumers = 0;
  EXPECT_EQ(pass(14, 10), "stopped");
}

TEST_F(Queue, AStallOfOnlyUnacknowledgedMessagesNamesTheSetting) {
  backlog_.unacknowledged = 3;
  EXPECT_EQ(pass(14), "stalled");
  EXPECT_THAT(describe(consumers_of(seen_.last().samples).at(0)), testing::HasSubstr("'holds_messages'"));
  pass(1, 1);
  EXPECT_EQ(describe(consumers_of(seen_.last().samples).at(0)),
            "4 messages are pending, including 3 delivered but not acknowledged");
}

}  // namespace
}  // namespace qw::signals
