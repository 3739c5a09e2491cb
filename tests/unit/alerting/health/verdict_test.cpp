#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/alerting/health/explanation.hpp"
#include "daemon/alerting/health/implies.hpp"
#include "tests/simulator/run.hpp"
#include "tests/unit/alerting/health/judged_cluster.hpp"

namespace qw::health {
namespace {

constexpr auto kAllDown = "power_loss of=0; power_loss of=1; power_loss of=2";
constexpr auto kLeaderDown = "crash part=0", kMajorityDown = "crash part=0; crash part=1";

TEST(Verdict, AnElectionEveryTwoMinutesDoesNotPage) {
  JudgedCluster cluster;
  for (int election = 0; election < 30; ++election) {
    ASSERT_EQ(cluster.run(10, kLeaderDown), Alerts());
    cluster.run(110);
  }
}

TEST(Verdict, AnOutageThatReturnsStaysForFiveQuietMinutes) {
  JudgedCluster cluster("etcd");
  EXPECT_EQ(cluster.run(15, kAllDown), Alerts());
  EXPECT_EQ(cluster.run(5, kAllDown), Alerts{"TargetDown"});
  EXPECT_EQ(cluster.run(25), Alerts());
  cluster.run(25);
  EXPECT_EQ(cluster.run(20, kAllDown), Alerts{"TargetDown"});
  EXPECT_EQ(cluster.run(295), Alerts{"TargetDown"});
  EXPECT_EQ(cluster.run(10), Alerts());

  cluster.run(900);
  EXPECT_EQ(cluster.run(20, kAllDown), Alerts{"TargetDown"});
  EXPECT_EQ(cluster.run(25), Alerts());
}

TEST(Verdict, APageForSeveralShortFailuresSaysThatTheyRepeat) {
  JudgedCluster cluster;
  const auto exported_text = [&cluster] {
    std::string text;
    for (const auto& series : cluster.verdict().take_series(cluster.now())) {
      for (const auto& sample : series->samples) text += sample.series->labels.get("text");
    }
    return text;
  };
  cluster.run(15, kAllDown);
  EXPECT_THAT(exported_text(), testing::Not(testing::HasSubstr("recurred")));
  for (int failure = 0; failure < 3; ++failure) {
    cluster.run(10);
    cluster.run(15, kAllDown);
  }
  EXPECT_THAT(exported_text(), testing::HasSubstr("recurred"));
}

TEST(Verdict, AGrowingDurationIsCurrentInTheAlertAndRoundedInTheGauge) {
  JudgedCluster cluster;
  std::set<std::string> texts;
  for (int round = 0; round < 540; ++round) {
    cluster.run(5, kLeaderDown);
    for (const auto& series : cluster.verdict().take_series(cluster.now())) {
      for (const auto& sample : series->samples) {
        const auto text = sample.series->labels.get("text");
        if (text.starts_with("no primary") && round > 20) texts.emplace(text.substr(0, text.find(',')));
      }
    }
  }
  EXPECT_THAT(texts, testing::ElementsAre("no primary has responded for at least 1 minute",
                                          "no primary has responded for at least 10 minutes",
                                          "no primary has responded for at least 2 minutes",
                                          "no primary has responded for at least 20 minutes",
                                          "no primary has responded for at least 5 minutes"));
  EXPECT_THAT(std::string(cluster.verdict().alerts_of(cluster.id()).at(0).annotations.get("description")),
              testing::StartsWith("postgres c0: no primary has responded for 45 minutes,"));
}

TEST(Verdict, AnOutageWithSeveralSymptomsHasOneAlert) {
  EXPECT_EQ(JudgedCluster("etcd").run(60, kMajorityDown).size(), 1U);
}

TEST(Verdict, ANetworkFaultOnlyWarnsAndTheClusterThatItHarmsPages) {
  for (const auto kind : {causes::Kind::host_partitioned, causes::Kind::link_fault}) {
    JudgedCluster cluster;
    cluster.diagnose(kind);
    ASSERT_EQ(cluster.run(90).size(), 1U);
    EXPECT_EQ(cluster.problems().front().severity, Severity::warning);
    EXPECT_THAT(cluster.run(30, kLeaderDown), testing::Contains("NoLeader"));
    EXPECT_EQ(cluster.problems().front().severity, Severity::critical);
  }
}

TEST(Verdict, ARestartDoesNotReleaseTheSymptomsOfACauseThatPages) {
  const auto run = sim::simulate(sim::parse_scenario(
      "daemons hosts=6; redis hosts=0,1,2; clock_step of=1 by=2500 at=60 for=300; daemon_down at=200 for=3"));
  std::set<std::string> pages;
  for (const auto& notice : run.notices) {
    if (notice.is_page) pages.emplace(notice.alert());
  }
  EXPECT_THAT(pages, testing::ElementsAre("HostClockSkewed"));
}

TEST(Verdict, TheHeadlineDescribesTheCurrentSymptom) {
  JudgedCluster cluster;
  cluster.run(30, kAllDown);
  EXPECT_EQ(cluster.run(30, kLeaderDown), Alerts{"TargetDown"});
  EXPECT_THAT(cluster.verdict().problems().front().text, testing::StartsWith("no primary"));
}

TEST(Verdict, ASplitBrainPagesBesideAnOutage) {
  JudgedCluster cluster;
  cluster.run(30, kLeaderDown);
  EXPECT_EQ(cluster.run(5, "promotion"), (Alerts{"NoLeader", "SplitBrain"}));
}

TEST(Verdict, ALeaderThatAnotherDaemonReachesIsNotReportedAsMissing) {
  JudgedCluster cluster;
  cluster.run(10);
  cluster.reached_by_peers = {{cluster.id(), "10.0.0.1:5432"}};
  EXPECT_FALSE(cluster.run(120, kLeaderDown).contains("NoLeader"));
  cluster.reached_by_peers = {{cluster.id(), "10.0.0.2:5432"}};
  EXPECT_TRUE(cluster.run(5, kLeaderDown).contains("NoLeader"));
}

TEST(Verdict, ARejectedLoginIsBlindness) {
  JudgedCluster cluster;
  EXPECT_EQ(cluster.run(60, "wrong_password"), Alerts());
  EXPECT_EQ(cluster.run(5, "wrong_password"), Alerts{"TargetDown"});
  EXPECT_EQ(cluster.verdict().problems().front().impact, Impact::blind);
}

TEST(Verdict, AnOverrideReplacesTheWait) {
  for (const int wait : {0, 120}) {
    JudgedCluster cluster;
    cluster.verdict().policy().alerts[find_code("target_down")] = {.severity = "critical", .wait = wait};
    EXPECT_EQ(cluster.run(wait, kAllDown), Alerts());
    EXPECT_EQ(cluster.run(5, kAllDown), Alerts{"TargetDown"});
  }
}

TEST(Verdict, AnAlertThatRelabellingDropsHidesNothing) {
  JudgedCluster cluster("etcd");
  cluster.verdict().policy().is_dropped = [](const Labels& labels) {
    return labels.get("alertname") == "QuorumwatchQuorumLost";
  };
  EXPECT_THAT(cluster.run(30, kMajorityDown), testing::Contains("NoLeader"));
}

TEST(Verdict, ARestartKeepsTheWaitAndThePage) {
  JudgedCluster cluster("etcd");
  cluster.run(15, kAllDown);
  cluster.restart();
  EXPECT_EQ(cluster.run(5, kAllDown), Alerts()) << "the downtime does not count";
  EXPECT_EQ(cluster.run(5, kAllDown), Alerts{"TargetDown"});
  cluster.restart();
  EXPECT_EQ(cluster.run(20), Alerts{"TargetDown"});
  EXPECT_EQ(cluster.run(5), Alerts());
}

TEST(Verdict, AnIsolatedDaemonStaysBlindAfterARestart) {
  JudgedCluster cluster;
  cluster.diagnose(causes::Kind::monitor_isolated);
  cluster.run(200, kAllDown);
  cluster.restart();
  EXPECT_EQ(cluster.run(30, kAllDown), Alerts{"MonitorIsolated"});
}

TEST(Verdict, APageMovesWithItsTarget) {
  JudgedCluster first, second;
  first.run(30, kAllDown);
  second.engine().adopt(first.engine().view().save(0, first.id()), first.id());
  first.engine().let_go(first.id(), 0);
  EXPECT_EQ(first.alerts(), Alerts());
  EXPECT_EQ(second.run(5, kLeaderDown), Alerts{"TargetDown"});
}

TEST(Verdict, AnAlertOfAnEarlierReleaseContinues) {
  JudgedCluster cluster("etcd");
  const auto file = rules::read_rule_file(R"(groups: [{name: g, rules: [{alert: QuorumwatchQuorumLost,
      expr: 'max without (code) (quorumwatch_problem{code=~"quorum_lost|failover_quorum_lost"}) == 2',
      labels: {severity: critical}}]}])",
                                          "g.yml");
  cluster.engine().replace(file.groups, {}, 0);
  rules::ActiveAlert alert;
  alert.labels = {
      {"alertname", "QuorumwatchQuorumLost"}, {"severity", "critical"}, {"system", "etcd"}, {"target", "c0"}};
  alert.state = rules::AlertState::firing;
  alert.system = "etcd";
  alert.target = "c0";
  rules::SavedState state;
  state.rules.push_back({"g", "QuorumwatchQuorumLost", "severity=critical", {alert}});
  cluster.engine().restore(state, 0);
  EXPECT_EQ(cluster.verdict().problems().at(0).labels, (Labels{{"system", "etcd"}, {"target", "c0"}}));
  // The alert does not state which of its two codes it has. Both end with the outage.
  EXPECT_EQ(cluster.run(5, kMajorityDown), (Alerts{"QuorumLost", "QuorumLost"}));
  EXPECT_EQ(cluster.run(25), Alerts());
}

