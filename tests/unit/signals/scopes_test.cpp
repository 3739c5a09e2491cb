#include <gtest/gtest.h>

#include "daemon/core/model/warnings.hpp"
#include "tests/unit/signals/story.hpp"

namespace qw::signals {
namespace {

Traits shards() {
  auto traits = redis();
  traits.shared_epochs = true;
  return traits;
}

/// The shard "high" is healthy; the test adds the shard "low".
Look beside_high(double sent) {
  return Look(sent, sent + 2).leads("c", 2).in_scope("high").follows("d", "c").in_scope("high");
}

TEST(Scopes, EachHasALeaderAnAbsenceAndElectionsOfItsOwn) {
  Story story(shards());
  story.round({beside_high(0).leads("a", 1).in_scope("low").follows("b", "a").in_scope("low")});
  EXPECT_EQ(story.value("leaders{scope=low}"), 1);
  EXPECT_FALSE(story.value("leaders"));
  EXPECT_TRUE(story.doubts(0).empty());
  story.round({beside_high(5000).silent("a").has_no_leader("b").in_scope("low")});
  EXPECT_GT(story.value("leader_absent_seconds{scope=low}"), 5);
  EXPECT_EQ(story.value("leader_absent_seconds{scope=high}"), 0);
  story.round({beside_high(10'000).silent("a").leads("b", 7).in_scope("low")});
  EXPECT_EQ(story.value("leader_elections_total{cause=unplanned,scope=low}"), 1);
  EXPECT_EQ(story.value("leader_elections_total{cause=failed,scope=low}"), 0);
  EXPECT_EQ(story.value("leader_elections_recent{scope=high,window=1m}"), 0);
  EXPECT_FALSE(story.repeated());
}

TEST(Scopes, ASharedEpochThatRisesUnderOneLeaderIsNoElection) {
  Story story(shards());
  story.round({Look(0, 2).leads("a", 1).in_scope("low")});
  story.round({Look(5000, 5002).leads("a", 8).in_scope("low")});
  EXPECT_EQ(story.value("leader_epoch{scope=low}"), 8);
  EXPECT_EQ(story.value("leader_elections_recent{scope=low,window=1m}"), 0);
}

TEST(Scopes, TwoLeadersOfOneScopeAreConfirmed) {
  Story story(shards());
  story.round({beside_high(0).leads("a", 1).in_scope("low").leads("b", 7).in_scope("low"),
               Look(3, 4).leads("a", 1).in_scope("low"), Look(5, 6).leads("b", 7).in_scope("low")});
  EXPECT_EQ(story.doubts(0), (std::vector<std::string>{"a", "b"}));
  EXPECT_EQ(story.value("leaders{scope=low}"), 2);
  EXPECT_EQ(story.value("leaders{scope=high}"), 1);
}

TEST(Scopes, ADeletedScopeHasNoSeriesAndAnUnreachableOneIsUnknown) {
  Story story(shards());
  story.round({beside_high(0).leads("a", 1).in_scope("low")});
  story.round({beside_high(5000).silent("a")});
  EXPECT_FALSE(story.value("leaders{scope=low}"));
  EXPECT_EQ(story.value("scopes"), 2);
  story.round({beside_high(10'000).follows("a", "c").in_scope("high")});
  EXPECT_EQ(story.value("scopes"), 1);
}

TEST(Scopes, AQueueThatCannotBeListedHasNotLostItsQuorum) {
  auto listed = Look(0, 2)
                    .leads("a")
                    .in_scope("jobs")
                    .follows("b", "a")
                    .in_scope("jobs")
                    .follows("c", "a")
                    .in_scope("jobs")
                    .facts();
  auto unlisted = Look(5000, 5002).silent("c").facts();
  unlisted.warnings.push_back(gap(GapPart::queues, GapReason::timeout, "listing the queues timed out"));
  Judgement judgement;
  Samples samples("rabbitmq", "broker");
  for (const auto* facts : {&listed, &unlisted}) {
    judgement.begin();
    judgement.observe(*facts);
    judgement.report(facts->claims.empty() ? at(5003) : at(3), samples);
    const auto of_queue = std::ranges::count_if(
        samples.take(), [](const auto& sample) { return sample.series->labels.has("scope", "jobs"); });
    EXPECT_EQ(of_queue > 0, facts == &listed);
  }
}

TEST(Scopes, TwoHundredAreExportedUnhealthyOnesFirst) {
  Story story(shards());
  Look poll = led_by(0);
  for (int i = 1000; i < 1999; ++i) poll.leads("a", 1).in_scope(std::to_string(i));
  story.round({poll.has_no_leader("a").in_scope("last")});
  EXPECT_EQ(story.value("scopes"), 1000);
  EXPECT_EQ(story.value("scopes_left_out"), 800);
  EXPECT_EQ(story.value("leaders{scope=last}"), 0);
  EXPECT_EQ(story.value("leaders{scope=1198}"), 1);
  EXPECT_FALSE(story.value("leaders{scope=1199}"));
  EXPECT_EQ(story.value("leaders"), 1) << "the cluster itself is none of them";
}

TEST(Scopes, OneThatToleratesNoFailureIsExportedBeforeHealthyOnes) {
  Story story(shards());
  Look poll = led_by(0);
  for (int i = 1000; i < 1300; ++i) poll.leads("a", 1).in_scope(std::to_string(i));
  poll.leads("a", 1).in_scope("last").follows("b", "a", 1).in_scope("last");
  poll.facts().memberships.push_back(
      {.member = "a", .asked = asked(0, 2), .lineage = {}, .voters = 3, .heard_from = 2, .scope = "last"});
  story.round({poll});
  EXPECT_EQ(story.value("quorum_failures_tolerated{scope=last}"), 0);
}

TEST(Absence, HasALimitThatDependsOnTheSystemAndTheInterval) {
  auto traits = etcd();
  traits.failover_time = std::chrono::seconds(4);
  Story story(traits);
  story.round({led_by(0)});
  EXPECT_EQ(story.value("leader_absent_limit_seconds"), 19);
  story.round({Look(60'000, 60'002).campaigns("a", 8).campaigns("b", 8).campaigns("c", 8)});
  EXPECT_LT(story.value("leader_absent_seconds"), story.value("leader_absent_limit_seconds"))
      << "one look met an election";
  story.round({Look(120'000, 120'002).campaigns("a", 9).campaigns("b", 9).campaigns("c", 9)});
  EXPECT_GT(story.value("leader_absent_seconds"), story.value("leader_absent_limit_seconds"));
}

TEST(Progress, IsStalledSinceTheLeaderFirstReportedIt) {
  Story story(redis());
  const auto stalled_after = [&story](double sent, const char* progress) {
    auto poll = Look(sent, sent).leads("a", 1);
    poll.facts().claims.back().progress = progress;
    story.round({poll});
    return story.value("leader_stalled_seconds{member=a}");
  };
  EXPECT_EQ(stalled_after(0, "52"), 0);
  EXPECT_EQ(stalled_after(400'000, "52"), 400);
  EXPECT_EQ(stalled_after(405'000, "53"), 0);
}

TEST(Scopes, DeletedOnesLeaveRoomForNewOnes) {
  Story story(shards());
  for (int batch = 0; batch < 50; ++batch) {
    Look poll = led_by(5000.0 * batch);
    for (int i = 0; i < 90; ++i) poll.leads("a", 1).in_scope(std::to_string((100 * batch) + i));
    story.round({poll});
    ASSERT_EQ(story.value("leaders{scope=" + std::to_string((100 * batch) + 89) + "}"), 1) << batch;
  }
}

TEST(Scopes, OneWithoutALeaderIsEvaluatedBeyondTheLimit) {
  Story story(shards());
  for (const double sent : {0, 5000, 10'000}) {
    Look poll = led_by(sent);
    for (int i = 1000; i < 6000; ++i) poll.leads("a", 1).in_scope(std::to_string(i));
    story.round({poll.has_no_leader("a").in_scope("last")});
    EXPECT_EQ(story.value("leaders{scope=last}"), 0);
  }
  EXPECT_GE(story.value("leader_absent_seconds{scope=last}"), 10);
  EXPECT_EQ(story.value("scopes"), 5001);
}

}  // namespace
}  // namespace qw::signals
