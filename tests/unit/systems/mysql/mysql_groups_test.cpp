#include "probes/systems/mysql/mysql_groups.hpp"

#include <gmock/gmock.h>

#include "tests/support/cpp/signal_rounds.hpp"

namespace qw::probes {
namespace {

class MysqlGroups : public ::testing::Test {
 protected:
  void galera_node(const std::string& name, const std::string& status, const std::string& size) {
    servers_[name] = {.values = {{{"wsrep_on", "ON"},
                                  {"wsrep_ready", status == "Primary" ? "ON" : "OFF"},
                                  {"wsrep_cluster_status", status},
                                  {"wsrep_cluster_size", size}}}};
  }
  MysqlState& plain_server(const std::string& name) {
    auto& server = servers_[name] = {.values = {{{"wsrep_provider", "none"}, {"com_insert", "7"}}}};
    server.channels.emplace();
    return server;
  }
  /// The first member of a multi-primary group of three.
  void group_member(const std::string& state_of_others) {
    auto& server =
        servers_["a"] = {.values = {{{"server_uuid", "a"}, {"group_replication_group_name", "g"}}}};
    server.group.emplace().push_back({{{"member_id", "a"}, {"member_state", "ONLINE"}}});
    for (const auto* id : {"b", "c"})
      server.group->push_back({{{"member_id", id}, {"member_state", state_of_others}}});
  }
  /// Three members are configured. Probe rounds are 5 s apart.
  void rounds(int count) {
    for (int i = 0; i < count; ++i) {
      std::vector<MysqlAnswer> answers;
      answers.reserve(servers_.size());
      for (const auto& [name, server] : servers_) answers.push_back({name, seen_.asked(), server});
      Facts facts;
      add_mysql_groups(answers, 3, facts);
      seen_.round(facts);
    }
  }

  std::map<std::string, MysqlState> servers_;
  SignalRounds seen_;
};

TEST_F(MysqlGroups, GaleraLosesItsRedundancyAndThenItsQuorum) {
  galera_node("a", "Primary", "3");
  rounds(1);
  EXPECT_EQ(seen_("quorum_failures_tolerated"), 1);
  galera_node("a", "Primary", "2");
  rounds(1);
  EXPECT_EQ(seen_("quorum_members"), 3);
  EXPECT_EQ(seen_("quorum_failures_tolerated"), 0);
  galera_node("a", "non-Primary", "1");
  rounds(1);
  EXPECT_EQ(seen_("quorum_failures_tolerated"), -1);
}

TEST_F(MysqlGroups, AMultiPrimaryGroupHasAQuorum) {
  group_member("ONLINE");
  rounds(1);
  EXPECT_EQ(seen_("quorum_failures_tolerated"), 1);
  group_member("UNREACHABLE");
  rounds(1);
  EXPECT_EQ(seen_("quorum_failures_tolerated"), -1);
  EXPECT_EQ(seen_("member_serving"), 0);
}

TEST_F(MysqlGroups, AMultiPrimaryGroupStaysAtRiskAfterItExpelsAMember) {
  group_member("ONLINE");
  for (int left = 2; left > 0; --left) {
    servers_["a"].group->pop_back();
    rounds(1);
    EXPECT_EQ(seen_("quorum_members"), 3) << left;
    EXPECT_EQ(seen_("quorum_failures_tolerated"), 0) << left;
  }
}

TEST_F(MysqlGroups, ASinglePrimaryGroupStillExpectsAnExpelledMember) {
  group_member("ONLINE");
  servers_["a"].values.values["group_replication_single_primary_mode"] = "ON";
  servers_["a"].group->pop_back();
  rounds(1);
  EXPECT_EQ(seen_("quorum_expected_members"), 3);
}

TEST_F(MysqlGroups, TwoPrimaryComponentsAreASplitBrain) {
  galera_node("a", "Primary", "2");
  galera_node("c", "Primary", "1");
  rounds(5);
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(MysqlGroups, OneRoundProvesASplitBrainIfAllNodesOfBothComponentsRespond) {
  galera_node("a", "Primary", "2");
  galera_node("c", "Primary", "1");
  rounds(1);
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 0) << "c may be the other node of a's component";
  galera_node("b", "Primary", "2");
  rounds(1);
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(MysqlGroups, AServerWithoutAProviderIsNotServingAndIsASecondWriterIfItKeepsWriting) {
  galera_node("a", "Primary", "2");
  auto& inserts = plain_server("c").values.values["com_insert"];
  rounds(1);
  inserts += "0";
  rounds(9);
  EXPECT_EQ(seen_("member_serving", "member", "c"), 0);
  EXPECT_EQ(seen_("split_brain"), 0) << "an upgrade script writes briefly";
  for (int i = 0; i < 2; ++i) {
    inserts += "0";
    rounds(1);
  }
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
  galera_node("c", "Primary", "2");
  rounds(1);
  EXPECT_EQ(seen_("split_brain"), 0);
}

TEST_F(MysqlGroups, AnAsynchronousReplicaIsNotExpectedToBeANode) {
  galera_node("a", "Primary", "2");
  plain_server("c").channels->push_back({"a:3306", "1", true, true});
  rounds(1);
  EXPECT_EQ(seen_("member_serving", "member", "c"), std::nullopt);
  EXPECT_EQ(seen_("quorum_members"), 2);
}

}  // namespace
}  // namespace qw::probes
