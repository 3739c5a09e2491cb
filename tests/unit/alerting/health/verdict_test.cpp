#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/alerting/health/simulated_cluster.hpp"

namespace qw::health {
namespace {

TEST(Verdict, AnElectionEveryTwoMinutesDoesNotPage) {
  SimulatedCluster cluster;
  for (int election = 0; election < 30; ++election) {
    ASSERT_EQ(cluster.run(10, {Symptom::no_leader}), Alerts());
    cluster.run(110);
  }
}

TEST(Verdict, ASteadyOutageEndsSoonerThanAFlappingOne) {
  SimulatedCluster cluster;
  EXPECT_EQ(cluster.run(15, {Symptom::down}), Alerts());
  EXPECT_EQ(cluster.run(5, {Symptom::down}), Alerts{"TargetDown"});
  EXPECT_EQ(cluster.run(25), Alerts());
  cluster.run(25);
  EXPECT_EQ(cluster.run(20, {Symptom::down}), Alerts{"TargetDown"});
  EXPECT_EQ(cluster.run(70), Alerts{"TargetDown"});
  EXPECT_EQ(cluster.run(10), Alerts());
}

TEST(Verdict, APageForSeveralShortFailuresSaysThatTheyRepeat) {
  SimulatedCluster cluster;
  const auto exported_text = [&cluster] {
    std::string text;
    for (const auto& series : cluster.verdict().take_series(cluster.now())) {
      for (const auto& sample : series->samples) text += sample.series->labels.get("text");
    }
    return text;
  };
  cluster.run(15, {Symptom::down});
  EXPECT_THAT(exported_text(), testing::EndsWith("probably fail too."));
  for (int failure = 0; failure < 3; ++failure) {
    cluster.run(10);
    cluster.run(15, {Symptom::down});
  }
  EXPECT_THAT(exported_text(), testing::EndsWith("This is a repeated failure."));
}

TEST(Verdict, WithoutExplainEachSpecificSymptomHasItsAlert) {
  const Symptoms symptoms{Symptom::no_quorum, Symptom::no_leader, Symptom::writes_refused};
  SimulatedCluster cluster(/*explain=*/false);
  EXPECT_EQ(cluster.run(60, symptoms), (Alerts{"QuorumLost", "NoLeader"}));
  EXPECT_EQ(cluster.run(30, {Symptom::no_quorum}), Alerts{"QuorumLost"});
  EXPECT_EQ(SimulatedCluster().run(60, symptoms), Alerts{"QuorumLost"});
}

TEST(Verdict, TheHeadlineDescribesTheCurrentSymptom) {
  SimulatedCluster cluster;
  cluster.run(30, {Symptom::down});
  EXPECT_EQ(cluster.run(30, {Symptom::no_leader}), Alerts{"TargetDown"});
  EXPECT_EQ(cluster.verdict().problems().front().text, "no known leader.");
}

TEST(Verdict, ASplitBrainPagesBesideAnOutage) {
  SimulatedCluster cluster;
  cluster.run(30, {Symptom::no_quorum});
  EXPECT_EQ(cluster.run(5, {Symptom::no_quorum, Symptom::split}), (Alerts{"QuorumLost", "SplitBrain"}));
}

TEST(Verdict, ALeaderThatAnotherDaemonReachesIsNotReportedAsMissing) {
  SimulatedCluster cluster;
  const auto peers_reach = [&cluster](std::string_view member) {
    const causes::Affected affected{
        .target = SimulatedCluster::id(), .members = {}, .reached_by_peers = {std::string(member)}};
    cluster.verdict().on_causes(
        {{.kind = causes::Kind::link_fault, .host = "10.0.0.1", .affected = {affected}}});
  };
  cluster.run(10);
  peers_reach(SimulatedCluster::kLeader);
  EXPECT_FALSE(cluster.run(120, {Symptom::no_leader}).contains("NoLeader"));
  peers_reach(SimulatedCluster::kFollower);
  EXPECT_TRUE(cluster.run(5, {Symptom::no_leader}).contains("NoLeader"));
}

TEST(Verdict, ARejectedLoginIsBlindness) {
  SimulatedCluster cluster;
  EXPECT_EQ(cluster.run(60, {Symptom::login_rejected}), Alerts());
  EXPECT_EQ(cluster.run(5, {Symptom::login_rejected}), Alerts{"TargetDown"});
  EXPECT_EQ(cluster.verdict().problems().front().impact, Impact::blind);
}

TEST(Verdict, AnOverrideReplacesTheWait) {
  for (const int wait : {0, 120}) {
    SimulatedCluster cluster;
    cluster.verdict().policy().alerts[find_code("target_down")] = {.severity = "critical", .wait = wait};
    EXPECT_EQ(cluster.run(wait, {Symptom::down}), Alerts());
    EXPECT_EQ(cluster.run(5, {Symptom::down}), Alerts{"TargetDown"});
  }
}

TEST(Verdict, AnAlertThatRelabellingDropsHidesNothing) {
  SimulatedCluster cluster;
  cluster.verdict().policy().is_dropped = [](const Labels& labels) {
    return labels.get("alertname") == "QuorumwatchQuorumLost";
  };
  EXPECT_THAT(cluster.run(30, {Symptom::no_quorum, Symptom::no_leader}), testing::Contains("NoLeader"));
}

TEST(Verdict, ARestartKeepsTheWaitAndEndsAPageAtTheFirstHealthyRound) {
  SimulatedCluster cluster;
  cluster.run(15, {Symptom::down});
  cluster.restart();
  EXPECT_EQ(cluster.run(5, {Symptom::down}), Alerts()) << "the downtime does not count";
  EXPECT_EQ(cluster.run(5, {Symptom::down}), Alerts{"TargetDown"});
  cluster.restart();
  EXPECT_EQ(cluster.alerts(), Alerts{"TargetDown"});
  EXPECT_EQ(cluster.run(5), Alerts());
}

TEST(Verdict, AnIsolatedDaemonStaysBlindAfterARestart) {
  SimulatedCluster cluster;
  cluster.diagnose(causes::Kind::monitor_isolated);
  cluster.run(200, {Symptom::down});
  cluster.restart();
  EXPECT_EQ(cluster.run(30, {Symptom::down}), Alerts{"MonitorIsolated"});
}

TEST(Verdict, APageMovesWithItsTarget) {
  SimulatedCluster first, second;
  first.run(30, {Symptom::down});
  second.engine().adopt(first.engine().view().save(0, SimulatedCluster::id()), SimulatedCluster::id());
  first.engine().let_go(SimulatedCluster::id(), 0);
  EXPECT_EQ(first.alerts(), Alerts());
  EXPECT_EQ(second.run(5, {Symptom::no_leader}), Alerts{"TargetDown"});
}

TEST(Verdict, AnAlertOfAnEarlierReleaseContinues) {
  SimulatedCluster cluster;
  const auto file = rules::read_rule_file(R"(groups: [{name: g, rules: [{alert: QuorumwatchQuorumLost,
      expr: 'quorumwatch_problem{code="quorum_lost"} == 2', labels: {severity: critical}}]}])",
                                          "g.yml");
  cluster.engine().replace(file.groups, {}, 0);
  rules::ActiveAlert alert;
  alert.labels = {{"alertname", "QuorumwatchQuorumLost"},
                  {"severity", "critical"},
                  {"system", "etcd"},
                  {"target", "control"}};
  alert.state = rules::AlertState::firing;
  alert.system = "etcd";
  alert.target = "control";
  rules::SavedState state;
  state.rules.push_back({"g", "QuorumwatchQuorumLost", "severity=critical", {alert}});
  cluster.engine().restore(state, 0);
  EXPECT_EQ(cluster.verdict().problems().at(0).labels, (Labels{{"system", "etcd"}, {"target", "control"}}));
  EXPECT_EQ(cluster.run(5, {Symptom::no_quorum}), Alerts{"QuorumLost"});
  EXPECT_EQ(cluster.run(25), Alerts());
}

