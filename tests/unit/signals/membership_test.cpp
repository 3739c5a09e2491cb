#include <gmock/gmock.h>

#include "tests/support/cpp/signal_rounds.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;

/// Probe rounds are 5 s apart.
class ClusterViewsTest : public ::testing::Test {
 protected:
  /// A member that lists its peers.
  ClusterView& sees(const std::string& member, std::vector<PeerView> peers) {
    const auto nodes = static_cast<unsigned>(peers.size()) + 1;
    return views_[member] = {.member = member,
                             .asked = {},
                             .node = member,
                             .lists_peers = true,
                             .peers = std::move(peers),
                             .nodes = nodes};
  }
  /// A member of a three-node cluster that names its side. An empty side has no majority.
  ClusterView& on_side(const std::string& member, const std::string& side, unsigned alive) {
    return views_[member] = {.member = member,
                             .asked = {},
                             .alive = alive,
                             .nodes = 3,
                             .needs_majority = true,
                             .accepts_writes = !side.empty(),
                             .side = side};
  }
  void loses(const std::string& member) {
    views_.erase(member);
    others_.unanswered.push_back({member, {}, Error(ErrorKind::timeout, "deadline exceeded")});
  }
  void rounds(int count, Nanoseconds interval = 5s) {
    for (int i = 0; i < count; ++i) {
      auto facts = others_;
      for (auto& claim : facts.claims) claim.asked = seen_.asked();
      for (auto& [member, view] : views_) {
        view.asked = seen_.asked();
        facts.views.push_back(view);
      }
      seen_.round(facts, interval);
    }
  }
  std::optional<double> split() const { return seen_("split_brain", "kind", "unfenced"); }
  std::optional<double> tolerated() const { return seen_("quorum_failures_tolerated"); }

  std::map<std::string, ClusterView> views_;
  Facts others_;
  SignalRounds seen_;
};

TEST_F(ClusterViewsTest, ANodeThatRespondsIsCutOffAndOneThatDoesNotIsDown) {
  sees("a", {{"b", PeerState::dead}, {"c", PeerState::dead}});
  sees("b", {{"a", PeerState::alive}, {"c", PeerState::dead}});
  rounds(1);
  EXPECT_EQ(seen_("members_unseen", "member", "a"), 1);
  EXPECT_EQ(seen_("members_unseen", "member", "b"), 0);
  EXPECT_EQ(seen_("members_down"), 2);
  EXPECT_THAT(seen_.last().facts->readings, ::testing::Contains(::testing::Field(&Reading::detail, "b")));
  EXPECT_EQ(split(), std::nullopt);
  EXPECT_EQ(tolerated(), std::nullopt);
}

TEST_F(ClusterViewsTest, StartingTheResourceOfADeadUnfencedNodeIsATakeover) {
  const auto takeover = [this](PeerState other, const std::string& node) {
    sees("a", {{"b", other}}).unfenced_resources = {{node == "a", "vip", node}};
    rounds(1);
    return seen_("pacemaker_unfenced_takeover", "scope", "vip");
  };
  EXPECT_EQ(takeover(PeerState::alive, "b"), 0);
  EXPECT_EQ(takeover(PeerState::dead, ""), 0);
  EXPECT_EQ(takeover(PeerState::dead, "a"), 1);
  loses("a");
  rounds(1);
  others_.unanswered.clear();
  EXPECT_EQ(takeover(PeerState::dead, "a"), 1) << "an unreachable member keeps its history";
  views_.clear();
  rounds(1);
  EXPECT_EQ(takeover(PeerState::dead, "a"), 0) << "a departed member does not";
}

TEST_F(ClusterViewsTest, AnotherMembersReportCountsWhenItIsRepeated) {
  sees("a", {{"c", PeerState::dead}});
  sees("b", {{"c", PeerState::alive}});
  rounds(1);
  EXPECT_EQ(seen_("members_unseen"), 0);
  rounds(1);
  EXPECT_EQ(seen_("members_unseen"), 1);
  EXPECT_EQ(seen_("members_down"), 0);
}

