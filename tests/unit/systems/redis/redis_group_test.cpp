// The facts that result from the responses of nodes and Sentinels, without a network.
#include "probes/systems/redis/redis_group.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <algorithm>

#include "probes/systems/redis/redis_attempts.hpp"
#include "probes/systems/redis/redis_requirements.hpp"
#include "tests/support/cpp/stop_answers.hpp"
#include "tests/unit/systems/redis/redis_fixture.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;

/// A data node with this INFO reply.
RedisResponse node(std::string member, std::string_view info) {
  RedisNodeState response;
  response.member = std::move(member);
  wire::read_redis_info(info, response.info);
  response.role = response.info.role;
  response.loading = response.info.loading;
  response.tenure = response.info.replid;
  return response;
}

/// Its run id and its history are named after `replid`.
RedisResponse master(std::string member, std::string_view replid, std::string_view more = "") {
  return node(std::move(member), fmt::format("role:master\nrun_id:run-{0}\nmaster_replid:{0}\n"
                                             "master_repl_offset:500\n{1}",
                                             replid, more));
}

RedisResponse replica(std::string member, std::string_view of_host, std::uint16_t port,
                      std::string_view replid, std::string_view more = "master_link_status:up\n") {
  std::string info = fmt::format(
      "role:slave\nrun_id:run-{}\nmaster_host:{}\nmaster_port:{}\nmaster_replid:{}\n"
      "slave_repl_offset:480\nmaster_last_io_seconds_ago:1\n{}",
      member, of_host, port, replid, more);
  return node(std::move(member), info);
}

struct Watching {
  std::string master = "main";
  std::string host = "10.0.0.1";
  std::uint64_t epoch = 4;
  std::uint64_t others = 2;
  unsigned usable = 3;
  std::uint64_t uptime = 3600;
};

RedisResponse sentinel(std::string member, const Watching& watching = {}) {
  RedisSentinelState response;
  response.run_id = "run-" + member;
  response.member = std::move(member);
  response.uptime_seconds = watching.uptime;
  response.master.emplace();
  response.master->name = watching.master;
  response.master->ip = watching.host;
  response.master->port = 6379;
  response.master->config_epoch = watching.epoch;
  response.master->other_sentinels = watching.others;
  response.master->quorum = 2;
  response.master->silent = 300ms;
  response.info.masters.push_back({watching.master, watching.host, 6379});
  response.quorum = wire::SentinelQuorum{.reachable = watching.usable >= 2, .heard = watching.usable};
  return response;
}

RedisResponse forgetful(std::string member) {
  RedisResponse response = sentinel(std::move(member));
  auto& its = std::get<RedisSentinelState>(response);
  its.master.reset();
  its.info.masters.clear();
  its.quorum.reset();
  return response;
}

RedisResponse unreachable(std::string member) {
  return Unanswered{std::move(member), {}, Error(ErrorKind::timeout, "no answer")};
}

const std::string kA = "10.0.0.1:6379", kB = "10.0.0.2:6379", kC = "10.0.0.3:6379";
const std::string kS1 = "10.0.0.1:26379", kS2 = "10.0.0.2:26379", kS3 = "10.0.0.3:26379";

RedisGroup group(std::vector<std::string> members = {kA, kB, kC, kS1, kS2, kS3}, std::string master = "") {
  return RedisGroup({.members = std::move(members),
                     .sentinel_master = std::move(master),
                     .has_sentinels = true,
                     .finds_members = false,
                     .clock_profile = "default"});
}

std::size_t leaders(const Facts& facts) {
  return static_cast<std::size_t>(std::ranges::count(facts.claims, Claim::leader, &LeadershipClaim::claim));
}

std::string warnings(const Facts& facts) {
  std::string all;
  for (const auto& warning : facts.warnings) all += fmt::format("{}: {}\n", warning.member, warning.text);
  return all;
}

