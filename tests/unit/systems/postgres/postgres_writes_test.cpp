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

ClientWrites observe_commit(PostgresWrites& writes, PostgresSaid& server) {
  server.activity.write_transactions = server.activity.write_transactions.value_or(0) + 1;
  return writes.observe(server, false);
}

TEST(PostgresWrites, ATransactionWhileAllClientsAreIdleIsABackgroundWrite) {
  PostgresWrites writes;
  auto server = server_with_counters(10, 0);
  server.activity.sessions = 5;
  server.activity.idle_clients = 77;
  observe_commit(writes, server);
  EXPECT_EQ(observe_commit(writes, server), ClientWrites::some) << "it may have raced with the first poll";
  EXPECT_EQ(observe_commit(writes, server), ClientWrites::none);

  server.activity.sessions = 6;
  EXPECT_EQ(observe_commit(writes, server), ClientWrites::some) << "a client connected and left";
  observe_commit(writes, server);
  server.activity.idle_clients = 78;
  EXPECT_EQ(observe_commit(writes, server), ClientWrites::some);

  server.activity.sessions.reset();
  observe_commit(writes, server);
  observe_commit(writes, server);
  EXPECT_EQ(observe_commit(writes, server), ClientWrites::possible);
}

TEST(PostgresWrites, TheWriteCheckOfAnotherDaemonIsNoClient) {
  PostgresWrites writes;
  auto server = server_with_counters(10, 0);
  server.activity.write_checks = 1;
  observe_commit(writes, server);
  EXPECT_EQ(observe_commit(writes, server), ClientWrites::possible);
}

}  // namespace
}  // namespace qw::probes
