#include <gmock/gmock.h>

#include "tests/unit/systems/kafka/kafka_fixture.hpp"

namespace qw::probes {
namespace {

using wire::kafka::Api;

/// Two brokers, and a target without `controllers`.
class KafkaQuorumThroughBrokers : public KafkaFixture {
 protected:
  KafkaQuorumThroughBrokers() {
    memory_ = ProbeMemory::for_new_target();
    topic("orders", {1, 2});
    // A broker passes on the reply of the active controller.
    for (const int id : {1, 2}) broker(id).quorum.leader = id;
    watch();
  }

  bool refuses_writes_after(int rounds) {
    Facts facts;
    for (int round = 0; round < rounds; ++round) {
      // The request runs between the rounds.
      run(async::sleep_until(std::chrono::steady_clock::now() + std::chrono::milliseconds(20)));
      clock_.ahead += std::chrono::seconds(5);
      facts = ask();
    }
    return find_in(facts.service, &ServiceResult::outcome, ServiceOutcome::refused) != nullptr;
  }
};

TEST_F(KafkaQuorumThroughBrokers, IsLostOnlyIfNoBrokerReachesAController) {
  EXPECT_FALSE(refuses_writes_after(4));
  broker(1).silent = {Api::describe_quorum};
  EXPECT_FALSE(refuses_writes_after(10));
  broker(2).silent = {Api::describe_quorum};
  EXPECT_TRUE(refuses_writes_after(10));

  watch();
  EXPECT_TRUE(refuses_writes_after(6)) << "a new probe knows that the brokers forward the request";
  broker(2).silent.clear();
  broker(2).hang_up();
  EXPECT_FALSE(refuses_writes_after(20));
}

TEST_F(KafkaQuorumThroughBrokers, AServiceThatNeverAnswersTheRequestRaisesNothing) {
  for (const int id : {1, 2}) broker(id).silent = {Api::describe_quorum};
  EXPECT_FALSE(refuses_writes_after(40));
  EXPECT_THAT(ask().warnings, ::testing::IsEmpty());
}

TEST_F(KafkaQuorumThroughBrokers, ANewProbeFindsTheClusterWhileItsBootstrapBrokerIsDown) {
  ask();
  broker(1).drops = {Api::api_versions};
  broker(1).hang_up();
  watch();
  EXPECT_NE(find_in(ask().responded, &Responded::member, broker(2).address()), nullptr);
}

}  // namespace
}  // namespace qw::probes