TEST(RedisGroup, AHealthyGroupHasNoWarnings) {
  auto redis = group();
  const Facts facts =
      redis.read({master(kA, "a", "slave0:ip=10.0.0.2,port=6379,state=online,offset=470,lag=0\n"),
                  replica(kB, "10.0.0.1", 6379, "a"), sentinel(kS1), sentinel(kS2), sentinel(kS3)});
  EXPECT_EQ(warnings(facts), "");
  EXPECT_EQ(claim_of(facts, kB)->follows, kA);
  EXPECT_TRUE(claim_of(facts, kB)->hears_leader);
  EXPECT_TRUE(claim_of(facts, kS1)->hears_leader);
  EXPECT_FALSE(claim_of(facts, kS1)->abstains);
  EXPECT_EQ(facts.memberships.at(0).heard_from, 3u);
  EXPECT_FALSE(facts.traits.shared_epochs);
}

TEST(RedisGroup, CountsAServerWithTwoAddressesOnce) {
  const std::string v6 = "[fd00::1]:6379", sentinel_v6 = "[fd00::1]:26379";
  auto second = sentinel(kS1);
  std::get<RedisSentinelState>(second).member = sentinel_v6;
  const std::vector<RedisResponse> responses{master(kA, "a"), master(v6, "a"),
                                             replica(kB, "fd00::1", 6379, "a"), sentinel(kS1), second};
  auto redis = group({kA, v6, kB, kS1, sentinel_v6});
  const Facts facts = redis.read(responses);
  EXPECT_EQ(leaders(facts), 1u);
  EXPECT_EQ(facts.claims.size(), 3u);
  EXPECT_EQ(facts.memberships.size(), 1u);
  EXPECT_EQ(claim_of(facts, kB)->follows, kA);
  EXPECT_EQ(facts.warnings.size(), 2u) << warnings(facts);

  RedisGroup found({.members = {kA, v6, kB, kS1, sentinel_v6},
                    .sentinel_master = "",
                    .has_sentinels = true,
                    .finds_members = true,
                    .clock_profile = ""});
  EXPECT_EQ(warnings(found.read(responses)), "") << "DNS lists all addresses of a host";
}

TEST(RedisGroup, HasNoLeaderOfTheShardsOfACluster) {
  auto redis = group();
  const std::string cluster = "redis_mode:cluster\n";
  const Facts facts = redis.read({master(kA, "a", cluster), master(kB, "b", cluster),
                                  replica(kC, "10.0.0.2", 6379, "b", "master_link_status:up\n" + cluster)});
  EXPECT_EQ(leaders(facts), 0u);
  for (const auto& claim : facts.claims) {
    EXPECT_EQ(claim.claim, Claim::unknown);
    EXPECT_FALSE(claim.follows);
  }
  EXPECT_EQ(facts.positions.size(), 3u) << "lag and links are right for each shard";
  EXPECT_EQ(facts.warnings.size(), 1u);
  EXPECT_TRUE(warnings(facts).contains("one target per shard")) << warnings(facts);
  EXPECT_EQ(leaders(redis.read({master(kA, "a", cluster), unreachable(kB), unreachable(kC)})), 0u)
      << "who is silent is a shard all the same";
}

TEST(RedisGroup, HasOneLeaderOfOneShardThroughItsFailOver) {
  auto redis = group({kA, kB});
  const std::string cluster = "cluster_enabled:1\n", linked = "master_link_status:up\n" + cluster;
  EXPECT_EQ(leaders(redis.read({master(kA, "a", cluster), replica(kB, "10.0.0.1", 6379, "a", linked)})), 1u);
  const auto promoted = master(kB, "b", "master_replid2:a\nsecond_repl_offset:490\n" + cluster);
  EXPECT_EQ(leaders(redis.read({unreachable(kA), promoted})), 1u);
  const Facts both = redis.read({master(kA, "fresh", cluster), promoted});
  EXPECT_EQ(leaders(both), 2u) << "restarted, it leads until the others tell it otherwise: not another shard";
  EXPECT_EQ(warnings(both), "");
  EXPECT_EQ(both.traits.settling, 15s);
}

