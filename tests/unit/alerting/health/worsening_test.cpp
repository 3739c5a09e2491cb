#include "daemon/alerting/health/worsening.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/alerting/health/judged_cluster.hpp"

namespace qw::health {
namespace {

using testing::ElementsAre;

/// "code" or "code:worsened" for each alert.
std::multiset<std::string> alerts_in(const Problems& problems) {
  std::multiset<std::string> out;
  for (const auto& problem : problems) {
    if (problem.stage != Stage::reported) continue;
    for (const auto& worsened : problem.notified.alerts)
      out.insert(std::string(problem.code->name) + (worsened.empty() ? "" : ":" + worsened));
  }
  return out;
}

constexpr auto kEveryHostOff = "power_loss of=0; power_loss of=1; power_loss of=2";

TEST(Worsening, AFullDatabaseNeitherHidesNorHastensAnOutage) {
  JudgedCluster cluster;
  cluster.run(300, "database_full");
  cluster.run(5, kEveryHostOff);
  EXPECT_THAT(alerts_in(cluster.problems()), ElementsAre("reads_failing"));
  cluster.run(20, kEveryHostOff);
  EXPECT_THAT(alerts_in(cluster.problems()), ElementsAre("reads_failing", "target_down:outage"));
  cluster.restart();
  cluster.run(30, kEveryHostOff);
  EXPECT_THAT(alerts_in(cluster.problems()), ElementsAre("reads_failing", "target_down:outage"));
}

TEST(Worsening, ARejectedLoginDoesNotStandForAnOutage) {
  JudgedCluster cluster;
  cluster.run(120, "wrong_password");
  cluster.run(30, kEveryHostOff);
  EXPECT_THAT(alerts_in(cluster.problems()), ElementsAre("target_down:outage", "target_unobserved"));
}

TEST(Worsening, AWaitingProblemHasNoTextThatAnotherAlertCouldTakeForItsOwn) {
  JudgedCluster cluster;
  cluster.run(30, "wrong_password");
  cluster.run(25, kEveryHostOff);
  ASSERT_THAT(alerts_in(cluster.problems()), ElementsAre("target_down"));
  std::vector<std::string_view> with_text;
  for (const auto& episodes : cluster.verdict().state()) {
    for (const auto& [key, episode] : *episodes) {
      for (const auto& problem : episode.problems) {
        if (problem.code->alert == "QuorumwatchTargetDown" && !alerts_with_text(problem, *episodes).empty())
          with_text.push_back(problem.code->name);
      }
    }
  }
  EXPECT_EQ(cluster.problems().size(), 2U);
  EXPECT_THAT(with_text, ElementsAre("target_down"));
}

/// Problems that the finders would report every 5 s.
class LostParts {
 public:
  std::multiset<std::string> run(int length, ProblemCode code, int count) {
    for (int at = 0; at < length; at += 5) {
      Step step;
      step.elapsed = 5;
      step.now = now_ += std::chrono::seconds(5);
      step.judge = [](const Problem&) { return Judgement{State::healthy}; };
      const bool is_one_problem = code_of(code).group == Group::shards;
      for (int part = 0; part < (is_one_problem ? 1 : count); ++part) {
        auto& problem = step.observed.emplace_back();
        problem.code = &code_of(code);
        problem.target = {.system = "s", .name = "t"};
        problem.impact = Impact::outage;
        problem.wait = 30;
        problem.value = count;
        const bool is_replica = code == ProblemCode::replication_lag_long;
        if (!is_one_problem) problem.labels.set(is_replica ? "member" : "topic", std::to_string(part));
        if (is_replica) problem.labels.set("host", std::to_string(part));
        if (part < parts_of_other_team) problem.labels.set("team", "other");
      }
      advance(episodes_, std::move(step), {});
    }
    Problems all;
    for (const auto& [key, episode] : episodes_) std::ranges::copy(episode.problems, std::back_inserter(all));
    return alerts_in(all);
  }

  int parts_of_other_team = 0;

 private:
  WallTime now_;
  Episodes episodes_;
};

TEST(Worsening, ShardsNotifyAgainWhenTheyHaveDoubledAndAtMostEveryFiveMinutes) {
  constexpr auto kSlots = ProblemCode::slots_unserved;
  LostParts cluster;
  cluster.run(100, kSlots, 3277);
  EXPECT_THAT(cluster.run(100, kSlots, 5000), ElementsAre("slots_unserved"));
  EXPECT_THAT(cluster.run(20, kSlots, 9000), ElementsAre("slots_unserved")) << "an election";
  cluster.run(10, kSlots, 3277);
  EXPECT_THAT(cluster.run(30, kSlots, 6553), ElementsAre("slots_unserved", "slots_unserved:6553"));
  EXPECT_EQ(cluster.run(295, kSlots, 16384).size(), 2U);
  EXPECT_EQ(cluster.run(5, kSlots, 16384).count("slots_unserved:16384"), 1U);
}

TEST(Worsening, QueuesThatFailTogetherAreOnePage) {
  constexpr auto kQueue = ProblemCode::queue_unavailable;
  LostParts cluster;
  cluster.run(10, kQueue, 1);
  EXPECT_EQ(cluster.run(600, kQueue, 3).size(), 3U);
  EXPECT_EQ(cluster.run(100, kQueue, 5).size(), 5U);
  EXPECT_EQ(cluster.run(100, kQueue, 6).count("queue_unavailable:6"), 1U);
}

TEST(Worsening, ConsumersAndReplicasPageAgainWhenTheirNumberHasDoubled) {
  for (const auto code :
       {ProblemCode::consumer_stopped, ProblemCode::consumer_hung, ProblemCode::consumer_lag_long,
        ProblemCode::retention_overtakes, ProblemCode::replication_lag_long}) {
    LostParts target;
    EXPECT_EQ(target.run(200, code, 2).size(), 2U);
    EXPECT_EQ(target.run(200, code, 3).size(), 3U);
    EXPECT_EQ(target.run(70, code, 4).count(std::string(code_of(code).name) + ":4"), 1U);
    EXPECT_EQ(target.run(900, code, 4).size(), 5U);
  }
}

TEST(Worsening, FiftyConsumersThatStopWithinAMinuteAreOnePage) {
  LostParts target;
  EXPECT_EQ(target.run(45, ProblemCode::consumer_stopped, 1).size(), 1U);
  EXPECT_EQ(target.run(900, ProblemCode::consumer_stopped, 50).size(), 50U);
}

TEST(Worsening, AConsumerThatStaysStoppedDoesNotCoverThoseThatHadRecovered) {
  LostParts target;
  target.run(200, ProblemCode::consumer_stopped, 50);
  target.run(600, ProblemCode::consumer_stopped, 1);
  EXPECT_EQ(target.run(100, ProblemCode::consumer_stopped, 4).count("consumer_stopped:4"), 1U);
}

TEST(Worsening, EachTeamCountsItsOwnConsumers) {
  LostParts target;
  target.parts_of_other_team = 10;
  target.run(200, ProblemCode::consumer_stopped, 11);
  EXPECT_EQ(target.run(100, ProblemCode::consumer_stopped, 12).count("consumer_stopped:2"), 1U);
}

TEST(Worsening, WarningsAboutConsumersAreNotRepeated) {
  for (const auto code :
       {ProblemCode::consumer_slow, ProblemCode::consumer_inactive, ProblemCode::retention_near}) {
    LostParts target;
    target.run(200, code, 1);
    EXPECT_EQ(target.run(600, code, 8).size(), 8U);
  }
}

}  // namespace
}  // namespace qw::health
