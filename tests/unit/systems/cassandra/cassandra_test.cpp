#include <gmock/gmock.h>
#include "probes/systems/cassandra/cassandra_ring.hpp"
#include "probes/systems/cassandra/cassandra_write_check.hpp"
#include "tests/support/cpp/signal_rounds.hpp"

namespace qw::probes {
namespace {

class CassandraNodes : public ::testing::Test {
 protected:
  void add(const std::string& name, const std::string& schema = "s", const std::string& release = "5.0.6") {
    answers_.push_back(
        {name, {}, {{{{"host_id", name}, {"schema_version", schema}, {"release_version", release}}}}});
  }
  /// Adds a peer of the first node. Without a status, the peer is missing from that node's gossip state.
  void peer(const std::string& address, const std::string& host, const std::string& status, bool beats) {
    answers_.front().state.peers.push_back({{{"peer", address}, {"host_id", host}}});
    if (!status.empty())
      gossip_.push_back(
          {{{"address", address}, {"status_with_port", status}, {"heartbeat", beats ? "1" : ""}}});
  }
  void poll(int rounds = 5) {
    for (int i = 0; i < rounds; ++i) {
      for (auto& row : gossip_) row.values["heartbeat"] += row["heartbeat"].empty() ? "" : "0";
      answers_.front().state.gossip = gossip_;
      answers_.front().times = seen_.asked();
      Facts facts;
      add_cassandra_ring(answers_, facts);
      for (auto& view : facts.views) view.lacks_replicas = lacks_replicas_;
      for (const auto& name : unreachable_)
        facts.unanswered.push_back({name, seen_.asked(), Error(ErrorKind::timeout, "timed out")});
      seen_.round(facts);
    }
  }

  std::vector<Answer<CassandraState>> answers_;
  wire::SqlRows gossip_;
  std::vector<std::string> unreachable_;
  bool lacks_replicas_ = false;
  SignalRounds seen_;
};

TEST_F(CassandraNodes, SchemasAreComparedWithinARelease) {
  add("a", "s", "4.1.9");
  add("b", "s", "4.1.10");
  add("c", "t");
  poll();
  EXPECT_EQ(seen_("cassandra_schema_odd"), 0);
  EXPECT_EQ(seen_("cassandra_releases"), 2);
  add("d", "u", "4.1.10");
  poll();
  EXPECT_EQ(seen_("cassandra_schema_odd"), 1);
  EXPECT_EQ(seen_("cassandra_schema_odd", "member", "d"), 1);
}

TEST_F(CassandraNodes, GhostsAndOldAddressesAreNoDeadNodes) {
  add("a");
  add("b");
  peer("old", "b", "NORMAL", false);
  peer("new", "b", "NORMAL", true);
  peer("replaced", "x", "", false);
  peer("left", "y", "LEFT,1", false);
  poll();
  EXPECT_EQ(seen_("members_down"), 0);
  EXPECT_EQ(seen_("members_unseen"), 0);
  EXPECT_EQ(seen_("cassandra_ghost_peers"), 3);
}

TEST_F(CassandraNodes, AReplacementHasFailedOnceItsHeartbeatStandsStill) {
  add("a");
  peer("streams", "x", "hibernate,true", true);
  peer("died", "y", "hibernate,true", false);
  poll(2);
  EXPECT_FALSE(seen_("members_down"));
  poll();
  EXPECT_EQ(seen_("cassandra_failed_replacements"), 1);
  EXPECT_EQ(seen_("members_down"), 1);
}

TEST_F(CassandraNodes, LosingTwoOfThreeNodesLosesTheQuorum) {
  add("a");
  peer("second", "b", "NORMAL", true);
  peer("third", "c", "NORMAL", false);
  poll();
  EXPECT_EQ(seen_("quorum_failures_tolerated"), 0);
  gossip_.front().values["heartbeat"].clear();
  poll(6);
  EXPECT_EQ(seen_("quorum_failures_tolerated"), -1);
  EXPECT_EQ(seen_("quorum_members"), 3);
}

TEST_F(CassandraNodes, UnreachableMembersCountUntilTheHeartbeatsAreEvaluated) {
  add("a");
  unreachable_ = {"b", "c"};
  for (const auto& host : unreachable_) peer(host, host, "NORMAL", true);
  poll(1);
  EXPECT_EQ(seen_("quorum_failures_tolerated"), -1);
  poll(1);
  EXPECT_EQ(seen_("quorum_failures_tolerated"), 1);
}

TEST_F(CassandraNodes, ALargeRingWithAMajorityLosesItsQuorumOnlyByARefusedWrite) {
  add("a");
  for (const std::string host : {"b", "c", "d", "e", "f"}) peer(host, host, "NORMAL", host < "e");
  poll();
  EXPECT_FALSE(seen_("quorum_failures_tolerated"));
  lacks_replicas_ = true;
  poll(1);
  EXPECT_EQ(seen_("quorum_failures_tolerated"), -1);
}

TEST_F(CassandraNodes, ARefusedWriteIsNoOutageWhileAllNodesAreUp) {
  add("a");
  lacks_replicas_ = true;
  poll();
  EXPECT_EQ(seen_("quorum_failures_tolerated"), 0);
}

TEST(CassandraKeyspace, MustFitTheDataCenter) {
  const auto mistake = [](const std::string& factors, std::uint64_t nodes) {
    return find_keyspace_mistake(R"({"replication":{"class":"c",)" + factors + "}}", "east", nodes)
        .value_or("");
  };
  EXPECT_EQ(mistake(R"("east":"3")", 9), "");
  EXPECT_EQ(mistake(R"("east":"3")", 2), "");
  EXPECT_EQ(mistake(R"("replication_factor":"1")", 1), "");
  EXPECT_THAT(mistake(R"("east":"3")", 1), ::testing::HasSubstr("set the factor to 1"));
  EXPECT_THAT(mistake(R"("east":"2")", 3), ::testing::HasSubstr("set the factor to 3"));
  EXPECT_THAT(mistake(R"("west":"3")", 3), ::testing::HasSubstr("factor 0 in the data center east"));
  EXPECT_FALSE(find_keyspace_mistake("no JSON", "east", 3));
}

}  // namespace
}  // namespace qw::probes
