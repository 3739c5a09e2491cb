// A Kafka round ends by its deadline. tests/unit/systems/kafka checks what the same rounds report.
#include "tests/unit/systems/kafka/kafka_controllers_fixture.hpp"
#include "tests/unit/systems/kafka/scripted_kafka_faults.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;
using qw::testing::Api;

using KafkaDeadline = KafkaFixture;
using KafkaControllersDeadline = KafkaControllersTest;

TEST_F(KafkaControllersDeadline, AnUnresponsiveControllerLeavesTimeForASecondProbe) {
  watch_controllers();
  ask();
  controller(0).silent = {Api::describe_quorum};
  const SteadyTime begin = clock_.steady();
  ask(400ms);
  EXPECT_LT(clock_.steady() - begin, 300ms);
}

TEST_F(KafkaDeadline, AnUnresponsiveBrokerDoesNotUseUpTheRound) {
  topic("orders", {1, 2});
  group(broker(1), "shop", "orders", 40);
  group(broker(2), "billing", "orders", 60);
  watch();
  ask();
  broker(2).silent = {Api::api_versions, Api::metadata, Api::list_groups, Api::offset_fetch,
                      Api::list_offsets};
  for (int round = 0; round < 2; ++round) {
    const SteadyTime begin = clock_.steady();
    ask(400ms);
    EXPECT_LT(clock_.steady() - begin, 400ms);
  }
}

TEST_F(KafkaDeadline, HoldsWhateverGoesWrong) {
  constexpr auto kWakeUp = 100ms;  // how late the kernel may schedule this thread
  topic("orders", {1, 2, 3});
  for (const int id : {1, 2, 3}) group(broker(id), "group-" + std::to_string(id), "orders", 40);
  watch();
  ask();
  std::mt19937 random(4);
  for (int round = 0; round < 60; ++round) {
    for (const int id : {1, 2, 3}) qw::testing::draw_fault(broker(id), random);
    const SteadyTime begin = clock_.steady();
    ask(100ms);
    EXPECT_LT(clock_.steady() - begin, 100ms + kWakeUp) << "round " << round;
  }
}

}  // namespace
}  // namespace qw::probes
