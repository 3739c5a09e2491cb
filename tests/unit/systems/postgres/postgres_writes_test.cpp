#include "probes/systems/postgres/postgres_writes.hpp"

#include <gtest/gtest.h>

namespace qw::probes {
namespace {

PostgresSaid server_with_counters(std::uint64_t transactions, std::optional<std::uint64_t> rows,
                                  bool is_standby = false) {
  PostgresSaid out;
  out.told_all = true;
  out.in_recovery = is_standby;
  out.activity.write_transactions = transactions;
  out.activity.changed_rows = rows;
  return out;
}

TEST(PostgresWrites, RowsTellReplayedTransactionsFromWritesAfterAPromotion) {
  PostgresWrites writes;
  writes.observe(server_with_counters(10, 0, true), false);
  EXPECT_EQ(writes.observe(server_with_counters(20, 0), false), ClientWrites::none);
  EXPECT_EQ(writes.observe(server_with_counters(20, 1), false), ClientWrites::some) << "reported late";
  EXPECT_EQ(writes.observe(server_with_counters(20, 2), false), ClientWrites::none);
}

TEST(PostgresWrites, WithoutRowsAPromotionLeavesDoubt) {
  PostgresWrites writes;
  writes.observe(server_with_counters(10, {}, true), false);
  EXPECT_EQ(writes.observe(server_with_counters(20, {}), false), ClientWrites::possible);
}

TEST(PostgresWrites, TheWriteCheckIsNoClient) {
  PostgresWrites writes;
  EXPECT_EQ(writes.observe(server_with_counters(10, {}), false), ClientWrites::possible);
  EXPECT_EQ(writes.observe(server_with_counters(11, {}), true), ClientWrites::possible);
  EXPECT_EQ(writes.observe(server_with_counters(12, {}), false), ClientWrites::possible);
  EXPECT_EQ(writes.observe(server_with_counters(13, {}), false), ClientWrites::some);
}

}  // namespace
}  // namespace qw::probes
