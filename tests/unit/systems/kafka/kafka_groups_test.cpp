// The facts that the Kafka probe reports about groups and topics.
#include <gmock/gmock.h>

#include <set>

#include "tests/unit/systems/kafka/kafka_fixture.hpp"
#include "tests/unit/systems/kafka/wire/kafka_batch.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;
using qw::testing::Api;
using ::testing::HasSubstr;

class KafkaGroupsTest : public KafkaFixture {
 protected:
  /// Group "shop" has committed in "orders", which it reads, and in "legacy".
  qw::testing::ScriptedGroup& shop() {
    topic("orders", {1});
    topic("legacy", {1});
    auto& made = group(broker(1), "shop", "orders", 40);
    made.commits["legacy"][0] = 20;
    return made;
  }
  static std::optional<bool> subscribed(const Facts& facts, const std::string& topic) {
    const auto* reported = group_in(facts, "shop");
    const auto* found = reported ? find_in(reported->topics, &GroupTopic::topic, topic) : nullptr;
    EXPECT_NE(found, nullptr) << topic;
    return found ? found->subscribed : std::nullopt;
  }
};

TEST_F(KafkaGroupsTest, ReportsTopicsWithoutASubscription) {
  auto& made = shop();
  for (const std::string type : {"classic", "consumer"}) {
    made.type = type;
    made.state = "Stable";
    made.members[0].wants.clear();
    watch();
    Facts facts = ask();
    EXPECT_EQ(subscribed(facts, "orders"), true) << type;
    EXPECT_EQ(subscribed(facts, "legacy"), false) << type;
    made.members[0].wants = {"legacy"};
    EXPECT_EQ(subscribed(ask(), "legacy"), true) << type;
  }
  made.members.clear();
  made.state = "Empty";
  EXPECT_EQ(subscribed(ask(), "orders"), std::nullopt) << "there is nobody to want it";
}

TEST_F(KafkaGroupsTest, ReportsTheOwnersOfPartitionsInEveryProtocol) {
  topic("orders", {1, 1, 1});
  auto& made = group(broker(1), "shop", "orders", 40);
  made.members = {{.id = "a", .assigned = {{"orders", {2, 0}}}}, {.id = "idle", .assigned = {}}};
  for (const std::string type : {"classic", "consumer", "streams"}) {
    made.type = type;
    made.protocol_type = type == "streams" ? type : "consumer";
    watch();
    const Facts facts = ask();
    const auto* shop = group_in(facts, "shop");
    ASSERT_NE(shop, nullptr) << type;
    const auto& owners = shop->topics.at(0).owners;
    ASSERT_EQ(owners.size(), 1U) << type;
    EXPECT_EQ(owners[0].client_id, "client") << type;
    EXPECT_EQ(owners[0].host, "127.0.0.1") << type;
    EXPECT_THAT(owners[0].partitions, ::testing::ElementsAre(0, 2)) << type;
  }
}

TEST_F(KafkaGroupsTest, AGroupThatNeverHadMembersHasAnUnknownState) {
  auto& made = shop();
  made.members.clear();
  made.state = "Empty";
  watch();
  EXPECT_EQ(group_in(ask(), "shop")->state, ConsumerState::empty) << "they left";
  made.protocol_type = "";
  const Facts facts = ask();
  EXPECT_EQ(group_in(facts, "shop")->state, ConsumerState::unknown) << "a job may read all the same";
  EXPECT_EQ(group_in(facts, "shop")->members, 0U);
}

TEST_F(KafkaGroupsTest, SanitizedNamesStayDistinct) {
  topic("orders", {1});
  const std::string longest(300, 'x');
  for (const std::string& name : {longest + "1", longest + "2", std::string("a\nb"), std::string("a b")})
    group(broker(1), name, "orders", 40);
  watch();
  std::set<std::string> names;
  for (const auto& reported : ask().groups) {
    names.insert(reported.name);
    EXPECT_LE(reported.name.size(), 255U);
  }
  EXPECT_EQ(names.size(), 4U);
  EXPECT_TRUE(names.contains("a b"));
}