TEST(Verdict, ADiskPageOutlastsTheServerThatReportedIt) {
  JudgedCluster cluster("etcd");
  cluster.diagnose(causes::Kind::disk_fault);
  EXPECT_EQ(cluster.run(40), Alerts{"DiskFault"});
  cluster.verdict().on_causes({});
  EXPECT_EQ(cluster.run(200, "power_loss of=0"), Alerts{"DiskFault"});
  EXPECT_EQ(cluster.run(25), Alerts());
}

TEST(Verdict, AFaultThatOnlyResponsesShowOutlastsBlindness) {
  for (const auto& [kind, alert] : {std::pair(causes::Kind::disk_fault, "DiskFault"),
                                    std::pair(causes::Kind::clock_skewed, "HostClockSkewed")}) {
    JudgedCluster cluster("etcd");
    cluster.diagnose(kind);
    cluster.run(40);
    cluster.verdict().on_causes({});
    EXPECT_THAT(cluster.run(200, "wrong_password"), testing::Contains(alert));
    EXPECT_THAT(cluster.run(25), testing::Contains(alert)) << "a diagnosis takes several rounds";
    EXPECT_EQ(cluster.run(25), Alerts());
  }
}

TEST(Verdict, ARestoredProblemWaitsForSeveralResponsesIfTheClusterWasUnreachable) {
  JudgedCluster cluster;
  cluster.run(150, "promotion");
  cluster.restart();
  cluster.run(100, "wrong_password");
  EXPECT_THAT(cluster.run(25, kLeaderDown), testing::Contains("SplitBrain"));
  EXPECT_THAT(cluster.run(10, kLeaderDown), testing::Not(testing::Contains("SplitBrain")));
}

