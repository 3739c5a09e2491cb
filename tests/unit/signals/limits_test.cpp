#include <gtest/gtest.h>

#include "tests/support/cpp/signal_rounds.hpp"

namespace qw::probes {
namespace {

Facts with_headroom(std::vector<Headroom> headroom) {
  Facts facts;
  facts.responded = {{"a"}};
  facts.headroom = std::move(headroom);
  return facts;
}

TEST(Limits, ReportsTheWorstDatabaseAndEachDisk) {
  SignalRounds seen;
  seen.round(with_headroom({{"a", "transaction_ids", 3, 4, "old"},
                            {"a", "transaction_ids", 1, 4, "new"},
                            {"a", "disk", 9, 8, "/"},
                            {"a", "disk", 4, 8, "/data"},
                            {"a", "quota", 1, 0}}));
  EXPECT_EQ(seen("headroom_ratio", "resource", "transaction_ids"), 0.25);
  EXPECT_EQ(seen("headroom_ratio", "name", "/"), 0);
  EXPECT_EQ(seen("headroom_ratio", "name", "/data"), 0.5);
  EXPECT_FALSE(seen("headroom_ratio", "resource", "quota"));
}

TEST(Limits, KeepsAValueForFiveMinutesWhileItsMemberResponds) {
  SignalRounds seen;
  seen.round(with_headroom({{"a", "connections", 3, 4}}));
  seen.round(with_headroom({{"a", "connections", 2, 4}}), std::chrono::minutes(4));
  seen.round(with_headroom({}), std::chrono::minutes(2));
  EXPECT_EQ(seen("headroom_ratio"), 0.5);
  seen.round(with_headroom({}));
  EXPECT_FALSE(seen("headroom_ratio"));
  seen.round(with_headroom({{"a", "connections", 2, 4}}));
  seen.round({});
  EXPECT_FALSE(seen("headroom_ratio"));
}

}  // namespace
}  // namespace qw::probes
