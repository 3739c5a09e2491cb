#include <gmock/gmock.h>
#include "probes/systems/mysql/mysql_groups.hpp"
#include "probes/systems/mysql/mysql_replication.hpp"
#include "tests/judged.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;

class MysqlServers : public ::testing::Test {
 protected:
  MysqlSaid& add(const std::string& name, bool writable, std::string_view executed = "a:1-9",
                 const std::string& source = "") {
    auto& said =
        servers_[name] = {.values = {{{"server_uuid", name}, {"read_only", writable ? "OFF" : "ON"}}},
                          .gtids = wire::Gtids::of_mysql(executed).value()};
    auto& channels = said.channels.emplace();
    if (!source.empty()) channels.push_back({source + ".internal:3306", source, true, true});
    return said;
  }
  MysqlChannel& channel(const std::string& name) { return servers_[name].channels.value().at(0); }
  void look(int rounds = 2) {
    for (int i = 0; i < rounds; ++i) {
      std::vector<MysqlAnswer> answers;
      for (const auto& [name, said] : servers_) answers.push_back({name, seen_.asked(), said});
      Facts facts;
      replication_.add(answers, facts);
      add_mysql_groups(answers, answers.size() + unreachable_, facts);
      seen_.round(facts);
    }
  }

  std::map<std::string, MysqlSaid> servers_;
  std::size_t unreachable_ = 0;
  MysqlReplication replication_;
  Judged seen_;
};

TEST_F(MysqlServers, ReadersOfAuroraDoNotLead) {
  for (const std::string name : {"a", "b", "c"}) {
    auto& said = add(name, true);
    said.values.values.insert({{"aurora_server_id", name}, {"innodb_read_only", name == "a" ? "OFF" : "ON"}});
    said.gtids.reset();
    said.aurora_lag = 250ms;
  }
  look();
  EXPECT_EQ(seen_("leaders"), 1);
  EXPECT_EQ(seen_("replication_lag_seconds", "member", "b"), 0.25);
}

TEST_F(MysqlServers, GaleraWithAnArbitratorHasNoLeaderAndOnePart) {
  for (const auto* name : {"a", "b"})
    add(name, true)
        .values.values.insert({{"wsrep_on", "ON"},
                               {"wsrep_ready", "ON"},
                               {"wsrep_cluster_status", "Primary"},
                               {"wsrep_cluster_size", "3"}});
  look();
  EXPECT_FALSE(seen_("leaders"));
  EXPECT_EQ(seen_("mysql_primary_components"), 1);
  EXPECT_EQ(seen_("mysql_group_size", "member", "a"), 3);
}