TEST(Verdict, ADiskPageOutlastsTheServerThatReportedIt) {
  SimulatedCluster cluster;
  cluster.diagnose(causes::Kind::disk_fault);
  EXPECT_EQ(cluster.run(40), Alerts{"DiskFault"});
  cluster.verdict().on_causes({});
  EXPECT_EQ(cluster.run(200, {Symptom::leader_unseen}), Alerts{"DiskFault"});
  EXPECT_EQ(cluster.run(25), Alerts());
}

TEST(Verdict, ADiskIsOnlyAWarningIfItsClusterPages) {
  SimulatedCluster cluster;
  cluster.diagnose(causes::Kind::disk_fault);
  EXPECT_EQ(cluster.run(90, {Symptom::writes_refused}), (Alerts{"DiskFault", "WritesFailing"}));
  EXPECT_EQ(cluster.verdict().problems_of({}).at(0).severity, Severity::warning);
}

TEST(Verdict, EachHostOfALostGroupHasItsOwnAlertUntilItResponds) {
  SimulatedCluster cluster;
  const auto reported_after = [&cluster](int seconds, Symptom symptom) {
    cluster.run(seconds, {symptom});
    std::vector<std::string> hosts;
    for (const auto& problem : cluster.verdict().problems_of({})) {
      if (problem.stage == Stage::reported) hosts.emplace_back(problem.labels.get("host"));
    }
    return hosts;
  };
  cluster.verdict().on_causes(
      {{.host = {},
        .affected = {{.target = SimulatedCluster::id(), .members = {"10.0.0.1:1", "10.0.0.2:1"}}},
        .hosts = {"10.0.0.1", "10.0.0.2", "10.0.0.3"}}});
  EXPECT_THAT(reported_after(280, Symptom::down), testing::IsEmpty());
  EXPECT_THAT(reported_after(30, Symptom::down), testing::ElementsAre("10.0.0.1", "10.0.0.2"));
  cluster.diagnose(causes::Kind::host_unreachable);
  EXPECT_THAT(reported_after(30, Symptom::leader_unseen), testing::ElementsAre("10.0.0.1"));
  EXPECT_EQ(cluster.verdict().problems_of({}).at(0).labels.get("kind"), "lost_together");
  cluster.verdict().on_causes({});
  EXPECT_THAT(reported_after(600, Symptom::leader_unseen), testing::ElementsAre("10.0.0.1"));
}

}  // namespace
}  // namespace qw::health