TEST(RedisGroup, KnowsAReplicaByAnnouncedAddresses) {
  auto redis = group();
  const auto listed = [](std::string_view first, std::string_view other) {
    return master(kA, "a",
                  fmt::format("slave0:ip={},port=6379,state=online,offset=470,lag=0\n"
                              "slave1:ip={},port=6379,state=online,offset=470,lag=0\n",
                              first, other));
  };
  const auto b = replica(kB, "10.0.0.1", 6379, "a"), c = replica(kC, "10.0.0.1", 6379, "a");
  const Facts all = redis.read({listed("redis-1.internal", "redis-2.internal"), b, c});
  EXPECT_EQ(all.positions.size(), 3u) << "each is there once, by its own word";
  EXPECT_EQ(redis.read({listed("redis-1.internal", "redis-2.internal"), b, unreachable(kC)}).positions.size(),
            2u)
      << "and stays so when one is silent";
  const Facts facts = redis.read({listed("10.0.0.2", "172.27.0.9"), b, c});
  EXPECT_TRUE(position_of(facts, kC, kA)) << "whoever is left must be the one that is left";
  const Facts non_member = redis.read({listed("10.0.0.2", "10.9.9.9"), b, unreachable(kC)});
  EXPECT_TRUE(position_of(non_member, "10.9.9.9:6379", kA)) << "more than the members that follow";
}

TEST(RedisGroup, DistinguishesANonMemberFromAMemberThatWasNotListedYet) {
  const auto b = replica(kB, "10.0.0.1", 6379, "a");
  const std::string non_member = "slave0:ip=10.9.9.9,port=6379,state=online,offset=470,lag=0\n";
  auto redis = group({kA, kB});
  redis.read({master(kA, "a", non_member), b});
  const Facts later = redis.read(
      {master(kA, "a", non_member + "slave1:ip=10.0.0.2,port=6379,state=online,offset=470,lag=0\n"), b});
  EXPECT_TRUE(position_of(later, "10.9.9.9:6379", kA));
  EXPECT_TRUE(position_of(later, kB, kA));
}

TEST(RedisGroup, DistinguishesReplicasOnOneHostByTheirPorts) {
  auto redis = group({"127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"});
  const Facts facts =
      redis.read({master("127.0.0.1:1", "a",
                         "slave0:ip=localhost,port=3,state=online,offset=470,lag=0\n"
                         "slave1:ip=localhost,port=2,state=online,offset=460,lag=0\n"),
                  replica("127.0.0.1:2", "127.0.0.1", 1, "a"), replica("127.0.0.1:3", "127.0.0.1", 1, "a")});
  ASSERT_TRUE(position_of(facts, "127.0.0.1:2", "127.0.0.1:1"));
  EXPECT_EQ(position_of(facts, "127.0.0.1:2", "127.0.0.1:1")->position, 460u);
  EXPECT_EQ(facts.positions.size(), 5u);
}

TEST(RedisGroup, KnowsTheLeaderThatReplicasKnowByName) {
  const std::string down = "master_link_status:down\n";
  auto redis = group();
  const Facts facts = redis.read({master(kA, "a"), replica(kB, "redis.internal", 6379, "a"),
                                  replica(kC, "redis.internal", 6379, "never-linked", down)});
  EXPECT_EQ(claim_of(facts, kB)->follows, kA);
  EXPECT_EQ(claim_of(facts, kC)->follows, kA) << "the same address leads another replica to it";
  EXPECT_FALSE(claim_of(facts, kC)->hears_leader);

  auto alone = group();
  const Facts unknown = alone.read({master(kA, "a"), replica(kC, "redis.internal", 6379, "other", down)});
  EXPECT_FALSE(claim_of(unknown, kC)->follows) << "a name that is nobody's is no view";
  EXPECT_FALSE(claim_of(unknown, kC)->names_leader);
  const Facts elsewhere = alone.read({master(kA, "a"), replica(kC, "10.9.9.9", 6379, "other", down)});
  EXPECT_EQ(claim_of(elsewhere, kC)->follows, "10.9.9.9:6379");
}

