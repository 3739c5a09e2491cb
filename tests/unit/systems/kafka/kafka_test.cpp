// Rounds of the Kafka probe against scripted brokers.
#include <gmock/gmock.h>

#include <random>

#include "probes/target.hpp"
#include "tests/support/cpp/patience.hpp"
#include "tests/support/cpp/round_values.hpp"
#include "tests/unit/ahead_clock.hpp"
#include "tests/unit/systems/kafka/kafka_fixture.hpp"
#include "tests/unit/systems/kafka/scripted_kafka_faults.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;
using qw::testing::Api;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

using KafkaRound = KafkaFixture;

TEST_F(KafkaRound, TellsGroupsCommitsAndEnds) {
  topic("orders", {1, 2});
  auto& shop = group(broker(1), "shop", "orders", 40);
  shop.commits["orders"][1] = 50;
  group(broker(2), "billing", "orders", 60);
  watch();
  const Facts facts = ask();
  EXPECT_TRUE(facts.unanswered.empty());
  ASSERT_EQ(facts.groups.size(), 2U);
  const auto* told = group_in(facts, "shop");
  ASSERT_NE(told, nullptr);
  EXPECT_EQ(told->state, ConsumerState::stable);
  EXPECT_EQ(told->coordinator, broker(1).address());
  EXPECT_EQ(told->members, 1U);
  EXPECT_TRUE(told->generation);
  ASSERT_EQ(told->topics.size(), 1U);
  EXPECT_THAT(told->topics[0].assigned, ElementsAre(0));
  ASSERT_EQ(told->topics[0].commits.size(), 2U);
  EXPECT_EQ(told->topics[0].commits[1].committed, 50U);
  for (const int partition : {0, 1}) {
    const auto* log = log_in(facts, "orders", partition);
    ASSERT_NE(log, nullptr);
    EXPECT_EQ(log->end, 100U);
    EXPECT_EQ(log->stable_end, 100U);
    EXPECT_EQ(log->start, 10U);
    EXPECT_FALSE(log->leaderless);
  }
  EXPECT_EQ(facts.topics[0].retention, Nanoseconds(168h));
  EXPECT_FALSE(facts.topics[0].compacted);
  EXPECT_EQ(facts.round_trips.size(), 2U);
  EXPECT_EQ(facts.responded.size(), 2U);
}

TEST_F(KafkaRound, AsksCommitsBeforeEndsSoThatNoLagIsBelowZero) {
  topic("orders", {1, 2});
  group(broker(1), "shop", "orders", 40);
  group(broker(2), "billing", "orders", 60);
  watch();
  const Facts facts = ask();
  ASSERT_EQ(facts.groups.size(), 2U);
  for (const auto& told : facts.groups) {
    for (const int partition : {0, 1})
      EXPECT_LE(told.asked.received, log_in(facts, "orders", partition)->asked_end.sent);
  }
}

TEST_F(KafkaRound, AsksNothingThatTheFiltersLeaveOut) {
  topic("orders", {1});
  topic("noise", {2});
  group(broker(1), "shop", "orders", 40).commits["noise"][0] = 1;
  group(broker(2), "console-1", "noise", 60);
  watch("groups: {exclude: ['console-.*']}, topics: {include: ['ord.*']}");
  const Facts facts = ask();
  ASSERT_EQ(facts.groups.size(), 1U);
  EXPECT_EQ(committed_in(facts, "shop"), 40U);
  ASSERT_EQ(facts.topics.size(), 1U);
  EXPECT_EQ(broker(2).count(Api::offset_fetch), 0U);
  EXPECT_EQ(broker(2).count(Api::list_offsets), 0U);
}

