// A real Redis Cluster of three shards as one target.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include "daemon/core/base/text.hpp"
#include "tests/integration/redis_cli.hpp"
#include "tests/integration/voters.hpp"

namespace qw::probes {

extern const ProbeKind kRedis;

namespace {

using namespace std::chrono_literals;
using ::testing::IsEmpty;

constexpr WatchedTarget::Pace kPace{.interval = 200ms, .timeout = kLongTimeout};

class ClusterOfSix : public ::testing::Test {
 protected:
  void SetUp() override {
    QW_NEED_LAB();
    QW_UP(lab_.emplace(), "redis-cluster", "--down-after", "3000");
    master_ = lab_->node("redis-1");
    for (const auto& node : lab_->nodes()) {
      if (cli(node, "role").starts_with("slave\n" + master_.address + "\n")) replica_ = node;
    }
  }
  static bool is_healthy(const Round& round) {
    return value(round, "quorumwatch_leader_claim") == 3 &&
           value(round, "quorumwatch_replication_link_up") == 3 &&
           value(round, "quorumwatch_slots_unserved") == 0;
  }
  static auto after_elections(double elections) {
    return [elections](const Round& round) {
      return value(round, "quorumwatch_leader_elections_total") == elections &&
             value(round, "quorumwatch_leader_claim") == 3;
    };
  }