TEST(Verdict, ARestartKeepsTheSidesOfASplitBrain) {
  JudgedCluster cluster;
  const auto sides = [&cluster] {
    std::string out;
    for (const auto& problem : cluster.problems()) out += problem.sides;
    return out;
  };
  cluster.run(150, "promotion");
  const auto before = sides();
  ASSERT_THAT(before, testing::HasSubstr("\n"));
  cluster.restart();
  EXPECT_EQ(sides(), before);
}

TEST(Verdict, ADiskIsOnlyAWarningIfItsClusterPages) {
  JudgedCluster cluster("postgres write_check=1");
  cluster.diagnose(causes::Kind::disk_fault);
  EXPECT_EQ(cluster.run(90, "disk_full"), (Alerts{"DiskFault", "WritesFailing"}));
  EXPECT_EQ(cluster.verdict().problems_of({}).at(0).severity, Severity::warning);
}

TEST(Verdict, EachHostOfALostGroupHasItsOwnAlertUntilItResponds) {
  JudgedCluster cluster;
  const auto reported_after = [&cluster](int seconds, const std::string& faults) {
    cluster.run(seconds, faults);
    std::vector<std::string> hosts;
    for (const auto& problem : cluster.verdict().problems_of({})) {
      if (problem.stage == Stage::reported) hosts.emplace_back(problem.labels.get("host"));
    }
    return hosts;
  };
  cluster.verdict().on_causes(
      {{.host = {},
        .affected = {{.target = cluster.id(), .members = {"10.0.0.1:5432", "10.0.0.2:5432"}}},
        .hosts = {"10.0.0.1", "10.0.0.2", "10.0.0.3"}}});
  EXPECT_THAT(reported_after(280, kAllDown), testing::IsEmpty());
  EXPECT_THAT(reported_after(30, kAllDown), testing::ElementsAre("10.0.0.1", "10.0.0.2"));
  cluster.diagnose(causes::Kind::host_unreachable);
  EXPECT_THAT(reported_after(30, "power_loss of=0"), testing::ElementsAre("10.0.0.1"));
  EXPECT_EQ(cluster.verdict().problems_of({}).at(0).labels.get("kind"), "lost_together");
  cluster.verdict().on_causes({});
  EXPECT_THAT(reported_after(600, "power_loss of=0"), testing::ElementsAre("10.0.0.1"));
}

