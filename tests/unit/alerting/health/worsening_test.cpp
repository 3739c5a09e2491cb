#include "daemon/alerting/health/worsening.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/alerting/rules/saved_problems.hpp"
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

TEST(Worsening, WorseHarmKeepsItsAlertAcrossARestart) {
  JudgedCluster cluster;
  cluster.run(120, "wrong_password");
  cluster.run(30, kEveryHostOff);
  cluster.restart();
  cluster.run(30, kEveryHostOff);
  EXPECT_THAT(alerts_in(cluster.problems()), ElementsAre("target_down:outage", "target_unobserved"));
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

/// Problems that the finders would report every 5 s, and that wait for 30 s.
class LostParts {
 public:
  /// The parts from `recovered` to `count` are failing.
  std::multiset<std::string> run(int length, ProblemCode code, int count, int recovered = 0) {
    for (int at = 0; at < length; at += 5) {
      Step step;
      step.elapsed = 5;
      step.now = now += std::chrono::seconds(5);
      step.judge = [](const Problem&) { return Judgement{State::healthy}; };
      const bool is_one_problem = code_of(code).group == Group::shards;
      for (int part = recovered; part < (is_one_problem ? 1 : count); ++part) {
        auto& problem = step.observed.emplace_back();
        problem.code = &code_of(code);
        problem.target = {.system = "s", .name = "t"};
        problem.labels = {{"system", "s"}, {"target", "t"}};
        problem.impact = Impact::outage;
        problem.wait = 30;
        problem.value = count;
        if (!is_one_problem) problem.labels.set(label, std::to_string(part));
        if (code == ProblemCode::replication_lag_long) problem.labels.set("host", std::to_string(part));
        if (part < parts_of_other_team) problem.labels.set("team", "other");
      }
      advance(episodes_, std::move(step), {});
    }
    Problems all;
    for (const auto& [key, episode] : episodes_) std::ranges::copy(episode.problems, std::back_inserter(all));
    return alerts_in(all);
  }

  /// Saves and restores the problems. Release 0.7.0 saved them without the field `page`.
  void restart(bool is_upgrade = false) {
    const std::array state{std::make_shared<const Episodes>(episodes_)};
    rules::SavedState saved;
    saved.rules.push_back(rules::pack_problems(state, 0));
    for (auto& record : saved.rules.front().alerts) {
      if (is_upgrade) record.annotations.set("page", "");
    }
    Verdict verdict;
    rules::restore_problems(verdict, saved);
    episodes_ = *verdict.state().at(0);
  }

  std::string label = "topic";
  int parts_of_other_team = 0;
  WallTime now = WallTime(std::chrono::hours(1000));

 private:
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

constexpr auto kBackend = ProblemCode::backend_down;

TEST(Worsening, EveryFurtherNamedSubjectPagesAgain) {
  using enum ProblemCode;
  const std::pair<ProblemCode, const char*> subjects[] = {{consumer_stopped, "consumer_group"},
                                                          {consumer_lag_long, "topic"},
                                                          {retention_overtakes, "topic"},
                                                          {queue_unavailable, "topic"},
                                                          {replication_lag_long, "member"},
                                                          {member_diverged, "member"},
                                                          {backend_down, "backend"},
                                                          {slot_lost, "slot"},
                                                          {lock_not_held, "scope"},
                                                          {no_leader, "scope"},
                                                          {clone_stopped, "name"},
                                                          {name_missing, "name"}};
  for (const auto& [code, label] : subjects) {
    const std::string name(code_of(code).name);
    LostParts target;
    target.label = label;
    EXPECT_THAT(target.run(200, code, 2), ElementsAre(name, name));
    EXPECT_THAT(target.run(40, code, 3), ElementsAre(name, name, name + ":page 2"));
    EXPECT_THAT(target.run(900, code, 3), ElementsAre(name, name, name + ":page 2"));
    EXPECT_THAT(target.run(40, code, 4), ElementsAre(name, name, name + ":page 2", name + ":page 3"));
  }
}

TEST(Worsening, FiftySubjectsThatFailWithinAMinuteAreOnePage) {
  LostParts target;
  target.run(55, kBackend, 1);
  EXPECT_EQ(target.run(900, kBackend, 50).count("backend_down"), 50U);
  target.run(55, kBackend, 51);
  const auto alerts = target.run(900, kBackend, 100);
  EXPECT_EQ(alerts.count("backend_down:page 2"), 50U);
  EXPECT_EQ(alerts.size(), 100U);
}

TEST(Worsening, ASubjectIsSentAtOnceAndRingsFiveMinutesAfterTheLatestPage) {
  LostParts target;
  target.run(200, kBackend, 1);
  target.run(100, kBackend, 2);
  EXPECT_EQ(target.run(100, kBackend, 3).count("backend_down:page 2"), 2U);
  target.restart();
  const auto waiting = target.run(120, kBackend, 4);
  EXPECT_EQ(waiting.count("backend_down:page 2"), 3U);
  EXPECT_EQ(waiting.size(), 4U);
  const auto rung = target.run(20, kBackend, 4);
  EXPECT_EQ(rung.count("backend_down:page 3"), 2U);
  EXPECT_EQ(rung.size(), 6U) << "no alert ends";
  target.restart();
  EXPECT_EQ(target.run(900, kBackend, 4), rung);
}

TEST(Worsening, ASubjectThatHasRecoveredBeforeItsTurnDoesNotRing) {
  LostParts target;
  target.run(200, kBackend, 1);
  target.run(100, kBackend, 2);
  target.run(100, kBackend, 3);
  EXPECT_THAT(target.run(600, kBackend, 2), ElementsAre("backend_down", "backend_down:page 2"));
}

TEST(Worsening, AClockThatIsSetBackPostponesNoPage) {
  LostParts target;
  target.run(200, kBackend, 1);
  target.run(100, kBackend, 2);
  target.now -= std::chrono::hours(1);
  EXPECT_EQ(target.run(40, kBackend, 3).count("backend_down:page 3"), 1U);
}

TEST(Worsening, ANumberIsUsedAgainOnlyAfterItsSilencesHaveExpired) {
  LostParts target;
  target.run(200, kBackend, 1);
  target.run(100, kBackend, 2);
  target.run(600, kBackend, 1);
  EXPECT_THAT(target.run(40, kBackend, 2), ElementsAre("backend_down", "backend_down:page 3"));
  target.run(90'000, kBackend, 1);
  EXPECT_THAT(target.run(40, kBackend, 2), ElementsAre("backend_down", "backend_down:page 2"));
}

TEST(Worsening, ASubjectDoesNotJoinAGroupThatAlertmanagerHasNotClosedYet) {
  LostParts target;
  target.run(200, kBackend, 1);
  EXPECT_THAT(target.run(20, kBackend, 0), ElementsAre());
  EXPECT_THAT(target.run(40, kBackend, 2, /*recovered=*/1), ElementsAre("backend_down:page 2"));
  target.run(600, kBackend, 0);
  EXPECT_THAT(target.run(40, kBackend, 3, /*recovered=*/2), ElementsAre("backend_down"));
}

TEST(Worsening, ATeamDoesNotWaitForThePagesOfAnother) {
  LostParts target;
  target.parts_of_other_team = 2;
  target.run(200, kBackend, 1);
  target.run(100, kBackend, 2);
  const auto alerts = target.run(40, kBackend, 3);
  EXPECT_THAT(alerts, ElementsAre("backend_down", "backend_down:page 2", "backend_down:page 3"));
  EXPECT_EQ(target.run(900, kBackend, 3), alerts);
}

TEST(Worsening, AnUpgradeKeepsThePagesThatFire) {
  LostParts target;
  target.run(200, kBackend, 2);
  const auto before = target.run(200, kBackend, 3);
  target.restart(/*is_upgrade=*/true);
  EXPECT_EQ(target.run(900, kBackend, 3), before);
}

TEST(Worsening, ADaemonWithoutStateContinuesThePageOfItsPeer) {
  rules::ActiveAlert alert;
  alert.labels = {{"alertname", "QuorumwatchBackendDown"}, {"backend", "a"}, {"worsened", "page 3"}};
  alert.state = rules::AlertState::firing;
  alert.system = "s";
  alert.target = "t";
  rules::SavedState saved;
  saved.rules.push_back(rules::pack_problems({}, 0));
  saved.rules.front().alerts.push_back(rules::pack_problem_of(alert, code_of(kBackend), {}, 0));
  Verdict verdict;
  rules::restore_problems(verdict, saved);
  const auto problems = verdict.problems();
  ASSERT_THAT(alerts_in(problems), ElementsAre("backend_down:page 3"));
  EXPECT_EQ(problems.front().labels, (Labels{{"backend", "a"}}));
  EXPECT_EQ(problems.front().notified.page.count, 3);
}

TEST(Worsening, WarningsAboutConsumersAreNotRepeated) {
  for (const auto code : {ProblemCode::consumer_slow, ProblemCode::retention_near}) {
    LostParts target;
    target.run(200, code, 1);
    EXPECT_EQ(target.run(600, code, 8).count(std::string(code_of(code).name)), 8U);
  }
}

}  // namespace
}  // namespace qw::health
