#include "probes/systems/redis/redis_group.hpp"

#include <algorithm>

#include "probes/systems/redis/redis_facts.hpp"
#include "probes/systems/redis/redis_following.hpp"
#include "probes/systems/redis/redis_warnings.hpp"

namespace qw::probes {
namespace {

// The default of down-after-milliseconds, used until a Sentinel reports its setting.
constexpr Nanoseconds kDefaultDownAfter = std::chrono::seconds(30);
// After a failover, the old master keeps its role until a Sentinel has read its INFO (every 10 s) and demoted
// it, which was measured at 11.3 s. In a Redis Cluster, it stops accepting writes after cluster-node-timeout,
// 15 s by default.
constexpr Nanoseconds kDemotion = std::chrono::seconds(15);

/// Sentinel replaces a master that cannot save, but is slow to demote it. It accepts no writes meanwhile.
void withdraw_claims_of_replaced_masters(const std::vector<RedisResponse>& responses, Facts& facts) {
  for (const auto& response : responses) {
    const auto* node = std::get_if<RedisNodeState>(&response);
    if (node == nullptr || !node->leads() || node->disk_error.empty() || node->info.clustered) continue;
    if (std::ranges::count(facts.claims, Claim::leader, &LeadershipClaim::claim) < 2) return;
    auto& claim = *std::ranges::find(facts.claims, node->member, &LeadershipClaim::member);
    claim.claim = Claim::not_leader;
    claim.tenure = {};
    claim.names_leader = false;
  }
}

}  // namespace

RedisGroup::RedisGroup(Options options, const ProbeMemory& memory)
    : options_(std::move(options)),
      names_(options_.members, options_.finds_members, memory),
      history_(memory.keep<RedisHistory>()),
      shards_(options_.members, memory),
      sentinels_(options_.members, memory) {}

Facts RedisGroup::read(std::vector<RedisResponse> responses, bool by_shard) {
  learn(responses);
  Facts facts;
  facts.traits = traits();
  const bool unknown_shards = !by_shard && shards_.several();
  add_facts(responses, names_, unknown_shards, facts);
  withdraw_claims_of_replaced_masters(responses, facts);
  names_.servers().join(facts);
  add_warnings(responses, names_, options_.sentinel_master, unknown_shards, facts);
  return facts;
}

std::optional<std::string> RedisGroup::find_renamed(const RedisSentinelState& sentinel) const {
  for (const auto& master : sentinel.info.masters) {
    if (names_.is_member(names_.leader_at(master.host, master.port))) return master.name;
  }
  return std::nullopt;
}

void RedisGroup::learn(std::vector<RedisResponse>& responses) {
  for (const RedisResponse& response : responses) {
    if (const auto* node = std::get_if<RedisNodeState>(&response))
      names_.learn(node->member, {}, node->info.run_id);
    else if (const auto* sentinel = std::get_if<RedisSentinelState>(&response))
      names_.learn(sentinel->member, {}, sentinel->run_id);
  }
  RedisFollowing(responses, names_).record_aliases(names_);
  history_->amend(responses);
  shards_.learn(responses);
  sentinels_.amend(responses, names_);
}

Traits RedisGroup::traits() const {
  Traits traits;
  traits.fencing = Fencing::unfenced;
  traits.election_timeout = sentinels_.down_after();
  traits.failure_detection = traits.election_timeout.value_or(kDefaultDownAfter);
  traits.failover_time = traits.election_timeout;
  // Without automatic failover, two leaders are never a normal transition.
  traits.settling = options_.has_sentinels || shards_.any() ? kDemotion : Nanoseconds{};
  traits.shared_epochs = sentinels_.share_epochs();
  traits.clock_profile = options_.clock_profile;
  return traits;
}

}  // namespace qw::probes