TEST(Verdict, APageKeepsItsNameUntilThereIsEvidenceOfRecovery) {
  JudgedCluster cluster("postgres write_check=1");
  const auto page = cluster.run(60, kLeaderDown);
  ASSERT_EQ(page, Alerts{"NoLeader"});
  for (const auto* faults : {kAllDown, "disk_full", kLeaderDown}) {
    ASSERT_EQ(cluster.run(15), page) << "a moment of health";
    ASSERT_EQ(cluster.run(30, faults), page) << faults;
    ASSERT_THAT(cluster.watch().problems(),
                testing::Contains(testing::Pointee(testing::Field(&journal::Finding::what, "no_leader"))));
    cluster.restart();
    ASSERT_EQ(cluster.run(100, "wrong_password"), page) << "lost evidence";
    ASSERT_EQ(cluster.run(15, faults), page);
  }
  EXPECT_EQ(cluster.run(120), Alerts());
}

TEST(Verdict, APartialOutageNeverHidesATotalOne) {
  JudgedCluster cluster("kafka");
  EXPECT_EQ(cluster.run(60, "shards_offline"), Alerts{"PartitionsLeaderless"});
  EXPECT_EQ(cluster.run(60, "shards_offline; crash part=0; crash part=1"),
            (Alerts{"PartitionsLeaderless", "QuorumLost"}));
  EXPECT_EQ(cluster.run(90, "shards_offline"), Alerts{"PartitionsLeaderless"});
}

TEST(Verdict, NoOverrideOfOneAlertSilencesAnother) {
  using Change = Policy::Alert;
  for (const auto& change : {std::optional<Change>(),
                             {Change{.severity = "warning"}},
                             {Change{.severity = "critical", .wait = 3600}}}) {
    JudgedCluster cluster("kafka");
    auto& alerts = cluster.verdict().policy().alerts;
    alerts[find_code("no_leader")] = {.severity = "critical"};
    if (change) alerts[find_code("quorum_lost")] = *change;
    EXPECT_THAT(cluster.run(70, kMajorityDown), testing::Contains("NoLeader"));
  }
}

TEST(Verdict, AnIsolatedDaemonReportsOnlyItsBlindness) {
  JudgedCluster cluster;
  cluster.run(10, kAllDown);
  cluster.diagnose(causes::Kind::monitor_isolated);
  for (const auto* appearance : {kAllDown, kLeaderDown}) {
    ASSERT_EQ(cluster.run(100, appearance), Alerts{"MonitorIsolated"});
    ASSERT_THAT(cluster.problems(), testing::Each(testing::Field(&Problem::impact, Impact::blind)));
  }
  cluster.verdict().on_causes({});
  for (int round = 0; round < 20; ++round) ASSERT_NE(cluster.run(5, kLeaderDown), Alerts());
  EXPECT_EQ(cluster.alerts(), Alerts{"NoLeader"}) << "the outage is real if it outlasts the isolation";
}

TEST(Verdict, NoPageImpliesASplitBrainOrLostData) {
  for (const auto& reported : codes()) {
    for (const auto* other :
         {"split_brain", "identity_split", "diverged_writes", "cluster_reset", "member_diverged"})
      EXPECT_FALSE(implies(reported, *find_code(other))) << reported.name << " and " << other;
  }
}

