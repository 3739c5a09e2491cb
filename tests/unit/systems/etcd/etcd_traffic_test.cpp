#include "probes/systems/etcd/etcd_traffic.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace qw::probes {
namespace {

class EtcdTrafficTest : public ::testing::Test {
 protected:
  /// Member 1 is connected to peer 2, which keeps sending, and to peer 3.
  std::vector<std::uint64_t> heard_at(int second, std::optional<std::string> from_third) {
    const std::vector<wire::EtcdPeer> connected{{.id = 2, .received_bytes = std::to_string(second)},
                                                {.id = 3, .received_bytes = std::move(from_third)}};
    return traffic_.heard(member_, connected, SteadyTime(std::chrono::seconds(second)));
  }
  void become(wire::EtcdState state, std::uint64_t leader) {
    member_.state = state;
    member_.lead = leader;
  }

  wire::EtcdVars member_;
  EtcdTraffic traffic_;
};

TEST_F(EtcdTrafficTest, ALeaderStopsHearingAFrozenFollowerUntilItSendsAgain) {
  become(wire::EtcdState::leader, 1);
  EXPECT_THAT(heard_at(0, "469"), ::testing::ElementsAre(2, 3));
  EXPECT_THAT(heard_at(14, "469"), ::testing::ElementsAre(2, 3));
  EXPECT_THAT(heard_at(15, "469"), ::testing::ElementsAre(2));
  EXPECT_THAT(heard_at(20, "506"), ::testing::ElementsAre(2, 3));
}

TEST_F(EtcdTrafficTest, SilenceCountsOnlyOnceAFollowerHasLostItsLeader) {
  become(wire::EtcdState::follower, 2);
  heard_at(0, "469");
  EXPECT_THAT(heard_at(100, "469"), ::testing::ElementsAre(2, 3));
  become(wire::EtcdState::follower, 0);
  EXPECT_THAT(heard_at(105, "469"), ::testing::ElementsAre(2, 3));
  EXPECT_THAT(heard_at(120, "469"), ::testing::ElementsAre(2));
}

TEST_F(EtcdTrafficTest, WithoutACounterTheConnectionDecides) {
  become(wire::EtcdState::leader, 1);
  heard_at(0, std::nullopt);
  EXPECT_THAT(heard_at(100, std::nullopt), ::testing::ElementsAre(2, 3));
}

}  // namespace
}  // namespace qw::probes
