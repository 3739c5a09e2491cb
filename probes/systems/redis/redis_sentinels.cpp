#include "probes/systems/redis/redis_sentinels.hpp"

#include <algorithm>
#include <set>

namespace qw::probes {
namespace {

// Sentinels send a hello message every 2 s. One that has received none for this long is alone.
constexpr std::uint64_t kHelloSeconds = 10;

RedisSentinelState* as_sentinel(RedisResponse& response) {
  return std::get_if<RedisSentinelState>(&response);
}

bool watches_member(const RedisSentinelState& state, const RedisNames& names) {
  return names.is_member(names.leader_at(state.master->ip, state.master->port, state.master->run_id));
}

/// A Sentinel that monitors only another cluster's master has no vote here. This cluster's master is the one
/// that other Sentinels locate among the members.
void forget_foreign_masters(std::span<RedisResponse> responses, const RedisNames& names) {
  std::set<std::string> ours;
  for (RedisResponse& response : responses) {
    const auto* sentinel = as_sentinel(response);
    if (sentinel && sentinel->master && watches_member(*sentinel, names)) ours.insert(sentinel->master->name);
  }
  for (RedisResponse& response : responses) {
    auto* const sentinel = as_sentinel(response);
    if (!sentinel || !sentinel->master || ours.empty()) continue;
    if (!ours.contains(sentinel->master->name) && !watches_member(*sentinel, names)) sentinel->master.reset();
  }
}

/// Corrects each Sentinel's CKQUORUM result for Sentinels that would not vote.
void count_votes(std::span<RedisResponse> responses, const RedisNames& names) {
  std::set<std::string> willing, idle;
  for (RedisResponse& response : responses) {
    if (const auto* sentinel = as_sentinel(response))
      (sentinel->master ? willing : idle).insert(names.server_of(sentinel->member));
  }
  for (RedisResponse& response : responses) {
    auto* const sentinel = as_sentinel(response);
    if (!sentinel) continue;
    if (!sentinel->master) sentinel->quorum = wire::SentinelQuorum{};
    if (idle.empty() || !sentinel->master || !sentinel->quorum || !sentinel->quorum->heard) continue;
    // The Sentinels that respond to the probe are assumed to be among the usable ones.
    const std::uint64_t usable = *sentinel->quorum->heard;
    const std::uint64_t responding = willing.size() + idle.size();
    const std::uint64_t votes =
        std::min<std::uint64_t>(willing.size(), usable) + (usable > responding ? usable - responding : 0);
    const std::uint64_t majority = (sentinel->master->other_sentinels.value_or(0) + 1) / 2 + 1;
    if (votes < std::max(majority, sentinel->master->quorum.value_or(0))) sentinel->quorum->reachable = false;
  }
}

/// A Sentinel counts only those whose hello messages it has received, and a new one has received none. All
/// Sentinels that monitor the master are voters.
void count_voters(std::span<RedisResponse> responses, const RedisNames& names) {
  std::set<std::string> watching;
  for (RedisResponse& response : responses) {
    const auto* sentinel = as_sentinel(response);
    if (sentinel && sentinel->master) watching.insert(names.server_of(sentinel->member));
  }
  for (RedisResponse& response : responses) {
    auto* const sentinel = as_sentinel(response);
    if (!sentinel || !sentinel->master || !sentinel->master->other_sentinels) continue;
    auto& others = *sentinel->master->other_sentinels;
    others = std::max<std::uint64_t>(others, watching.size() - 1);
  }
}

}  // namespace

RedisSentinels::RedisSentinels(const std::vector<std::string>& members, const ProbeMemory& memory)
    : sentinels_(memory.keep_each<Sentinel>(members)), epochs_(memory.keep<Epochs>()) {}

void RedisSentinels::amend(std::span<RedisResponse> responses, const RedisNames& names) {
  forget_foreign_masters(responses, names);
  count_votes(responses, names);
  for (RedisResponse& response : responses) {
    if (const auto* sentinel = as_sentinel(response)) learn(*sentinel);
  }
  for (RedisResponse& response : responses) {
    auto* const sentinel = as_sentinel(response);
    if (sentinel && sentinel->master && !knows_epoch(*sentinel)) sentinel->master->config_epoch.reset();
  }
  count_voters(responses, names);
}

void RedisSentinels::learn(const RedisSentinelState& state) {
  epochs_->shared |= state.info.masters.size() > 1;
  Sentinel& known = *sentinels_.at(state.member);
  known.master = state.master ? state.master->name : "";
  known.epoch = state.master ? state.master->config_epoch : std::nullopt;
  if (state.master && state.master->down_after) known.down_after = state.master->down_after;
}

/// Epoch 0 is valid only before the first failover. A hello message announces both its sender and the epoch.
bool RedisSentinels::knows_epoch(const RedisSentinelState& state) const {
  if (state.master->config_epoch != 0U) return true;
  const bool new_here = state.uptime_seconds.value_or(kHelloSeconds) < kHelloSeconds;
  if (new_here && state.master->other_sentinels == 0U) return false;
  return std::ranges::none_of(sentinels_, [&](const auto& other) {
    return other.second->master == state.master->name && other.second->epoch.value_or(0) > 0;
  });
}

std::optional<Nanoseconds> RedisSentinels::down_after() const {
  std::optional<Nanoseconds> shortest;
  for (const auto& [member, sentinel] : sentinels_) {
    if (const auto& own = sentinel->down_after) shortest = std::min(shortest.value_or(*own), *own);
  }
  return shortest;
}

}  // namespace qw::probes
