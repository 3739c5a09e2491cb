// What the Kafka probe reports while requests hang, or brokers are missing.
#include <gmock/gmock.h>

#include "probes/systems/kafka/kafka_share_places.hpp"
#include "probes/target.hpp"
#include "tests/support/cpp/round_values.hpp"
#include "tests/unit/ahead_clock.hpp"
#include "tests/unit/systems/kafka/kafka_fixture.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;
using qw::testing::Api;
using ::testing::HasSubstr;

class KafkaOutage : public KafkaFixture {
 protected:
  static std::string detail_of(const Facts& facts, std::string_view family) {
    const auto found =
        std::ranges::find(facts.readings, family, [](const auto& reading) { return reading.family->name; });
    return found == facts.readings.end() ? "" : found->detail;
  }
};

TEST_F(KafkaOutage, ABrokerIsUpWhileAnOptionalRequestHangs) {
  topic("orders", {1});
  group(broker(1), "classic", "orders", 40);
  for (const auto* type : {"consumer", "streams", "share"}) group(broker(1), type, "orders", 40).type = type;
  group(broker(2), "elsewhere", "orders", 60);
  const std::pair<Api, GapPart> requests[]{{Api::list_groups, GapPart::consumer_groups},
                                           {Api::describe_groups, GapPart::consumer_groups},
                                           {Api::consumer_group_describe, GapPart::consumer_groups},
                                           {Api::streams_group_describe, GapPart::consumer_groups},
                                           {Api::offset_fetch, GapPart::consumer_groups},
                                           {Api::describe_share_group_offsets, GapPart::consumer_groups},
                                           {Api::list_offsets, GapPart::partitions}};
  for (const auto& [api, part] : requests) {
    SCOPED_TRACE(static_cast<int>(api));
    broker(1).silent = {api};
    watch();
    // The third round finds the limit of hung connections reached.
    for (int round = 0; round < 4; ++round) {
      const Facts facts = ask(1s);
      EXPECT_TRUE(facts.unanswered.empty());
      EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_broker_up"), 1);
      EXPECT_EQ(facts.round_trips.size(), 2U);
      EXPECT_THAT(gaps_in(facts, part), HasSubstr("timeout: "));
      EXPECT_EQ(committed_in(facts, "elsewhere"), 60U);
      EXPECT_EQ(log_in(facts, "orders", 0)->end.has_value(), api != Api::list_offsets);
    }
    broker(1).silent.clear();
    const Facts facts = ask();
    EXPECT_EQ(facts.groups.size(), 5U);
    EXPECT_EQ(gaps_in(facts, part), "");
  }
}

TEST_F(KafkaOutage, ABrokerIsUpWhileSettingsOrTimestampsHang) {
  topic("orders", {1});
  group(broker(1), "shop", "orders", 40);
  broker(1).silent = {Api::describe_configs};
  watch();
  const Facts facts = ask(1s);
  EXPECT_TRUE(facts.unanswered.empty());
  EXPECT_EQ(log_in(facts, "orders", 0)->end, 100U);
  EXPECT_THAT(gaps_in(facts, GapPart::topic_settings), HasSubstr("timeout: "));

  broker(1).silent = {Api::list_offsets};
  EXPECT_TRUE(ask(1s, Question({OffsetQuestion{"orders", 0, WallTime(1s)}})).unanswered.empty());
}

TEST_F(KafkaOutage, ShareGroupsDoNotDelayOtherGroups) {
  topic("orders", {1});
  group(broker(1), "shop", "orders", 40);
  group(broker(1), "workers", "orders", 30).type = "share";
  broker(1).silent = {Api::describe_share_group_offsets};
  watch();
  const auto began = clock_.steady();
  const Facts facts = ask(10s);
  EXPECT_EQ(committed_in(facts, "shop"), 40U);
  EXPECT_LT(log_in(facts, "orders", 0)->asked_end.received - began, 2s);
}

TEST_F(KafkaOutage, AShareGroupThatRepliesLateStillGetsTheEndsOfItsTopics) {
  topic("jobs", {1});
  group(broker(1), "workers", "jobs", 30).type = "share";
  broker(1).slow[Api::describe_share_group_offsets] = 200ms;
  watch();
  EXPECT_EQ(committed_in(ask(), "workers"), 70U);
}