TEST_F(KafkaGroupsTest, AClassicGroupReportsSubscriptionsOnlyWhileItIsStable) {
  shop().state = "PreparingRebalance";
  watch();
  EXPECT_EQ(subscribed(ask(), "legacy"), std::nullopt);
}

TEST_F(KafkaGroupsTest, ASubscriptionMayBeAnExpression) {
  auto& made = shop();
  made.type = "consumer";
  made.members[0].pattern = "orders.*";
  watch();
  EXPECT_EQ(subscribed(ask(), "legacy"), false);
  made.members[0].pattern = "leg.*|orders";
  EXPECT_EQ(subscribed(ask(), "legacy"), true);
  made.members[0].pattern = "(";
  EXPECT_EQ(subscribed(ask(), "legacy"), std::nullopt);
}

TEST_F(KafkaGroupsTest, DetectsCooperativeRebalancing) {
  auto& made = shop();
  watch();
  EXPECT_FALSE(group_in(ask(), "shop")->reads_on);
  for (const std::string assignor : {"cooperative-sticky", "stream"}) {
    made.assignor = assignor;
    made.state = "Stable";
    EXPECT_TRUE(group_in(ask(), "shop")->reads_on) << assignor;
    made.state = "PreparingRebalance";
    EXPECT_TRUE(group_in(ask(), "shop")->reads_on) << "the broker names no assignor now";
  }
  made.assignor = "range";
  made.state = "Stable";
  ask();
  made.state = "PreparingRebalance";
  EXPECT_FALSE(group_in(ask(), "shop")->reads_on);
  made.type = "consumer";
  made.state = "Reconciling";
  EXPECT_TRUE(group_in(ask(), "shop")->reads_on);
}

TEST_F(KafkaGroupsTest, AnApplicationOfKafkaStreamsIsAGroupLikeOthers) {
  topic("orders", {1, 1});
  topic("legacy", {1});
  auto& pricing = group(broker(1), "pricing", "orders", 90);
  pricing.commits["legacy"][0] = 20;
  pricing.type = pricing.protocol_type = "streams";
  watch();
  Facts facts = ask();
  const auto* reported = group_in(facts, "pricing");
  ASSERT_NE(reported, nullptr);
  EXPECT_EQ(broker(1).count(Api::describe_groups), 0U) << "it is dead to this question";
  EXPECT_EQ(reported->state, ConsumerState::stable);
  EXPECT_EQ(reported->members, 1U);
  EXPECT_EQ(reported->generation, 1U);
  EXPECT_TRUE(reported->reads_on);
  const auto* orders = find_in(reported->topics, &GroupTopic::topic, std::string("orders"));
  ASSERT_NE(orders, nullptr);
  EXPECT_EQ(orders->commits.at(0).committed, 90U);
  EXPECT_THAT(orders->assigned, ::testing::ElementsAre(0));
  EXPECT_EQ(find_in(reported->topics, &GroupTopic::topic, std::string("legacy"))->subscribed, false);

  pricing.state = "NotReady";
  EXPECT_EQ(group_in(ask(), "pricing")->state, ConsumerState::unknown);

  pricing.state = "Empty";
  pricing.members.clear();
  facts = ask();
  EXPECT_EQ(group_in(facts, "pricing")->state, ConsumerState::empty);
  EXPECT_EQ(group_in(facts, "pricing")->members, 0U);

  broker(1).versions[Api::streams_group_describe] = {0, -1};
  broker(1).hang_up();
  facts = ask();
  EXPECT_EQ(group_in(facts, "pricing")->state, ConsumerState::empty) << "the list tells it, too";
}

