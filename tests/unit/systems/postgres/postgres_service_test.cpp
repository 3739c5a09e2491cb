#include "probes/systems/postgres/postgres_service.hpp"

#include <gtest/gtest.h>

#include "probes/systems/postgres/postgres_answers.hpp"
#include "probes/systems/postgres/postgres_failover.hpp"
#include "probes/systems/postgres/postgres_upgrades.hpp"
#include "probes/systems/postgres/postgres_write_check.hpp"

namespace qw::probes {
namespace {

class PostgresEvidence : public ::testing::Test {
 protected:
  Facts poll() {
    server_.member = "a:1";
    server_.asked.received += std::chrono::seconds(5);
    Facts facts;
    facts.claims.emplace_back().member = server_.member;
    service_.add_facts({{.member = server_.member, .peer = "", .asked = server_.asked, .said = server_}},
                       facts);
    return facts;
  }
  static std::ptrdiff_t count_refusals(const Facts& facts) {
    return std::ranges::count(facts.service, ServiceOutcome::refused, &ServiceResult::outcome);
  }

  std::vector<net::HostPort> members_{{"a", 1}};
  PostgresService service_{members_, true, {}};
  PostgresSaid server_;
};

TEST_F(PostgresEvidence, ExhaustedIdsRefuseWritesOnlyOnAPrimary) {
  server_.activity.xids_exhausted = true;
  EXPECT_EQ(count_refusals(poll()), 1);
  server_.in_recovery = true;
  EXPECT_EQ(count_refusals(poll()), 0);
}

TEST_F(PostgresEvidence, OneSessionThatWritesDataFilesIsNoStall) {
  server_.activity.flushed = 100;
  server_.activity.data_waiters = 1;
  EXPECT_EQ(poll().pending_work.at(0).waiting, 0U);
  server_.activity.wal_waiters = 1;
  EXPECT_EQ(poll().pending_work.at(0).progress, "100");
  EXPECT_TRUE(poll().pending_work.at(0).on_disk);
}

TEST_F(PostgresEvidence, ThreeCrashesOfOnePostmasterAreAnOutage) {
  server_.started = 1;
  for (std::uint64_t checkpointer = 1; checkpointer <= 4; ++checkpointer) {
    server_.activity.checkpointer_started = checkpointer;
    EXPECT_EQ(count_refusals(poll()), checkpointer == 4 ? 1 : 0);
  }
}

TEST_F(PostgresEvidence, AConnectionLimitThatIsOnlyReachedIsNoRefusal) {
  server_.activity.fullest_database = server_.activity.full_role = {.name = "shop", .used = 20, .limit = 20};
  server_.activity.connections = server_.activity.connection_limit = 97;
  const auto facts = poll();
  EXPECT_EQ(count_refusals(facts), 0);
  ASSERT_EQ(facts.headroom.size(), 3U);
  EXPECT_EQ(facts.headroom.back().detail, "role shop");
}

TEST_F(PostgresEvidence, CommitsAreUnblockedOnlyIfASynchronousStandbyKeepsUp) {
  const auto is_unblocked = [this] { return poll().pending_work.back().is_unblocked; };
  server_.activity.flushed = 100;
  EXPECT_TRUE(is_unblocked());
  server_.synchronous_wanted = 1;
  EXPECT_FALSE(is_unblocked());
  auto& standby = server_.senders.emplace_back();
  standby.state = "streaming";
  standby.synchronous = true;
  standby.flushed = 90;
  EXPECT_FALSE(is_unblocked());
  standby.flushed = 100;
  EXPECT_TRUE(is_unblocked());
}

TEST(PostgresUpgrade, NeedsANewMajorVersionThatContinuesTheWal) {
  std::string bookmark;
  const auto is_upgraded = [&bookmark](const char* system, int version, std::uint64_t mebibytes) {
    PostgresSaid primary;
    primary.system = system;
    primary.segment_size = 16U << 20U;
    primary.written = mebibytes << 20U;
    return follows_postgres_upgrade(primary, version, bookmark);
  };
  EXPECT_FALSE(is_upgraded("1", 150004, 40));
  EXPECT_TRUE(is_upgraded("2", 160002, 64));
  EXPECT_TRUE(is_upgraded("2", 160003, 64));
  EXPECT_FALSE(is_upgraded("3", 160009, 80)) << "a new cluster of the same major version";
  EXPECT_FALSE(is_upgraded("4", 170000, 23)) << "a new major version has started on an empty volume";
}

TEST(PostgresCertificate, AFailedVerificationMayBeAnExpiry) {
  EXPECT_TRUE(postgres_error("SSL error: certificate verify failed", {}).message().contains("expired"));
}

TEST(PostgresFailover, AlertsWaitOnlyIfAManagerHasAStandby) {
  PostgresFailover failover;
  EXPECT_FALSE(failover.failover_time(true)) << "nothing is known yet";
  failover.observe_signs(PostgresTable{{"1", "0", "0"}}, {});
  EXPECT_EQ(failover.failover_time(true), Nanoseconds{});
  failover.observe_signs(PostgresTable{{"1", "1", "0"}}, {});
  EXPECT_FALSE(failover.failover_time(true));
  EXPECT_EQ(failover.failover_time(false), Nanoseconds{});
}

TEST(PostgresWriteFailure, OnlyTheServersStateCountsAgainstIt) {
  const auto result = [](std::string_view state) {
    return postgres_write_failure({ErrorKind::rejected, "failed", state});
  };
  EXPECT_EQ(result("53100").outcome, ServiceOutcome::refused);
  EXPECT_EQ(result("53100").disk, DiskFault::full);
  EXPECT_EQ(result("53200").disk, DiskFault::none);
  EXPECT_EQ(result("40001").outcome, ServiceOutcome::skipped);
  EXPECT_EQ(result("53400").gap, GapReason::permission) << "temp_file_limit";
  EXPECT_TRUE(result("53300").reason.contains("CONNECTION LIMIT"));
  EXPECT_EQ(result("42P01").gap, GapReason::missing);
}

}  // namespace
}  // namespace qw::probes
