#include "probes/systems/redis/redis_attempts.hpp"

#include <fmt/format.h>

#include <utility>

namespace qw::probes {

void SentinelAttempts::amend(std::span<RedisResponse> responses, SteadyTime now) {
  for (auto& response : responses) {
    auto* const sentinel = std::get_if<RedisSentinelState>(&response);
    if (sentinel == nullptr || !sentinel->master) continue;
    const auto& master = *sentinel->master;
    const bool is_attempting = master.objectively_down || master.failing_over;
    if (!is_attempting && waits_.empty()) continue;
    auto& wait = waits_[fmt::format("{} {} {} {}", sentinel->run_id, master.ip, master.port,
                                    master.config_epoch.value_or(0))];
    // The last attempt may have begun just before this poll.
    if (std::exchange(wait.is_attempting, is_attempting) || is_attempting)
      wait.until = now + 2 * master.failover_timeout.value_or(std::chrono::minutes(3));
    sentinel->postpones_failover = now < wait.until;
  }
  std::erase_if(waits_, [now](const auto& entry) { return now >= entry.second.until; });
}

}  // namespace qw::probes