TEST_F(KafkaGroupsTest, AShareGroupMovesOnlyWithItsOwnOffsets) {
  auto& orders = topic("orders", {1, 1});
  auto& queue = group(broker(1), "queue", "orders", 30);  // its lag
  queue.commits["orders"][1] = -1;                        // not consumed yet
  queue.type = queue.protocol_type = "share";
  group(broker(1), "shop", "orders", 40);
  watch();
  Facts facts = ask();
  EXPECT_TRUE(facts.unanswered.empty());
  EXPECT_EQ(committed_in(facts, "queue"), 70U);
  EXPECT_EQ(group_in(facts, "queue")->state, ConsumerState::stable);
  EXPECT_EQ(group_in(facts, "queue")->members, std::nullopt);
  EXPECT_EQ(committed_in(facts, "shop"), 40U);

  orders.partitions[0].end = 110;  // produced after the lag was fetched
  EXPECT_EQ(committed_in(ask(), "queue"), 70U) << "new messages are no progress";
  queue.commits["orders"][0] = 40;
  EXPECT_EQ(committed_in(ask(), "queue"), 70U);
  queue.epoch = 60;  // the scripted start offset
  queue.commits["orders"][0] = 25;
  EXPECT_EQ(committed_in(ask(), "queue"), 85U) << "it has the lag that the broker reports";
  orders.partitions[0].leader = -1;
  EXPECT_EQ(committed_in(ask(), "queue"), 85U) << "a partition without a leader does not disappear";
  orders.partitions[0].leader = 1;
  queue.commits["orders"][0] = 110;
  queue.epoch = 0;  // the scripted start offset, as after a reset
  EXPECT_EQ(committed_in(ask(), "queue"), 0U);
  broker(1).versions[Api::describe_share_group_offsets] = {0, 0};
  broker(1).hang_up();
  EXPECT_TRUE(group_in(ask(), "queue")->topics.empty()) << "version 0 does not tell what waits";
}

TEST_F(KafkaGroupsTest, RulesOutTransactionsOnlyIfInternalTopicsAreVisible) {
  topic("orders", {1});
  group(broker(1), "shop", "orders", 40);
  watch();
  EXPECT_TRUE(ask().topics.at(0).may_have_transactions);
  topic("__consumer_offsets", {1});
  watch();
  EXPECT_FALSE(ask().topics.at(0).may_have_transactions);
  topic("__transaction_state", {1});
  watch();
  EXPECT_TRUE(ask().topics.at(0).may_have_transactions);
}

TEST_F(KafkaGroupsTest, ReportsRetentionAndTimestampType) {
  auto& orders = topic("orders", {1});
  group(broker(1), "shop", "orders", 40);
  orders.retention_ms = "-1";
  orders.retention_bytes = "1073741824";
  watch();
  auto log = ask().topics.at(0);
  EXPECT_FALSE(log.retention);
  EXPECT_EQ(log.retention_bytes, 1073741824U);
  EXPECT_TRUE(log.deletes);
  EXPECT_FALSE(log.compacted);
  EXPECT_EQ(log.producers_stamp, true);

  orders.cleanup_policy = "compact,delete";
  orders.timestamp_type = "LogAppendTime";
  watch();
  log = ask().topics.at(0);
  EXPECT_TRUE(log.deletes);
  EXPECT_TRUE(log.compacted);
  EXPECT_EQ(log.producers_stamp, false);

  orders.cleanup_policy = "compact";
  watch();
  log = ask().topics.at(0);
  EXPECT_FALSE(log.deletes);
  EXPECT_FALSE(log.retention_bytes);

  broker(1).error[Api::describe_configs] = 29;  // TOPIC_AUTHORIZATION_FAILED
  watch();
  EXPECT_EQ(ask().topics.at(0).producers_stamp, std::nullopt);
}

TEST_F(KafkaGroupsTest, AHiddenGroupDoesNotFailItsCoordinator) {
  topic("orders", {1});
  group(broker(1), "shop", "orders", 40);
  for (const std::string name : {"a", "b", "c", "d"}) {
    group(broker(1), name, "orders", 40);
    broker(1).refused[name] = 30;  // GROUP_AUTHORIZATION_FAILED
  }
  watch();
  const Facts facts = ask();
  EXPECT_EQ(committed_in(facts, "shop"), 40U);
  EXPECT_TRUE(facts.unanswered.empty());
  ASSERT_EQ(facts.warnings.size(), 1U);
  EXPECT_EQ(facts.warnings[0].text,
            "4 groups (a, b, c and 1 more) cannot be described, so lag and state are unknown: allow "
            "Describe on groups");
}

