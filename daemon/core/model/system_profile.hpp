#pragma once
#include <span>
#include <string_view>

#include "daemon/core/model/problem_code.hpp"
#include "daemon/core/model/role_words.hpp"

namespace qw {

/// The targets through which the daemon observes its own machine, and its mesh.
inline constexpr std::string_view kHostSystem = "host", kMeshSystem = "nodes";

/// How one system shows a problem. For each empty field, the general metric or text applies.
struct ProblemProfile {
  ProblemCode code{};
  std::string_view metric = {};
  std::string_view text = {};
  std::string_view first_step = {};
};

/// One value of the `alarm` label of quorumwatch_alarm_active.
struct AlarmProfile {
  std::string_view name, effect, first_step;
  bool is_partial = false;  ///< only some streams or indices reject writes
};

/// Why a signal can be missing from a target, and how to get it. Unless a comment says otherwise, a general
/// text applies for an empty field.
struct UnmeasuredAdvice {
  std::string_view leader = {};  ///< for elections and split brain
  std::string_view replication_lag = {};
  std::string_view consumer_lag = {};  ///< empty if the system has no consumers
  std::string_view member_rtt = {};
  std::string_view election_timeout = {};  ///< empty unless the user can supply an unknown timeout
  bool has_leader = true;
  bool has_replicas = true;  ///< whose lag can be measured
};

/// The constant traits and advice of a system, from profile.hpp in the directory of its probe.
struct SystemProfile {
  RoleWords roles = {};
  std::span<const ProblemProfile> problems = {};
  std::span<const AlarmProfile> alarms = {};
  /// The values of Error::code() with which a starting, recovering or stopping server rejects every client.
  std::span<const std::string_view> not_ready_errors = {};

  // Metrics that add details to a text.
  std::string_view broker_up_metric = {};
  std::string_view partition_size_metric = {};
  std::string_view replication_stopped_metric = {};

  bool has_clients = true;             ///< clients use the addresses that the daemon probes
  bool serves_without_quorum = false;  ///< only a failover needs the quorum
  bool serves_without_leader = true;   ///< false if a member stops serving when it loses its leader
  bool queues_are_shards = false;      ///< an unavailable queue is reported as an unavailable shard
  bool counts_all_lost_messages = false;
  bool is_cluster = true;  ///< false if the members do not work together, as with hosts or certificates

  UnmeasuredAdvice unmeasured = {};

  /// All fields are empty if the system has no entry for the code.
  ProblemProfile problem(ProblemCode code) const {
    for (const auto& entry : problems) {
      if (entry.code == code) return entry;
    }
    return {.code = code};
  }
};

/// The defaults if the system has no profile. cmake/system_profiles.cmake generates this function.
const SystemProfile& system_profile(std::string_view system);

}  // namespace qw