TEST(RedisGroup, KnowsTheLeaderOfAReplicaOfAReplica) {
  auto redis = group();
  const std::string down = "master_link_status:down\n";
  const Facts facts =
      redis.read({master(kA, "a"), replica(kB, "10.0.0.1", 6379, "a"), replica(kC, "10.0.0.2", 6379, "a")});
  EXPECT_EQ(claim_of(facts, kC)->follows, kA);
  EXPECT_FALSE(claim_of(facts, kC)->hears_leader) << "it hears a replica";
  EXPECT_EQ(claim_of(redis.read({master(kA, "a"), replica(kB, "10.0.0.1", 6379, "a"),
                                 replica(kC, "10.0.0.2", 6379, "a", down)}),
                     kC)
                ->follows,
            kA);
  const Facts ring =
      redis.read({replica(kB, "10.0.0.3", 6379, "a", down), replica(kC, "10.0.0.2", 6379, "a", down)});
  EXPECT_EQ(leaders(ring), 0u) << "two that follow each other";
}

TEST(RedisGroup, TakesNoVoteFromASentinelThatForgotTheMaster) {
  auto redis = group();
  const auto reachable = [](const Facts& facts, const std::string& member) {
    return reading_of(facts, "quorumwatch_sentinel_quorum_reachable", member);
  };
  const Facts facts = redis.read({master(kA, "a"), sentinel(kS1), sentinel(kS2), forgetful(kS3)});
  EXPECT_TRUE(claim_of(facts, kS3)->abstains);
  EXPECT_EQ(claim_of(facts, kS3)->claim, Claim::unknown);
  EXPECT_EQ(reachable(facts, kS1), 1);
  EXPECT_EQ(reachable(facts, kS3), 0);
  EXPECT_EQ(warnings(facts), kS3 +
                                 ": this Sentinel does not monitor the master and cannot vote in a failover: "
                                 "run SENTINEL MONITOR main "
                                 "10.0.0.1 6379 2\n");
  const Facts dead =
      redis.read({master(kA, "a"), sentinel(kS1, {.usable = 2}), unreachable(kS2), forgetful(kS3)});
  EXPECT_EQ(reachable(dead, kS1), 0) << "CKQUORUM counts on a vote that nobody gives";
  const Facts all = redis.read({master(kA, "a"), forgetful(kS1), forgetful(kS2), forgetful(kS3)});
  EXPECT_EQ(reachable(all, kS1), 0);
  EXPECT_EQ(all.warnings.size(), 3u);
}

TEST(RedisGroup, CountsSentinelsThatCannotReachEachOther) {
  auto redis = group();
  const Facts facts =
      redis.read({master(kA, "a"), sentinel(kS1, {.usable = 1}), sentinel(kS2, {.usable = 1})});
  EXPECT_EQ(facts.memberships.at(0).voters, 3u);
  EXPECT_EQ(facts.memberships.at(0).heard_from, 1u);
  EXPECT_EQ(reading_of(facts, "quorumwatch_sentinel_quorum_reachable", kS1), 0);
}

TEST(RedisGroup, TakesTheMasterOfAnotherClusterForNone) {
  auto redis = group();
  const Facts facts =
      redis.read({master(kA, "a"), sentinel(kS1), sentinel(kS2, {.master = "carts", .host = "10.7.7.7"})});
  EXPECT_TRUE(claim_of(facts, kS2)->abstains);
  const Facts moved = redis.read({replica(kA, "10.7.7.7", 6379, "x"), sentinel(kS1, {.host = "10.7.7.7"}),
                                  sentinel(kS2, {.host = "10.7.7.7"})});
  EXPECT_FALSE(claim_of(moved, kS1)->abstains) << "a master that is no member is a master";
}

