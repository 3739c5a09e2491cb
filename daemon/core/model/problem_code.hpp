#pragma once
#include <cstddef>
#include <cstdint>

namespace qw {

/// The kinds of problem, in the order of their table in daemon/alerting/health/codes.cpp. The names are label
/// values and are stored, so they never change.
enum class ProblemCode : std::uint8_t {
  alarm_active,
  target_down,
  quorum_lost,
  no_majority,
  no_leader,
  commits_hang,
  writes_failing,
  reads_failing,
  locks_unavailable,
  shard_alarm_active,
  slots_unserved,
  partitions_leaderless,
  shards_leaderless,
  under_min_isr,
  ranges_unavailable,
  queue_unavailable,
  backend_down,
  clone_stopped,
  name_missing,
  lock_not_held,
  target_unobserved,
  failover_quorum_lost,
  sentinels_unreachable,
  sentinels_in_tilt,
  split_brain,
  identity_split,
  group_split,
  metadata_split,
  isolated_leader,
  diverged_writes,
  cluster_reset,
  member_diverged,
  member_unanswered,
  member_writes_failing,
  member_reads_failing,
  member_not_serving,
  member_without_quorum,
  quorum_at_risk,
  link_down,
  monitoring_incomplete,
  backlog,
  missing_members,
  monitor_isolated,
  probing_blocked,
  probing_at_risk,
  host_unreachable,
  host_partitioned,
  link_failing,
  link_degraded,
  leader_disk_fault,
  disk_fault,
  clock_skewed,
};
inline constexpr std::size_t kProblemCodes = static_cast<std::size_t>(ProblemCode::clock_skewed) + 1;

}  // namespace qw
