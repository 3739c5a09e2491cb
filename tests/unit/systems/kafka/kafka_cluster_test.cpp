// What the probe believes of a cluster's metadata.
#include "probes/systems/kafka/kafka_cluster.hpp"

#include <gtest/gtest.h>

#include "probes/systems/kafka/kafka_write_check.hpp"

namespace qw::probes {
namespace {

using wire::kafka::MetadataReply;

/// One topic with one partition.
MetadataReply saying(std::int32_t leader, std::int32_t epoch, std::uint8_t id = 1) {
  MetadataReply reply;
  reply.brokers = {{.id = 1, .host = "a", .port = 9092, .rack = {}},
                   {.id = 2, .host = "b", .port = 9092, .rack = {}}};
  reply.cluster_id = "c";
  MetadataReply::Topic topic;
  topic.name = "orders";
  topic.id[15] = id;
  topic.partitions = {.first = 0, .count = 1};
  reply.topics = {topic};
  MetadataReply::Partition partition;
  partition.leader = leader;
  partition.leader_epoch = epoch;
  partition.preferred = 1;
  reply.all_partitions = {partition};
  return reply;
}

std::int32_t leader_of(KafkaCluster& cluster) {
  return cluster.find("orders", 0)->leader;
}

TEST(KafkaClusterTest, ABrokerThatIsCutOffDoesNotBringBackTheOldLeader) {
  KafkaCluster cluster{NameFilter()};
  cluster.begin_round();
  cluster.update(saying(2, 8));
  cluster.begin_round();
  cluster.update(saying(1, 7));
  EXPECT_EQ(leader_of(cluster), 2);
  cluster.begin_round();
  cluster.update(saying(1, 9));
  EXPECT_EQ(leader_of(cluster), 1);
}

TEST(KafkaClusterTest, AConfigurationWithoutAResponseIsRequestedAgainSoon) {
  KafkaCluster cluster{NameFilter()};
  const auto requests_in_six_rounds = [&cluster] {
    std::size_t requests = 0;
    for (int round = 0; round < 6; ++round) {
      cluster.begin_round();
      cluster.update(saying(1, 1));
      requests += cluster.due_configs().size();
    }
    return requests;
  };
  EXPECT_EQ(requests_in_six_rounds(), 2U);
  wire::kafka::DescribeConfigsReply::Topic response;
  response.name = "orders";
  cluster.update(response);
  EXPECT_EQ(requests_in_six_rounds(), 0U);
}

TEST(KafkaClusterTest, ATopicThatWasMadeAgainBeginsAtAnyEpoch) {
  KafkaCluster cluster{NameFilter()};
  cluster.begin_round();
  cluster.update(saying(2, 8));
  cluster.begin_round();
  cluster.update(saying(1, 0, 2));
  EXPECT_EQ(leader_of(cluster), 1);
}

TEST(KafkaClusterTest, WithoutTopicIdsAnOldEpochIsBelievedAfterAWhile) {
  KafkaCluster cluster{NameFilter()};
  cluster.begin_round();
  cluster.update(saying(2, 8, 0));
  for (int round = 0; round < 9; ++round) {
    cluster.begin_round();
    cluster.update(saying(1, 0, 0));
    EXPECT_EQ(leader_of(cluster), 2);
  }
  cluster.begin_round();
  cluster.update(saying(1, 0, 0));
  EXPECT_EQ(leader_of(cluster), 1);
}

TEST(KafkaClusterTest, ATopicThatIsGoneIsForgotten) {
  KafkaCluster cluster{NameFilter()};
  cluster.begin_round();
  cluster.update(saying(2, 8));
  cluster.want(*cluster.find("orders"));
  auto reply = saying(2, 8);
  reply.topics.clear();
  reply.all_partitions.clear();
  cluster.begin_round();
  cluster.update(reply);
  EXPECT_EQ(cluster.find("orders"), nullptr);
  Facts facts;
  cluster.add_logs(facts);
  EXPECT_TRUE(facts.topics.empty());
}

TEST(KafkaClusterTest, APartitionNumberOutOfBoundsIsNoPartition) {
  KafkaCluster cluster{NameFilter()};
  auto reply = saying(2, 8);
  reply.all_partitions[0].index = 2'000'000'000;
  cluster.begin_round();
  cluster.update(reply);
  EXPECT_EQ(cluster.find("orders", 0), nullptr);
}

TEST(KafkaClusterTest, ADeletedCanaryTopicIsAGapOnlyWithCurrentMetadata) {
  KafkaCluster cluster{NameFilter(), "deleted"};
  cluster.begin_round();
  cluster.update(saying(1, 1));
  KafkaCanarySaid canary;
  canary.partitions = 1;
  canary.unacknowledged_since = SteadyTime();

  Facts facts;
  KafkaWriteCheck().report(canary, cluster, SteadyTime(std::chrono::minutes(1)), facts);
  EXPECT_EQ(facts.service.at(0).outcome, ServiceOutcome::skipped);
  EXPECT_EQ(facts.warnings.size(), 1U);

  cluster.begin_round();
  KafkaWriteCheck().report(canary, cluster, SteadyTime(std::chrono::minutes(1)), facts);
  EXPECT_EQ(facts.service.at(1).outcome, ServiceOutcome::unavailable);
}

TEST(KafkaClusterTest, ABrokerThatFallsOutOfSyncIsNamedThenAndAtTheNextStall) {
  KafkaCluster cluster{NameFilter(), "orders"};
  KafkaWriteCheck check;
  KafkaCanarySaid canary;
  canary.partitions = 1;
  canary.unacknowledged_since = SteadyTime();
  const auto probe = [&](int minute, std::uint16_t in_sync) {
    auto reply = saying(1, 1);
    reply.all_partitions[0].replicas = 2;
    reply.all_partitions[0].in_sync = in_sync;
    reply.all_ids = {1, 2, 1, 2};
    cluster.begin_round();
    cluster.update(reply);
    Facts facts;
    cluster.add_readings(facts, [](std::int32_t) { return "broker"; });
    check.report(canary, cluster, SteadyTime(std::chrono::minutes(minute)), facts);
    return facts;
  };
  EXPECT_FALSE(probe(1, 2).service.at(0).reason.contains("broker"));
  const auto shrunk = probe(2, 1);
  EXPECT_EQ(std::ranges::find(shrunk.readings, &kKafkaUnderReplicated, &Reading::family)->detail,
            "orders; out of sync: broker 2 (b:9092)");
  EXPECT_TRUE(probe(4, 2).service.at(0).reason.contains("broker 2 (b:9092)"));
  EXPECT_FALSE(probe(10, 2).service.at(0).reason.contains("broker"));
}

TEST(KafkaClusterTest, AnOfflineCanaryTopicIsAnOutageOnlyIfItIsReplicated) {
  for (const bool is_replicated : {false, true}) {
    KafkaCluster cluster{NameFilter(), "orders"};
    auto reply = saying(-1, 1);
    reply.all_partitions[0].replicas = is_replicated ? 3 : 1;
    cluster.begin_round();
    cluster.update(reply);

    KafkaCanarySaid canary;
    canary.partitions = 1;
    canary.unacknowledged_since = SteadyTime();
    Facts facts;
    cluster.add_readings(facts, [](std::int32_t) { return "broker"; });
    KafkaWriteCheck().report(canary, cluster, SteadyTime(std::chrono::minutes(1)), facts);
    EXPECT_EQ(std::ranges::find(facts.readings, &kKafkaLeaderless, &Reading::family)->value,
              is_replicated ? 1 : 0);
    EXPECT_EQ(facts.service.at(0).outcome,
              is_replicated ? ServiceOutcome::unavailable : ServiceOutcome::skipped);
    EXPECT_EQ(facts.warnings.empty(), is_replicated);
  }
}

}  // namespace
}  // namespace qw::probes
