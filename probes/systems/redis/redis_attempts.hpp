#pragma once
#include <map>
#include <span>
#include <string>

#include "probes/systems/redis/redis_answers.hpp"

namespace qw::probes {

/// After a failover attempt, a Sentinel waits for twice its failover-timeout unless the primary changes. It
/// does not report this wait, so the probe remembers when it last saw a reason for an attempt.
class SentinelAttempts {
 public:
  /// Sets RedisSentinelState::postpones_failover.
  void amend(std::span<RedisResponse> responses, SteadyTime now);

 private:
  struct Wait {
    SteadyTime until;
    bool is_attempting = false;
  };
  std::map<std::string, Wait> waits_;  ///< by the Sentinel's process and the primary's tenure
};

}  // namespace qw::probes
