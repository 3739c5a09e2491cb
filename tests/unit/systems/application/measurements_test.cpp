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
  EXPECT_THAT(backlogs_of(broker), ElementsAre("a/x=1", "a/y=5", "dead/x=4"));
  EXPECT_EQ(broker.round().facts->backlogs.back().use, QueueUse::parking);
  EXPECT_EQ(broker.warnings(), "");
}

TEST(ApplicationBacklogs, AQueueWithoutConsumersStops) {
  TextCluster broker(
      kApplication, {responds(R"({"n":3,"done":9,"workers":0})")},
      "backlog: {count: {pointer: /n}, consumed: {pointer: /done}, consumers: {pointer: /workers}}");
  broker.run_round();
  EXPECT_EQ(broker.value("quorumwatch_consumer_status", "status", "stopped"), 1);
}

TEST(ApplicationBacklogs, AQueueIsDiscoveredUnlessTheTargetNamesIt) {
  const auto discovered = [](const std::string& keys) {
    const TextCluster jobs(kApplication, {responds(R"({"mail":{"depth":1},"reports":{"depth":2}})")}, keys);
    std::vector<bool> out;
    for (const auto& backlog : jobs.round().facts->backlogs) out.push_back(backlog.is_discovered);
    return out;
  };
  EXPECT_THAT(discovered("backlog: {count: {pointer: /mail/depth}}"), ElementsAre(false));
  EXPECT_THAT(discovered("backlog: {count: {pointer: /*/depth}}"), ElementsAre(true, true));
  EXPECT_THAT(discovered("backlog: {count: {pointer: /*/depth}}, queues: {include: [mail, 'rep.*']}"),
              ElementsAre(false, true));
  // The second wildcard finds groups.
  EXPECT_THAT(discovered("backlog: {count: {pointer: /*/*}}, queues: {include: [mail]}"), ElementsAre(true));
}

TEST(ApplicationBacklogs, EachMemberHasItsOwnQueuesUnlessTheyAreShared) {
  const std::vector members{responds(R"({"leads":false,"n":0})"), responds(R"({"leads":true,"n":5})"),
                            responds(R"({"leads":false})")};
  const TextCluster own(kApplication, members, "backlog: {count: {pointer: /n}}");
  EXPECT_THAT(backlogs_of(own),
              ElementsAre("default@" + own.name(0) + "/=0", "default@" + own.name(1) + "/=5"));
  EXPECT_EQ(own.warnings(), "");

  const TextCluster shared(kApplication, members,
                           "leader: {pointer: /leads}, backlog: {count: {pointer: /n}, shared: true}");
  EXPECT_THAT(backlogs_of(shared), ElementsAre("default/=5"));
  EXPECT_EQ(shared.warnings(), "");
}

TEST(ApplicationBacklogs, AQueueIsGoneOnlyIfACompleteListingOmitsIt) {
  TextCluster broker(kApplication, {responds(R"({"q":{"a":1,"b":2}})")}, "backlog: {count: {pointer: /q/*}}");
  for (const auto& member :
       {responds("{}"), responds(R"({"q":null})"), Words(), responds(R"({"q":{"a":null,"b":"many"}})")}) {
    broker.member(0) = member;
    broker.run_round();
    EXPECT_THAT(backlogs_of(broker), ElementsAre("a/=?", "b/=?"));
    EXPECT_FALSE(broker.value(kMessages));
  }
  broker.member(0) = responds(R"({"q":{"b":2}})");
  broker.run_round();
  EXPECT_THAT(backlogs_of(broker), ElementsAre("b/=2"));
}

