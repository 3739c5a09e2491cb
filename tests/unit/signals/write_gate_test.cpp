#include "probes/signals/service/write_gate.hpp"

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "daemon/core/model/metric_names.hpp"

namespace qw::signals {
namespace {

class WriteGateTest : public ::testing::Test {
 protected:
  LeadershipClaim& leader(const std::string& member) {
    facts_.responded.push_back({member});
    auto& claim = facts_.claims.emplace_back();
    claim.member = member;
    claim.claim = Claim::leader;
    return claim;
  }
  LeadershipClaim& replica(const std::string& member, const std::string& source) {
    auto& claim = leader(member);
    claim.claim = Claim::not_leader;
    claim.follows = source;
    return claim;
  }
  void sentinel(const std::string& member, const std::string& master) {
    replica(member, master).may_lead = false;
    facts_.memberships.push_back({.member = member, .asked = {}, .lineage = {}, .voters = 3});
  }
  void absent(const std::string& member, ErrorKind kind = ErrorKind::timeout) {
    facts_.unanswered.push_back({.member = member, .asked = {}, .error = {kind, ""}});
  }
  /// A writable MySQL server.
  WriterState& server(const std::string& member, const std::string& source = {}, bool replicates = true) {
    auto& state = facts_.writers.emplace_back();
    state.member = state.identity = state.origin = member;
    state.asked = {now_, now_};
    state.writable = true;
    if (!source.empty()) state.channels.push_back({source, source, replicates, replicates});
    return state;
  }
  WriteGate& poll(const Round* previous = nullptr) {
    now_ += std::chrono::seconds(15);
    gate_.observe(std::exchange(facts_, {}), previous);
    return gate_;
  }
  std::string admitted() { return poll().admit_leader("").leader; }

  Facts facts_;
  WriteGate gate_;
  SteadyTime now_;
};

TEST_F(WriteGateTest, FollowsAPromotionAndNeverReturnsToTheReplacedLeader) {
  leader("a");
  replica("b", "a");
  replica("c", "a");
  EXPECT_EQ(admitted(), "a");

  absent("a");
  leader("b");
  replica("c", "a");
  EXPECT_EQ(admitted(), "b");

  leader("a");
  leader("b");
  replica("c", "a");
  EXPECT_EQ(admitted(), "");

  leader("a");
  absent("b", ErrorKind::refused);
  replica("c", "a");
  EXPECT_EQ(admitted(), "");

  leader("a");
  replica("b", "a");
  EXPECT_EQ(admitted(), "a") << "after a failback";
}

TEST_F(WriteGateTest, ALoneLeaderNeedsAHistory) {
  leader("a");
  absent("b", ErrorKind::refused);
  EXPECT_EQ(admitted(), "");

  leader("a");
  replica("b", "a");
  EXPECT_EQ(admitted(), "a");

  leader("a");
  absent("b", ErrorKind::refused);
  EXPECT_EQ(admitted(), "a");

  leader("a");
  absent("b");
  EXPECT_EQ(admitted(), "") << "b may have been promoted behind a partition";
}

TEST_F(WriteGateTest, AMajorityOfSentinelsIsEnough) {
  leader("a");
  replica("b", "a");
  sentinel("sa", "a");
  sentinel("sb", "a");
  for (const auto* member : {"c", "sc"}) absent(member);
  EXPECT_EQ(admitted(), "a");

  leader("a");
  replica("b", "a");
  sentinel("sa", "a");
  for (const auto* member : {"sb", "c", "sc"}) absent(member);
  EXPECT_EQ(admitted(), "");
}

TEST_F(WriteGateTest, StaysClosedWhileTheAlertsReportASplitBrain) {
  static constexpr MetricFamily kFamily{metric::kSplitBrain, MetricType::gauge, "Split brain.", "kind scope"};
  Samples samples("x", "t");
  Round round;
  round.success = true;
  for (const bool is_split : {true, false}) {
    samples.add(kFamily, is_split ? 1 : 0, {{"kind", "unfenced"}});
    round.samples = samples.take();
    leader("a");
    EXPECT_EQ(poll(&round).admit_leader("").leader, is_split ? "" : "a");
  }
}

TEST_F(WriteGateTest, AStandbyIsSkippedOnPurposeUntilItIsPromoted) {
  replica("a", "elsewhere");
  replica("b", "a");
  EXPECT_TRUE(poll().admit_leader("").deliberate);

  absent("a");
  replica("b", "a");
  EXPECT_TRUE(poll().admit_leader("").deliberate);

  leader("a");
  replica("b", "a");
  EXPECT_EQ(admitted(), "a");

  absent("a");
  replica("b", "a");
  EXPECT_FALSE(poll().admit_leader("").deliberate);
}

TEST_F(WriteGateTest, APromotedMysqlServerMayKeepItsChannel) {
  server("a");
  server("b", "a").writable = false;
  EXPECT_EQ(admitted(), "a");

  absent("a", ErrorKind::refused);
  server("b", "a", false);
  EXPECT_EQ(admitted(), "b");

  for (const bool is_new_daemon : {false, true, false}) {
    if (is_new_daemon) gate_ = {};
    server("a");
    server("b", "a", false);
    EXPECT_EQ(admitted(), "");
  }
}

TEST_F(WriteGateTest, AWritableReplicaMayPauseWhileItsPrimaryStaysUp) {
  for (const bool replicates : {true, false, false}) {
    server("a").uptime = std::chrono::hours(1);
    server("b", "a", replicates);
    EXPECT_EQ(admitted(), "a");
  }
  server("a").uptime = std::chrono::seconds(1);
  server("b", "a", false);
  EXPECT_EQ(admitted(), "");
}

TEST_F(WriteGateTest, OneChannelMakesAGroupAStandby) {
  server("a").multi_primary = true;
  server("b", "elsewhere").multi_primary = true;
  EXPECT_TRUE(poll().admit_cluster("").deliberate);

  server("a").multi_primary = true;
  absent("b");
  EXPECT_TRUE(poll().admit_cluster("").deliberate);

  server("b", "elsewhere", false).multi_primary = true;
  EXPECT_TRUE(poll().admit_cluster("").objection.contains("stopped replication channel"));

  server("b").multi_primary = true;
  EXPECT_EQ(poll().admit_cluster("").objection, "");
}

TEST_F(WriteGateTest, AFencedLeaderIsNoRivalOnceItReportsThatItCannotServe) {
  for (const bool serving : {true, false}) {
    facts_.traits.fencing = Fencing::fenced;
    leader("a");
    leader("b");
    replica("c", "b");
    auto& view = facts_.views.emplace_back();
    view.member = "a";
    view.serving = serving;
    EXPECT_EQ(admitted(), serving ? "" : "b");
  }
}

TEST_F(WriteGateTest, FollowersCanForwardToAFencedLeaderThatIsUnreachable) {
  facts_.traits.fencing = Fencing::fenced;
  absent("a");
  replica("b", "a");
  EXPECT_EQ(poll().admit_leader("", true).objection, "");
  EXPECT_NE(gate_.admit_leader("", false).objection, "");
}

}  // namespace
}  // namespace qw::signals
