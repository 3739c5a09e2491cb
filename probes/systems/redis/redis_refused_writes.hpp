#pragma once
#include <functional>
#include <map>
#include <span>
#include <string>

#include "daemon/core/model/metric_names.hpp"
#include "probes/common/service/periodic_evidence.hpp"
#include "probes/systems/redis/redis_answers.hpp"

namespace qw::probes {

inline constexpr MetricFamily kRefusedWrites{metric::kRefusedWritesTotal, MetricType::counter,
                                             "Number of commands that a replica has answered with READONLY "
                                             "since it started. Absent while it is 0, and "
                                             "before Redis 6.2.",
                                             "member"};

/// Notices clients that keep writing to a replica, as they do with a primary's old address after a failover.
class RedisRefusedWrites {
 public:
  using ConnectionOf = std::function<RedisConnection&(const std::string& member)>;

  explicit RedisRefusedWrites(const Clock& clock) : schedule_(clock) {}

  /// The reading of a replica has a detail while its count keeps rising.
  Task<void> add_facts(std::span<const RedisResponse> responses, const ConnectionOf* connection_of,
                       Facts& into, SteadyTime deadline);

 private:
  struct Replica {
    std::optional<std::uint64_t> count;
    unsigned rises = 0;  ///< in consecutive polls
  };
  Task<CheckResult> query(const ConnectionOf* connection_of, std::string member, SteadyTime deadline);

  PeriodicEvidence schedule_;
  std::map<std::string, Replica> replicas_;  ///< those that responded in the latest round
};

}  // namespace qw::probes
