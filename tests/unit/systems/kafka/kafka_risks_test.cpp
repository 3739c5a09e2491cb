#include "probes/systems/kafka/kafka_cluster.hpp"
#include "probes/systems/kafka/kafka_voters.hpp"
#include "tests/unit/systems/after_stop.hpp"
#include "tests/unit/systems/kafka/kafka_controllers_fixture.hpp"

namespace qw::probes {
namespace {

class KafkaRisks : public KafkaControllersTest {
 protected:
  qw::testing::ScriptedTopic& replicated(const std::string& name) {
    for (const int id : {1, 2, 3}) broker(id);
    auto& made = topic(name, {1});
    made.partitions[0].replicas = made.partitions[0].in_sync = {1, 2, 3};
    made.min_in_sync = "2";
    return made;
  }
  Facts fresh_risks() {
    Question question;
    question.risks = true;
    question.fresh_since = clock_.steady();
    return ask(std::chrono::seconds(5), question);
  }
  std::string stop_broker(int id) { return after_stop(fresh_risks(), {broker(id).address()}); }
};

TEST_F(KafkaRisks, EachIsrMustKeepItsCurrentMinimum) {
  auto& orders = replicated("orders");
  auto& offsets = replicated("__consumer_offsets");
  watch_controllers();
  EXPECT_THAT(stop_broker(1), is_answer("yes", "acks=1"));
  offsets.partitions[0].in_sync = {2, 1};
  EXPECT_THAT(stop_broker(2), is_answer("no", "__consumer_offsets: "));
  EXPECT_THAT(stop_broker(3), is_answer("yes"));
  orders.min_in_sync = "3";
  EXPECT_THAT(stop_broker(3), is_answer("no", "orders: "));
}

TEST_F(KafkaRisks, ALargeClusterHasFewRequirements) {
  auto& orders = replicated("orders");
  orders.partitions.resize(1001, orders.partitions.front());
  int further = 3;
  for (auto& partition : orders.partitions) partition.replicas.push_back(++further);
  watch_controllers();
  const auto facts = fresh_risks();
  EXPECT_LT(facts.requirements.size(), 10U);
  EXPECT_THAT(after_stop(facts, {broker(1).address()}), is_answer("yes"));
  EXPECT_THAT(after_stop(facts, {broker(1).address(), broker(2).address()}), is_answer("unknown"));
  orders.partitions[7].in_sync = {1, 2};
  EXPECT_THAT(stop_broker(1), is_answer("no", "orders: "));
}

TEST_F(KafkaRisks, AnUnreadableMinimumOrQuorumIsUnknown) {
  replicated("orders");
  watch();
  EXPECT_THAT(stop_broker(1), is_answer("unknown", "metadata quorum"));
  for (const int id : {1, 2, 3}) broker(id).error[qw::testing::Api::describe_configs] = 29;
  watch_controllers();
  EXPECT_THAT(stop_broker(1), is_answer("unknown", "DescribeConfigs"));
}

TEST_F(KafkaRisks, NamesItsZookeeperAndTopicsWithUncleanElections) {
  replicated("orders");
  replicated("clicks").unclean_elections = "true";
  watch("zookeeper: main");
  const auto facts = fresh_risks();
  EXPECT_EQ(facts.requirements.back().store_target, "main");
  EXPECT_THAT(facts.risky_settings.at(0).text, ::testing::HasSubstr("true for clicks, so"));
}

TEST_F(KafkaRisks, AnInternalTopicWithOneReplicaIsAWeaknessBesideReplicatedTopics) {
  auto& orders = replicated("orders");
  for (const auto* name : {"__consumer_offsets", "scratch"}) topic(name, {1});
  watch_controllers();
  const auto is_weakness = [this](const std::string& name) {
    return std::ranges::any_of(fresh_risks().requirements, [&name](const Requirement& requirement) {
      return requirement.scope == name && requirement.redundant;
    });
  };
  EXPECT_TRUE(is_weakness("__consumer_offsets"));
  EXPECT_FALSE(is_weakness("scratch"));
  orders.partitions[0].replicas = orders.partitions[0].in_sync = {1};
  EXPECT_FALSE(is_weakness("__consumer_offsets"));
}

TEST_F(KafkaRisks, ASingleControllerIsAWeaknessBesideReplicatedTopics) {
  auto& orders = replicated("orders");
  controller(0).quorum = {101, 5, false, {{101, 900}}};
  controller(0).controllers = {&controller(0)};
  watch("controllers: [" + controller(0).address() + "]");
  const auto quorum = fresh_risks().requirements.at(0);
  EXPECT_EQ(quorum.members.at(0).member, controller(0).address());
  EXPECT_TRUE(quorum.redundant);
  orders.partitions[0].replicas = orders.partitions[0].in_sync = {1};
  EXPECT_FALSE(fresh_risks().requirements.at(0).redundant);
}

TEST(KafkaVoters, CountsControllersThatAreNotProbed) {
  KafkaOptions options;
  options.controller_pods = {"pool-2:9093", "pool-12:9093"};
  wire::kafka::DescribeQuorumReply quorum;
  quorum.high_watermark = 9;
  quorum.voters = {{.id = 1, .log_end = 9}, {.id = 2, .log_end = 9}, {.id = 3}};
  quorum.nodes = {{1, "a", 9090}};
  const auto majority = KafkaVoters(options).requirements(quorum, {}).back();
  EXPECT_EQ(majority.needed, 2U);
  EXPECT_EQ(majority.members, (std::vector<RequiredMember>{{"a:9090", Readiness::ready},
                                                           {"controller 3", Readiness::behind},
                                                           {"pool-2:9093", Readiness::ready}}));
}

TEST_F(KafkaRisks, AMinimumIsrOfOneIsRiskyOnlyForAReplicatedTopic) {
  replicated("orders");
  replicated("clicks").min_in_sync = "1";
  topic("scratch", {1});
  watch();
  const auto settings = fresh_risks().risky_settings;
  ASSERT_EQ(settings.size(), 1U);
  EXPECT_THAT(settings[0].text, ::testing::HasSubstr("is 1 for clicks, so"));
}

TEST(KafkaRacks, ReplicasInOneKnownRackAreRisky) {
  const auto risks = [](std::string_view first, std::string_view second) {
    wire::kafka::MetadataReply reply;
    reply.brokers = {{1, "a", 9092, first}, {2, "b", 9092, second}};
    reply.all_ids = {1, 2, 1, 2};
    reply.all_partitions = {{.leader = 1, .replicas = 2, .in_sync = 2}};
    reply.topics = {{.name = "orders", .partitions = {0, 1}}};
    KafkaCluster cluster{NameFilter()};
    cluster.plan_risks(true, {});
    cluster.begin_round();
    cluster.update(reply);
    Facts facts;
    cluster.add_risks(facts);
    return facts.risky_settings;
  };
  EXPECT_THAT(risks("east", "east").at(0).text, ::testing::HasSubstr("one rack for orders"));
  EXPECT_TRUE(risks("east", "west").empty());
  EXPECT_TRUE(risks("", "").empty());
}

}  // namespace
}  // namespace qw::probes
