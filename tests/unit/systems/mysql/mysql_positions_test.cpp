#include "tests/unit/systems/mysql/mysql_servers.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;

class MysqlPositions : public MysqlServers {
 protected:
  static std::uint64_t at(std::uint64_t file, std::uint64_t offset) { return file * kLogFileSpan + offset; }
  /// Server a, and b as its read-only replica, both at the same place in a's binary log.
  void pair_without_gtids() {
    add_without_gtids("a", 5);
    add_replica_without_gtids("b", "a");
    servers_["a"].log_position = channel("b").log_position = at(1, 500);
    poll();
  }
  void add_replica_without_gtids(const std::string& name, const std::string& source) {
    add(name, false, "", source).gtids.reset();
    channel(name).behind = 0s;
  }
  /// A member of a single-primary group whose primary is a.
  void add_group_member(const std::string& name, bool writable) {
    auto& server = add(name, writable, "group:1-9", "site");
    server.values.values.insert(
        {{"group_replication_group_name", "group"}, {"group_replication_single_primary_mode", "ON"}});
    auto& rows = server.group.emplace();
    for (const std::string id : {"a", "b"})
      rows.push_back({{{"member_id", id},
                       {"member_state", "ONLINE"},
                       {"member_role", id == "a" ? "PRIMARY" : "SECONDARY"}}});
    channel(name).behind = 0s;
    channel(name).receives = channel(name).applies = name == "a";
  }
  std::optional<double> lag(const std::string& name) {
    return seen_("replication_lag_seconds", "member", name);
  }
  std::optional<double> entries(const std::string& name) {
    return seen_("replication_lag_entries", "member", name);
  }
  std::optional<double> link(const std::string& name) { return seen_("replication_link_up", "member", name); }
  std::optional<double> errant(const std::string& name) {
    return seen_("split_brain_diverged_transactions", "member", name);
  }
};

TEST_F(MysqlPositions, WithoutGtidsTheLagOfAStoppedApplierGrows) {
  pair_without_gtids();
  EXPECT_EQ(lag("b"), 0);
  channel("b").applies = false;
  channel("b").behind.reset();
  servers_["a"].log_position = at(1, 900);
  poll(130);
  EXPECT_GT(lag("b"), 600);
  EXPECT_EQ(seen_("replication_lag_bytes", "member", "b"), 400);
  servers_["a"].log_position = at(2, 158);
  poll(1);
  EXPECT_GT(lag("b"), 600);
  EXPECT_FALSE(seen_("replication_lag_bytes"));
}

TEST_F(MysqlPositions, GtidsThatThePrimaryUsesAgainDoNotCountAsApplied) {
  add("a", true, "a:1-900");
  add("b", false, "a:1-900", "a");
  poll();
  channel("b").receives = false;
  for (const auto* executed : {"a:1-5", "a:1-400", "a:1-900"}) {
    write("a", executed);
    poll(10);
    EXPECT_GE(lag("b"), 45) << executed;
    EXPECT_FALSE(entries("b")) << executed;
  }
  channel("b").receives = true;
  poll();
  EXPECT_EQ(lag("b"), 0);
}

TEST_F(MysqlPositions, WithoutGtidsThePositionOverridesTheReportedLag) {
  pair_without_gtids();
  channel("b").behind = 2880h;
  poll();
  EXPECT_EQ(lag("b"), 0);
  channel("b").behind = 0s;
  servers_["a"].log_position = at(1, 900);
  poll(10);
  EXPECT_GE(lag("b"), 45);
}

TEST_F(MysqlPositions, LagFromBeforeTheFirstProbeIsTakenFromTheReplica) {
  add("a", true, "a:1-900");
  add("b", false, "a:1-9", "a");
  channel("b").behind = 1h;
  poll(1);
  EXPECT_EQ(lag("b"), 3600);
  EXPECT_EQ(seen_("replication_lag_is_lower_bound"), 1);
}