TEST_F(ClusterViewsTest, TheLargestWorkingSideHasTheQuorum) {
  for (const auto* member : {"a", "b", "c"}) on_side(member, "abc", 3);
  rounds(1);
  EXPECT_EQ(seen_("quorum_members"), 3);
  EXPECT_EQ(tolerated(), 1);
  on_side("a", "", 1);
  for (const auto* member : {"b", "c"}) on_side(member, "bc", 2);
  rounds(1);
  EXPECT_EQ(tolerated(), 0);
  loses("c");
  on_side("b", "b", 1);
  rounds(1);
  EXPECT_EQ(tolerated(), 0) << "a side that accepts writes has a quorum, whatever its size";
  on_side("b", "", 2);
  rounds(1);
  EXPECT_EQ(tolerated(), -1) << "and one that refuses them has none";
  views_["b"] = {.member = "b", .asked = {}, .needs_majority = true};
  rounds(1);
  EXPECT_EQ(tolerated(), std::nullopt) << "b may be on a working side";
}

TEST_F(ClusterViewsTest, SidesThatKeepChangingAreNoSplitBrain) {
  on_side("a", "a", 3);
  for (int i = 0; i < 5; ++i) {
    on_side("b", std::to_string(i), 2);
    rounds(3);
    EXPECT_EQ(split(), 0);
  }
}

TEST_F(ClusterViewsTest, TwoSidesThatPersistAreASplitBrainUntilOneIsSeenToEnd) {
  on_side("a", "a", 1);
  on_side("b", "bc", 2);
  rounds(4);
  EXPECT_EQ(split(), 0);
  rounds(1);
  EXPECT_EQ(split(), 1);
  on_side("b", "b", 1);
  rounds(1);
  EXPECT_EQ(split(), 1);
  on_side("a", "", 1);
  rounds(1);
  EXPECT_EQ(split(), 0);
}

TEST_F(ClusterViewsTest, ASplitBrainIsRememberedWhileOneSideIsUnreachable) {
  on_side("a", "a", 1);
  on_side("b", "bc", 2);
  rounds(5);
  loses("a");
  rounds(14, 1min);
  EXPECT_EQ(split(), 1);
  rounds(2, 1min);
  EXPECT_EQ(split(), std::nullopt) << "neither confirmed nor ruled out";
}

TEST_F(ClusterViewsTest, ASplitBrainIsRememberedWhileOneSideRespondsWithoutAView) {
  on_side("a", "a", 1);
  on_side("b", "bc", 2);
  rounds(5);
  views_.erase("a");
  others_.responded.push_back({"a"});
  rounds(3);
  EXPECT_EQ(split(), 1);
}

TEST_F(ClusterViewsTest, WithoutAMajorityRuleMembersThatMissEachOtherAreSplit) {
  sees("a", {{"b", PeerState::dead}}).accepts_writes = true;
  sees("b", {{"a", PeerState::alive}}).accepts_writes = true;
  rounds(9);
  EXPECT_EQ(split(), 0) << "b is starting";
  views_["b"].peers[0].state = PeerState::dead;
  rounds(5);
  EXPECT_EQ(split(), 1);
}

TEST_F(ClusterViewsTest, TheLeadershipSignalDoesNotHideASplitBrain) {
  others_.claims.push_back({.member = "replica",
                            .asked = {},
                            .claim = Claim::not_leader,
                            .tenure = {},
                            .follows = "a",
                            .votes = false});
  on_side("a", "a", 1);
  on_side("b", "bc", 2);
  rounds(5);
  EXPECT_EQ(split(), 1);
  const auto is_split_brain = [](const Sample& sample) {
    return sample.series->family->name == "quorumwatch_split_brain";
  };
  EXPECT_EQ(std::ranges::count_if(seen_.last().samples, is_split_brain), 3) << "one series per kind";
}

}  // namespace
}  // namespace qw::probes
