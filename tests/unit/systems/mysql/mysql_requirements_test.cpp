#include "probes/systems/mysql/mysql_requirements.hpp"

#include "probes/systems/mysql/galera_options.hpp"
#include "tests/support/cpp/stop_answers.hpp"
#include "tests/unit/systems/mysql/mysql_servers.hpp"

namespace qw::probes {
namespace {

class MysqlRequirements : public MysqlServers {
 protected:
  void add_galera_node(const std::string& name, int weight, int total) {
    add(name, true)
        .values.values.insert(
            {{"wsrep_on", "ON"},
             {"wsrep_ready", "ON"},
             {"wsrep_cluster_status", "Primary"},
             {"wsrep_local_state", "4"},
             {"wsrep_provider_options", "a = b; pc.weight = " + std::to_string(weight) + "; "}});
    set(name, "wsrep_cluster_weight", total);
  }
  /// The first server is the primary.
  std::string stop(const HostSet& members) {
    Facts facts;
    std::vector<MysqlAnswer> answers;
    for (const auto& [name, server] : servers_) {
      answers.push_back({name, {}, server});
      facts.responded.push_back({name});
    }
    add_mysql_groups(answers, answers.size(), facts);
    add_mysql_requirements(answers, answers.data(), false, facts);
    return answer_for_stop(facts, members);
  }
};

TEST_F(MysqlRequirements, TheTimeoutDecidesWhetherTheLastSemiSynchronousReplicaMayStop) {
  add("a", true).values.values["rpl_semi_sync_source_enabled"] = "ON";
  add("b", false, "a:1-9", "a").values.values["rpl_semi_sync_replica_status"] = "ON";
  add("c", false, "a:1-9", "a");
  set("a", "rpl_semi_sync_source_timeout", 10'000);
  EXPECT_THAT(stop({"a"}), ::testing::StartsWith("no: writes would fail"));
  EXPECT_THAT(stop({"b"}), ::testing::MatchesRegex("yes: .*wait 10s.*"));
  set("a", "rpl_semi_sync_source_timeout", 3'600'000);
  EXPECT_THAT(stop({"b"}), ::testing::StartsWith("no: commits would wait 1h"));
  EXPECT_THAT(stop({"c"}), ::testing::StartsWith("yes"));
}

TEST_F(MysqlRequirements, GaleraCountsWeightsAndNeedsASyncedNode) {
  add_galera_node("a", 2, 4);
  add_galera_node("b", 1, 4);
  add_galera_node("c", 1, 4);
  EXPECT_THAT(stop({"a"}), ::testing::StartsWith("no: the cluster would lose its quorum"));
  EXPECT_THAT(stop({"b"}), ::testing::StartsWith("yes"));
  set("a", "wsrep_local_state", 2);
  set("c", "wsrep_local_state", 2);
  EXPECT_THAT(stop({"b"}), ::testing::StartsWith("no: no synced"));
}

TEST_F(MysqlRequirements, AnArbitratorMayRunOnAnyHost) {
  add_galera_node("a", 1, 3);
  add_galera_node("b", 1, 3);
  EXPECT_THAT(stop({"a"}), ::testing::StartsWith("unknown"));
}

TEST_F(MysqlRequirements, UnlistedGaleraNodesAreReportedWithoutTheArbitrator) {
  add_galera_node("a", 1, 3);
  servers_.at("a").values.values["wsrep_incoming_addresses"] = "a:3306,,b:3306";
  const std::vector<MysqlAnswer> answers{{"a", {}, servers_.at("a")}};
  Facts facts;
  add_unlisted_mysql_voters(answers, 2, facts);
  EXPECT_TRUE(facts.warnings.empty());
  add_unlisted_mysql_voters(answers, 1, facts);
  EXPECT_THAT(facts.warnings.at(0).text, ::testing::EndsWith("omits 1 of the voters a:3306, b:3306"));
}

TEST(GaleraOptions, GiveTheFailoverTimeAndRiskySettings) {
  std::vector<MysqlAnswer> answers(1);
  EXPECT_FALSE(galera_failover_time(answers));
  answers[0].state.values.values["wsrep_provider_options"] =
      "evs.suspect_timeout = PT1M7.5S; pc.ignore_quorum = false; pc.ignore_sb = TRUE; ";
  EXPECT_EQ(galera_failover_time(answers), std::chrono::seconds(77));
  Facts facts;
  add_risky_galera_options(answers, facts);
  ASSERT_EQ(facts.risky_settings.size(), 1U);
  EXPECT_EQ(facts.risky_settings[0].setting, "pc.ignore_sb");
}

}  // namespace
}  // namespace qw::probes