TEST_F(KafkaGroupsTest, AGroupThatReadsAHiddenTopicHasUnknownMembers) {
  topic("orders", {1});
  group(broker(1), "shop", "orders", 40).type = "consumer";
  broker(1).groups["shop"].members.clear();
  watch();
  ask();
  // Only ConsumerGroupDescribe fails, with TOPIC_AUTHORIZATION_FAILED.
  broker(1).error[Api::consumer_group_describe] = 29;
  Facts facts = ask();
  EXPECT_EQ(committed_in(facts, "shop"), 40U);
  EXPECT_EQ(group_in(facts, "shop")->members, std::nullopt);
  ASSERT_EQ(facts.warnings.size(), 1U);
  EXPECT_THAT(facts.warnings[0].text, HasSubstr("1 group (shop) cannot be queried for members"));
  broker(1).error.clear();
  EXPECT_TRUE(ask().warnings.empty());
}

class KafkaReadsTest : public KafkaFixture {
 protected:
  void SetUp() override {
    auto& orders = topic("orders", {1, 2});
    using wire::kafka::TestBatch;
    orders.partitions[0].records =
        print(TestBatch{.first = 90, .last = 98, .producer = 7, .attributes = wire::kafka::kInTransaction}) +
        print(TestBatch{.first = 99, .last = 99, .producer = 7, .attributes = wire::kafka::kMark});
    orders.partitions[0].aborted = {{7, 90}};
    orders.partitions[1].records = print(TestBatch{.first = 90, .last = 99});
    group(broker(1), "shop", "orders", 90);
    broker(2);
    watch();
    ask();
  }
  std::vector<FirstReadable> read(std::vector<ReadQuestion> questions) {
    return ask(300ms, Question(std::move(questions))).first_readable;
  }
};

TEST_F(KafkaReadsTest, FindsTheFirstReadableMessage) {
  const auto answers = read({{"orders", 0, 90}, {"orders", 1, 95}, {"orders", 7, 1}, {"none", 0, 1}});
  ASSERT_EQ(answers.size(), 2U);
  const auto* aborted = find_in(answers, &FirstReadable::question, ReadQuestion{"orders", 0, 90});
  ASSERT_NE(aborted, nullptr);
  EXPECT_EQ(aborted->offset, std::nullopt);
  EXPECT_EQ(aborted->until, 100U);
  const auto* waits = find_in(answers, &FirstReadable::question, ReadQuestion{"orders", 1, 95});
  ASSERT_NE(waits, nullptr);
  EXPECT_EQ(waits->offset, 95U);
}

TEST_F(KafkaReadsTest, ARefusedFetchIsReportedOnceAndNotRepeated) {
  broker(1).error[Api::fetch] = 29;  // TOPIC_AUTHORIZATION_FAILED
  EXPECT_TRUE(read({{"orders", 0, 90}, {"orders", 0, 91}}).empty());
  const auto fetches = broker(1).count(Api::fetch);
  EXPECT_TRUE(read({{"orders", 0, 90}}).empty());
  EXPECT_EQ(broker(1).count(Api::fetch), fetches);
  const Facts facts = ask();
  EXPECT_TRUE(facts.unanswered.empty());
  ASSERT_EQ(facts.warnings.size(), 1U);
  EXPECT_THAT(facts.warnings[0].text, HasSubstr("1 topic (orders) cannot be read"));
}

TEST_F(KafkaReadsTest, ASlowFetchDoesNotMakeTheLeaderUnreachable) {
  broker(2).silent = {Api::fetch};
  EXPECT_EQ(read({{"orders", 0, 90}, {"orders", 1, 90}}).size(), 1U);
  const Facts facts = ask();
  EXPECT_TRUE(facts.unanswered.empty());
  EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_broker_up", broker(2).address()), 1);
}

}  // namespace
}  // namespace qw::probes