TEST(RedisGroup, FindsTheMasterUnderItsNewName) {
  auto redis = group({kA, kS1}, "main");
  redis.read({master(kA, "a"), sentinel(kS1)});
  auto renamed = sentinel(kS1, {.master = "orders"});
  EXPECT_EQ(redis.find_renamed(std::get<RedisSentinelState>(renamed)), "orders");
  EXPECT_EQ(warnings(redis.read({master(kA, "a"), renamed})),
            kS1 + ": this Sentinel monitors the master as 'orders': set 'sentinel_master' to that name\n");
  auto other = sentinel(kS1, {.master = "orders", .host = "10.7.7.7"});
  EXPECT_FALSE(redis.find_renamed(std::get<RedisSentinelState>(other)));
}

TEST(RedisGroup, DoesNotTakeTheEpochOfAFreshSentinelForOne) {
  auto redis = group();
  const auto epoch_of = [&redis](const std::string& member, std::vector<RedisResponse> responses) {
    return claim_of(redis.read(std::move(responses)), member)->tenure.epoch;
  };
  EXPECT_EQ(epoch_of(kS1, {sentinel(kS1, {.epoch = 3}), sentinel(kS2, {.epoch = 3})}), 3u);
  EXPECT_EQ(epoch_of(kS1, {sentinel(kS1, {.epoch = 0}), sentinel(kS2, {.epoch = 3})}), std::nullopt);
  EXPECT_EQ(epoch_of(kS1, {sentinel(kS1, {.epoch = 0}), unreachable(kS2)}), std::nullopt);
  EXPECT_EQ(epoch_of(kS1, {sentinel(kS1, {.epoch = 0}), sentinel(kS2, {.epoch = 0})}), 0u)
      << "all are new: their epoch has gone back";

  auto fresh = group();
  EXPECT_EQ(claim_of(fresh.read({sentinel(kS1, {.epoch = 0, .others = 0, .uptime = 1})}), kS1)->tenure.epoch,
            std::nullopt)
      << "nobody has greeted it yet";
  EXPECT_EQ(claim_of(fresh.read({sentinel(kS1, {.epoch = 0, .others = 0, .uptime = 60})}), kS1)->tenure.epoch,
            0u);
}

TEST(RedisGroup, CountsTheSentinelsThatHaveNotMetYet) {
  auto redis = group();
  Watching alone;
  alone.others = 0;
  const Facts facts =
      redis.read({master(kA, "a"), sentinel(kS1, alone), sentinel(kS2, alone), sentinel(kS3)});
  for (const auto& membership : facts.memberships) EXPECT_EQ(membership.voters, 3u) << membership.member;
}

TEST(RedisGroup, EpochsAreSharedIfASentinelMonitorsSeveralMasters) {
  auto redis = group();
  auto busy = sentinel(kS1);
  std::get<RedisSentinelState>(busy).info.masters.push_back({"carts", "10.7.7.7", 6379});
  EXPECT_TRUE(redis.read({master(kA, "a"), busy}).traits.shared_epochs);
  EXPECT_TRUE(redis.read({master(kA, "a"), sentinel(kS1)}).traits.shared_epochs)
      << "what was drawn by the others may show later";
}

TEST(RedisGroup, ReportsALinkWithoutAnOffset) {
  auto redis = group();
  const Facts facts = redis.read({node(kA, "role:master\nrun_id:x\nmaster_replid:a\n"),
                                  node(kB,
                                       "role:slave\nrun_id:y\nmaster_host:10.0.0.1\nmaster_port:6379\n"
                                       "master_link_status:down\nmaster_replid:a\n")});
  ASSERT_EQ(facts.positions.size(), 1u);
  EXPECT_EQ(facts.positions[0].member, kB);
  EXPECT_EQ(facts.positions[0].lineage, "");
  EXPECT_EQ(facts.positions[0].link, Link::down);
}