TEST_F(MysqlPositions, WithoutGtidsADetachedServerAndItsReplicaFallBehind) {
  pair_without_gtids();
  add_replica_without_gtids("c", "b");
  poll();
  EXPECT_EQ(lag("c"), 0);
  servers_["b"].channels->clear();
  poll(10);
  EXPECT_EQ(link("b"), 0);
  EXPECT_EQ(lag("b"), 50);
  EXPECT_EQ(link("c"), 1);
  EXPECT_EQ(lag("c"), 50);
}

TEST_F(MysqlPositions, WithoutGtidsADeadPrimaryMakesNoLag) {
  pair_without_gtids();
  servers_.erase("a");
  timed_out_ = {"a"};
  channel("b").receives = false;
  poll(10);
  EXPECT_FALSE(lag("b"));
  EXPECT_EQ(seen_("replication_furthest_ahead", "member", "b"), 1);
}

TEST_F(MysqlPositions, GtidsThatAReplicaWasSeededWithoutAreNoLag) {
  add("a", true, "a:1-510,old:1-70").log_position = at(1, 500);
  add("b", false, "a:501-510", "a");
  add("c", false, "a:501-510", "b");
  channel("b").log_position = at(1, 500);
  poll(1);
  EXPECT_EQ(entries("b"), 70) << "so far only the hole is known to be no lag";
  poll(1);
  EXPECT_EQ(entries("b"), 0);
  EXPECT_EQ(entries("c"), 0);
  EXPECT_EQ(lag("b"), 0);
  EXPECT_EQ(seen_("mysql_missing_transactions", "member", "b"), 570);
  add("a", true, "a:1-513,old:1-70").log_position = at(1, 800);
  poll(10);
  EXPECT_EQ(entries("b"), 3);
  EXPECT_NEAR(lag("b").value(), 50 - 5.0 / 3, 0.01);  // since the first of three writes in a round of 5 s
  EXPECT_EQ(seen_("mysql_missing_transactions", "member", "b"), 570);
}

TEST_F(MysqlPositions, AChannelFromAnotherClusterDoesNotAffectTheLink) {
  add("a", true);
  add("b", false, "a:1-9,crm:1-4", "crm");
  channel("b").name = "crm";
  channel("b").applies = false;
  servers_["b"].channels->push_back({"a.internal:3306", "a", true, true});
  poll();
  EXPECT_EQ(link("b"), 1);
  EXPECT_EQ(lag("b"), 0);
  EXPECT_EQ(errant("b"), 0);
  EXPECT_EQ(seen_("leader_views"), 1);
  EXPECT_EQ(seen_("mysql_channel_up", "name", "crm"), 0);
  EXPECT_EQ(seen_("mysql_replication_stopped", "member", "b"), 1);
  servers_["b"].channels->back().applies = false;
  poll();
  EXPECT_EQ(link("b"), 0);
}

TEST_F(MysqlPositions, TwoSourcesInOneMariadbDomainAreNotComparedByGtid) {
  add("1", true).gtids = wire::parse_mariadb_gtids("0-1-900", "").value();
  add("3", false, "", "1").gtids = wire::parse_mariadb_gtids("", "0-2-7").value();
  channel("3").behind = 0s;
  servers_["3"].channels->push_back({"crm:3306", "2", true, true});
  poll(10);
  EXPECT_EQ(lag("3"), 0);
  EXPECT_FALSE(entries("3"));
}

TEST_F(MysqlPositions, OnlyThePrimaryOfAStandbyGroupNeedsTheChannel) {
  for (const auto* name : {"a", "b"}) add_group_member(name, false);
  channel("a").behind = 7s;
  poll();
  EXPECT_EQ(link("a"), 1);
  EXPECT_EQ(lag("a"), 7);
  EXPECT_FALSE(link("b"));
  channel("a").applies = false;
  poll(10);
  EXPECT_EQ(link("a"), 0);
  EXPECT_EQ(lag("a"), 57);
}

