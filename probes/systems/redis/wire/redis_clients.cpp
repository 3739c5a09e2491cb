#include "probes/systems/redis/wire/redis_clients.hpp"

#include <algorithm>
#include <array>

#include "daemon/core/base/text.hpp"

namespace qw::wire {
namespace {

constexpr auto kBlockingCommands =
    std::to_array<std::string_view>({"blmove", "blmpop", "blpop", "brpop", "brpoplpush", "bzmpop", "bzpopmax",
                                     "bzpopmin", "wait", "xread", "xreadgroup"});

/// `statistics` is "calls=2,usec=10".
void add_command_calls(std::string_view command, std::string_view statistics, RedisBlockedClients& into) {
  const auto first = statistics.substr(0, statistics.find(','));
  const auto calls = parse_uint64(first.substr(first.find('=') + 1)).value_or(0);
  if (command.contains('.')) into.module_calls += calls;
  if (std::ranges::find(kBlockingCommands, command) != kBlockingCommands.end()) into.blocking_calls += calls;
}

}  // namespace

RedisBlockedClients read_redis_blocked_clients(std::string_view info) {
  constexpr std::string_view kCommandPrefix = "cmdstat_";
  RedisBlockedClients out;
  std::optional<std::uint64_t> with_timeout;
  for (const auto line : split(info, '\n')) {
    const auto colon = line.find(':');
    if (colon == std::string_view::npos) continue;
    const auto name = line.substr(0, colon);
    const auto value = trim(line.substr(colon + 1));
    if (name == "blocked_clients") out.all = parse_uint64(value).value_or(0);
    if (name == "clients_in_timeout_table") with_timeout = parse_uint64(value);
    if (name == "total_blocking_keys") out.awaited_keys = parse_uint64(value);
    if (name == "paused_actions") out.is_paused = value != "none";
    if (name.starts_with(kCommandPrefix)) add_command_calls(name.substr(kCommandPrefix.size()), value, out);
  }
  out.without_timeout = out.all - std::min(out.all, with_timeout.value_or(out.all));
  return out;
}

}  // namespace qw::wire
