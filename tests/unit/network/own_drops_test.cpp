#include "probes/network/nodes/own_drops.hpp"

#include <gtest/gtest.h>

namespace qw::probes {
namespace {

PacketTrain discounted(OwnDrops& drops, std::uint64_t lost, std::uint64_t lost_forward) {
  PacketTrain train;
  train.sent = 100;
  train.received = 100 - lost;
  train.lost_forward = lost_forward;
  drops.discount(train);
  return train;
}

TEST(OwnDrops, ExplainNoMoreLossesThanTheirNumber) {
  OwnDrops drops;
  drops.add(3);
  const auto train = discounted(drops, 10, 10);
  EXPECT_EQ(train.sent, 97U);
  EXPECT_EQ(train.disturbed, 3U);
  EXPECT_EQ(train.lost_forward, 7U);
}

TEST(OwnDrops, WithdrawTheEndOfThePreviousTrainButNoLaterLoss) {
  OwnDrops drops;
  drops.observe_reflector(UINT32_MAX);
  discounted(drops, 10, 0);
  drops.observe_reflector(500);
  const auto train = discounted(drops, 0, 10);
  EXPECT_EQ(train.late, 10U);
  EXPECT_EQ(train.lost_forward, 0U);
  EXPECT_EQ(discounted(drops, 5, 5).sent, 100U);
}

TEST(OwnDrops, WithdrawAWholeTrainIfTheCountIsAtMostOneTrainLate) {
  for (const int without_count : {0, 1, 2}) {
    OwnDrops drops;
    drops.observe_reflector(0);
    discounted(drops, 100, 0);
    for (int i = 0; i < without_count; ++i) discounted(drops, 0, 0);
    drops.observe_reflector(500);
    EXPECT_EQ(discounted(drops, 0, 0).late, without_count <= 1 ? 100U : 0U) << without_count;
  }
}

TEST(OwnDrops, IgnoreTheFirstCountAndARestart) {
  OwnDrops drops;
  drops.observe_reflector(500);
  drops.observe_reflector(0);
  EXPECT_EQ(discounted(drops, 5, 5).sent, 100U);
}

}  // namespace
}  // namespace qw::probes