TEST_F(MysqlPositions, TheUuidOfAGroupsPrimaryIsKeptUntilThePrimaryLeaves) {
  for (const auto* name : {"a", "b"}) add_group_member(name, false);
  auto& primary = servers_["b"].group.value().at(0).values;
  primary["member_host"] = "a.internal";
  primary["member_port"] = "3306";
  poll(1);
  servers_.erase("a");
  timed_out_ = {"a"};
  poll(1);
  EXPECT_EQ(seen_.last().facts->claims.at(0).follows, "a");
  timed_out_.clear();
  poll(1);
  EXPECT_EQ(seen_.last().facts->claims.at(0).follows, "a.internal:3306");
}

TEST_F(MysqlPositions, AWritableGroupReportsItsChannelUnlessItWasSwitchedOff) {
  add_group_member("a", true);
  channel("a").applies = false;
  poll();
  EXPECT_EQ(link("a"), 0);
  channel("a").receives = false;
  poll();
  EXPECT_FALSE(link("a"));
}

TEST_F(MysqlPositions, TransactionsOfAThirdServerAreErrantIfThePrimaryDoesNotCatchUp) {
  add("a", true, "a:1-9,old:1-5");
  add("b", false, "a:1-9,old:1-5", "a");
  poll();
  write("b", "a:1-11,old:1-8");
  poll(1);
  EXPECT_EQ(errant("b"), 0);
  poll(1);
  EXPECT_EQ(errant("b"), 3);
  write("a", "a:1-11,old:1-8");
  poll(1);
  EXPECT_EQ(errant("b"), 0);
}

TEST(MysqlChannel, HasALogPositionOnlyIfItFollowsByPosition) {
  const auto position = [](const std::string& automatic, const std::string& file) {
    return read_mysql_channel({{{"auto_position", automatic},
                                {"relay_source_log_file", file},
                                {"exec_source_log_pos", "158"}}})
        .log_position;
  };
  EXPECT_EQ(position("0", "db.example-bin.000012"), 12 * kLogFileSpan + 158);
  EXPECT_FALSE(position("1", "binlog.000012"));
  EXPECT_FALSE(position("0", ""));
  EXPECT_FALSE(position("0", "binlog.2147483647"));
}

TEST_F(MysqlPositions, WithoutAPrimaryAReplicaInheritsTheLagAndDelayOfItsRelay) {
  add_replica_without_gtids("b", "outside");
  add_replica_without_gtids("c", "b");
  channel("b").behind = 300s;
  poll();
  EXPECT_EQ(lag("c"), 300);
  EXPECT_EQ(seen_.last().facts->positions.at(1).source, "b");
  channel("b").delay = 300s;
  poll();
  EXPECT_EQ(lag("c"), 0);
}

TEST_F(MysqlPositions, NamesTheThreadThatStopped) {
  pair_without_gtids();
  const auto reason = [this](const char* receiver, const char* applier, const char* until) {
    channel("b") = read_mysql_channel({{{"master_uuid", "a"},
                                        {"slave_io_running", receiver},
                                        {"slave_sql_running", applier},
                                        {"until_condition", until}}});
    poll(1);
    std::string details;
    for (const auto& reading : seen_.last().facts->readings) details += reading.detail;
    return details;
  };
  EXPECT_EQ(reason("Yes", "No", "Master"),
            "the applier is stopped and an UNTIL condition is set, while the receiver is running");
  EXPECT_EQ(reason("No", "Yes", "None"), "the receiver is stopped without an error");
  EXPECT_EQ(reason("No", "No", "None"), "the receiver and the applier are stopped without an error");
}

TEST_F(MysqlPositions, ASecondaryIsNotMeasuredAgainstADeposedPrimary) {
  add_group_member("a", true);
  for (const std::string name : {"b", "c"}) {
    add_group_member(name, name == "b");
    write(name, "group:1-20");
    auto& rows = servers_[name].group.value();
    rows[0].values["member_id"] = "b";
    rows[1].values["member_id"] = "c";
  }
  poll(10);
  EXPECT_EQ(seen_("leaders"), 2);
  EXPECT_EQ(entries("c"), 0);
  EXPECT_EQ(lag("c"), 0);
}

}  // namespace
}  // namespace qw::probes
