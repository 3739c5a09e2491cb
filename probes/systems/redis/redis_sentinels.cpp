#include "probes/systems/redis/redis_sentinels.hpp"

#include <algorithm>
#include <set>

namespace qw::probes {
namespace {

// Greetings come every 2 s. Who has heard of no other Sentinel for this long is alone.
constexpr std::uint64_t kGreetedSeconds = 10;

RedisSentinelSaid* as_sentinel(RedisSaid& said) {
  return std::get_if<RedisSentinelSaid>(&said);
}

bool watches_member(const RedisSentinelSaid& said, const RedisNames& names) {
  return names.is_member(names.leader_at(said.master->ip, said.master->port, said.master->run_id));
}

/// One that watches nothing but another cluster's master votes for nobody here. This cluster's master is the
/// one that others find among the members.
void forget_strangers(std::span<RedisSaid> said, const RedisNames& names) {
  std::set<std::string> ours;
  for (RedisSaid& one : said) {
    const auto* sentinel = as_sentinel(one);
    if (sentinel && sentinel->master && watches_member(*sentinel, names)) ours.insert(sentinel->master->name);
  }
  for (RedisSaid& one : said) {
    auto* const sentinel = as_sentinel(one);
    if (!sentinel || !sentinel->master || ours.empty()) continue;
    if (!ours.contains(sentinel->master->name) && !watches_member(*sentinel, names)) sentinel->master.reset();
  }
}

/// Takes from each Sentinel's count those that would not vote.
void count_votes(std::span<RedisSaid> said, const RedisNames& names) {
  std::set<std::string> willing, idle;
  for (RedisSaid& one : said) {
    if (const auto* sentinel = as_sentinel(one))
      (sentinel->master ? willing : idle).insert(names.server_of(sentinel->member));
  }
  for (RedisSaid& one : said) {
    auto* const sentinel = as_sentinel(one);
    if (!sentinel) continue;
    if (!sentinel->master) sentinel->quorum = wire::SentinelQuorum{};
    if (idle.empty() || !sentinel->master || !sentinel->quorum || !sentinel->quorum->heard) continue;
    // Those that answer us are taken to be among those that it hears from.
    const std::uint64_t heard = *sentinel->quorum->heard;
    const std::uint64_t answering = willing.size() + idle.size();
    const std::uint64_t votes =
        std::min<std::uint64_t>(willing.size(), heard) + (heard > answering ? heard - answering : 0);
    const std::uint64_t majority = (sentinel->master->other_sentinels.value_or(0) + 1) / 2 + 1;
    if (votes < std::max(majority, sentinel->master->quorum.value_or(0))) sentinel->quorum->reachable = false;
  }
}

/// A Sentinel counts those whose greetings it has heard, and a new one has heard none. All that watch the
/// master are its voters.
void count_voters(std::span<RedisSaid> said, const RedisNames& names) {
  std::set<std::string> watching;
  for (RedisSaid& one : said) {
    const auto* sentinel = as_sentinel(one);
    if (sentinel && sentinel->master) watching.insert(names.server_of(sentinel->member));
  }
  for (RedisSaid& one : said) {
    auto* const sentinel = as_sentinel(one);
    if (!sentinel || !sentinel->master || !sentinel->master->other_sentinels) continue;
    auto& others = *sentinel->master->other_sentinels;
    others = std::max<std::uint64_t>(others, watching.size() - 1);
  }
}

}  // namespace

void RedisSentinels::amend(std::span<RedisSaid> said, const RedisNames& names) {
  forget_strangers(said, names);
  count_votes(said, names);
  for (RedisSaid& one : said) {
    if (const auto* sentinel = as_sentinel(one)) learn(*sentinel);
  }
  for (RedisSaid& one : said) {
    auto* const sentinel = as_sentinel(one);
    if (sentinel && sentinel->master && !knows_epoch(*sentinel)) sentinel->master->config_epoch.reset();
  }
  count_voters(said, names);
}

void RedisSentinels::learn(const RedisSentinelSaid& said) {
  share_epochs_ |= said.info.masters.size() > 1;
  Sentinel& known = sentinels_[said.member];
  known.master = said.master ? said.master->name : "";
  known.epoch = said.master ? said.master->config_epoch : std::nullopt;
  if (said.master && said.master->down_after) known.down_after = said.master->down_after;
}

/// 0 is an epoch only where nobody has failed over yet. The others' greetings tell of themselves and of the
/// epoch at once.
bool RedisSentinels::knows_epoch(const RedisSentinelSaid& said) const {
  if (said.master->config_epoch != 0U) return true;
  const bool new_here = said.uptime_seconds.value_or(kGreetedSeconds) < kGreetedSeconds;
  if (new_here && said.master->other_sentinels == 0U) return false;
  return std::ranges::none_of(sentinels_, [&](const auto& other) {
    return other.second.master == said.master->name && other.second.epoch.value_or(0) > 0;
  });
}

std::optional<Nanoseconds> RedisSentinels::down_after() const {
  std::optional<Nanoseconds> shortest;
  for (const auto& [member, sentinel] : sentinels_) {
    if (sentinel.down_after)
      shortest = std::min(shortest.value_or(*sentinel.down_after), *sentinel.down_after);
  }
  return shortest;
}

void RedisSentinels::inherit(const RedisSentinels& before,
                             const std::function<bool(const std::string&)>& stays) {
  share_epochs_ = before.share_epochs_;
  for (const auto& [member, sentinel] : before.sentinels_) {
    if (stays(member)) sentinels_.emplace(member, sentinel);
  }
}

}  // namespace qw::probes