TEST_F(KafkaOutage, ALeaderThatStallsItsPartitionsIsUpButFailsWrites) {
  auto& orders = topic("orders", {1, 2});
  orders.partitions[0].replicas = {1, 2};
  group(broker(1), "shop", "orders", 40);
  broker(2).silent = {Api::list_offsets};
  watch();
  for (int round = 0; round < 4; ++round) {
    const Facts facts = ask(1s);
    EXPECT_TRUE(facts.unanswered.empty());
    const auto* const result = find_in(facts.service, &ServiceResult::member, broker(2).address());
    ASSERT_NE(result, nullptr) << round;
    EXPECT_EQ(result->outcome, ServiceOutcome::unavailable);
  }
}

TEST_F(KafkaOutage, AGroupStaysUnknownUntilItsCoordinatorIsBack) {
  topic("orders", {1});
  auto& offsets = topic("__consumer_offsets", {1, 1}).partitions[1];
  group(broker(1), "shop", "orders", 100);
  watch();
  test::AheadClock clock;
  Target target({"kafka", "t"}, std::move(probe_), clock);
  const auto status_is = [&](std::string_view status) {
    const auto round = run(target.measure(clock.steady() + 5s));
    return value(round, "quorumwatch_consumer_status", "status", status);
  };
  EXPECT_EQ(status_is("ok"), 1);

  offsets.leader = -1;
  broker(1).groups.clear();
  for (int round = 0; round < 4; ++round, clock.ahead += 1h) EXPECT_EQ(status_is("unknown"), 1);
  offsets.leader = 1;
  EXPECT_EQ(status_is("unknown"), std::nullopt);
}

TEST_F(KafkaOutage, NamesAMissingBrokerWhoseAddressWasTaken) {
  auto& partition = topic("orders", {1, 3}).partitions[1];
  const auto address = broker(3).address();
  watch();
  ask();
  cluster_.alive.erase(3);
  cluster_.alive[4] = &broker(3);
  partition.leader = -1;
  for (int round = 0; round < 3; ++round) {
    const Facts facts = ask();
    ASSERT_EQ(facts.unanswered.size(), 1U);
    EXPECT_EQ(facts.unanswered[0].member, "broker 3");
    EXPECT_THAT(facts.unanswered[0].error.message(), HasSubstr("its address now belongs to broker 4"));
    EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_broker_up", address), 1);
    EXPECT_EQ(detail_of(facts, "quorumwatch_kafka_partitions_leaderless"),
              "orders; missing from the cluster: broker 3");
  }
}

/// As Redpanda reports a lost broker.
TEST_F(KafkaOutage, ALeaderOrInSyncReplicaThatIsNotLiveIsNotHealthy) {
  auto& orders = topic("orders", {1, 3});
  orders.min_in_sync = "2";
  for (auto& partition : orders.partitions) partition.replicas = partition.in_sync = {1, 3};
  watch();
  const Facts facts = ask();
  EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_partitions_leaderless"), 1);
  EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_partitions_under_replicated"), 2);
  EXPECT_EQ(reading_in(facts, "quorumwatch_kafka_partitions_under_min_isr"), 1);
  EXPECT_THAT(gaps_in(facts, GapPart::partitions), HasSubstr("(broker 3)"));
}

TEST(KafkaSharePlacesTest, AStoppedGroupOnABusyTopicDoesNotMove) {
  KafkaSharePlaces places;
  EXPECT_EQ(places.settle("k", {.start = 90, .waiting = 0, .end = 100}, 1), 100U);
  for (std::uint64_t round = 2; round < 20; ++round) {
    // Ever more messages arrive between the coordinator's request for the end and the daemon's.
    const std::uint64_t waiting = round * 1000;
    EXPECT_EQ(places.settle("k", {.start = 90, .waiting = waiting, .end = 100 + waiting + round}, round),
              100U);
  }
}

TEST(KafkaSharePlacesTest, ALastMessageThatArrivesBetweenTheRequestsIsNotLost) {
  KafkaSharePlaces places;
  EXPECT_EQ(places.settle("k", {.start = 90, .waiting = 0, .end = 101}, 1), 101U);
  EXPECT_EQ(places.settle("k", {.start = 90, .waiting = 1, .end = 101}, 2), std::nullopt);
  EXPECT_EQ(places.settle("k", {.start = 90, .waiting = 1, .end = 101}, 3), 100U);
}

}  // namespace
}  // namespace qw::probes