  std::optional<lab::Lab> lab_;
  lab::Node master_, replica_;  ///< of the slots 0 to 5460
};

TEST_F(ClusterOfSix, OnlyTheShardOfAKilledMasterHasAnAbsenceAndAnElection) {
  WatchedTarget cluster(kRedis, "members: " + master_.endpoint(), kPace);
  EXPECT_TRUE(is_healthy(cluster.round())) << "one member leads to all in the first round";
  expect_quiet(cluster);
  ASSERT_TRUE(lab_->kill(master_.name));
  double absent = 0;
  const auto round = cluster.until([&](const Round& now) {
    absent = std::max(absent, count(now, "quorumwatch_leader_absent_seconds", "scope", "0-5460"));
    for (const auto* other : {"5461-10922", "10923-16383"}) {
      EXPECT_EQ(value(now, "quorumwatch_leader_absent_seconds", "scope", other), 0);
      EXPECT_EQ(value(now, "quorumwatch_leader_elections_total", "scope", other), 0);
    }
    return after_elections(1)(now);
  });
  EXPECT_GT(absent, 1);
  EXPECT_EQ(value(round, "quorumwatch_leader_elections_total", "cause", "unplanned"), 1);
  EXPECT_EQ(value(round, "quorumwatch_scopes"), 3);
  WatchedTarget later(kRedis, "members: " + replica_.endpoint(), kPace);
  EXPECT_THAT(later.round().facts->unanswered, IsEmpty()) << "a dead master without slots is not asked";
  const auto degraded = expect_alert(later, "QuorumwatchShardWithoutReplica");
  EXPECT_EQ(value(degraded, "quorumwatch_redis_failed_nodes"), 1);
  EXPECT_EQ(value(degraded, "quorumwatch_redis_shard_replicas", "scope", "0-5460"), 0);
  WatchedTarget elsewhere(kRedis, "members: " + lab_->node("redis-2").endpoint(), kPace);
  EXPECT_EQ(
      value(expect_alert(elsewhere, "QuorumwatchShardWithoutReplica"), "quorumwatch_redis_shard_replicas"),
      2);
  EXPECT_THAT(cluster.on_call().fired(), IsEmpty());
  EXPECT_TRUE(cluster.on_call().raised("QuorumwatchReplicationLinkDown"));

  WatchedTarget given(kRedis, "shards: given, members: " + lab_->node("redis-2").endpoint(), kPace);
  EXPECT_EQ(value(given.round(), "quorumwatch_slots_unserved"), 0);

  ASSERT_TRUE(lab_->kill(replica_.name));
  cluster.until([](const Round& now) { return value(now, "quorumwatch_slots_unserved") == 5461; });
  expect_alert(cluster, "QuorumwatchSlotsUnserved");
  cluster.until(
      [](const Round& now) { return value(now, "quorumwatch_fault_info", "reason", "0-5460") == 1; });
  EXPECT_EQ(expect_alert(given, "QuorumwatchSlotsUnserved").facts->claims.size(), 1U);
}

TEST_F(ClusterOfSix, AHandOverACutAndMovedSlotsDoNotPage) {
  WatchedTarget cluster(kRedis, members_of(*lab_, "redis"), kPace);
  WatchedTarget shard(kRedis, fmt::format("members: [{}, {}]", master_.endpoint(), replica_.endpoint()),
                      kPace);
  cluster.until(&is_healthy);
  EXPECT_THAT(shard.round().facts->warnings, IsEmpty());
  cli(replica_, "cluster failover");
  cluster.until(after_elections(1));
  EXPECT_EQ(value(cluster.until(&is_healthy), "quorumwatch_leader_elections_total", "cause", "unplanned"), 0);
  const auto alone = shard.round();
  EXPECT_EQ(value(alone, "quorumwatch_leader_elections_total", "scope", ""), 1)
      << "a target of one shard has no scope";
  EXPECT_EQ(alone.facts->claims.size(), 2U);
  EXPECT_EQ(value(alone, "quorumwatch_slots_unserved"), 0);
  expect_quiet(shard);

  ASSERT_TRUE(lab_->cut(replica_.name));
  cluster.until(after_elections(2));
  EXPECT_TRUE(cli(replica_, "role").starts_with("master")) << "it refuses writes, and so does not lead";
  ASSERT_TRUE(lab_->heal());
  cluster.until(&is_healthy);

  const auto taker = cli(lab_->node("redis-2"), "cluster myid").substr(0, 40);
  cli(lab_->node("redis-2"), "cluster setslot 0 importing " + cli(master_, "cluster myid"));
  for (const auto& node : {lab_->node("redis-2"), master_}) cli(node, "cluster setslot 0 node " + taker);
  const auto round = cluster.until(
      [](const Round& now) { return value(now, "quorumwatch_leader_epoch", "scope", "5461-10922") > 2; });
  EXPECT_TRUE(after_elections(2)(round));
  expect_quiet(cluster);
}

TEST_F(ClusterOfSix, ReadsEachLockAtTheMasterOfItsSlot) {
  // Nodes whose announced names do not resolve are reached at their IP addresses. The resolver rejects .onion
  // names without a query.
  for (const auto& node : lab_->nodes())
    cli(node, "config set cluster-announce-hostname " + node.name + ".onion");
  WatchedTarget named(kRedis, "members: " + replica_.endpoint(), kPace);
  // The probe may take the names from any node, and gossip reaches each at a different time.
  for (const auto& node : lab_->nodes())
    named.until(
        [&](const Round&) { return split(cli(node, "cluster nodes | grep onion"), '\n').size() > 6; });
  WatchedTarget by_name(kRedis, "members: " + replica_.endpoint(), kPace);
  EXPECT_EQ(value(by_name.until(&is_healthy), "quorumwatch_leader_claim", "member", "redis-1.onion:6379"), 1);

  cli(master_, "-c set a job-1 px 600000");
  cli(master_, "-c hset b job-2:17 1");
  WatchedTarget cluster(kRedis, "members: " + replica_.endpoint() + ", locks: [a, b, c], lock_canary: {}",
                        kPace);
  auto round = cluster.round();
  EXPECT_EQ(value(round, "quorumwatch_lock_holder", "holder", "sha256:026ab639"), 1);
  EXPECT_EQ(value(round, "quorumwatch_lock_holder", "holder", "sha256:2a34c54c"), 1);
  EXPECT_EQ(value(round, "quorumwatch_lock_held", "scope", "c"), 0);
  EXPECT_EQ(value(round, "quorumwatch_lock_canary_up"), 1);
  cli(master_, "-c set a job-2 px 600000");
  EXPECT_EQ(value(cluster.round(), "quorumwatch_leader_elections_total", "cause", "planned"), 1);
  for (const auto& node : lab_->nodes()) EXPECT_FALSE(cli(node, "keys '*'").contains("canary"));
  expect_alert(cluster, "QuorumwatchLockNotInUse");
  cli(master_, "-c set c job-3 px 600000");
  expect_quiet(cluster);

  // Nodes that were never joined, as after a restart without volumes.
  for (const auto& node : lab_->nodes()) cli(node, "flushall");
  for (const auto& node : lab_->nodes()) cli(node, "cluster reset hard");
  for (const auto& members : {"members: " + master_.endpoint(), members_of(*lab_, "redis"),
                              members_of(*lab_, "redis") + ", shards: given"}) {
    WatchedTarget empty(kRedis, members, kPace);
    round = expect_alert(empty, "QuorumwatchSlotsUnserved");
    EXPECT_EQ(value(round, "quorumwatch_slots_unserved"), 16384);
    EXPECT_FALSE(value(round, "quorumwatch_leaders"));
    ASSERT_EQ(round.facts->warnings.size(), 1U);
    EXPECT_TRUE(round.facts->warnings[0].text.starts_with("no hash slots are assigned"));
  }
}

TEST(RedisLock, IsReadFromItsDatabaseBesideStreamsInDatabaseZero) {
  QW_NEED_LAB();
  lab::Lab lab;
  QW_UP(lab, "redis", "--replicas", "0", "--sentinels", "0");
  const auto node = lab.node("redis-1");
  cli(node, "-n 1 set beat job-1 px 600000");
  cli(node, "xgroup create jobs workers 0 mkstream");
  WatchedTarget target(
      kRedis, "members: " + node.endpoint() + ", locks: beat, locks_database: 1, streams: jobs", kPace);
  const auto round = target.round();
  EXPECT_EQ(value(round, "quorumwatch_lock_holder", "holder", "sha256:026ab639"), 1);
  EXPECT_THAT(round.facts->warnings, IsEmpty());
  cli(node, "acl setuser default -select");
  EXPECT_EQ(value(target.round(), "quorumwatch_lock_unreadable", "reason", "permission"), 1);
}

}  // namespace
}  // namespace qw::probes
