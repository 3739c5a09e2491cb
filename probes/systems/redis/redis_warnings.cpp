#include "probes/systems/redis/redis_warnings.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/base/text.hpp"
#include "daemon/model/warnings.hpp"

namespace qw::probes {
namespace {

/// How any Sentinel watches the master; null: none does.
const wire::SentinelMaster* find_master(std::span<const RedisSaid> said) {
  for (const RedisSaid& one : said) {
    const auto* sentinel = std::get_if<RedisSentinelSaid>(&one);
    if (sentinel && sentinel->master) return &*sentinel->master;
  }
  return nullptr;
}

std::string no_watch(const wire::SentinelMaster* by_others) {
  const std::string cure = by_others ? fmt::format("{} {} {} {}", by_others->name, by_others->ip,
                                                   by_others->port, by_others->quorum.value_or(2))
                                     : "NAME ADDRESS PORT QUORUM";
  return "this Sentinel does not monitor the master and cannot vote in a failover: run SENTINEL MONITOR " +
         sanitize(cure);
}

}  // namespace

void add_warnings(std::span<const RedisSaid> said, const RedisNames& names, std::string_view sentinel_master,
                  bool several_shards, Facts& into) {
  const auto add = [&](std::string_view member, std::string text) {
    auto warning = hint(std::move(text), names.server_of(member));
    const bool known = std::ranges::find(into.warnings, warning) != into.warnings.end();
    if (!known) into.warnings.push_back(std::move(warning));
  };
  if (several_shards) {
    into.warnings.push_back(gap(GapPart::leadership, GapReason::permission,
                                "no leader is reported because several masters share no replication history, "
                                "like the shards of a Redis Cluster: grant +cluster|info +cluster|nodes, or "
                                "configure one target per shard (a master and its replicas)"));
  }
  const auto* master = find_master(said);
  for (const RedisSaid& one : said) {
    const auto* sentinel = std::get_if<RedisSentinelSaid>(&one);
    if (!sentinel) continue;
    if (!sentinel->master) {
      add(sentinel->member, no_watch(master));
    } else if (!sentinel_master.empty() && sentinel->master->name != sentinel_master) {
      add(sentinel->member,
          fmt::format("this Sentinel monitors the master as '{}': set 'sentinel_master' to that name",
                      sanitize(sentinel->master->name, 40)));
    }
  }
}

}  // namespace qw::probes
