#pragma once
#include "probes/common/members/failover_requirements.hpp"
#include "probes/systems/redis/redis_answers.hpp"

namespace qw::probes {

/// Reads from one server what only the requirements need. The permissions are optional.
class RedisSettings {
 public:
  Task<void> query(RedisConnection& connection, const Question& question, RedisNodeState& into,
                   SteadyTime deadline);
  Task<void> query(RedisConnection& connection, const Question& question, RedisSentinelState& into,
                   SteadyTime deadline);

  /// Finds out whether a Sentinel's commands exist on a replica. Only `ok-to-stop` causes a request.
  Task<void> check_commands(RedisConnection& connection, const Question& question, RedisNodeState& into,
                            SteadyTime deadline);

 private:
  Task<void> refresh(RedisConnection& connection, const RedisPipeline& pipeline, SteadyTime now,
                     SteadyTime deadline);

  SettingsSchedule schedule_;
  std::vector<RedisAnswer> replies_;           ///< empty if the last request failed
  std::optional<std::string> checked_run_id_;  ///< commands change only with a restart
  std::string disabled_command_;
};

}  // namespace qw::probes
