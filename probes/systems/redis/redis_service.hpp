#pragma once
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>

#include "probes/common/service/periodic_evidence.hpp"
#include "probes/systems/redis/redis_answers.hpp"
#include "probes/systems/redis/redis_paused_writes.hpp"
#include "probes/systems/redis/redis_refused_writes.hpp"
#include "probes/systems/redis/wire/redis_storage.hpp"

namespace qw::probes {

/// Finds the facts of the service signal for a target's servers.
class RedisService {
 public:
  using ConnectionOf = std::function<RedisConnection&(const std::string& member)>;

  explicit RedisService(const Clock& clock) : clock_(&clock), storage_(clock), refused_writes_(clock) {}

  /// `into` has the other facts of the poll.
  Task<void> add_facts(std::span<const RedisResponse> responses, ConnectionOf connection_of, Facts& into,
                       SteadyTime deadline);

 private:
  struct Master {
    std::string run_id;
    std::optional<std::uint64_t> memory_errors = {}, replica_errors = {};
    bool has_held_data = false;  ///< during this run
    /// The full synchronizations when a replica was first seen without its link, and at the last reading.
    std::optional<std::uint64_t> first_full_syncs = {}, last_full_syncs = {};
    RedisPausedWrites pauses = {};
    bool counts_refusals = false;  ///< only the errors of clients show the last refusal
  };
  struct Poll {
    std::map<std::string, const RedisNodeState*> masters;
    ConnectionOf connection_of;
    Facts* facts;
  };
  Task<CheckResult> query_storage(const Poll* poll, std::string member, SteadyTime deadline);
  Task<void> count_clients(const Poll* poll, const RedisNodeState* node, SteadyTime deadline);
  static void add_resync_hints(const std::string& member, Master& master, Facts& into);
  static void add_history(const RedisNodeState& node, const wire::RedisStorage& storage, bool has_restarted,
                          Master& master, Facts& into);

  const Clock* clock_;
  PeriodicEvidence storage_;
  RedisRefusedWrites refused_writes_;
  std::map<std::string, Master> masters_;  ///< by member
};

}  // namespace qw::probes