TEST(RedisGroup, HasNoLeaderOfActiveReplicas) {
  auto redis = group({kA, kB});
  const auto active = [](const std::string& member, std::string_view link) {
    return node(member,
                fmt::format("role:active-replica\nrun_id:run-{0}\nmaster_replid:{0}\nmaster_repl_offset:9\n"
                            "slave_repl_offset:9\nmaster_link_status:{1}\n",
                            member, link));
  };
  const Facts facts = redis.read({active(kA, "up"), active(kB, "down")});
  EXPECT_EQ(leaders(facts), 0u);
  EXPECT_EQ(position_of(facts, kA, kA)->link, Link::up);
  EXPECT_EQ(position_of(facts, kB, kB)->link, Link::down);
  EXPECT_EQ(warnings(facts), "") << "they are run so on purpose";
}

TEST(RedisGroup, ReportsNoLeaderAmongMastersThatHideTheirHistory) {
  const auto hidden = [](const std::string& member) {
    auto response = node(member, "role:master\n");
    std::get<RedisNodeState>(response).info_refused = true;
    return response;
  };
  auto redis = group();
  EXPECT_EQ(leaders(redis.read({hidden(kA), unreachable(kB)})), 1u);
  EXPECT_EQ(leaders(redis.read({hidden(kA), hidden(kB)})), 0u) << "they may be shards";
}

TEST(RedisGroup, KeepsTheStateOfTheMembersThatStay) {
  const auto memory = ProbeMemory::for_new_target();
  const auto options = [](std::vector<std::string> members) {
    return RedisGroup::Options{.members = std::move(members),
                               .sentinel_master = "",
                               .has_sentinels = true,
                               .finds_members = true,
                               .clock_profile = ""};
  };
  const std::string cluster = "cluster_enabled:1\n";
  RedisGroup redis(options({kA, kB, kS1, kS2}), memory);
  redis.read({master(kA, "a", cluster), master(kB, "b", cluster), sentinel(kS2, {.epoch = 3})});

  redis = RedisGroup(options({kA, kB, kC, kS1, kS2}), memory);
  const Facts kept = redis.read({master(kA, "a", cluster), sentinel(kS1, {.epoch = 0})});
  EXPECT_EQ(leaders(kept), 0u) << "the second shard is remembered";
  EXPECT_EQ(claim_of(kept, kS1)->tenure.epoch, std::nullopt) << "the other Sentinel's epoch is remembered";

  redis = RedisGroup(options({kA, kS1}), memory);
  redis = RedisGroup(options({kA, kB, kS1, kS2}), memory);
  const Facts dropped = redis.read({master(kA, "a", cluster), sentinel(kS1, {.epoch = 0})});
  EXPECT_EQ(leaders(dropped), 1u);
  EXPECT_EQ(claim_of(dropped, kS1)->tenure.epoch, 0u);
}

/// A primary, two replicas and three Sentinels.
class RedisRequirements : public testing::Test {
 protected:
  RedisRequirements() {
    servers_.push_back(master(primary_, "h", "aof_enabled:1\nmaster_repl_offset:480\nslave0:port=0\n"));
    std::vector<wire::SentinelMaster> replicas;
    for (const std::string name : {"b:1", "c:1"}) {
      servers_.push_back(replica(name, "10.0.0.1", 6379, "h"));
      replicas.emplace_back().run_id = "run-" + name;
    }
    for (const auto* name : {"s:1", "s:2", "s:3"})
      std::get<RedisSentinelState>(servers_.emplace_back(sentinel(name))).replicas = replicas;
  }
  RedisNodeState& data_node(std::size_t index) { return std::get<RedisNodeState>(servers_[index]); }
  RedisSentinelState& last_sentinel() { return std::get<RedisSentinelState>(servers_.back()); }
  std::string stop(const HostSet& members) {
    RedisGroup::Options group;
    group.members = {primary_, "b:1", "c:1", "s:1", "s:2", "s:3"};
    auto facts = RedisGroup(group).read(servers_);
    RedisOptions options;
    options.has_sentinels = true;
    add_redis_requirements(servers_, options, facts);
    return answer_for_stop(facts, members);
  }

