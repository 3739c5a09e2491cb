#include "probes/systems/redis/redis_group.hpp"

#include <algorithm>

#include "probes/systems/redis/redis_facts.hpp"
#include "probes/systems/redis/redis_following.hpp"
#include "probes/systems/redis/redis_warnings.hpp"

namespace qw::probes {
namespace {

// Sentinel's own default of down-after-milliseconds, until one has told its setting.
constexpr Nanoseconds kDefaultDownAfter = std::chrono::seconds(30);
// After a fail-over the old master stays in office until a Sentinel has read its INFO (every 10 s) and told
// it to follow: 11.1 and 11.3 s measured. One of a Redis Cluster stops taking writes after
// cluster-node-timeout, 15 s by default.
constexpr Nanoseconds kDemotion = std::chrono::seconds(15);

}  // namespace

RedisGroup::RedisGroup(Options options)
    : options_(std::move(options)), names_(options_.members, options_.finds_members) {}

Facts RedisGroup::read(std::vector<RedisSaid> said, bool by_shard) {
  learn(said);
  Facts facts;
  facts.traits = traits();
  const bool unknown_shards = !by_shard && shards_.several();
  add_facts(said, names_, unknown_shards, facts);
  names_.servers().join(facts);
  add_warnings(said, names_, options_.sentinel_master, unknown_shards, facts);
  return facts;
}

std::optional<std::string> RedisGroup::find_renamed(const RedisSentinelSaid& said) const {
  for (const auto& master : said.info.masters) {
    if (names_.is_member(names_.leader_at(master.host, master.port))) return master.name;
  }
  return std::nullopt;
}

void RedisGroup::inherit(RedisGroup& before) {
  const auto stays = [this](const std::string& member) { return names_.is_member(member); };
  names_.inherit(before.names_);
  history_ = std::move(before.history_);
  shards_.inherit(before.shards_, stays);
  sentinels_.inherit(before.sentinels_, stays);
}

void RedisGroup::learn(std::vector<RedisSaid>& said) {
  for (const RedisSaid& one : said) {
    if (const auto* node = std::get_if<RedisNodeSaid>(&one))
      names_.learn(node->member, {}, node->info.run_id);
    else if (const auto* sentinel = std::get_if<RedisSentinelSaid>(&one))
      names_.learn(sentinel->member, {}, sentinel->run_id);
  }
  RedisFollowing(said, names_).teach(names_);
  history_.amend(said);
  shards_.learn(said);
  sentinels_.amend(said, names_);
}

Traits RedisGroup::traits() const {
  Traits traits;
  traits.fencing = Fencing::unfenced;
  traits.election_timeout = sentinels_.down_after();
  traits.failure_detection = traits.election_timeout.value_or(kDefaultDownAfter);
  traits.failover_time = traits.election_timeout;
  // Where nobody fails over, two leaders are two leaders at once.
  traits.settling = options_.has_sentinels || shards_.any() ? kDemotion : Nanoseconds{};
  traits.shared_epochs = sentinels_.share_epochs();
  traits.clock_profile = options_.clock_profile;
  return traits;
}

}  // namespace qw::probes
