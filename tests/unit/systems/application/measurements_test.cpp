#include <gmock/gmock.h>

#include <cstdlib>

#include "tests/unit/systems/text_cluster.hpp"

namespace qw::probes {

extern const ProbeKind kApplication;

namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

constexpr std::string_view kLagSeconds = "quorumwatch_replication_lag_seconds";
constexpr std::string_view kMessages = "quorumwatch_consumer_lag_messages";
constexpr std::string_view kIncomplete = "quorumwatch_target_incomplete";

Words responds(const std::string& body, std::string_view status = "200 OK") {
  return {{"GET / HTTP/1.1", http(body, status)}};
}

/// "topic/group=waiting" for each backlog, with "?" if it was not measured.
std::vector<std::string> backlogs_of(const TextCluster& cluster) {
  std::vector<std::string> out;
  for (const auto& backlog : cluster.round().facts->backlogs)
    out.push_back(fmt::format("{}/{}={}", backlog.topic, backlog.group,
                              backlog.state == QueueState::up ? std::to_string(backlog.waiting) : "?"));
  return out;
}

std::string details_in(const TextCluster& cluster) {
  std::string out;
  for (const auto& reading : cluster.round().facts->readings) out += reading.detail + "\n";
  return out;
}

void expect_no_leadership(const TextCluster& cluster) {
  for (const auto& sample : cluster.round().samples)
    EXPECT_THAT(std::string(sample.series->family->name),
                Not(::testing::ContainsRegex("leader|quorum_|split")));
}

TEST(ApplicationReplication, ComparesPositionsWithTheLeaders) {
  const TextCluster store(
      kApplication,
      {responds(R"({"leads":true,"written":9007199254740999})"),
       responds(R"({"leads":false,"applied":"9007199254740993"})")},
      "leader: {pointer: /leads}, replication: {position: {pointer: /applied, unit: bytes}, "
      "leader_position: {pointer: /written}}");
  EXPECT_EQ(store.value("quorumwatch_replication_lag_bytes", "member", store.name(1)), 6);
  EXPECT_EQ(store.warnings(), "");
}

TEST(ApplicationReplication, AFrozenPositionAgesOnlyWhileTheLeaderIsAhead) {
  const auto member = [](int leads, int index) {
    return responds(fmt::format("leads {}\nindex {}\n", leads, index));
  };
  TextCluster store(kApplication, {member(1, 5), member(0, 5)},
                    "leader: {metric: leads}, replication: {position: {metric: index}}");
  store.run_round();
  EXPECT_EQ(store.value(kLagSeconds, "member", store.name(1)), 0);
  store.member(0) = member(1, 8);
  store.run_round();
  store.run_round();
  EXPECT_GT(store.value(kLagSeconds, "member", store.name(1)), 0);
  EXPECT_EQ(store.value("quorumwatch_replication_lag_entries", "member", store.name(1)), 3);
}

TEST(ApplicationReplication, EachScopeHasItsOwnLeader) {
  const TextCluster store(kApplication,
                          {responds(R"({"a":{"leads":true,"at":9},"b":{"leads":false,"at":1}})"),
                           responds(R"({"a":{"leads":false,"at":7},"b":{"leads":true,"at":4}})")},
                          "leader: {pointer: /*/leads}, replication: {position: {pointer: /*/at}}");
  EXPECT_EQ(store.value("quorumwatch_replication_lag_entries", "scope", "a"), 2);
  EXPECT_EQ(store.value("quorumwatch_replication_lag_entries", "scope", "b"), 3);
}

TEST(ApplicationReplication, ThePositionsOfRivalLeadersAreNotCompared) {
  const TextCluster store(kApplication,
                          {responds(R"({"leads":true,"at":9})"), responds(R"({"leads":true,"at":7})")},
                          "leader: {pointer: /leads}, replication: {position: {pointer: /at}}");
  EXPECT_EQ(store.value("quorumwatch_leaders"), 2);
  EXPECT_THAT(store.round().facts->positions, IsEmpty());
}

TEST(ApplicationReplication, OnlyReplicasMustReportALag) {
  const TextCluster store(
      kApplication, {responds(R"({"leads":true})"), responds(R"({"leads":false,"ms":3600000})")},
      "leader: {pointer: /leads}, replication: {lag: {pointer: /ms, unit: milliseconds}}");
  EXPECT_EQ(store.value(kLagSeconds, "member", store.name(1)), 3600);
  EXPECT_EQ(store.warnings(), "");
}

TEST(ApplicationReplication, ALagNeedsNoLeaderAndMayComeWithAnErrorStatus) {
  const TextCluster store(
      kApplication, {responds(R"([{"table":"a","lag":2.5},{"table":"b","lag":null}])", "503 Behind"), {}},
      "replication: {lag: {pointer: /*/lag}}, scope: /*/table");
  EXPECT_EQ(store.value(kLagSeconds, "scope", "a"), 2.5);
  EXPECT_FALSE(store.value(kLagSeconds, "scope", "b"));
  EXPECT_THAT(store.warnings(), HasSubstr("'replication.lag' (/*/lag) finds no value for '1'"));
  expect_no_leadership(store);
}

TEST(ApplicationReplication, WhatIsNoDurationIsAGapAndNeverZero) {
  for (const auto* body : {"{}", R"({"lag":null})", R"({"lag":""})", R"({"lag":{}})", R"({"lag":"5s"})",
                           R"({"lag":"1,5"})", R"({"lag":false})", R"({"lag":-1})", R"({"lag":"NaN"})",
                           R"({"lag":1e300})", R"({"lag":1798908444})"}) {
    const TextCluster store(kApplication, {responds(body)}, "replication: {lag: {pointer: /lag}}");
    EXPECT_TRUE(store.round().success) << body;
    EXPECT_FALSE(store.value(kLagSeconds)) << body;
    EXPECT_EQ(store.value(kIncomplete, "part", "replication"), 1) << body;
    EXPECT_THAT(store.warnings(), HasSubstr("'replication.lag' (/lag) finds")) << body;
  }
}

TEST(ApplicationBacklogs, ACountOrAnAgeIsEnough) {
  const TextCluster counted(kApplication, {responds("depth 7\n")}, "backlog: {count: {metric: depth}}");
  EXPECT_EQ(counted.value(kMessages, "topic", "default"), 7);
  expect_no_leadership(counted);

  const TextCluster aged(kApplication, {responds(R"({"mail":90,"sms":0})")}, "backlog: {age: {pointer: /*}}");
  EXPECT_EQ(aged.value("quorumwatch_consumer_lag_seconds", "topic", "mail"), 90);
  EXPECT_EQ(aged.value("quorumwatch_consumer_lag_seconds", "topic", "sms"), 0);
  EXPECT_FALSE(aged.value(kMessages)) << "the count is unknown";
}

TEST(ApplicationBacklogs, OnlyAnEmptyQueueMayOmitItsAge) {
  const std::string keys = "backlog: {count: {pointer: /n}, age: {pointer: /age}}";
  EXPECT_EQ(TextCluster(kApplication, {responds(R"({"n":0})")}, keys).warnings(), "");
  const TextCluster waiting(kApplication, {responds(R"({"n":3})")}, keys);
  EXPECT_THAT(waiting.warnings(), HasSubstr("'backlog.age' (/age) finds no value"));
  EXPECT_EQ(waiting.value(kMessages), 3);
}

TEST(ApplicationBacklogs, GroupsShareTheProducedPositionOfTheirQueue) {
  const TextCluster broker(kApplication, {responds(R"(end{topic="a"} 10
end{topic="b"} 5
at{topic="a",by="x"} 4
at{topic="a",by="y"} 10
at{topic="b",by="x"} 6
)")},
                           "backlog: {produced: {metric: end, labels: {topic: '*'}}, group: by, "
                           "consumed: {metric: at, labels: {topic: '*', by: '*'}}}");
  EXPECT_THAT(backlogs_of(broker), ElementsAre("a/x=6", "a/y=0", "b/x=?"));
  EXPECT_THAT(broker.warnings(), HasSubstr("is ahead of 'produced' for 'b/x'"));
}

TEST(ApplicationBacklogs, QueuesAndGroupsInArraysAreNamedByPointers) {
  const TextCluster broker(
      kApplication,
      {responds(R"([{"name":"a","groups":[{"name":"x","n":1},{"name":"y","n":2},{"name":"y","n":3}]},
                    {"name":"skip","groups":[{"name":"x"}]}, {"name":"dead","groups":[{"name":"x","n":4}]}])")},
      "backlog: {count: {pointer: /*/groups/*/n}, queue: /*/name, group: /*/groups/*/name}, "
      "queues: {exclude: [skip]}, parked: [dead]");
  EXPECT_THAT(backlogs_of(broker), ElementsAre("a/x=1", "a/y=2", "dead/x=4"));
  EXPECT_EQ(broker.round().facts->backlogs.back().use, QueueUse::parking);
  EXPECT_THAT(broker.warnings(), HasSubstr("finds the same name twice"));
}

TEST(ApplicationBacklogs, AQueueWithoutConsumersStops) {
  TextCluster broker(
      kApplication, {responds(R"({"n":3,"done":9,"workers":0})")},
      "backlog: {count: {pointer: /n}, consumed: {pointer: /done}, consumers: {pointer: /workers}}");
  broker.run_round();
  EXPECT_EQ(broker.value("quorumwatch_consumer_status", "status", "stopped"), 1);
}

TEST(ApplicationBacklogs, EachMemberHasItsOwnQueuesUnlessTheyAreShared) {
  const std::vector members{responds(R"({"leads":false,"n":0})"), responds(R"({"leads":true,"n":5})"),
                            responds(R"({"leads":false})")};
  const TextCluster own(kApplication, members, "backlog: {count: {pointer: /n}}");
  EXPECT_THAT(backlogs_of(own),
              ElementsAre("default@" + own.name(0) + "/=0", "default@" + own.name(1) + "/=5"));
  EXPECT_EQ(own.round().facts->warnings.at(0).member, own.name(2));

  const TextCluster shared(kApplication, members,
                           "leader: {pointer: /leads}, backlog: {count: {pointer: /n}, shared: true}");
  EXPECT_THAT(backlogs_of(shared), ElementsAre("default/=5"));
  EXPECT_EQ(shared.warnings(), "");
}

TEST(ApplicationBacklogs, AQueueIsGoneOnlyIfACompleteListingOmitsIt) {
  TextCluster broker(kApplication, {responds(R"({"a":1,"b":2})")}, "backlog: {count: {pointer: /*}}");
  for (const auto& member : {responds("{}"), Words(), responds(R"({"a":null,"b":"many"})")}) {
    broker.member(0) = member;
    broker.run_round();
    EXPECT_THAT(backlogs_of(broker), ElementsAre("a/=?", "b/=?"));
    EXPECT_FALSE(broker.value(kMessages));
  }
  broker.member(0) = responds(R"({"b":2})");
  broker.run_round();
  EXPECT_THAT(backlogs_of(broker), ElementsAre("b/=2"));
}

TEST(ApplicationBacklogs, AFailingSelectorIsAGapThatHidesNothingElse) {
  std::string too_many;
  for (int i = 0; i < 4097; ++i) too_many += fmt::format("n{{q=\"{}\"}} 1\n", i);
  for (const auto& [series, reason] :
       {std::pair(too_many, "limit"),
        std::pair(std::string("n{q=\"a\",x=\"1\"} 1\nn{q=\"a\",x=\"2\"} 1\n"), "unreadable"),
        std::pair(std::string("n{q=\"a\"} 1,5\n"), "unreadable"), std::pair(std::string(), "missing")}) {
    const TextCluster broker(kApplication, {responds("leads 1\n" + series)},
                             "leader: {metric: leads}, backlog: {count: {metric: n, labels: {q: '*'}}}");
    EXPECT_EQ(broker.value("quorumwatch_leaders"), 1);
    EXPECT_EQ(broker.value(kIncomplete, "reason", reason), 1) << reason;
    EXPECT_THAT(broker.warnings(), HasSubstr(R"('backlog.count' (n{q="*"}))"));
    EXPECT_THAT(backlogs_of(broker), IsEmpty());
  }
}

TEST(ApplicationMeasurements, AreUnknownWhileOnlyIfIsNotMet) {
  TextCluster exporter(
      kApplication, {responds("up 1\nlag 0\ndepth 0\n")},
      "only_if: {metric: up}, replication: {lag: {metric: lag}}, backlog: {count: {metric: depth}}");
  EXPECT_EQ(exporter.value(kLagSeconds), 0);
  EXPECT_THAT(backlogs_of(exporter), ElementsAre("default/=0"));
  exporter.member(0) = responds("up 0\nlag 0\ndepth 0\n");
  exporter.run_round();
  EXPECT_FALSE(exporter.value(kLagSeconds));
  EXPECT_THAT(backlogs_of(exporter), ElementsAre("default/=?"));
  EXPECT_EQ(exporter.value("quorumwatch_member_serving"), 0);
}

TEST(ApplicationMeasurements, ShowWhatEachSelectorFoundButNoSecret) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no thread runs
  setenv("QW_MEASUREMENTS_TOKEN", "correct-horse-battery", 1);
  const TextCluster broker(kApplication, {responds(R"({"n":{"a":1,"b":"correct-horse-battery"}})")},
                           "token_file: env:QW_MEASUREMENTS_TOKEN, replication: {lag: {pointer: /lag}}, "
                           "backlog: {count: {pointer: /n/*}}");
  EXPECT_EQ(details_in(broker), "/lag found nothing\n/n/* found a = 1, b = ***\n");
  EXPECT_EQ(broker.value("quorumwatch_application_selected_values", "selector", "backlog.count"), 2);
}

TEST(ApplicationMeasurements, MistakesInTheConfigurationAreNamed) {
  const std::pair<const char*, const char*> cases[]{
      {"replication: {position: {pointer: /a}}", "set 'leader'"},
      {"leader: {pointer: /l}, replication: {leader_position: {pointer: /a}}",
       "'position' or 'lag' is required"},
      {"leader: {pointer: /l}, replication: {position: {pointer: /*/a}}", "if 'leader' has one"},
      {"leader: {pointer: /l}, replication: {lag: {metric: a}}", "only pointers or only metrics"},
      {"replication: {lag: {pointer: /*/a}}, scope: /name", "needs a '*'"},
      {"replication: {lag: {pointer: /a}}, expect: one_leader", "'expect' asks for a leader"},
      {"replication: {lag: {pointer: /a}}, follower: {pointer: /f}", "needs 'leader'"},
      {"replication: {lag: {pointer: /a}}, lock: {target: etcd/e, scope: l}", "one lock elects one leader"},
      {"replication: {lag: {pointer: /a}}, consumer_window: 5m", "needs 'backlog'"},
      {"backlog: {produced: {pointer: /a}}", "both 'produced' and 'consumed'"},
      {"backlog: {count: {metric: 'a{b=\"c\"}'}}", "put its labels under 'labels'"},
      {"backlog: {count: {pointer: /*/a}, age: {pointer: /b}}", "as many '*'"},
      {"backlog: {count: {pointer: /*/*/*}}", "at most two '*'"},
      {"backlog: {count: {metric: a, labels: {q: '*', g: '*'}}}", "the label that names the consumer group"},
      {"backlog: {count: {metric: a}, queue: q}", "needs a JSON response"}};
  for (const auto& [keys, problem] : cases)
    EXPECT_THAT(problem_with(kApplication, keys), HasSubstr(problem)) << keys;
}

}  // namespace
}  // namespace qw::probes
