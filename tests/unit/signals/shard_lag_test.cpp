#include <gtest/gtest.h>

#include "tests/unit/signals/story.hpp"

namespace qw::signals {
namespace {

/// Member b holds replica shards, and has the whole log of the cluster's leader.
Look with_shards(double now, double polled, std::vector<ShardReplica> behind) {
  auto responses = led_by(now);
  responses.stands("a", Role::leader, "log", 5).in_entries();
  responses.stands("b", Role::replica, "log", 5, Link::up).in_entries();
  responses.facts().shard_replicas.push_back({"b", asked(polled, polled), std::move(behind)});
  return responses;
}

TEST(ShardLag, TheWorstReplicaIsTheLagOfItsMember) {
  Story story(etcd());
  story.round({with_shards(0, 0, {{10, 11, "stuck"}, {100, 150, "busy"}})});
  EXPECT_EQ(story.value("replication_lag_seconds{member=b}"), 0);
  EXPECT_EQ(story.value("replication_lag_entries{member=b}"), 50);
  for (const double now : {15'000, 20'000}) {
    story.round({with_shards(now, 15'000, {{10, 11, "stuck"}, {900, 930, "busy"}})});
    EXPECT_EQ(story.value("replication_lag_seconds{member=b}"), 15);
    EXPECT_EQ(story.value("replication_lag_is_lower_bound{member=b}"), 1);
  }
  // A replay in simulated time moves a repeated fact with its round.
  story.round({with_shards(28'000, 25'000, {{10, 11, "stuck"}, {900, 930, "busy"}})});
  EXPECT_EQ(story.value("replication_lag_seconds{member=b}"), 15);
  story.round({with_shards(30'000, 30'000, {{2000, 2010, "busy"}})});
  EXPECT_EQ(story.value("replication_lag_seconds{member=b}"), 0);
  EXPECT_FALSE(story.repeated());
}

TEST(ShardLag, ASlowReplicaIsDatedByThePrimarysPast) {
  Story story(etcd());
  for (std::uint64_t poll = 0; poll <= 20; ++poll) {
    const double now = 1000.0 * static_cast<double>(poll);
    story.round({with_shards(now, now, {{5 * poll, 10 * poll + 1, "slow"}})});
  }
  EXPECT_EQ(story.value("replication_lag_seconds{member=b}"), 10);
}

TEST(ShardLag, AStuckReplicaOutlastsTheBoundedHistory) {
  Story story(etcd());
  for (std::uint64_t poll = 0; poll <= 200; ++poll) {
    const double now = 1000.0 * static_cast<double>(poll);
    story.round({with_shards(now, now, {{0, poll + 1, "stuck"}})});
  }
  EXPECT_EQ(story.value("replication_lag_seconds{member=b}"), 200);
  // The index was created again.
  story.round({with_shards(201'000, 201'000, {{0, 3, "stuck"}})});
  EXPECT_EQ(story.value("replication_lag_seconds{member=b}"), 0);
}

}  // namespace
}  // namespace qw::signals