TEST_F(KafkaRound, ThousandsOfGroupsAreListedLessOftenThanThePartitions) {
  topic("orders", std::vector<std::int32_t>(12'000, 1));
  topic("small", {1});
  for (int i = 0; i < 2000; ++i) group(broker(1), "group-" + std::to_string(i), "small", 40);
  async::WorkerPool pool(1);
  auto& clock = clock_;
  const config::Kind table{.system = kKafka.system, .summary = "", .read = [](config::Fields& fields) {
                             return std::any(kKafka.read(fields));
                           }};
  const auto loaded =
      config::load_text("targets: [{system: kafka, name: t, bootstrap: [" + broker(1).address() + "]}]",
                        "test.yml", std::span(&table, 1));
  Target target({"kafka", "t"},
                std::any_cast<ProbeMaker>(loaded.config.targets.at(0).plan)(
                    {.net = net_, .clock = clock, .pool = &pool})
                    .value(),
                clock);
  const auto listed = run(target.measure(clock.steady() + 10min));
  EXPECT_EQ(listed.facts->groups.size(), 2000U);
  // As if the next round came at once.
  clock.ahead = listed.started - clock.steady();
  const auto deferred = run(target.measure(clock.steady() + 10min));
  EXPECT_TRUE(deferred.facts->traits.listing_deferred);
  EXPECT_EQ(broker(1).count(Api::list_groups), 1U);
  EXPECT_EQ(value(deferred, "quorumwatch_kafka_partitions"), 12'001);
  EXPECT_GT(value(listed, "quorumwatch_consumer_lag_messages"), 0);
  EXPECT_EQ(value(deferred, "quorumwatch_consumer_lag_messages"),
            value(listed, "quorumwatch_consumer_lag_messages"));
  clock.ahead = 2h;
  EXPECT_EQ(run(target.measure(clock.steady() + 10min)).facts->groups.size(), 2000U);
}

TEST_F(KafkaRound, KeepsNoLogsOfTopicsThatNoGroupReads) {
  topic("orders", {1});
  topic("unread", {2});
  group(broker(1), "shop", "orders", 40);
  broker(2);
  watch();
  EXPECT_EQ(ask().topics.size(), 1U);
}

TEST_F(KafkaRound, ASilentBrokerDarkensOnlyItsShare) {
  topic("orders", {1, 2});
  group(broker(1), "shop", "orders", 40);
  group(broker(2), "billing", "orders", 60);
  watch();
  ask();
  broker(2).silent = {Api::api_versions, Api::metadata, Api::list_groups, Api::offset_fetch,
                      Api::list_offsets};
  for (int round = 0; round < 2; ++round) {
    const SteadyTime begin = clock_.steady();
    const Facts facts = ask(2s);
    EXPECT_LT(clock_.steady() - begin, qw::test::kNoHang);
    EXPECT_EQ(committed_in(facts, "shop"), 40U);
    EXPECT_EQ(group_in(facts, "billing"), nullptr);
    EXPECT_EQ(log_in(facts, "orders", 0)->end, 100U);
    EXPECT_FALSE(log_in(facts, "orders", 1)->end);
    EXPECT_FALSE(log_in(facts, "orders", 1)->leaderless);
    ASSERT_NE(silent_in(facts, broker(2).address()), nullptr);
    EXPECT_THAT(silent_in(facts, broker(2).address())->error.message(), HasSubstr("groups and offsets: "));
    EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_broker_up", broker(2).address()), 0);
    EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_broker_up", broker(1).address()), 1);
  }
  broker(2).silent.clear();
  ask();
  const Facts facts = ask();
  EXPECT_EQ(committed_in(facts, "billing"), 60U);
  EXPECT_EQ(log_in(facts, "orders", 1)->end, 100U);
  EXPECT_TRUE(facts.unanswered.empty());
}

TEST_F(KafkaRound, ALeaderThatHangsFailsWritesOnceItsPeersHaveLostAFollower) {
  auto& orders = topic("orders", {1, 2});
  orders.partitions[0].replicas = orders.partitions[0].in_sync = {1, 2};
  broker(2);
  watch();
  ask();
  const auto has_failure = [this] {
    const Facts facts = ask(2s);
    const auto* result = find_in(facts.service, &ServiceResult::member, broker(2).address());
    return result != nullptr && result->essential && result->outcome == ServiceOutcome::unavailable;
  };
  broker(2).silent = {Api::api_versions, Api::metadata, Api::list_groups};
  ask(2s);
  EXPECT_FALSE(has_failure()) << "only the daemon observes a problem";
  orders.partitions[0].in_sync = {1};
  EXPECT_TRUE(has_failure());
  orders.partitions[1].leader = 1;
  EXPECT_FALSE(has_failure()) << "the broker leads no partition";
}

TEST_F(KafkaRound, ABrokerThatFallsSilentAmidTheRoundKeepsWhatItSaid) {
  topic("orders", {1, 2});
  group(broker(1), "shop", "orders", 40);
  group(broker(2), "billing", "orders", 60);
  broker(2).silent = {Api::list_offsets};
  watch();
  const Facts facts = ask(300ms);
  EXPECT_EQ(committed_in(facts, "billing"), 60U);
  EXPECT_EQ(log_in(facts, "orders", 0)->end, 100U);
  EXPECT_FALSE(log_in(facts, "orders", 1)->end);
  EXPECT_THAT(gaps_in(facts, GapPart::partitions), HasSubstr("log end offsets"));
}

TEST_F(KafkaRound, NeverTakesALateAnswerForTheNextRounds) {
  broker(1).versions[Api::describe_quorum] = {0, -1};  // The quorum check has a connection of its own.
  auto& orders = topic("orders", {1});
  auto& shop = group(broker(1), "shop", "orders", 40);
  watch();
  ask();
  const std::size_t connections = broker(1).connections();
  broker(1).slow[Api::offset_fetch] = 250ms;
  const Facts dark = ask(200ms);
  EXPECT_EQ(group_in(dark, "shop"), nullptr);
  broker(1).slow.clear();
  shop.commits["orders"][0] = 70;
  orders.partitions[0].end = 200;
  const Facts facts = ask();
  EXPECT_EQ(committed_in(facts, "shop"), 70U);
  EXPECT_EQ(log_in(facts, "orders", 0)->end, 200U);
  EXPECT_EQ(broker(1).connections(), connections + 2) << "the groups get a connection of their own";
}

TEST_F(KafkaRound, ABrokerThatLetsUsWaitForAQuotaIsNotSilent) {
  topic("orders", {1, 2});
  group(broker(1), "shop", "orders", 40);
  group(broker(2), "billing", "orders", 60);
  watch();
  ask();
  broker(2).throttle_ms = 1000;
  const Facts facts = ask(300ms);
  EXPECT_EQ(committed_in(facts, "shop"), 40U);
  EXPECT_TRUE(facts.unanswered.empty());
  EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_broker_up", broker(2).address()), 1);
  ASSERT_EQ(facts.warnings.size(), 1U);
  EXPECT_EQ(facts.warnings[0].member, broker(2).address());
  EXPECT_THAT(facts.warnings[0].text, HasSubstr("quota"));
  broker(2).throttle_ms = 0;
  EXPECT_EQ(committed_in(ask(), "billing"), 60U);
}

TEST_F(KafkaRound, RefusesRepliesThatAreHugeOrCutShort) {
  topic("orders", {1, 2});
  group(broker(1), "shop", "orders", 40);
  group(broker(2), "billing", "orders", 60);
  watch();
  broker(2).huge = {Api::list_groups};
  Facts facts = ask();
  EXPECT_EQ(committed_in(facts, "shop"), 40U);
  EXPECT_EQ(group_in(facts, "billing"), nullptr);
  EXPECT_THAT(gaps_in(facts, GapPart::consumer_groups), HasSubstr("unavailable: "));
  broker(2).huge.clear();
  ask();
  broker(2).halves = {Api::offset_fetch};
  facts = ask(300ms);
  EXPECT_EQ(group_in(facts, "billing"), nullptr);
  EXPECT_THAT(gaps_in(facts, GapPart::consumer_groups), HasSubstr("timeout: "));
  broker(2).halves.clear();
  ask();
  broker(2).drops = {Api::list_offsets};
  facts = ask();
  EXPECT_EQ(committed_in(facts, "billing"), 60U);
  EXPECT_FALSE(log_in(facts, "orders", 1)->end);
  EXPECT_THAT(gaps_in(facts, GapPart::partitions), HasSubstr("unavailable: "));
}

TEST_F(KafkaRound, ReplacesAConnectionThatWasClosedBetweenRounds) {
  topic("orders", {1});
  group(broker(1), "shop", "orders", 40);
  watch();
  ask();
  broker(1).hang_up();
  const Facts facts = ask();
  EXPECT_EQ(committed_in(facts, "shop"), 40U);
  EXPECT_TRUE(facts.unanswered.empty());
}

TEST_F(KafkaRound, LooksForTheNewLeaderOnceAndNeverInventsAnEnd) {
  topic("orders", {1, 2});
  group(broker(1), "shop", "orders", 40);
  watch();
  ask();
  broker(2).error[Api::list_offsets] = 6;  // NOT_LEADER_OR_FOLLOWER
  const std::size_t before = broker(1).count(Api::metadata) + broker(2).count(Api::metadata);
  const Facts facts = ask();
  EXPECT_EQ(broker(1).count(Api::metadata) + broker(2).count(Api::metadata), before + 2);
  EXPECT_EQ(log_in(facts, "orders", 0)->end, 100U);
  EXPECT_FALSE(log_in(facts, "orders", 1)->end);
}

TEST_F(KafkaRound, FollowsAGroupThatHasMovedToAnotherCoordinator) {
  topic("orders", {1});
  group(broker(1), "shop", "orders", 40);
  group(broker(2), "shop", "orders", 41);
  broker(1).moved_coordinator = true;
  broker(2).unlisted = {"shop"};
  watch();
  const Facts facts = ask();
  ASSERT_EQ(facts.groups.size(), 1U);
  EXPECT_EQ(facts.groups[0].coordinator, broker(2).address());
  EXPECT_EQ(committed_in(facts, "shop"), 41U);
}

TEST_F(KafkaRound, AGroupThatTwoBrokersListIsToldByItsCoordinatorOnce) {
  topic("orders", {1});
  group(broker(1), "shop", "orders", 40);
  group(broker(2), "shop", "orders", 41);
  watch();
  const Facts facts = ask();
  ASSERT_EQ(facts.groups.size(), 1U);
  EXPECT_EQ(committed_in(facts, "shop"), 41U);
}

TEST_F(KafkaRound, AnErrorOfTheCoordinatorLeavesItsGroupsOutAndSaysSo) {
  topic("orders", {1});
  group(broker(1), "shop", "orders", 40);
  broker(1).error[Api::offset_fetch] = 14;  // COORDINATOR_LOAD_IN_PROGRESS
  watch();
  const Facts facts = ask();
  EXPECT_TRUE(facts.groups.empty());
  EXPECT_TRUE(facts.unanswered.empty());
  EXPECT_THAT(gaps_in(facts, GapPart::consumer_groups), HasSubstr("COORDINATOR_LOAD_IN_PROGRESS"));
}

TEST_F(KafkaRound, SpeaksToBrokersOfVersion2) {
  auto& orders = topic("orders", {1, 2});
  orders.partitions[0].stable_end = 90;
  group(broker(1), "shop", "orders", 40);
  group(broker(1), "audit", "orders", 41);
  group(broker(2), "audit", "orders", 42);
  for (const int id : {1, 2}) {
    broker(id).versions = {{Api::api_versions, {0, 2}},
                           {Api::metadata, {0, 6}},
                           {Api::list_groups, {0, 2}},
                           {Api::find_coordinator, {0, 2}},
                           {Api::describe_groups, {0, 3}},
                           {Api::offset_fetch, {0, 5}},
                           {Api::list_offsets, {0, 3}},
                           {Api::describe_configs, {0, 2}},
                           {Api::consumer_group_describe, {0, -1}}};
  }
  watch();
  const Facts facts = ask();
  EXPECT_TRUE(facts.unanswered.empty()) << facts.unanswered.front().error.message();
  EXPECT_EQ(broker(1).version_asked(Api::offset_fetch), 5);
  EXPECT_EQ(committed_in(facts, "shop"), 40U);
  EXPECT_EQ(committed_in(facts, "audit"), 42U);
  EXPECT_EQ(group_in(facts, "shop")->state, ConsumerState::stable);
  EXPECT_EQ(log_in(facts, "orders", 0)->end, 100U);
  EXPECT_EQ(log_in(facts, "orders", 0)->stable_end, 90U);
  EXPECT_EQ(facts.topics[0].retention, Nanoseconds(168h));
}

TEST_F(KafkaRound, TellsALivingGroupOfTheNewProtocolFromADeadOne) {
  topic("orders", {1});
  group(broker(1), "shop", "orders", 40).type = "consumer";
  broker(1).groups["gone"].state = "Dead";
  for (const bool types_listed : {true, false}) {
    if (!types_listed) broker(1).versions[Api::list_groups] = {0, 4};
    watch();
    const Facts facts = ask();
    EXPECT_EQ(group_in(facts, "shop")->state, ConsumerState::stable) << types_listed;
    EXPECT_EQ(group_in(facts, "shop")->members, 1U);
    EXPECT_EQ(group_in(facts, "shop")->generation, 1U);
    EXPECT_THAT(group_in(facts, "shop")->topics[0].assigned, ElementsAre(0));
    EXPECT_EQ(group_in(facts, "gone")->state, ConsumerState::dead);
  }
}

TEST_F(KafkaRound, ARebalanceGivesAnotherGenerationAndAReorderedListDoesNot) {
  topic("orders", {1, 1});
  auto& shop = group(broker(1), "shop", "orders", 40);
  shop.members.push_back({"second", {{"orders", {1}}}});
  watch();
  const auto before = group_in(ask(), "shop")->generation;
  std::ranges::reverse(shop.members);
  EXPECT_EQ(group_in(ask(), "shop")->generation, before);
  shop.state = "PreparingRebalance";
  const Facts amid = ask();
  EXPECT_EQ(group_in(amid, "shop")->state, ConsumerState::rebalancing);
  EXPECT_FALSE(group_in(amid, "shop")->generation);
  shop.state = "Stable";
  shop.members = {{"second", {{"orders", {0, 1}}}}};
  const auto after = group_in(ask(), "shop")->generation;
  EXPECT_TRUE(after);
  EXPECT_NE(after, before);
}

TEST_F(KafkaRound, LeavesOutGroupsThatAreNoConsumers) {
  topic("orders", {1});
  group(broker(1), "connect-cluster", "orders", 1).protocol_type = "connect";
  group(broker(1), "only-commits", "orders", 7).protocol_type = "";
  watch();
  const Facts facts = ask();
  ASSERT_EQ(facts.groups.size(), 1U);
  EXPECT_EQ(committed_in(facts, "only-commits"), 7U);
}

TEST_F(KafkaRound, AsksForTheStartAtOnceWhereSomebodyIsBehind) {
  auto& orders = topic("orders", {1, 1});
  auto& shop = group(broker(1), "shop", "orders", 40);
  shop.commits["orders"][1] = 100;
  watch();
  ask();
  orders.partitions[0].start = orders.partitions[1].start = 60;
  const Facts facts = ask();
  EXPECT_EQ(log_in(facts, "orders", 0)->start, 60U);
  EXPECT_EQ(log_in(facts, "orders", 1)->start, 10U) << "nobody is behind: asked every tenth round";
}

TEST_F(KafkaRound, ReadsRetentionOnlyWhereMessagesAreDeletedByAge) {
  topic("orders", {1}).cleanup_policy = "compact";
  topic("forever", {1}).retention_ms = "-1";
  topic("hidden", {1});
  for (const auto* name : {"orders", "forever", "hidden"}) group(broker(1), name, name, 40);
  watch();
  const Facts facts = ask();
  const auto* compacted = find_in(facts.topics, &TopicLog::topic, std::string("orders"));
  EXPECT_TRUE(compacted->compacted);
  EXPECT_FALSE(compacted->retention);
  EXPECT_FALSE(find_in(facts.topics, &TopicLog::topic, std::string("forever"))->retention);
}

TEST_F(KafkaRound, WithoutTheRightToReadConfigurationsNothingElseIsMissing) {
  topic("orders", {1});
  group(broker(1), "shop", "orders", 40);
  broker(1).error[Api::describe_configs] = 29;  // TOPIC_AUTHORIZATION_FAILED
  watch();
  const Facts facts = ask();
  EXPECT_FALSE(facts.topics.at(0).retention);
  EXPECT_EQ(log_in(facts, "orders", 0)->end, 100U);
  EXPECT_TRUE(facts.unanswered.empty());
}

TEST_F(KafkaRound, ATopicThatWasMadeAgainHasAnotherIdentity) {
  auto& orders = topic("orders", {1});
  group(broker(1), "shop", "orders", 40);
  watch();
  const std::string before = ask().topics.at(0).identity;
  EXPECT_FALSE(before.empty());
  orders.id = 2;
  EXPECT_NE(ask().topics.at(0).identity, before);
}

TEST_F(KafkaRound, CountsPartitionsInTrouble) {
  auto& orders = topic("orders", {1, 2, -1});
  orders.partitions[0].replicas = {2, 1};
  orders.partitions[0].in_sync = {1};
  orders.partitions[2].replicas = {3};
  orders.partitions[2].in_sync = {};
  group(broker(1), "shop", "orders", 40);
  broker(2);
  watch();
  const Facts facts = ask();
  EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_brokers"), 2);
  EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_partitions"), 3);
  EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_partitions_leaderless"), 1);
  EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_partitions_under_replicated"), 2);
  EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_partitions_not_preferred"), 1);
  EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_broker_partitions_led", broker(2).address()), 1);
  EXPECT_TRUE(log_in(facts, "orders", 2)->leaderless);
  EXPECT_FALSE(log_in(facts, "orders", 2)->end);
  // Broker 3 holds the only replica of a partition, and nobody has told its address.
  EXPECT_NE(silent_in(facts, "broker 3"), nullptr);
  EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_broker_up", "broker 3"), 0);
}

TEST_F(KafkaRound, ADeadBrokerKeepsItsNameInTheNextProbe) {
  auto& partition = topic("orders", {1}).partitions[0];
  partition.replicas = partition.in_sync = {2, 1};
  const auto name = broker(2).address();
  memory_ = ProbeMemory::for_new_target();
  watch();
  ask();
  cluster_.alive.erase(2);
  partition.in_sync = {1};
  for (int reload = 0; reload < 2; ++reload) {
    watch();
    const Facts facts = ask();
    EXPECT_NE(silent_in(facts, name), nullptr);
    EXPECT_EQ(silent_in(facts, "broker 2"), nullptr);
    EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_broker_up", name), 0);
  }
}

TEST_F(KafkaRound, ABrokerThatIsMissingFromTheStartGetsTheBootstrapAddressThatIsLeft) {
  auto& partition = topic("orders", {1}).partitions[0];
  partition.replicas = {2, 1};
  const auto name = broker(2).address();
  cluster_.alive.erase(2);
  const auto listed = broker(1).address() + ", " + name;
  configure("bootstrap: [" + listed + "]");
  EXPECT_EQ(reading_in(ask(), "quorumwatch_kafka_broker_up", name), 0);

  const auto other = broker(3).address();
  cluster_.alive.erase(3);
  configure("bootstrap: [" + listed + ", " + other + "]");
  EXPECT_EQ(reading_in(ask(), "quorumwatch_kafka_broker_up", "broker 2"), 0) << "two addresses are left";
}

TEST_F(KafkaRound, TheNextProbeRemembersTheAssignorOfARebalancingGroup) {
  topic("orders", {1});
  auto& shop = group(broker(1), "shop", "orders", 40);
  shop.assignor = "cooperative-sticky";
  memory_ = ProbeMemory::for_new_target();
  watch();
  ask();
  shop.state = "PreparingRebalance";
  watch();
  EXPECT_TRUE(ask().groups.at(0).reads_on);
}

TEST_F(KafkaRound, CountsPartitionsThatRefuseSafeWrites) {
  struct Row {
    const char* what;
    const char* min_in_sync;
    std::vector<std::int32_t> replicas, in_sync;
    std::optional<double> under_min_isr;
  };
  const std::vector<Row> rows{{"all in sync", "2", {1, 2}, {1, 2}, 0},
                              {"one of two is gone", "2", {1, 2}, {1}, 1},
                              {"one of three is gone", "2", {1, 2, 3}, {1, 2}, 0},
                              {"one replica is all there is", "2", {1}, {1}, 0},
                              {"not told", "", {1, 2}, {1}, std::nullopt},
                              {"not told, and of no matter", "", {1, 2}, {1, 2}, 0}};
  auto& orders = topic("orders", {1});
  for (const int id : {1, 2, 3}) broker(id);
  for (const auto& row : rows) {
    orders.min_in_sync = row.min_in_sync;
    orders.partitions[0].replicas = row.replicas;
    orders.partitions[0].in_sync = row.in_sync;
    watch();
    EXPECT_EQ(reading_in(ask(), "quorumwatch_kafka_partitions_under_min_isr"), row.under_min_isr) << row.what;
  }
  orders.min_in_sync = "2";
  orders.partitions[0].replicas = {1, 2};
  orders.partitions[0].in_sync = {1};
  orders.partitions[0].leader = -1;
  watch();
  EXPECT_EQ(reading_in(ask(), "quorumwatch_kafka_partitions_under_min_isr"), 0)
      << "nothing can be written at all";
}

TEST_F(KafkaRound, NamesTheTopicsOfOfflinePartitions) {
  topic("healthy", {1});
  for (const auto* name : {"__consumer_offsets", "orders"}) {
    for (auto& partition : topic(name, {1, 1}).partitions) partition.leader = -1;
  }
  watch();
  const auto facts = ask();
  const auto offline = std::ranges::find(facts.readings, "quorumwatch_kafka_partitions_leaderless",
                                         [](const auto& reading) { return reading.family->name; });
  ASSERT_NE(offline, facts.readings.end());
  EXPECT_EQ(offline->value, 4);
  EXPECT_EQ(offline->detail, "orders, __consumer_offsets");
}

TEST_F(KafkaRound, AReplicaOnItsWayToAnotherBrokerIsNotMissed) {
  auto& partition = topic("orders", {1}).partitions[0];
  cluster_.controller = 2;
  for (const int id : {1, 2, 3, 4}) broker(id);
  partition.replicas = partition.in_sync = {1, 2, 3};
  watch();
  ask();
  EXPECT_EQ(broker(2).count(Api::list_partition_reassignments), 0U) << "nobody is missed";
  const auto missed = [this] { return reading_in(ask(), "quorumwatch_kafka_partitions_under_replicated"); };
  partition.replicas = {1, 2, 3, 4};
  partition.adding = {4};
  EXPECT_EQ(missed(), 0);
  partition.in_sync = {1, 2};
  EXPECT_EQ(missed(), 1);
  partition.adding.clear();
  EXPECT_EQ(missed(), 1);
  broker(2).error[Api::list_partition_reassignments] = 31;  // CLUSTER_AUTHORIZATION_FAILED
  EXPECT_THAT(ask().warnings.at(0).text, HasSubstr("allow Describe on the cluster"));
}

TEST_F(KafkaRound, AControllerThatIsFrozenDoesNotHoldUpTheRound) {
  auto& partition = topic("orders", {1}).partitions[0];
  partition.replicas = {1, 2};
  cluster_.controller = 1;
  group(broker(1), "shop", "orders", 40);
  broker(2);
  broker(1).silent = {Api::list_partition_reassignments};
  watch();
  const Facts facts = ask(400ms);
  EXPECT_TRUE(facts.unanswered.empty());
  EXPECT_EQ(committed_in(facts, "shop"), 40U);
  EXPECT_EQ(log_in(facts, "orders", 0)->end, 100U);
  EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_partitions_under_replicated"), 1);
}

TEST_F(KafkaRound, AListenerThatALeaderLacksIsNoMissingLeader) {
  auto& orders = topic("orders", {1, -1});
  orders.partitions[1].error = 72;  // LISTENER_NOT_FOUND
  orders.partitions[1].replicas = orders.partitions[1].in_sync = {2};
  group(broker(1), "shop", "orders", 40);
  watch();
  const Facts facts = ask();
  EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_partitions_leaderless"), 0);
  EXPECT_FALSE(log_in(facts, "orders", 1)->leaderless);
  EXPECT_FALSE(log_in(facts, "orders", 1)->end);
  ASSERT_EQ(facts.warnings.size(), 1U);
  EXPECT_THAT(facts.warnings[0].text, HasSubstr("lacks the listener used at " + broker(1).address()));
}

TEST_F(KafkaRound, AnAddressThatNobodyConfiguredIsToldAsAdvertised) {
  topic("orders", {1, 2});
  group(broker(1), "shop", "orders", 40);
  broker(2).drops = {Api::api_versions};
  watch();
  EXPECT_THAT(silent_in(ask(), broker(2).address())->error.message(),
              HasSubstr("the broker advertises this address: advertised.listeners"));
  broker(2).drops.clear();
  ask();
  broker(2).drops = {Api::api_versions};
  broker(2).hang_up();
  ask();
  EXPECT_THAT(silent_in(ask(), broker(2).address())->error.message(), ::testing::Not(HasSubstr("advertises")))
      << "it has been reached there";
}

TEST_F(KafkaRound, ABootstrapAddressAloneIsNoAnswer) {
  topic("orders", {2});
  broker(2).drops = {Api::api_versions};
  watch();
  cluster_.alive.erase(1);
  const Facts facts = ask();
  EXPECT_EQ(facts.unanswered.size(), 1U);
  EXPECT_TRUE(facts.readings.empty() && facts.topics.empty() && facts.round_trips.empty() &&
              facts.claims.empty());
  EXPECT_TRUE(facts.responded.empty());
}

TEST_F(KafkaRound, ABrokerThatTheClusterHasLostIsStillAsked) {
  topic("orders", {1, 2});
  group(broker(1), "shop", "orders", 40);
  watch();
  broker(2);
  ask();
  cluster_.alive.erase(2);
  broker(2).drops = {Api::api_versions};
  broker(2).hang_up();
  for (int round = 0; round < 2; ++round) {
    const Facts facts = ask();
    ASSERT_NE(silent_in(facts, broker(2).address()), nullptr);
    EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_brokers"), 1);
    EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_broker_up", broker(2).address()), 0);
  }
}

TEST_F(KafkaRound, FailsWhenNobodyAnswersWhateverTheProbeKnowsItself) {
  topic("orders", {1, 2});
  broker(2);
  watch("canary: {}");
  broker(1).drops = broker(2).drops = {Api::api_versions};
  Facts facts = ask();
  EXPECT_TRUE(facts.readings.empty()) << "the canary is no witness of the cluster";
  EXPECT_FALSE(facts.unanswered.empty());

  watch();
  broker(1).drops.clear();
  broker(2).drops.clear();
  Target target({.system = "kafka", .name = "lab"}, std::move(probe_), clock_);
  const auto measure = [&] { return run(target.measure(clock_.steady() + 5s)); };
  EXPECT_TRUE(measure().success);
  for (const std::int32_t id : {1, 2}) {
    broker(id).drops = {Api::api_versions};
    broker(id).hang_up();
  }
  Round dark;
  for (int round = 0; round < 2; ++round) dark = measure();
  EXPECT_FALSE(dark.success);
  EXPECT_FALSE(value(dark, "quorumwatch_kafka_broker_up"))
      << "0 beside a broker that answers, and else unknown";
  EXPECT_EQ(value(dark, "quorumwatch_member_up"), 0);
  EXPECT_EQ(dark.samples[0].value, 0);
  EXPECT_THAT(dark.reason, HasSubstr("no member answered: "));
  broker(2).drops.clear();
  for (int round = 0; round < 2; ++round) dark = measure();
  EXPECT_TRUE(dark.success);
}

TEST_F(KafkaRound, BeginsAtAnyBootstrapAddressThatAnswers) {
  topic("orders", {1});
  group(broker(1), "shop", "orders", 40);
  std::string closed;
  {
    asio::ip::tcp::acceptor unused(io_, {asio::ip::address_v4::loopback(), 0});
    closed = "127.0.0.1:" + std::to_string(unused.local_endpoint().port());
  }
  configure("bootstrap: [" + closed + ", " + broker(1).address() + "]");
  const Facts facts = ask();
  EXPECT_EQ(committed_in(facts, "shop"), 40U);
  ASSERT_NE(silent_in(facts, closed), nullptr);
  EXPECT_THAT(silent_in(facts, closed)->error.message(), HasSubstr("connection refused"));
  EXPECT_EQ(silent_in(facts, closed)->error.step(), ErrorStep::connect);
  EXPECT_EQ(silent_in(facts, closed)->error.code(), "ECONNREFUSED");
}

TEST_F(KafkaRound, OnAZooKeeperClusterEachBrokerNamesTheController) {
  topic("orders", {1});
  cluster_.controller = 2;
  for (const int id : {1, 2}) broker(id).versions[Api::describe_quorum] = {0, -1};
  watch();
  const Facts facts = ask();
  ASSERT_EQ(facts.claims.size(), 2U);
  const auto* leader = find_in(facts.claims, &LeadershipClaim::member, broker(2).address());
  const auto* other = find_in(facts.claims, &LeadershipClaim::member, broker(1).address());
  EXPECT_EQ(leader->claim, Claim::leader);
  EXPECT_EQ(other->claim, Claim::not_leader);
  EXPECT_EQ(other->follows, broker(2).address());
}

TEST_F(KafkaRound, OnTheWayFromZooKeeperToKRaftNobodyIsBelieved) {
  topic("orders", {1});
  cluster_.names_anybody = true;
  for (const int id : {1, 2, 3}) broker(id).versions[Api::describe_quorum] = {0, -1};
  watch();
  for (int round = 0; round < 3; ++round) {
    const Facts facts = ask();
    EXPECT_TRUE(facts.claims.empty());
    ASSERT_EQ(facts.warnings.size(), 1U);
    EXPECT_THAT(facts.warnings[0].text, HasSubstr("from ZooKeeper to KRaft"));
  }
}

TEST_F(KafkaRound, OnAKRaftClusterNobodyIsAskedForTheController) {
  cluster_.controller = 2;
  broker(2);
  watch();
  EXPECT_TRUE(ask().claims.empty());
}

TEST_F(KafkaRound, FindsOffsetsByTime) {
  auto& orders = topic("orders", {1, 2});
  orders.partitions[0].at = {{1000, 20}, {2000, 30}};
  group(broker(1), "shop", "orders", 40);
  group(broker(2), "billing", "orders", 40);
  watch();
  ask();
  const auto at = [](std::int32_t partition, std::chrono::microseconds when) {
    return OffsetQuestion{"orders", partition, WallTime(when)};
  };
  const Facts facts = ask(5s, Question({at(0, 1000ms), at(0, 1000001us), at(0, 3s), at(1, 1s), at(7, 1s)}));
  ASSERT_EQ(facts.offsets.size(), 4U);
  EXPECT_TRUE(facts.groups.empty());
  std::map<std::pair<int, std::int64_t>, OffsetAt> by;
  for (const auto& answer : facts.offsets)
    by[{answer.question.partition, answer.question.at.time_since_epoch() / 1us}] = answer;
  EXPECT_EQ((by[{0, 1000000}].offset), 20U);
  EXPECT_EQ((by[{0, 1000000}].timestamp), WallTime(1s));
  EXPECT_EQ((by[{0, 1000001}].offset), 30U) << "at or after: never rounded down";
  EXPECT_FALSE((by[{0, 3000000}].offset));
  EXPECT_FALSE((by[{1, 1000000}].offset));
}

TEST_F(KafkaRound, NobodyAtAllIsToldWithTheReason) {
  broker(1).drops = {Api::api_versions};
  watch();
  const Facts facts = ask();
  ASSERT_EQ(facts.unanswered.size(), 1U);
  EXPECT_EQ(facts.unanswered[0].member, broker(1).address());
  EXPECT_TRUE(facts.readings.empty());
}

/// What brokers may do wrong, drawn anew each round.
TEST_F(KafkaRound, WhateverGoesWrongNoRoundHangsAndNoNumberIsWrong) {
  topic("orders", {1, 2, 3});
  for (const int id : {1, 2, 3}) {
    auto& made = group(broker(id), "group-" + std::to_string(id), "orders", 40);
    made.commits["orders"] = {{0, 40}, {1, 41}, {2, 42}};
  }
  watch();
  ask();
  // The same troubles in each run; others with --gtest_shuffle --gtest_repeat=17, which makes a thousand
  // rounds.
  std::mt19937 random(static_cast<unsigned>(::testing::UnitTest::GetInstance()->random_seed()) + 4U);
  for (int round = 0; round < 60; ++round) {
    for (const int id : {1, 2, 3}) qw::testing::draw_fault(broker(id), random);
    const SteadyTime begin = clock_.steady();
    const Facts facts = ask(100ms);
    EXPECT_LT(clock_.steady() - begin, qw::test::kNoHang) << "round " << round;
    for (const auto& one : facts.groups) {
      ASSERT_EQ(one.topics.size(), 1U);
      ASSERT_EQ(one.topics[0].commits.size(), 3U);
      for (std::size_t i = 0; i < 3; ++i) EXPECT_EQ(one.topics[0].commits[i].committed, 40 + i);
    }
    for (const auto& log : facts.topics) {
      for (const auto& partition : log.partitions) EXPECT_EQ(partition.end.value_or(100), 100U);
    }
  }
  for (const int id : {1, 2, 3}) qw::testing::clear_faults(broker(id));
  ask();
  const Facts facts = ask();
  EXPECT_TRUE(facts.unanswered.empty());
  EXPECT_EQ(facts.groups.size(), 3U);
}

}  // namespace
}  // namespace qw::probes
