#include "probes/systems/redis/wire/redis_storage.hpp"

#include <algorithm>

#include "daemon/core/base/text.hpp"

namespace qw::wire {
namespace {

/// The first number in "keys=5,expires=0".
std::uint64_t first_redis_count(std::string_view value) {
  value = value.substr(0, value.find(','));
  return parse_uint64(value.substr(value.find('=') + 1)).value_or(0);
}

}  // namespace

RedisStorage read_redis_storage(std::string_view info) {
  RedisStorage out;
  std::uint64_t used = 0, not_counted = 0, limit = 0;
  for (const auto line : split(info, '\n')) {
    const auto colon = line.find(':');
    if (colon == std::string_view::npos) continue;
    const auto name = line.substr(0, colon);
    const auto value = trim(line.substr(colon + 1));
    if (name == "connected_clients" || name == "cluster_connections") out.clients += first_redis_count(value);
    if (name == "maxclients") out.max_clients = first_redis_count(value);
    if (name == "used_memory") used = first_redis_count(value);
    if (name == "mem_not_counted_for_evict") not_counted = first_redis_count(value);
    if (name == "maxmemory") limit = first_redis_count(value);
    if (name == "maxmemory_policy") out.evicts = value != "noeviction";
    if (name == "maxmemory_policy") out.is_cache = out.evicts && !value.starts_with("volatile-");
    if (name == "errorstat_OOM") out.memory_errors = first_redis_count(value);
    if (name == "errorstat_NOREPLICAS") out.replica_errors = first_redis_count(value);
    if (name == "errorstat_READONLY") out.read_only_errors = first_redis_count(value);
    if (name == "aof_last_write_status") out.aof_fails = value == "err";
    if (name == "sync_full") out.full_syncs = parse_uint64(value);
    if (name == "aof_enabled") out.has_aof = value == "1";
    if (name == "rdb_saves") out.has_saved = value != "0";
    if (name == "rdb_last_load_keys_loaded") out.loaded_keys = parse_uint64(value);
    if (!name.starts_with("db") || !value.starts_with("keys=")) continue;
    out.keys += first_redis_count(value);
    out.expiring_keys += first_redis_count(value.substr(value.find(',') + 1));
  }
  out.exceeds_maxmemory = limit > 0 && used - std::min(used, not_counted) > limit;
  return out;
}

}  // namespace qw::wire
