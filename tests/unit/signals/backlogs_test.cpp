#include <gmock/gmock.h>
#include "daemon/model/tuning.hpp"
#include "daemon/model/warnings.hpp"
#include "tests/judged.hpp"

namespace qw::signals {
namespace {

using namespace std::chrono_literals;

class Queue : public ::testing::Test {
 protected:
  /// So many rounds of 5 s, in each of which these come, are done and are handed out again.
  std::string_view pass(int rounds, std::uint64_t added = 0, std::uint64_t done = 0,
                        std::uint64_t again = 0) {
    for (int i = 0; i < rounds; ++i) {
      said_.waiting += added - done;
      said_.added = said_.added.value_or(0) + added;
      said_.done = said_.done.value_or(0) + done;
      said_.redelivered = said_.redelivered.value_or(0) + again;
      said_.asked = seen_.asked();
      Facts facts;
      facts.backlogs = {said_};
      facts.traits.consumers.tuning = tuning_;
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
  probes::Judged seen_;
  Backlog said_{.topic = "jobs", .unacknowledged = 0, .consumers = 2};
};

TEST_F(Queue, AFullPrefetchIsWellWhileAcknowledgementsMove) {
  said_.unacknowledged = 500;
  EXPECT_EQ(pass(200, 1000, 1000), "ok");
  EXPECT_EQ(seen_("consumer_lag_messages"), 500);
  EXPECT_NEAR(seen_("consumer_lag_seconds").value_or(0), 2.5, 0.01);
  EXPECT_EQ(pass(13), "stalled");
}

TEST_F(Queue, TheAgeIsThatOfTheOldestByWhatCameAndWent) {
  pass(1);
  EXPECT_EQ(pass(40, 10, 5), "slow");
  // Message 201 of 400 came half a second after the 20th look of 40.
  EXPECT_EQ(seen_("consumer_lag_seconds"), 99.5);
  EXPECT_EQ(seen_("consumer_messages_per_second", "direction", "in"), 2);
  EXPECT_EQ(pass(30, 0, 5), "ok");
  EXPECT_EQ(seen_("consumer_catch_up_seconds"), 50);
}

TEST_F(Queue, WithoutConsumersItIsStoppedUnlessItHasNoneOnPurpose) {
  said_.consumers = 0;
  EXPECT_EQ(pass(100), "ok");
  EXPECT_EQ(pass(2, 20), "stopped");
  said_.use = QueueUse::dead_letters;
  EXPECT_EQ(pass(1), "parked");
  EXPECT_EQ(seen_("consumer_dead_letters"), 40);
  EXPECT_FALSE(seen_("consumer_lag_seconds"));
}

TEST_F(Queue, AScheduledJobIsStoppedOnlyOnceItsBacklogIsOlderThanItsWindow) {
  add_entry("jo.*").window = 1h;
  said_.consumers = 0;
  pass(1, 20);
  EXPECT_EQ(pass(719), "ok");
  EXPECT_EQ(seen_("consumer_lag_seconds"), 3595);
  EXPECT_EQ(pass(1), "stopped");
}

TEST_F(Queue, ALongWindowDoesNotExtendALoss) {
  add_entry("jobs").window = 26h;
  said_.lost = 0;
  pass(1, 20, 20);
  said_.lost = 5;
  EXPECT_EQ(pass(1, 20, 15), "lossy");
  EXPECT_EQ(pass(13, 20, 20), "ok");
}

TEST_F(Queue, ALagThresholdOverridesParkedButNotADelayQueue) {
  auto& entry = add_entry("jobs");
  entry.labels = {{"team", "data"}};
  said_.consumers = 0;
  said_.use = QueueUse::parking;
  EXPECT_EQ(pass(3, 20), "parked");
  entry.thresholds[Threshold::consumer_lag] = 60;
  EXPECT_EQ(pass(1), "stopped");
  said_.use = QueueUse::delaying;
  EXPECT_EQ(pass(1), "parked");
}

TEST_F(Queue, WhoFetchesOneByOneIsAConsumer) {
  said_.consumers = 0;
  pass(1, 100);
  pass(1, 0, 1);
  EXPECT_EQ(pass(10), "ok");
  EXPECT_EQ(pass(3), "stopped");
}

TEST_F(Queue, OneLongJobIsWellAndWorkThatNobodyClaimsIsNot) {
  said_.unacknowledged = 1;
  EXPECT_EQ(pass(100), "ok");
  said_.held = 2h;
  EXPECT_EQ(pass(1, 5, 5), "stalled");
}

TEST_F(Queue, RestartsAndRetriesAreNoPoison) {
  said_.unacknowledged = 100;
  pass(1, 50);
  EXPECT_EQ(pass(4, 0, 0, 100), "ok");
  EXPECT_EQ(pass(100, 100, 100, 10), "ok");
  said_.unacknowledged = 1;
  EXPECT_EQ(pass(3, 0, 0, 20), "poison");
  EXPECT_EQ(pass(1, 0, 1), "ok");
}

TEST_F(Queue, CountersThatBeginAnewCountNothing) {
  pass(2, 0, 0, 3);
  said_.lineage = "another node";
  pass(1, 0, 0, 1000);
  EXPECT_EQ(seen_("consumer_redelivered_total"), 3);
}

TEST_F(Queue, WhatIsNotToldHasNoNumber) {
  said_.consumers = 0;
  pass(2, 5);
  seen_.round({}, 1min);
  EXPECT_FALSE(seen_("consumer_lag_messages"));
  EXPECT_EQ(seen_("consumer_status", "status", "stopped"), 1);
  seen_.round({});
  EXPECT_FALSE(seen_("consumer_status"));
}

TEST_F(Queue, UnderTheLimitThoseInTroubleGoFirst) {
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

TEST_F(Queue, KeepsItsTroubledStatusWhileTheListCannotBeRead) {
  said_.consumers = 0;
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

}  // namespace
}  // namespace qw::signals
