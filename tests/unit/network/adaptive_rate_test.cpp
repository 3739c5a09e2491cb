#include "probes/network/nodes/adaptive_rate.hpp"

#include <gtest/gtest.h>

namespace qw::probes {
namespace {

/// After a quiet round of 16 packets, while all ten paths of the target are raised.
std::uint32_t packets_after(std::uint64_t received, std::optional<std::uint64_t> lost_forward) {
  AdaptiveRate rate;
  rate.begin_round(10, 10);
  PacketTrain train;
  train.sent = 16;
  train.received = received;
  train.lost_forward = lost_forward;
  rate.observe(std::array{&std::as_const(train)});
  return rate.begin_round(10, 10);
}

TEST(AdaptiveRate, RisesWithinTheBudgetAfterALoss) {
  EXPECT_EQ(packets_after(16, 0), 12U);
  EXPECT_EQ(packets_after(15, 1), 100U);
  EXPECT_EQ(packets_after(15, std::nullopt), 100U);
}

TEST(AdaptiveRate, StaysLowForAPeerThatIsDownOrLate) {
  EXPECT_EQ(packets_after(0, std::nullopt), 12U);
  EXPECT_EQ(packets_after(8, 0), 12U);
}

}  // namespace
}  // namespace qw::probes