  std::string primary_ = "10.0.0.1:6379";
  std::vector<RedisResponse> servers_;
};

TEST_F(RedisRequirements, AFailoverNeedsAMajorityOfAllRememberedSentinels) {
  EXPECT_THAT(stop({primary_, "s:1"}), testing::MatchesRegex("yes: .*would be lost.*"));
  last_sentinel().master->other_sentinels = 3;
  EXPECT_THAT(stop({primary_, "s:1"}), testing::StartsWith("no: too few Sentinels"));
}

TEST_F(RedisRequirements, ACandidateNeedsAPriorityAndMustBeVisibleToTheSentinels) {
  data_node(1).info.priority = 0;
  EXPECT_THAT(stop({primary_}), testing::StartsWith("yes"));
  last_sentinel().replicas->back().silent = 5s;
  EXPECT_THAT(stop({primary_}), testing::StartsWith("no: the Sentinels would have no replica"));
  last_sentinel().replicas.reset();
  EXPECT_THAT(stop({primary_}), testing::MatchesRegex("unknown: .*sentinel.replicas"));
}

TEST_F(RedisRequirements, ThePromotionUsesUpOneOfTheRequiredReplicas) {
  data_node(1).info.good_replicas = 0;
  EXPECT_THAT(stop({primary_}), testing::MatchesRegex("unknown: .*set min_replicas_to_write on the target"));
  data_node(1).min_replicas = 1;
  EXPECT_THAT(stop({primary_}), testing::StartsWith("yes"));
  EXPECT_THAT(stop({primary_, "c:1"}), testing::StartsWith("no: writes would fail"));
}

TEST_F(RedisRequirements, APrimaryThatSavesNothingMustNotRestart) {
  data_node(0).info.has_aof = false;
  EXPECT_THAT(stop({primary_}), testing::StartsWith("unknown"));
  data_node(0).saves = false;
  EXPECT_THAT(stop({primary_}), testing::StartsWith("no: the primary saves nothing"));
  EXPECT_THAT(stop({"b:1"}), testing::StartsWith("yes"));
}

TEST_F(RedisRequirements, SentinelsWaitAfterAnAttemptUnlessThePrimaryChanges) {
  SentinelAttempts attempts;
  auto& seen = *last_sentinel().master;
  seen.failover_timeout = 60s;
  const auto poll = [&](Nanoseconds at, bool is_down) {
    seen.objectively_down = is_down;
    attempts.amend(servers_, SteadyTime() + at);
    return last_sentinel().postpones_failover;
  };
  poll(0s, true);
  poll(5s, false);
  EXPECT_TRUE(poll(124s, false));
  EXPECT_THAT(stop({primary_}), testing::StartsWith("unknown: a recent failover"));
  EXPECT_THAT(stop({"b:1"}), testing::StartsWith("yes"));
  EXPECT_FALSE(poll(125s, false));
  poll(130s, true);
  ++seen.port;
  EXPECT_FALSE(poll(135s, false));
}

TEST_F(RedisRequirements, ATimeoutSuggestsNoPermission) {
  data_node(0).info.has_aof = false;
  data_node(0).settings_pending = true;
  EXPECT_THAT(stop({primary_}), testing::EndsWith("cannot be read"));
}

}  // namespace
}  // namespace qw::probes
