#pragma once
#include "probes/common/event_check.hpp"
#include "probes/systems/redis/redis_connection.hpp"

namespace qw::probes {

/// Reads one stream of `events` by XRANGE, which changes nothing for its groups.
class RedisEvents {
 public:
  RedisEvents(const ProbeContext& context, const EventOptions& options);

  const std::string& key() const { return check_.options().topic; }
  /// `master` null: no single one answers for the key.
  Task<void> read(RedisConnection* master, Facts& into, SteadyTime deadline);

 private:
  Task<Result<bool>> read_on(RedisConnection& master, SteadyTime deadline);

  const Clock& clock_;
  EventCheck check_;
};

}  // namespace qw::probes
