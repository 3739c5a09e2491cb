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

TEST_F(MysqlWrites, AConnectionLimitThatIsOnlyReachedIsNoRefusal) {
  add_replicated();
  set("a", "max_connections", 30);
  for (const int connections : {29, 30}) {
    set("a", "threads_connected", connections);
    writers();
    EXPECT_EQ(std::ranges::count(facts_.service, true, &ServiceResult::reported), 0);
    EXPECT_EQ(facts_.headroom.at(0).used, connections);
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

TEST_F(MysqlWrites, FlowControlIsAttributedToTheNodeThatRequestsIt) {
  for (const std::string name : {"a", "b", "c"}) {
    add(name, true).values.values.insert({{"wsrep_on", "ON"}, {"wsrep_flow_control_active", "true"}});
    set(name, "wsrep_local_send_queue", name == "c" ? 0 : 3);
  }
  writers();
  const auto with_waits = [this] {
    std::erase_if(facts_.pending_work, [](const PendingWork& work) { return work.waiting == 0; });
    return facts_.pending_work;
  };
  EXPECT_EQ(with_waits().size(), 2U) << "no node is known to request the pause";
  servers_["c"].values.values.insert({"wsrep_flow_control_requested", "true"});
  writers();
  EXPECT_THAT(with_waits(), ::testing::ElementsAre(::testing::Field(&PendingWork::member, "c")));

  servers_["c"].values.values.erase("wsrep_flow_control_requested");
  for (auto& [name, server] : servers_) server.values.values["wsrep_flow_control_active"] = "false";
  writers();
  EXPECT_THAT(facts_.pending_work,
              ::testing::AllOf(::testing::SizeIs(4),
                               ::testing::Each(::testing::Field(&PendingWork::is_unblocked, true))));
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

class MysqlReadOnlyGroups : public MysqlServers {
 protected:
  /// A single-primary group, in which a is the primary.
  void add_group(bool is_writable) {
    for (const std::string name : {"a", "b", "c"}) {
      auto& server = add(name, is_writable && name == "a");
      server.values.values.insert(
          {{"group_replication_group_name", "g"}, {"group_replication_single_primary_mode", "ON"}});
      auto& rows = server.group.emplace();
      for (const std::string id : {"a", "b", "c"})
        rows.push_back({{{"member_id", id},
                         {"member_state", "ONLINE"},
                         {"member_role", id == "a" ? "PRIMARY" : "SECONDARY"}}});
    }
  }
  void add_channel(bool is_started) {
    servers_["a"].channels = {{"elsewhere:3306", "x", is_started, is_started}};
  }
  /// Whether the last of these probe rounds shows an outage of writes.
  bool writes_fail_after(int rounds) {
    for (int i = 0; i < rounds; ++i) {
      std::vector<MysqlAnswer> answers;
      Facts facts;
      for (const auto& [name, server] : servers_) {
        answers.push_back({name, seen_.asked(), server});
        facts.responded.push_back({name});
      }
      for (const auto& name : timed_out_)
        facts.unanswered.push_back({name, seen_.asked(), Error(ErrorKind::timeout, "timed out")});
      groups_.add(answers, facts);
      add_mysql_groups(answers, 3, facts);
      service_.add_facts(answers, facts);
      seen_.round(facts);
    }
    return seen_("service_outage_seconds", "operation", "write").has_value();
  }

  MysqlReplication groups_{{"a", "b", "c"}, {}};
  MysqlService service_{{"a", "b", "c"}, {}, true, {}};
};

TEST_F(MysqlReadOnlyGroups, APrimaryThatStaysReadOnlyBeyondASwitchoverFailsWrites) {
  add_group(true);
  EXPECT_FALSE(writes_fail_after(2));
  EXPECT_EQ(seen_("service_up", "member", "a"), 1);
  add_group(false);
  EXPECT_FALSE(writes_fail_after(5));
  EXPECT_FALSE(seen_("service_up", "member", "a")) << "the primary may hold reads";
  EXPECT_TRUE(writes_fail_after(1));
  EXPECT_EQ(seen_("service_outage_seconds"), 25);
  add_group(true);
  EXPECT_FALSE(writes_fail_after(1));
}

TEST_F(MysqlReadOnlyGroups, APrimaryThatIsReadOnlyAtTheFirstProbeFailsWrites) {
  add_group(false);
  EXPECT_TRUE(writes_fail_after(1));
}

TEST_F(MysqlReadOnlyGroups, AStandbySiteIsReadOnlyOnPurpose) {
  add_group(true);
  EXPECT_FALSE(writes_fail_after(2));
  add_group(false);
  for (const bool is_started : {true, false}) {
    add_channel(is_started);
    EXPECT_FALSE(writes_fail_after(20));
  }
  servers_["a"].channels.reset();
  EXPECT_FALSE(writes_fail_after(20));
}

TEST_F(MysqlReadOnlyGroups, AChannelThatWasLeftBehindDoesNotMakeAStandbySite) {
  for (const bool is_writable : {true, false}) {
    add_group(is_writable);
    add_channel(false);
    EXPECT_EQ(writes_fail_after(6), !is_writable);
  }
}

TEST_F(MysqlReadOnlyGroups, GaleraFailsWritesOnlyIfEveryNodeIsKnownToBeReadOnly) {
  const auto add_node = [this](const std::string& name, bool is_writable) {
    add(name, is_writable)
        .values.values.insert({{"wsrep_on", "ON"},
                               {"wsrep_ready", "ON"},
                               {"wsrep_cluster_status", "Primary"},
                               {"wsrep_cluster_size", "3"}});
  };
  for (const std::string name : {"a", "b"}) add_node(name, false);
  EXPECT_FALSE(writes_fail_after(10)) << "the third node is not listed";
  timed_out_ = {"c"};
  EXPECT_FALSE(writes_fail_after(10));
  timed_out_.clear();
  add_node("c", true);
  EXPECT_FALSE(writes_fail_after(10));
  add_node("c", false);
  EXPECT_TRUE(writes_fail_after(10));
}

}  // namespace
}  // namespace qw::probes