TEST_F(MysqlServers, AWritableReplicaLeadsOnlyOnceItWritesApart) {
  add("a", true);
  add("b", true, "a:1-9,b:1", "a");
  look();
  EXPECT_EQ(seen_("split_brain_diverged_transactions", "member", "b"), 1);
  channel("b").receives = false;
  look();
  EXPECT_EQ(seen_("split_brain"), 0);
  servers_["b"].gtids = wire::Gtids::of_mysql("a:1-9,b:1-2").value();
  look();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(MysqlServers, TheLastGaleraNodeReportsThatThereIsNoMajority) {
  add("a", true).values.values.insert({{"wsrep_on", "ON"}, {"wsrep_cluster_status", "non-Primary"}});
  unreachable_ = 2;
  look();
  EXPECT_EQ(seen_("mysql_primary_components"), 0);
}

TEST_F(MysqlServers, TransactionsFromBeforeTheFirstProbeMakeNoSecondPrimary) {
  add("a", true);
  add("b", true, "a:1-9,b:1", "a");
  channel("b").applies = false;
  look();
  EXPECT_EQ(seen_("leaders"), 1);
  servers_["b"].gtids = wire::Gtids::of_mysql("a:1-9,b:1-2").value();
  look();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(MysqlServers, ASplitBrainFromBeforeTheFirstProbeIsReported) {
  add("a", true, "a:1-12");
  add("b", true, "a:1-9,b:1-3", "a");
  channel("b").receives = false;
  channel("b").connecting = true;
  look();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(MysqlServers, ADetachedReplicaIsASecondPrimaryOnlyOnceItWrites) {
  add("a", true);
  add("b", true, "a:1-9", "a");
  look();
  add("b", true);
  look();
  EXPECT_EQ(seen_("leaders"), 1);
  EXPECT_EQ(seen_("replication_link_up", "member", "b"), 0);
  add("b", true, "a:1-9,b:1");
  look();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(MysqlServers, ADetachedReplicaTakesOverFromAPrimaryThatIsGone) {
  add("a", true);
  add("b", true, "a:1-9", "a");
  look();
  servers_.erase("a");
  add("b", true);
  look(4);
  EXPECT_EQ(seen_("leader_claim", "member", "b"), 1);
}

TEST_F(MysqlServers, AReportingReplicaMayWriteWhileABackupStopsItsApplier) {
  add("a", true);
  for (int own = 1; own < 6; ++own) {
    add("b", true, "a:1-9,b:1-" + std::to_string(own), "a");
    channel("b").applies = own < 3;
    look(1);
    EXPECT_EQ(seen_("leaders"), 1);
  }
  channel("b").receives = false;
  look();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(MysqlServers, AReplicaThatHasNotNoticedTheCutIsASecondWriter) {
  add("a", true, "a:1-12");
  add("b", false, "a:1-9", "a");
  look();
  add("b", true, "a:1-9,b:1-3", "a");
  look();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(MysqlServers, AReplicaThatWasMadeWritableAndStillReceivesIsNoSecondWriter) {
  for (int i = 1; i < 9; ++i) {
    add("a", true, "a:1-2" + std::to_string(i));
    add("b", i > 1, "a:1-1" + std::to_string(i) + ",b:1-" + std::to_string(i), "a");
    look(1);
    EXPECT_EQ(seen_("leaders"), 1);
  }
}

TEST_F(MysqlServers, ChainsRingsAndNewServersAreNoSplitBrain) {
  add("a", true, "a:1-9,old:1-5", "b");
  add("b", false, "a:1-9,old:1-5", "a");
  add("c", false, "a:1-7,old:1-5", "b");
  add("new", true, "");
  look();
  EXPECT_EQ(seen_("leaders"), 1);
  EXPECT_EQ(seen_("leader_views"), 1);
  EXPECT_EQ(seen_("split_brain_diverged_transactions"), 0);
  EXPECT_EQ(seen_("replication_lag_entries", "member", "c"), 2);
  add("b", true, "a:1-9,b:1", "a");
  look();
  EXPECT_EQ(seen_("split_brain").value_or(0), 0);
}

TEST_F(MysqlServers, APromotionByStopReplicaAloneIsSeen) {
  add("b", true, "a:1-9", "a");
  add("c", false, "a:1-9", "b");
  channel("b").receives = channel("b").applies = false;
  look();
  EXPECT_EQ(seen_("leader_claim", "member", "b"), 1);
  EXPECT_EQ(seen_("mysql_replication_stopped"), 0);
}

TEST_F(MysqlServers, ADelayIsNoLagAndAReplicaThatConnectsIsNotCurrent) {
  add("a", true);
  add("b", false, "a:1-9", "a");
  add("c", false, "a:1-9", "a");
  look(1);
  channel("b").delay = 1h;
  channel("c") = read_mysql_channel({{{"source_uuid", "a"},
                                      {"replica_io_running", "Connecting"},
                                      {"replica_sql_running", "Yes"},
                                      {"seconds_behind_source", "0"}}});
  add("a", true, "a:1-20");
  look(20);
  EXPECT_EQ(seen_("replication_lag_seconds", "member", "b"), 0);
  EXPECT_EQ(seen_("replication_lag_seconds", "member", "c"), 100);
  EXPECT_EQ(seen_("replication_link_up", "member", "c"), 0);
}

TEST_F(MysqlServers, WithoutRightsAndGtidsNothingIsMadeUp) {
  for (const auto* name : {"a", "b"}) {
    add(name, true).channels.reset();
    servers_[name].gtids.reset();
  }
  look();
  EXPECT_FALSE(seen_("leaders"));
  EXPECT_FALSE(seen_("replication_lag_seconds"));
}

TEST(MysqlChannel, TheReasonLeavesTheStatementOut) {
  EXPECT_EQ(read_mysql_channel({{{"last_sql_error", "Error 1146. Query: 'INSERT secret'"}}}).reason,
            "Error 1146");
}

TEST(Gtids, SetsHaveHolesAndTags) {
  const auto one = wire::Gtids::of_mysql("a:1-5:7:night:1-2,\nb:3").value();
  EXPECT_EQ(one.count(), 9U);
  EXPECT_EQ(one.count_beyond(wire::Gtids::of_mysql("a:2-7").value(), "a"), 3U);
  for (const auto* bad : {"a", "a:5-1", "a:1-5:3", "a:0", "a:"})
    EXPECT_FALSE(wire::Gtids::of_mysql(bad)) << bad;
}

TEST(Gtids, AFormerLeaderOfMariadbIsNotErrantWhereItsSuccessorLogsNoUpdates) {
  const auto former = wire::Gtids::of_mariadb("0-1-9", "0-3-25").value(),
             leader = wire::Gtids::of_mariadb("0-3-30", "0-2-20").value();
  EXPECT_EQ(former.count_beyond(leader, "1"), 0U);
  EXPECT_EQ(former.count_of(leader, "1"), 25U);
}

}  // namespace
}  // namespace qw::probes
