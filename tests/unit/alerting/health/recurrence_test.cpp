#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/alerting/health/invariants.hpp"
#include "tests/unit/alerting/health/judged_cluster.hpp"

namespace qw::health {
namespace {

constexpr auto kReplicaDown = "crash part=1",
               kAllHostsDown = "power_loss of=0; power_loss of=1; power_loss of=2";

bool is_reported(JudgedCluster& cluster, ProblemCode code) {
  return std::ranges::any_of(cluster.verdict().problems(), [code](const Problem& problem) {
    return problem.code->id == code && problem.stage == Stage::reported;
  });
}
bool warns_about_member(JudgedCluster& cluster) {
  return is_reported(cluster, ProblemCode::member_unanswered);
}

/// Returns the number of the occurrence that raised the warning, or 0 if none of six did.
int first_warned_occurrence(int length, int gap) {
  JudgedCluster cluster("etcd");
  for (int occurrence = 1; occurrence <= 6; ++occurrence) {
    cluster.run(length, kReplicaDown);
    if (warns_about_member(cluster)) return occurrence;
    cluster.run(gap);
  }
  return 0;
}

TEST(Recurrence, TheThirdOccurrenceWithinFifteenMinutesRaisesTheWarning) {
  EXPECT_EQ(first_warned_occurrence(20, 20), 3);
  EXPECT_EQ(first_warned_occurrence(20, 400), 3);
  EXPECT_EQ(first_warned_occurrence(20, 460), 0);
  EXPECT_EQ(first_warned_occurrence(10, 120), 0);
}

TEST(Recurrence, ShortFailuresInQuickSuccessionAddUpToAnOccurrence) {
  EXPECT_EQ(first_warned_occurrence(10, 30), 6);
}

TEST(Recurrence, TwoRollingRestartsRaiseNothing) {
  for (const auto* system : {"etcd", "kafka"}) {
    JudgedCluster cluster(system);
    for (int restart = 0; restart < 6; ++restart) {
      cluster.run(50, fmt::format("crash part={}", restart % 3));
      for (const auto& problem : cluster.verdict().problems())
        EXPECT_NE(problem.stage, Stage::reported) << system << " " << restart << " " << problem.code->name;
      cluster.run(20);
    }
  }
}

TEST(Recurrence, TheThirdOccurrenceOfAnOutageDoesNotPage) {
  JudgedCluster cluster("etcd");
  for (int occurrence = 0; occurrence < 4; ++occurrence) {
    EXPECT_EQ(cluster.run(15, kAllHostsDown), Alerts());
    cluster.run(240);
  }
}

TEST(Recurrence, TheThirdDiagnosisOfACauseRaisesItsWarning) {
  JudgedCluster cluster;
  for (int occurrence = 1; occurrence <= 3; ++occurrence) {
    cluster.diagnose(causes::Kind::host_unreachable);
    cluster.run(25, "power_loss of=0");
    EXPECT_EQ(is_reported(cluster, ProblemCode::host_unreachable), occurrence == 3);
    cluster.verdict().on_causes({});
    cluster.run(200);
  }
}

TEST(Recurrence, AnAlertThatHasReturnedKeepsItsStayAcrossARestart) {
  JudgedCluster cluster("etcd");
  cluster.run(20, kAllHostsDown);
  cluster.run(100);
  cluster.run(20, kAllHostsDown);
  cluster.restart();
  EXPECT_EQ(cluster.run(290), Alerts{"TargetDown"});
  EXPECT_EQ(cluster.run(20), Alerts());
}

TEST(Repair, DropsAWarningThatHasNotBeenSent) {
  for (const int length : {280, 310}) {
    JudgedCluster cluster("etcd");
    cluster.verdict().policy().alerts[&code_of(ProblemCode::member_unanswered)] = {.severity = "warning"};
    cluster.run(length, kReplicaDown);
    ASSERT_TRUE(warns_about_member(cluster));
    cluster.run(5);
    EXPECT_EQ(warns_about_member(cluster), length == 310);
  }
}

TEST(Invariants, AHiddenProblemNeedsAnAlertThatCoversIt) {
  Problem hidden, page;
  hidden.code = &code_of(ProblemCode::writes_failing);
  hidden.stage = Stage::hidden;
  page.code = &code_of(ProblemCode::target_down);
  page.stage = Stage::reported;
  page.is_headline = true;
  const auto check = [](const Problems& problems) {
    return find_broken_invariant({{episode_key(problems.front()), {.problems = problems}}}, nullptr);
  };
  EXPECT_EQ(check({page, hidden}), std::nullopt);
  EXPECT_EQ(check({hidden}), "The problem writes_failing is hidden, but no alert covers it.");
  page.stage = Stage::waiting;
  EXPECT_EQ(check({page}), "The problem target_down is a headline without being reported.");
}

}  // namespace
}  // namespace qw::health
