#include "probes/signals/leadership/listed_replicas.hpp"

#include <gtest/gtest.h>

namespace qw::signals {
namespace {

TEST(ListedReplicas, AStaleEntryIsNeverAFollower) {
  ListedReplicas listed;
  for (std::uint64_t end = 110; end < 140; end += 10)
    EXPECT_EQ(listed.count({{"b", 100}, {"c", 100}}, end), std::nullopt);
  EXPECT_EQ(listed.count({{"b", 100}, {"c", 100}}, 140), 0U);
}

TEST(ListedReplicas, AReplicaFollowsOnceItAdvances) {
  ListedReplicas listed;
  listed.count({{"b", 100}, {"c", 100}}, 110);
  EXPECT_EQ(listed.count({{"b", 110}, {"c", 100}}, 110), 1U);
  for (int round = 0; round < 5; ++round)
    EXPECT_EQ(listed.count({{"b", 110}, {"c", 100}}, 110), 1U) << "the leader is idle";
}

TEST(ListedReplicas, AnIdleLeaderShowsNothing) {
  ListedReplicas listed;
  for (int round = 0; round < 5; ++round) EXPECT_EQ(listed.count({{"b", 100}}, 100), std::nullopt);
  EXPECT_EQ(listed.count({}, 100), 0U);
}

}  // namespace
}  // namespace qw::signals
