#include "probes/systems/mysql/mysql_service.hpp"

#include "probes/systems/mysql/mysql_write_check.hpp"
#include "tests/unit/systems/mysql/mysql_servers.hpp"

namespace qw::probes {
namespace {

class MysqlWrites : public MysqlServers {
 protected:
  /// The servers whose history counts as the cluster's while the others fail in this way.
  std::vector<std::string> writers(ErrorKind failure = ErrorKind::refused) {
    facts_ = {};
    std::vector<MysqlAnswer> answers;
    for (const std::string name : {"a", "b", "c"}) {
      if (servers_.contains(name)) {
        answers.push_back({name, {}, servers_[name]});
      } else {
        facts_.unanswered.push_back({name, {}, Error(failure, "failed")});
      }
    }
    add_mysql_groups(answers, 3, facts_);
    service_.add_facts(answers, facts_);
    route_ = mysql_write_route(answers, facts_);
    std::vector<std::string> members;
    for (const auto& history : facts_.histories) members.push_back(history.member);
    return members;
  }
  void add_replicated() {
    add("a", true);
    add("b", true, "a:1-9", "a");
    add("c", false, "a:1-9", "a");
  }

  MysqlService service_{{"a", "b", "c"}, {}, true, {}};
  Facts facts_;
  WriteRoute route_;
};

TEST_F(MysqlWrites, AWritableReplicaIsNotThePrimary) {
  add_replicated();
  EXPECT_THAT(writers(), ::testing::ElementsAre("a"));
  EXPECT_EQ(facts_.histories.at(0).position, 9U);
  servers_.erase("a");
  EXPECT_THAT(writers(), ::testing::IsEmpty());
}

TEST_F(MysqlWrites, TwoPrimariesOrAHiddenMajorityLeaveTheHistoryUnknown) {
  add_replicated();
  add("b", true);
  EXPECT_THAT(writers(), ::testing::IsEmpty());
  add_replicated();
  writers();
  servers_.erase("b");
  servers_.erase("c");
  EXPECT_THAT(writers(ErrorKind::refused), ::testing::ElementsAre("a")) << "its replicas are stopped";
  EXPECT_THAT(writers(ErrorKind::timeout), ::testing::IsEmpty());
}

TEST_F(MysqlWrites, ARebuiltServerThatIsAloneIsNeitherThePrimaryNorAReset) {
  add_replicated();
  writers();
  servers_.clear();
  add("b", true, "");
  EXPECT_THAT(writers(), ::testing::IsEmpty());
  EXPECT_TRUE(facts_.histories.empty());
}

TEST_F(MysqlWrites, AnUnflushedRedoLogAndRejectedConnectionsAreReported) {
  add_replicated();
  set("a", "innodb_redo_log_current_lsn", 900);
  set("a", "innodb_redo_log_flushed_to_disk_lsn", 800);
  set("a", "connection_errors_max_connections", 5);
  writers();
  EXPECT_EQ(facts_.pending_work.at(0).progress, "800");
  EXPECT_TRUE(facts_.pending_work.at(0).on_disk);
  EXPECT_EQ(std::ranges::count(facts_.service, true, &ServiceResult::reported), 0);
  set("a", "connection_errors_max_connections", 6);
  writers();
  EXPECT_EQ(std::ranges::count(facts_.service, true, &ServiceResult::reported), 1);
}

TEST_F(MysqlWrites, TheConnectionLimitIsReportedWithoutACountedRejection) {
  add_replicated();
  set("a", "max_connections", 30);
  for (const int connections : {29, 30}) {
    set("a", "threads_connected", connections);
    writers();
    EXPECT_EQ(std::ranges::count(facts_.service, true, &ServiceResult::reported), connections - 29);
  }
}

TEST_F(MysqlWrites, OnlyAReplicationErrorOnTheChecksTableStopsTheCheck) {
  add_replicated();
  channel("c").applies = false;
  channel("c").error = "Table 'shop.orders' doesn't exist";
  writers();
  EXPECT_EQ(route_.kind, WriteRoute::Kind::leader);
  channel("c").error = "Table 'quorumwatch.write_check' doesn't exist";
  writers();
  EXPECT_EQ(route_.kind, WriteRoute::Kind::none);
  EXPECT_THAT(route_.why_not.reason, ::testing::HasSubstr("replicate_wild_ignore_table"));
}

TEST_F(MysqlWrites, TheCheckAvoidsReadOnlyGaleraNodesAndDonors) {
  for (const std::string name : {"a", "b", "c"}) {
    add(name, name != "a")
        .values.values.insert(
            {{"wsrep_on", "ON"}, {"wsrep_ready", "ON"}, {"wsrep_cluster_status", "Primary"}});
    set(name, "wsrep_local_state", name == "b" ? 2 : 4);
  }
  writers();
  EXPECT_THAT(route_.members, ::testing::ElementsAre("c"));
  servers_.erase("c");
  writers();
  EXPECT_THAT(route_.members, ::testing::ElementsAre("b"));
}

TEST(MysqlWriteFailure, OnlyTheServersStateCountsAgainstIt) {
  const auto result = [](std::string_view code) {
    return mysql_write_failure({ErrorKind::rejected, "failed", code});
  };
  EXPECT_EQ(result("1114").outcome, ServiceOutcome::refused);
  EXPECT_EQ(result("1114").disk, DiskFault::none) << "a full table need not be a full disk";
  EXPECT_EQ(result("1021").disk, DiskFault::full);
  EXPECT_EQ(result("1213").outcome, ServiceOutcome::skipped);
  EXPECT_EQ(result("1142").gap, GapReason::permission);
  EXPECT_EQ(result("1644").gap, GapReason::unavailable) << "a trigger on the table";
  EXPECT_EQ(result("1226").gap, GapReason::unavailable) << "a quota of the account";
  EXPECT_EQ(result("1205").outcome, ServiceOutcome::unavailable);
}

}  // namespace
}  // namespace qw::probes
