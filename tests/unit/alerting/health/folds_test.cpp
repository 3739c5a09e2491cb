#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/core/model/metric_names.hpp"
#include "tests/unit/alerting/health/judged_cluster.hpp"

namespace qw::health {
namespace {

/// An etcd cluster with one stopped member, whose warning is due after 270 s and held for 30 s.
class Folding : public testing::Test {
 protected:
  /// An alert about the member's lag would hasten the warning.
  Folding() {
    for (const auto id : {ProblemCode::member_unanswered, ProblemCode::host_partitioned})
      cluster_.verdict().policy().alerts[&code_of(id)] = {.severity = "warning"};
  }

  bool fires_after(int seconds) {
    cluster_.run(seconds, "crash part=1");
    return std::ranges::any_of(cluster_.verdict().alerts_of(cluster_.id()), [](const ProblemAlert& alert) {
      return alert.code->id == ProblemCode::member_unanswered;
    });
  }

  /// The cause has explained one symptom for so many seconds.
  void explain(double seconds, const Labels& changes = {}) {
    static constexpr MetricFamily kFamily{
        .name = metric::kCauseSymptomSeconds, .type = MetricType::gauge, .help = "x", .labels = ""};
    Labels labels{{"system", "etcd"},
                  {"target", "c0"},
                  {"member", "10.0.0.2:2379"},
                  {"kind", "reachability"},
                  {"cause", "host_partitioned"},
                  {"host", "10.0.0.1"}};
    for (const auto& [name, value] : changes) labels.set(name, value);
    auto round = std::make_shared<Round>();
    round->samples.push_back({.series = std::make_shared<const Series>(
                                  Series{.family = &kFamily, .suffix = {}, .labels = PackedLabels(labels)}),
                              .value = seconds});
    cluster_.verdict().on_symptoms(round);
  }

  JudgedCluster cluster_{"etcd"};
};

TEST_F(Folding, AWarningFiresAfterItsWaitAndItsHold) {
  EXPECT_FALSE(fires_after(295));
  EXPECT_TRUE(fires_after(15));
}

TEST(Hold, AWarningWhoseFaultHealsDuringARestartIsNotSent) {
  JudgedCluster cluster;
  const auto& code = code_of(ProblemCode::link_down);
  cluster.verdict().policy().alerts[&code] = {.severity = "warning"};
  const auto fires = [&] {
    return std::ranges::contains(cluster.verdict().alerts_of(cluster.id()), &code, &ProblemAlert::code);
  };
  cluster.run(50, "partitioned of=1");
  ASSERT_TRUE(std::ranges::any_of(cluster.verdict().problems(), [&code](const Problem& problem) {
    return problem.code == &code && problem.progress == Progress::pending;
  }));

  cluster.restart();
  for (int round = 0; round < 20; ++round) {
    cluster.run(5);
    EXPECT_FALSE(fires()) << round;
  }
}

TEST_F(Folding, AWarningWaitsForTheAlertOfItsCauseButNotForEver) {
  explain(329);
  EXPECT_FALSE(fires_after(400));
  explain(330);
  EXPECT_FALSE(fires_after(25));
  EXPECT_TRUE(fires_after(15));
}

TEST_F(Folding, AWarningStaysFoldedWhileItsCauseIsReportedAndWhileTheClusterRecovers) {
  cluster_.diagnose(causes::Kind::host_partitioned);
  explain(1000);
  EXPECT_FALSE(fires_after(600));
  cluster_.verdict().on_causes({});
  EXPECT_FALSE(fires_after(170));
  EXPECT_TRUE(fires_after(120));
}

TEST_F(Folding, TheAlertOfAnotherCauseFoldsNothing) {
  cluster_.diagnose(causes::Kind::host_partitioned);
  explain(1000, {{"host", "10.0.0.3"}});
  EXPECT_TRUE(fires_after(310));
}

TEST_F(Folding, ACauseFoldsOnlyItsOwnKindOfSymptomOnItsOwnMember) {
  for (const auto& other :
       {Labels{{"kind", "clock"}}, Labels{{"member", "10.0.0.3:2379"}}, Labels{{"target", "c1"}}}) {
    explain(10, other);
    EXPECT_TRUE(fires_after(310));
    cluster_.run(1000);
  }
  explain(10);
  EXPECT_FALSE(fires_after(310));
}

TEST_F(Folding, ACauseDoesNotEndAWarningThatFires) {
  ASSERT_TRUE(fires_after(310));
  explain(10);
  EXPECT_TRUE(fires_after(60));
}

TEST_F(Folding, AWarningThatWasMadeAPageIsFoldedOnlyWhileItsMemberIsDown) {
  cluster_.verdict().policy().alerts[&code_of(ProblemCode::member_unanswered)] = {.severity = "critical"};
  explain(10);
  EXPECT_TRUE(fires_after(310));
  cluster_.run(1000);
  explain(10, {{"cause", "host_unreachable"}});
  EXPECT_FALSE(fires_after(310));
}

TEST_F(Folding, AnOverriddenWaitReplacesTheHold) {
  cluster_.verdict().policy().alerts[&code_of(ProblemCode::member_unanswered)] = {.severity = "warning",
                                                                                  .wait = 20};
  EXPECT_FALSE(fires_after(15));
  EXPECT_TRUE(fires_after(15));
}

TEST_F(Folding, ARestartNeitherEndsAWarningNorSkipsItsHold) {
  explain(10);
  ASSERT_FALSE(fires_after(400));
  cluster_.restart();
  EXPECT_FALSE(fires_after(20));
  EXPECT_TRUE(fires_after(20));
  cluster_.restart();
  EXPECT_TRUE(fires_after(0));
}

}  // namespace
}  // namespace qw::health