TEST(Verdict, ExplainsWhyAProblemWaitsOrIsHidden) {
  using testing::HasSubstr;
  JudgedCluster cluster("kafka");
  const auto explanation = [&cluster] {
    return explain_problems(cluster.verdict().state(), "QuorumwatchNoLeader");
  };
  EXPECT_EQ(explanation(), "");
  cluster.run(10, kMajorityDown);
  EXPECT_THAT(explanation(), testing::AllOf(HasSubstr("10.0.0.1:9093"), HasSubstr("waiting: "),
                                            HasSubstr("quorumwatch_leader_absent_seconds = ")));
  cluster.run(60, kMajorityDown);
  EXPECT_THAT(explanation(), HasSubstr("hidden: another alert"));
}

TEST(Verdict, AStatedFailoverTimeDelaysAnOutageButNoSplitBrain) {
  JudgedCluster cluster("postgres write_check=1");
  cluster.edit = [](Facts& facts) { facts.traits.external_failover_time = std::chrono::seconds(90); };
  const auto* const stopped = "crash part=0; crash part=1; crash part=2";
  EXPECT_EQ(cluster.run(95, stopped), Alerts());
  EXPECT_EQ(cluster.run(15, stopped).size(), 1U);
  cluster.run(60);
  EXPECT_EQ(cluster.run(10, "promotion"), Alerts{"SplitBrain"});
}

TEST(Verdict, ACrashRecoveryIsAnOutageAndNoLoginProblem) {
  JudgedCluster cluster;
  cluster.edit = [](Facts& facts) {
    for (auto& failure : facts.unanswered)
      failure.error = Error(ErrorKind::rejected, "in recovery mode", "57P03");
  };
  ASSERT_EQ(cluster.run(20, kAllDown), Alerts{"TargetDown"});
  EXPECT_EQ(cluster.problems().front().impact, Impact::outage);
  EXPECT_THAT(cluster.problems().front().first_step, testing::HasSubstr("Do not restart"));
}

TEST(Verdict, TheErrorOfTheLastRunningServerComesBeforeTimeouts) {
  JudgedCluster cluster;
  ASSERT_EQ(cluster.run(90, "power_loss of=0; crash part=1; wrong_password"), Alerts{"TargetDown"});
  EXPECT_THAT(cluster.problems().front().text, testing::HasSubstr("wrong password"));
}

TEST(Verdict, AShortSplitBrainIsReportedForTwoMinutesAndSaysThatItIsOver) {
  JudgedCluster cluster;
  ASSERT_THAT(cluster.run(15, "promotion"), testing::Contains("SplitBrain"));
  EXPECT_THAT(cluster.run(100), testing::Contains("SplitBrain"));
  EXPECT_THAT(explain_problems(cluster.verdict().state(), "QuorumwatchSplitBrain"),
              testing::HasSubstr("no longer observed. The leaders were 10.0.0.1:5432 and 10.0.0.2:5432."));
  for (const auto& problem : cluster.watch().problems())
    EXPECT_TRUE(problem->what != "unfenced" || problem->is_over);
  EXPECT_FALSE(cluster.run(15).contains("SplitBrain"));
}

TEST(Verdict, ADaemonThatHasJustStartedWaitsAMinuteForItsNetwork) {
  JudgedCluster cluster;
  cluster.restart();
  cluster.diagnose(causes::Kind::monitor_isolated);
  EXPECT_EQ(cluster.run(55, kAllDown), Alerts());
  EXPECT_THAT(explain_problems(cluster.verdict().state(), "QuorumwatchMonitorIsolated"),
              testing::HasSubstr("started before its network"));
  EXPECT_EQ(cluster.run(10, kAllDown), Alerts{"MonitorIsolated"});
}

TEST(Verdict, TheCapKeepsKnownProblemsAndEveryTeamAndCountsTheRest) {
  const auto queue = [](int number, const std::string& team) {
    Problem problem;
    problem.code = &code_of(ProblemCode::queue_unavailable);
    problem.target = {.system = "rabbitmq", .name = "broker"};
    problem.subject = std::to_string(number);
    problem.labels = {{"topic", problem.subject}, {"team", team}};
    return problem;
  };
  Problems found;
  for (int number = 0; number <= 2000; ++number)
    found.push_back(queue(number, number < 2000 ? "shop" : "search"));
  cap_problems(found, {{episode_key(found[1999]), {.problems = {found[1999]}}}}, {});
  ASSERT_EQ(found.size(), 501U);
  EXPECT_THAT(found[0].text, testing::HasSubstr("1,500 further"));
  EXPECT_EQ(found[499].subject, "1999");
  EXPECT_EQ(found[500].labels.get("team"), "search");
}

}  // namespace
}  // namespace qw::health
