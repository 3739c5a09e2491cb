#include "probes/systems/redis/redis_warnings.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/unlisted_voters.hpp"
#include "daemon/core/model/warnings.hpp"

namespace qw::probes {
namespace {

/// The master as any Sentinel reports it. Null if none monitors it.
const wire::SentinelMaster* find_master(std::span<const RedisResponse> responses) {
  for (const RedisResponse& response : responses) {
    const auto* sentinel = std::get_if<RedisSentinelState>(&response);
    if (sentinel && sentinel->master) return &*sentinel->master;
  }
  return nullptr;
}

std::string describe_missing_master(const wire::SentinelMaster* by_others) {
  const std::string arguments = by_others ? fmt::format("{} {} {} {}", by_others->name, by_others->ip,
                                                        by_others->port, by_others->quorum.value_or(2))
                                          : "NAME ADDRESS PORT QUORUM";
  return "this Sentinel does not monitor the master and cannot vote in a failover: run SENTINEL MONITOR " +
         sanitize(arguments);
}

/// Why no Sentinel would promote the replica in place of the failed master. Empty if one of them may, or if
/// none considers the master down.
std::string_view find_promotion_obstacle(const RedisNodeState& replica,
                                         std::span<const RedisResponse> responses) {
  // From sentinelSelectSlave() in sentinel.c.
  constexpr int kLongestDisconnection = 10;
  bool is_master_down = false, is_stale = true;
  for (const RedisResponse& response : responses) {
    const auto* sentinel = std::get_if<RedisSentinelState>(&response);
    if (sentinel == nullptr || !sentinel->master) continue;
    const auto& master = *sentinel->master;
    is_master_down = is_master_down || master.subjectively_down;
    is_stale = is_stale && master.silent && master.down_after &&
               static_cast<double>(replica.info.link_down_seconds.value_or(0)) >
                   seconds(*master.silent) + (kLongestDisconnection * seconds(*master.down_after));
  }
  if (!is_master_down) return {};
  if (replica.info.priority == 0U) return "its replica-priority is 0";
  return is_stale ? "it had been disconnected for over 10 times down-after-milliseconds when Sentinel "
                    "noticed the failure"
                  : "";
}

}  // namespace

void add_warnings(std::span<const RedisResponse> responses, const RedisNames& names,
                  std::string_view sentinel_master, bool several_shards, Facts& into) {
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
  const auto* master = find_master(responses);
  for (const RedisResponse& response : responses) {
    if (const auto* node = std::get_if<RedisNodeState>(&response); node != nullptr && node->follows()) {
      if (const auto obstacle = find_promotion_obstacle(*node, responses); !obstacle.empty())
        add(node->member, fmt::format("Sentinel will not promote this replica, because {}", obstacle));
    }
    const auto* sentinel = std::get_if<RedisSentinelState>(&response);
    if (!sentinel) continue;
    if (!sentinel->master) {
      add(sentinel->member, describe_missing_master(master));
    } else if (!sentinel_master.empty() && sentinel->master->name != sentinel_master) {
      add(sentinel->member,
          fmt::format("this Sentinel monitors the master as '{}': set 'sentinel_master' to that name",
                      sanitize(sentinel->master->name, 40)));
    }
  }
}

void warn_of_unlisted_sentinels(std::span<const RedisResponse> responses, std::size_t listed, Facts& into) {
  unsigned running = 0;
  for (const RedisResponse& response : responses) {
    const auto* sentinel = std::get_if<RedisSentinelState>(&response);
    if (sentinel && sentinel->quorum) running = std::max(running, sentinel->quorum->heard.value_or(0));
  }
  report_unlisted_count(running, listed, into.warnings, "sentinels");
  // CKQUORUM also counts Sentinels that no longer monitor the master, so it cannot prove a quorum.
  if (running <= listed || 2 * listed > running) return;
  into.warnings.push_back(
      gap(GapPart::membership, GapReason::missing,
          fmt::format("the target lists only {} of {} Sentinels, too few to confirm that a majority would "
                      "vote: add those that SENTINEL SENTINELS shows to 'sentinels'",
                      listed, running)));
}

}  // namespace qw::probes
