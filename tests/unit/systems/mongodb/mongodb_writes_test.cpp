#include <gtest/gtest.h>

#include "probes/systems/mongodb/mongodb_failing_writes.hpp"
#include "probes/systems/mongodb/mongodb_lost_writes.hpp"
#include "tests/unit/systems/reply_fixture.hpp"

namespace qw::probes {
namespace {

using wire::mongodb::OpTime;
using wire::mongodb::WriteActivity;

MongoReport primary_with(const WriteActivity& activity) {
  MongoReport report{.member = "a", .activity = activity, .rollback_id = 1};
  report.hello.kind = wire::mongodb::Hello::Kind::member;
  report.hello.process = "first";
  report.status = wire::mongodb::Status{.state = wire::mongodb::State::primary,
                                        .applied = OpTime{.timestamp = 9, .term = 1},
                                        .committed = OpTime{.timestamp = 9, .term = 1}};
  return report;
}

Facts failing_writes_in(MongoFailingWrites& writes, const WriteActivity& activity) {
  Facts facts;
  writes.observe(primary_with(activity), facts);
  return facts;
}

TEST(MongoFailingWrites, TheServersOwnJobsAreNoWaitingClients) {
  MongoFailingWrites writes;
  failing_writes_in(writes, {.started = 50});
  EXPECT_FALSE(writes.is_suspected());
  EXPECT_EQ(failing_writes_in(writes, {.started = 50, .queued = 3}).pending_work.at(0).waiting, 0U);
  EXPECT_EQ(failing_writes_in(writes, {.started = 54, .queued = 7}).pending_work.at(0).waiting, 4U);
  EXPECT_TRUE(writes.is_suspected());
}

TEST(MongoFailingWrites, AWriteBlockCountsWhileItRefusesClients) {
  MongoFailingWrites writes;
  const auto refuses = [&writes](std::uint64_t finished, std::uint64_t documents) {
    return !failing_writes_in(writes, {.finished = finished, .documents = documents, .is_blocked = true})
                .service.empty();
  };
  EXPECT_FALSE(refuses(5, 5));
  EXPECT_FALSE(refuses(5, 5)) << "no client writes";
  EXPECT_TRUE(refuses(6, 5));
  EXPECT_TRUE(refuses(7, 6)) << "the server has refreshed its sessions";
  EXPECT_FALSE(refuses(8, 7)) << "a migration bypasses the block";
}

class MongoRollback : public ReplyFixture {
 protected:
  static Task<bool> observe(MongoLostWrites& lost, std::vector<MongoReport> reports) {
    co_await lost.observe(reports);
    Facts facts;
    lost.add_facts(reports, facts);
    co_return !facts.discarded_writes.empty();
  }
  /// The primary had acknowledged 50 writes, of which 10 had waited, and 20 of them since its previous
  /// reading.
  bool loses_writes(const WriteActivity& after, std::uint64_t rollback_id,
                    const std::string& process = "first") {
    MongoLostWrites lost(ProbeContext{.net = net_, .clock = clock_});
    run(observe(lost, {primary_with({.started = 30, .replication_waits = 10})}));
    run(observe(lost, {primary_with({.started = 50, .replication_waits = 10})}));
    auto secondary = primary_with(after);
    secondary.status = wire::mongodb::Status{.state = wire::mongodb::State::secondary,
                                             .applied = OpTime{.timestamp = 20, .term = 2}};
    secondary.rollback_id = rollback_id;
    secondary.hello.process = process;
    return run(observe(lost, {secondary}));
  }
};

TEST_F(MongoRollback, CountsOnlyAfterWritesThatWaitedForNoSecondary) {
  EXPECT_TRUE(loses_writes({.started = 55, .replication_waits = 10}, 2));
  EXPECT_FALSE(loses_writes({.started = 55, .replication_waits = 10}, 1)) << "no rollback";
  EXPECT_FALSE(loses_writes({.started = 50, .replication_waits = 10}, 2)) << "only no-ops";
  EXPECT_FALSE(loses_writes({.started = 55, .replication_waits = 15}, 2)) << "w: majority";
  EXPECT_FALSE(loses_writes({.started = 55, .failed = 5, .replication_waits = 10}, 2));
  EXPECT_FALSE(loses_writes({.started = 55, .transactions = 1, .replication_waits = 11}, 2));
}

TEST_F(MongoRollback, ACrashAloneIsNoRollback) {
  EXPECT_FALSE(loses_writes({}, 2, "second"));
  EXPECT_TRUE(loses_writes({}, 3, "second"));
}

}  // namespace
}  // namespace qw::probes
