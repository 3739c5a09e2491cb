#include <gtest/gtest.h>

#include "probes/signals/membership/membership_metrics.hpp"
#include "tests/support/cpp/signal_rounds.hpp"

namespace qw::probes {
namespace {

/// Probe rounds are 5 s apart.
class MnesiaPartition : public ::testing::Test {
 protected:
  /// The daemon reaches only the node a, which reports this state of the node b.
  static Facts seen_from_one_side(PeerState peer) {
    Facts facts;
    facts.views.push_back({.member = "a",
                           .asked = {},
                           .source = "mnesia",
                           .node = "a",
                           .lists_peers = true,
                           .peers = {{"b", peer}},
                           .nodes = 2,
                           .accepts_writes = true});
    facts.unanswered.push_back({"b", {}, Error(ErrorKind::timeout, "deadline exceeded")});
    return facts;
  }
  std::optional<double> split_after(int rounds, Facts facts) {
    for (int i = 0; i < rounds; ++i) {
      for (auto& view : facts.views) view.asked = seen_.asked();
      seen_.round(facts, std::chrono::seconds(5));
    }
    return seen_("split_brain", "kind", "unfenced");
  }

 private:
  SignalRounds seen_;
};

TEST_F(MnesiaPartition, OneSideShowsTheSplitBrainUntilItReportsARecovery) {
  EXPECT_NE(split_after(40, seen_from_one_side(PeerState::dead)), 1) << "b may have stopped";
  EXPECT_NE(split_after(4, seen_from_one_side(PeerState::partitioned)), 1) << "the views have not settled";
  EXPECT_EQ(split_after(1, seen_from_one_side(PeerState::partitioned)), 1);

  Facts unreachable;
  unreachable.unanswered.push_back({"a", {}, Error(ErrorKind::timeout, "deadline exceeded")});
  EXPECT_EQ(split_after(12, unreachable), 1) << "a timeout is no recovery";

  auto healed = seen_from_one_side(PeerState::alive);
  healed.unanswered.clear();
  EXPECT_EQ(split_after(1, healed), 0);
}

TEST_F(MnesiaPartition, ARecordingWithoutViewsShowsTheSplitBrain) {
  Facts facts;
  facts.readings.push_back({&signals::kMetadataSplit, {{"member", "a"}}, 1});
  EXPECT_NE(split_after(24, facts), 1);
  EXPECT_EQ(split_after(1, facts), 1);
}

}  // namespace
}  // namespace qw::probes
