#include <gmock/gmock.h>

#include "story.hpp"

namespace qw::signals {
namespace {

using namespace std::chrono_literals;

class WithoutLeader : public testing::Test {
 protected:
  /// Polls once a second. `fill` gets the poll and its number.
  void poll(int count, const auto& fill) {
    for (int i = 0; i < count; ++i) {
      const auto time = static_cast<double>(++second_) * 1000;
      Look look(time, time + 2);
      fill(look, second_);
      story_.round({look});
    }
  }
  static ReplicaPosition& add_replica(Look& look, std::string_view name, std::uint64_t position) {
    look.follows(name, "outside")
        .hearing()
        .without_vote()
        .stands(name, Role::replica, "x", position, Link::up);
    return look.facts().positions.back();
  }
  double lag(const std::string& member) const {
    return story_.value("replication_lag_seconds{member=" + member + "}").value_or(-1);
  }
  std::vector<std::string> members_with_gaps() {
    std::vector<Warning> warnings;
    story_.judgement().add_gaps(warnings);
    std::vector<std::string> out;
    for (const auto& warning : warnings) {
      if (warning.part == "replication") out.push_back(warning.member);
    }
    return out;
  }

  Story story_{redis()};
  std::uint64_t second_ = 0;
};

TEST_F(WithoutLeader, AReplicaIsMeasuredAgainstTheFurthestOne) {
  poll(100, [](Look& look, std::uint64_t second) {
    add_replica(look, "a", second);
    add_replica(look, "b", std::min<std::uint64_t>(second, 9));
  });
  EXPECT_EQ(lag("a"), 0);
  EXPECT_NEAR(lag("b"), 90, 0.01);
  EXPECT_EQ(story_.value("replication_lag_bytes{member=b}"), 91);
  EXPECT_EQ(story_.value("replication_lag_is_lower_bound{member=b}"), 1);
  EXPECT_THAT(members_with_gaps(), testing::IsEmpty());

  poll(1, [](Look& look, auto) { look.silent("a").silent("b"); });
  poll(9, [](Look& look, auto) { add_replica(look.silent("a"), "b", 9); });
  EXPECT_NEAR(lag("b"), 100, 0.01) << "losing the witness is no recovery";
}

TEST_F(WithoutLeader, ASingleReplicaIsMeasuredAgainstItsSourceBeyondItsDelay) {
  const auto delayed = [](Look& look, auto) {
    auto& replica = add_replica(look, "a", 5);
    replica.source_position = 6;
    replica.delay = 60s;
  };
  poll(60, delayed);
  EXPECT_EQ(lag("a"), 0);
  poll(41, delayed);
  EXPECT_NEAR(lag("a"), 40, 0.01);
}

TEST_F(WithoutLeader, TheLastWritesOfADeadLeaderDoNotAge) {
  poll(700, [](Look& look, auto) {
    look.silent("l")
        .stands("a", Role::replica, "x", 9, Link::down)
        .stands("b", Role::replica, "x", 8, Link::up);
  });
  EXPECT_EQ(lag("a"), -1);
  EXPECT_EQ(lag("b"), -1);
  EXPECT_THAT(members_with_gaps(), testing::IsEmpty());
}

TEST_F(WithoutLeader, LagGrowsWhileAnUnreachableLeaderFeedsAnotherReplica) {
  poll(100, [](Look& look, std::uint64_t second) {
    look.silent("l")
        .stands("a", Role::replica, "x", second, Link::up)
        .stands("b", Role::replica, "x", 1, Link::up);
  });
  EXPECT_NEAR(lag("b"), 98, 0.01);
}

TEST_F(WithoutLeader, LagThatStaysUnknownIsAGap) {
  const auto alone = [](Look& look, std::uint64_t second) { add_replica(look, "a", second); };
  poll(50, alone);
  EXPECT_THAT(members_with_gaps(), testing::IsEmpty());
  poll(20, alone);
  EXPECT_EQ(lag("a"), -1);
  EXPECT_THAT(members_with_gaps(), testing::ElementsAre("a"));
  poll(1, [](Look& look, auto) { add_replica(look, "a", 70).source_position = 70; });
  EXPECT_THAT(members_with_gaps(), testing::IsEmpty());
}

TEST_F(WithoutLeader, AMissingPositionIsAGapOnlyAfterTheLeaderHasWritten) {
  std::uint64_t written = 0;
  const auto follower = [&written](Look& look, auto) {
    look.stands("l", Role::leader, "x", written).stands("a", Role::replica, "", 0, Link::up);
  };
  poll(200, follower);
  EXPECT_THAT(members_with_gaps(), testing::IsEmpty());
  written = 1;
  poll(70, follower);
  EXPECT_THAT(members_with_gaps(), testing::ElementsAre("a"));
}

}  // namespace
}  // namespace qw::signals
