#pragma once
#include <cstdint>
#include <optional>
#include <string_view>

namespace qw::wire {

/// From the INFO sections clients, memory, persistence, errorstats, stats and keyspace.
struct RedisStorage {
  bool evicts = false;
  bool is_cache = false;  ///< it may evict any key
  bool exceeds_maxmemory = false;
  std::uint64_t memory_errors = 0;     ///< OOM replies since the start; not reported before 6.2
  std::uint64_t replica_errors = 0;    ///< the same for NOREPLICAS
  std::uint64_t read_only_errors = 0;  ///< the same for READONLY
  bool aof_fails = false;
  bool has_aof = false;
  bool has_saved = false;                    ///< an RDB file since the start; not reported before 7
  std::optional<std::uint64_t> loaded_keys;  ///< from an RDB file or a master; since 7
  std::optional<std::uint64_t> full_syncs;   ///< that replicas have begun since the start
  std::uint64_t keys = 0;
  std::uint64_t expiring_keys = 0;
  std::uint64_t clients = 0;      ///< without replicas
  std::uint64_t max_clients = 0;  ///< 0 before 6.2
};
RedisStorage read_redis_storage(std::string_view info);

}  // namespace qw::wire
