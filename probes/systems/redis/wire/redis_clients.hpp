#pragma once
#include <cstdint>
#include <optional>
#include <string_view>

namespace qw::wire {

/// From the INFO sections clients and commandstats.
struct RedisBlockedClients {
  std::uint64_t all = 0;
  /// Includes the clients whose write is held by a pause, and those in a command such as `BLPOP key 0`.
  std::uint64_t without_timeout = 0;
  std::optional<std::uint64_t> awaited_keys;  ///< since 7.2
  std::optional<bool> is_paused;              ///< only Valkey reports it, since 8.1
  /// Calls of the commands that can block a client. Before 7.2, a call counts as soon as it blocks.
  std::uint64_t blocking_calls = 0;
  std::uint64_t module_calls = 0;  ///< a module blocks its client while another thread does the work
};
RedisBlockedClients read_redis_blocked_clients(std::string_view info);

}  // namespace qw::wire