TEST(ApplicationBacklogs, AFailingSelectorIsAGapThatHidesNothingElse) {
  for (const auto& [series, reason] : {std::pair("n{q=\"a\"} 1,5\n", "unreadable"),
                                       std::pair("n{q=\"a 1\n", "unreadable"), std::pair("", "missing")}) {
    const TextCluster broker(kApplication, {responds(std::string("leads 1\n") + series)},
                             "leader: {metric: leads}, backlog: {count: {metric: n, labels: {q: '*'}}}");
    EXPECT_EQ(broker.value("quorumwatch_leaders"), 1);
    EXPECT_EQ(broker.value(kIncomplete, "reason", reason), 1) << reason;
    EXPECT_THAT(broker.warnings(), HasSubstr(R"('backlog.count' (n{q="*"}))"));
    EXPECT_FALSE(broker.value(kMessages));
  }
}

const std::string kCountByQueue = "backlog: {count: {metric: n, labels: {q: '*'}}}";

/// The only member responds with `body` from now on. Returns the backlogs of the next round.
std::vector<std::string> backlogs_after(TextCluster& cluster, const std::string& body) {
  cluster.member(0) = responds(body);
  cluster.run_round();
  return backlogs_of(cluster);
}

TEST(ApplicationSeries, CountsAreAddedAndTheHighestAgeCounts) {
  const TextCluster broker(
      kApplication, {responds(R"(n{q="a",p="0"} 3
n{q="b",p="0"} 1
n {q="a",p="1"} 4
n{q="a",p="2"} 0
age{q="a",p="0"} 20
age{q="a",p="1"} 90
age{q="a",p="2"} NaN
age{q="b",p="0"} 1
)")},
      "backlog: {count: {metric: n, labels: {q: '*'}}, age: {metric: age, labels: {q: '*'}}}");
  EXPECT_THAT(backlogs_of(broker), ElementsAre("a/=7", "b/=1"));
  EXPECT_EQ(broker.value("quorumwatch_consumer_lag_seconds", "topic", "a"), 90);
  EXPECT_EQ(broker.warnings(), "");
}

TEST(ApplicationSeries, AnOddSeriesMakesOnlyItsOwnQueueUnknown) {
  for (const std::string odd : {"NaN", "-1", "+Inf", "1,5", ""}) {
    const auto series = R"(n{q="odd",p="1"} )" + odd + "\n";
    const std::string others = "n{q=\"odd\",p=\"0\"} 5\nn{q=\"orders\"} 2\n";
    for (const auto& body : {series + others, others + series}) {
      const TextCluster broker(kApplication, {responds(body)}, kCountByQueue);
      EXPECT_THAT(backlogs_of(broker), ElementsAre("odd/=?", "orders/=2")) << body;
      EXPECT_EQ(broker.value(kIncomplete, "reason", "unreadable"), 1) << body;
    }
  }
}

TEST(ApplicationSeries, ASeriesWithUnreadableLabelsDeletesNoQueue) {
  TextCluster broker(kApplication, {responds("n{q=\"a\"} 1\nn{q=\"b\"} 2\n")}, kCountByQueue);
  EXPECT_THAT(backlogs_after(broker, "n{q=\"a 1\nn{q=\"b\"} 2\n"), ElementsAre("b/=2", "a/=?"));
}

TEST(ApplicationSeries, ASharedProducedPositionCountsOnce) {
  const TextCluster broker(
      kApplication, {responds(R"({"a":{"end":9,"groups":[{"name":"x","at":1},{"name":"x","at":2}]}})")},
      "backlog: {produced: {pointer: /*/end}, consumed: {pointer: /*/groups/*/at}, group: /*/groups/*/name}");
  EXPECT_THAT(backlogs_of(broker), ElementsAre("a/x=6"));
}

TEST(ApplicationSeries, TheHighestLagOfAScopeCounts) {
  const TextCluster metrics(kApplication, {responds(R"(lag{t="a",p="0"} NaN
lag{t="a",p="1"} 7
lag{t="a",p="2"} 3
lag{t="idle",p="0"} NaN
)")},
                            "replication: {lag: {metric: lag, labels: {t: '*'}, idle_values: [NaN]}}");
  EXPECT_EQ(metrics.value(kLagSeconds), 7);
  EXPECT_FALSE(metrics.value(kLagSeconds, "scope", "idle"));
  EXPECT_EQ(metrics.warnings(), "");

  const TextCluster json(kApplication,
                         {responds(R"([{"t":"a","lag":2},{"t":"a","lag":8},{"t":"a","lag":null}])")},
                         "replication: {lag: {pointer: /*/lag}}, scope: /*/t");
  EXPECT_EQ(json.value(kLagSeconds, "scope", "a"), 8);
  EXPECT_EQ(json.warnings(), "");
}

TEST(ApplicationSeries, PositionsAreNotCombined) {
  const TextCluster store(kApplication,
                          {responds("leads 1\nat 5\n"), responds("leads 0\nat{p=\"0\"} 1\nat{p=\"1\"} 2\n")},
                          "leader: {metric: leads}, replication: {position: {metric: at}}");
  EXPECT_FALSE(store.value("quorumwatch_replication_lag_entries"));
  EXPECT_THAT(store.warnings(), HasSubstr("at has several series"));
}

/// 4,200 reply queues, each printed by `pattern`.
std::string reply_queues(std::string_view pattern) {
  std::string out;
  for (int i = 0; i < 4200; ++i) out += fmt::format(fmt::runtime(pattern), i);
  return out;
}

TEST(ApplicationLimit, ExcludedQueuesDoNotCount) {
  const std::pair<std::string, std::string> cases[]{
      {reply_queues("n{{q=\"reply-{}\"}} 1\n") + "n{q=\"orders\"} 2\n", kCountByQueue},
      {"{" + reply_queues(R"("reply-{}":1,)") + R"("orders":2})", "backlog: {count: {pointer: /*}}"},
      {"[" + reply_queues(R"({{"name":"reply-{}","n":1}},)") + R"({"name":"orders","n":2,"ok":true}])",
       "backlog: {count: {pointer: /*/n}, queue: /*/name}, only_if: {pointer: /*/ok}"}};
  for (const auto& [body, keys] : cases) {
    const TextCluster broker(kApplication, {responds(body)}, keys + ", queues: {include: [orders]}");
    EXPECT_THAT(backlogs_of(broker), ElementsAre("orders/=2")) << keys;
    EXPECT_EQ(broker.warnings(), "") << keys;
    EXPECT_NE(broker.value("quorumwatch_member_serving"), 0) << keys;
  }
}

TEST(ApplicationLimit, TheFilterIsAboutQueuesAndNotAboutGroups) {
  const TextCluster json(kApplication, {responds(R"([{"name":"x","n":1}])")},
                         "backlog: {count: {pointer: /*/n}, group: /*/name}, queues: {include: [default]}");
  EXPECT_THAT(backlogs_of(json), ElementsAre("default/x=1"));
  const TextCluster none(kApplication, {responds("n{q=\"a\"} 1\n")},
                         kCountByQueue + ", queues: {exclude: [a]}");
  EXPECT_EQ(none.warnings(), "") << "the selector is right, although every queue is excluded";
}

TEST(ApplicationLimit, WhatWasReadIsKeptAndTheRestIsUnknown) {
  TextCluster broker(kApplication, {responds("n{q=\"late\"} 1\n")}, kCountByQueue);
  const auto backlogs =
      backlogs_after(broker, "n{q=\"orders\",p=\"0\"} 2\n" + reply_queues("n{{q=\"reply-{}\"}} 0\n") +
                                 "n{q=\"late\"} 1\nn{q=\"orders\",p=\"1\"} 3\n");
  ASSERT_EQ(backlogs.size(), 4097);
  EXPECT_EQ(backlogs.front(), "orders/=5");
  EXPECT_EQ(backlogs.back(), "late/=?");
  EXPECT_EQ(broker.value(kIncomplete, "reason", "limit"), 1);
  EXPECT_THAT(broker.warnings(), HasSubstr("exclude some with 'queues'"));
}

TEST(ApplicationListing, AnEmptyOneIsARecoveryIfItsContainerExistsOrOnlyIfIsMet) {
  const std::array<std::string, 3> cases[]{
      {"backlog: {count: {pointer: /q/*/n}}", R"({"q":{"a":{"n":5}}})", R"({"q":{}})"},
      {"backlog: {count: {pointer: /*/n}, queue: /*/name}", R"([{"name":"a","n":5}])", "[]"},
      {"backlog: {count: {pointer: /*/groups/*}}", R"({"a":{"groups":{"x":5}}})", R"({"a":{"groups":{}}})"},
      {kCountByQueue, "n{q=\"a\"} 5\n", "# TYPE n gauge\n"},
      {kCountByQueue + ", only_if: {metric: up}", "up 1\nn{q=\"a\"} 5\n", "up 1\n"}};
  for (const auto& [keys, busy, empty] : cases) {
    TextCluster broker(kApplication, {responds(busy)}, keys);
    EXPECT_EQ(broker.value(kMessages), 5) << keys;
    EXPECT_THAT(backlogs_after(broker, empty), IsEmpty()) << keys;
    EXPECT_EQ(broker.warnings(), "") << keys;
  }
}

TEST(ApplicationListing, ABrokenExporterIsNoRecoveryAndIsNotBlamedOnTheConfiguration) {
  TextCluster broker(kApplication, {responds("n{q=\"a\",s=\"waiting\"} 5\n")},
                     "backlog: {count: {metric: n, labels: {q: '*', s: waiting}}}");
  for (const auto* body :
       {"", "# TYPE n_total counter\n", "# TYPE n gauge\nn{q=\"a\",state=\"waiting\"} 5\n"}) {
    EXPECT_THAT(backlogs_after(broker, body), ElementsAre("a/=?")) << body;
    EXPECT_EQ(broker.value(kIncomplete, "reason", "unreadable"), 1) << body;
    EXPECT_THAT(broker.warnings(), HasSubstr("check the service or its exporter")) << body;
  }
}

TEST(ApplicationListing, ASelectorThatOnlyOnlyIfConfirmsGetsAHint) {
  const TextCluster broker(kApplication, {responds("up 1\n")}, kCountByQueue + ", only_if: {metric: up}");
  EXPECT_THAT(broker.warnings(), HasSubstr("has found no value yet"));
  EXPECT_EQ(broker.value(kIncomplete).value_or(0), 0);
}

TEST(ApplicationListing, AMemberWithoutQueuesIsNoGapIfAnotherHasSome) {
  TextCluster brokers(kApplication, {responds("topics 0\n"), responds("n{q=\"a\"} 5\n")}, kCountByQueue);
  EXPECT_EQ(brokers.warnings(), "");
  std::swap(brokers.member(0), brokers.member(1));
  brokers.run_round();
  EXPECT_THAT(backlogs_of(brokers),
              ElementsAre("a@" + brokers.name(0) + "/=5", "a@" + brokers.name(1) + "/=?"));
  EXPECT_EQ(brokers.warnings(), "");
  backlogs_after(brokers, "topics 0\n");
  EXPECT_THAT(brokers.warnings(), HasSubstr("finds no value"));
}

TEST(ApplicationListing, AMemberMustKeepItsOnlyQueue) {
  TextCluster workers(kApplication, {responds("n 1\n"), responds("n 2\n")}, "backlog: {count: {metric: n}}");
  backlogs_after(workers, "");
  EXPECT_EQ(workers.round().facts->warnings.at(0).member, workers.name(0));
}

TEST(ApplicationListing, ASharedQueueKeepsItsNameWhenItMoves) {
  TextCluster brokers(kApplication, {responds("n{q=\"a\"} 1\n"), responds("n{q=\"b\"} 2\nn{q=\"c\"} 3\n")},
                      "backlog: {count: {metric: n, labels: {q: '*'}}, shared: true}");
  EXPECT_THAT(backlogs_of(brokers), ElementsAre("a/=1", "b/=2", "c/=3"));
  brokers.member(1) = Words();
  EXPECT_THAT(backlogs_after(brokers, "n{q=\"a\"} 1\nn{q=\"b\"} 4\n"), ElementsAre("a/=1", "b/=4", "c/=?"));
  brokers.set_members({0});
  EXPECT_THAT(backlogs_after(brokers, "n{q=\"b\"} 4\n"), ElementsAre("b/=4"));
}

TEST(ApplicationListing, TheStaleQueuesOfAFormerLeaderAreIgnored) {
  TextCluster brokers(
      kApplication, {responds("leads 0\n"), responds("leads 1\nn{q=\"a\"} 2\n")},
      "leader: {metric: leads}, backlog: {count: {metric: n, labels: {q: '*'}}, shared: true}");
  brokers.member(1) = responds("leads 0\nn{q=\"a\"} 2\n");
  EXPECT_THAT(backlogs_after(brokers, "leads 1\n# TYPE n gauge\n"), IsEmpty());
}

TEST(ApplicationListing, LagsThatVanishAreUnavailableUnlessTheContainerIsEmpty) {
  TextCluster workers(kApplication, {responds(R"({"jobs":{"a":600}})"), responds("{}")},
                      "replication: {lag: {pointer: /jobs/*}}");
  EXPECT_EQ(workers.warnings(), "");
  workers.member(1) = responds(R"({"jobs":{"b":1}})");
  for (const auto* body : {"{}", R"({"jobs":{"a":null}})", R"({"jobs":{"a":-1}})"}) {
    backlogs_after(workers, body);
    EXPECT_EQ(workers.value(kIncomplete, "reason", "unavailable"), 1) << body;
  }
  backlogs_after(workers, R"({"jobs":{}})");
  EXPECT_EQ(workers.warnings(), "");
}

TEST(ApplicationJobs, AFailedReplicationIsNamedAndTheOthersAreMeasured) {
  const TextCluster replicator(
      kApplication,
      {responds(
          R"([{"id":"users","state":"running","lag":3},{"id":"orders","state":"crashing"},{"id":"new","lag":0}])")},
      "replication: {lag: {pointer: /*/lag}}, scope: /*/id, only_if: {pointer: /*/state, values: [running]}");
  EXPECT_EQ(replicator.value(kLagSeconds, "scope", "users"), 3);
  EXPECT_FALSE(replicator.value(kLagSeconds, "scope", "new"));
  EXPECT_EQ(replicator.value("quorumwatch_member_serving"), 0);
  EXPECT_THAT(details_in(replicator), HasSubstr("/*/state is 'crashing' for 'orders', missing for 'new'"));
  EXPECT_EQ(replicator.warnings(), "");
}

TEST(ApplicationJobs, AFailedJobThatOmitsItsQueueIsNoRecovery) {
  TextCluster worker(kApplication,
                     {responds("leads 1\nup{q=\"a\"} 1\nup{q=\"b\"} 1\nn{q=\"a\"} 5\nn{q=\"b\"} 1\n")},
                     kCountByQueue + ", leader: {metric: leads}, only_if: {metric: up, labels: {q: '*'}}");
  EXPECT_EQ(worker.value("quorumwatch_member_serving"), 1);
  EXPECT_THAT(
      backlogs_after(worker,
                     "leads 1\nup{q=\"a\",t=\"0\"} 0\nup{q=\"a\",t=\"1\"} 1\nup{q=\"b\"} 1\nn{q=\"b\"} 1\n"),
      ElementsAre("b/=1", "a/=?"));
  EXPECT_THAT(details_in(worker), HasSubstr("up is '0' for 'a'"));
  EXPECT_EQ(worker.value("quorumwatch_leaders"), 1) << "a job says nothing about the instance's role";
  EXPECT_THAT(backlogs_after(worker, "leads 1\nup{q=\"a\"} 0\n"), ElementsAre("a/=?", "b/=?"));
  EXPECT_EQ(worker.warnings(), "");
}

TEST(ApplicationJobs, AConditionMayTestQueuesOrGroups) {
  const std::string body = R"(n{q="a",g="x"} 1
n{q="a",g="y"} 2
n{q="b",g="x"} 3
queue_up{q="a"} 0
queue_up{q="b"} 1
group_up{g="x"} 0
group_up{g="y"} 1
)";
  const std::string keys = "backlog: {count: {metric: n, labels: {q: '*', g: '*'}}, group: g}, only_if: ";
  EXPECT_THAT(
      backlogs_of(TextCluster(kApplication, {responds(body)}, keys + "{metric: queue_up, labels: {q: '*'}}")),
      ElementsAre("a/x=?", "a/y=?", "b/x=3"));
  EXPECT_THAT(
      backlogs_of(TextCluster(kApplication, {responds(body)}, keys + "{metric: group_up, labels: {g: '*'}}")),
      ElementsAre("a/x=?", "a/y=2", "b/x=?"));
}

const std::string kCounters =
    "backlog: {produced: {metric: in, labels: {q: '*'}}, consumed: {metric: out, labels: {q: '*'}}}";

std::string counters(int produced, int consumed, std::string_view queue = "a") {
  return fmt::format("in{{q=\"{0}\"}} {1}\nout{{q=\"{0}\"}} {2}\n", queue, produced, consumed);
}

TEST(ApplicationCounters, ARestartDoesNotEraseABacklog) {
  TextCluster service(kApplication, {responds(counters(600, 100))}, kCounters);
  EXPECT_THAT(backlogs_after(service, counters(0, 0)), ElementsAre("a/=?"));
  EXPECT_THAT(service.warnings(), HasSubstr("restarted with a backlog for 'a'"));
  EXPECT_THAT(backlogs_after(service, counters(7, 0)), ElementsAre("a/=7"));
  EXPECT_FALSE(service.value(kMessages)) << "7 is only a lower bound";
  EXPECT_THAT(backlogs_after(service, counters(0, 0)), ElementsAre("a/=?")) << "a second restart";
  EXPECT_THAT(backlogs_after(service, counters(0, 300)), ElementsAre("a/=?"));
  EXPECT_THAT(backlogs_after(service, counters(0, 507)), ElementsAre("a/=0"));
  backlogs_after(service, counters(10, 514));
  EXPECT_EQ(service.value(kMessages), 3);
  EXPECT_EQ(service.warnings(), "");
}

TEST(ApplicationCounters, CountersThatAreListedOnlyAfterTheirFirstIncreaseDeleteNoBacklog) {
  for (const auto& restarted :
       {std::string("# TYPE in counter\n# TYPE out counter\n"), counters(1, 1, "busy")}) {
    TextCluster service(kApplication, {responds(counters(500, 0) + counters(90, 90, "busy"))}, kCounters);
    EXPECT_THAT(backlogs_after(service, restarted), ::testing::Contains("a/=?"));
    EXPECT_THAT(backlogs_after(service, counters(2, 2, "busy")), ElementsAre("busy/=0", "a/=?"));
    EXPECT_THAT(service.warnings(), HasSubstr("the queue 'a' had a backlog"));
    backlogs_after(service, "in{q=\"a\"} 1\n");
    backlogs_after(service, counters(400, 1));
    EXPECT_THAT(service.warnings(), HasSubstr("restarted with a backlog"));
  }
}

TEST(ApplicationCounters, PositionsMayBeRewoundOrDeleted) {
  TextCluster log(kApplication, {responds(counters(600, 500) + counters(9, 1, "b"))}, kCounters);
  EXPECT_THAT(backlogs_after(log, counters(598, 0)), ElementsAre("a/=598"));
  EXPECT_EQ(log.value(kMessages), 598);
  backlogs_after(log, counters(600, 600));
  EXPECT_THAT(backlogs_after(log, counters(0, 0)), ElementsAre("a/=0")) << "nothing waited at the restart";
  EXPECT_EQ(log.warnings(), "");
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
      {"replication: {lag: {pointer: /a}}, only_if: {pointer: /*/b}", "has more '*' than"},
      {"leader: {pointer: /*/l}, backlog: {count: {pointer: /*/*}}, only_if: {pointer: /*/*}",
       "has more '*' than 'leader'"},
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
