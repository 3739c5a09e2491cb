#include <algorithm>
#include <array>
#include <utility>

#include "daemon/alerting/health/judgement.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {

std::span<const Code> codes() {
  using enum Impact;
  using enum Group;
  using enum journal::Severity;
#define QW_CODE(code) .id = ProblemCode::code, .name = #code
  // clang-format off
  static constexpr Code kCodes[] = {
    // The cluster or a scope does not serve. A known failover time changes these waits.
    {QW_CODE(alarm_active), .alert = "QuorumwatchAlarmActive", .impact = outage, .severity = critical,
     .group = service, .wait = 0, .calm = 20, .judge = judge_by_sample, .what = "alarm"},
    {QW_CODE(target_down), .alert = "QuorumwatchTargetDown", .impact = outage, .severity = critical,
     .group = service, .wait = 15, .calm = 20, .judge = judge_by_response, .inferred = true,
     .what = "silent"},
    {QW_CODE(quorum_lost), .alert = "QuorumwatchQuorumLost", .impact = outage, .severity = critical,
     .group = service, .wait = 15, .calm = 20, .judge = judge_outage, .inferred = true, .what = "lost"},
    {QW_CODE(no_leader), .alert = "QuorumwatchNoLeader", .impact = outage, .severity = critical,
     .group = service, .wait = 45, .calm = 20, .judge = judge_outage, .inferred = true, .what = "no_leader"},
    {QW_CODE(commits_hang), .alert = "QuorumwatchCommitsHang", .impact = outage, .severity = critical,
     .group = service, .wait = 30, .calm = 20, .judge = judge_outage, .needs_history = true,
     .what = "commits_hang"},
    {QW_CODE(writes_failing), .alert = "QuorumwatchWritesFailing", .impact = outage, .severity = critical,
     .group = service, .wait = 8, .calm = 20, .judge = judge_outage, .needs_history = true, .inferred = true,
     .what = "outage"},
    {QW_CODE(reads_failing), .alert = "QuorumwatchReadsFailing", .impact = outage, .severity = critical,
     .group = service, .wait = 8, .calm = 20, .judge = judge_outage, .needs_history = true, .inferred = true,
     .what = "outage"},

    // After 1 minute, every lock with a usual TTL has expired.
    {QW_CODE(locks_unavailable), .alert = "QuorumwatchLocksUnavailable", .impact = outage, .severity = critical,
     .group = service, .wait = 60, .calm = 20, .judge = judge_by_response, .inferred = true,
     .what = "locks_unavailable"},
    {QW_CODE(shard_alarm_active), .alert = "QuorumwatchAlarmActive", .impact = outage, .severity = critical,
     .group = shards, .wait = 0, .calm = 20, .judge = judge_by_sample, .what = "alarm"},
    {QW_CODE(slots_unserved), .alert = "QuorumwatchSlotsUnserved", .impact = outage, .severity = critical,
     .group = shards, .wait = 30, .calm = 20, .judge = judge_by_sample, .what = "slots_unserved"},
    {QW_CODE(partitions_leaderless), .alert = "QuorumwatchPartitionsLeaderless", .impact = outage, .severity = critical,
     .group = shards, .wait = 30, .calm = 20, .judge = judge_by_sample, .what = "partitions_leaderless"},
    {QW_CODE(shards_leaderless), .alert = "QuorumwatchPartitionsLeaderless", .impact = outage, .severity = critical,
     .group = shards, .wait = 30, .calm = 20, .judge = judge_by_sample, .what = "shards_leaderless"},
    {QW_CODE(under_min_isr), .alert = "QuorumwatchPartitionsUnderMinIsr", .impact = outage, .severity = critical,
     .group = shards, .wait = 30, .calm = 20, .judge = judge_by_sample, .what = "under_min_isr"},

    // CockroachDB also counts the ranges whose lease is moving.
    {QW_CODE(ranges_unavailable), .alert = "QuorumwatchRangesUnavailable", .impact = outage, .severity = critical,
     .group = shards, .wait = 120, .calm = 20, .judge = judge_by_sample, .inferred = true,
     .what = "ranges_unavailable"},

    // These waits outlast a broker restart, a server restart, fencing, and one DNS query in 30 s.
    {QW_CODE(queue_unavailable), .alert = "QuorumwatchQueueUnavailable", .impact = outage,
     .severity = critical, .wait = 120, .calm = 15, .judge = judge_by_sample, .inferred = true,
     .what = "leaderless"},
    {QW_CODE(backend_down), .alert = "QuorumwatchBackendDown", .impact = outage, .severity = critical,
     .wait = 45, .calm = 15, .judge = judge_backend, .needs_history = true, .what = "all_requests_failing"},
    {QW_CODE(clone_stopped), .alert = "QuorumwatchCloneStopped", .impact = outage, .severity = critical,
     .wait = 120, .calm = 15, .judge = judge_by_sample, .what = "clone_stopped"},
    {QW_CODE(name_missing), .alert = "QuorumwatchDnsNameMissing", .impact = outage, .severity = critical,
     .wait = 45, .calm = 15, .judge = judge_by_sample, .what = "name_missing"},

    // A job may release its lock between runs, so separate absences do not add up.
    {QW_CODE(lock_not_held), .alert = "QuorumwatchNoLeader", .impact = outage, .severity = critical,
     .wait = 45, .judge = judge_by_sample, .what = "no_leader"},
    {QW_CODE(target_unobserved), .alert = "QuorumwatchTargetDown", .impact = blind, .severity = critical,
     .wait = 60, .judge = judge_by_response, .inferred = true, .what = "silent"},

    // Redis serves without the quorum that authorizes a failover. TILT mode ends by itself after 30 s.
    {QW_CODE(failover_quorum_lost), .alert = "QuorumwatchQuorumLost", .impact = degraded, .severity = critical,
     .group = failover, .wait = 30, .calm = 15, .judge = judge_by_sample, .inferred = true, .what = "lost"},
    {QW_CODE(sentinels_unreachable), .alert = "QuorumwatchNoFailOver", .impact = degraded, .severity = critical,
     .group = failover, .wait = 60, .judge = judge_by_sample, .inferred = true,
     .what = "sentinels_unreachable"},
    {QW_CODE(sentinels_in_tilt), .alert = "QuorumwatchNoFailOver", .impact = degraded, .severity = critical,
     .group = failover, .wait = 60, .judge = judge_by_sample, .inferred = true, .what = "tilt"},

    // The signal has confirmed a split brain.
    // Two minutes outlast a scrape and the default group_wait of Alertmanager.
    {QW_CODE(split_brain), .alert = "QuorumwatchSplitBrain", .impact = data, .severity = critical,
     .group = split, .wait = 0, .shortest = 120, .judge = judge_split, .needs_history = true,
     .what = "unfenced"},
    {QW_CODE(identity_split), .alert = "QuorumwatchClusterIdentitySplit", .impact = data, .severity = critical,
     .group = split, .wait = 0, .shortest = 120, .judge = judge_split, .what = "identity"},
    {QW_CODE(isolated_leader), .alert = "QuorumwatchIsolatedLeader", .impact = data, .severity = critical,
     .group = split, .wait = 5, .calm = 15, .judge = judge_isolated_leader, .needs_history = true,
     .what = "isolated"},

    // The signals keep these reports of lost data for their periods.
    {QW_CODE(diverged_writes), .alert = "QuorumwatchDivergedWrites", .impact = data, .severity = critical,
     .wait = 0, .period = 900, .judge = judge_by_response, .needs_history = true},
    {QW_CODE(cluster_reset), .alert = "QuorumwatchClusterReset", .impact = data, .severity = critical,
     .wait = 10, .judge = judge_by_response, .needs_history = true, .what = "reset"},
    {QW_CODE(member_diverged), .alert = "QuorumwatchMemberDiverged", .impact = data, .severity = critical,
     .wait = 60, .judge = judge_by_sample, .needs_history = true, .what = "diverged_data"},

    // During the hold of these warnings, a restarted daemon finds the cause that folds them. In total,
    // 5 minutes allow for a reboot.
    {QW_CODE(member_unanswered), .alert = "QuorumwatchMemberUnanswered",
     .wait = 270, .hold = 30, .calm = 15, .judge = judge_by_sample, .what = "member_silent"},
    {QW_CODE(member_writes_failing), .alert = "QuorumwatchWritesFailing",
     .wait = 270, .hold = 30, .calm = 15, .judge = judge_member_requests, .needs_history = true,
     .what = "requests_fail"},
    {QW_CODE(member_reads_failing), .alert = "QuorumwatchReadsFailing",
     .wait = 270, .hold = 30, .calm = 15, .judge = judge_member_requests, .needs_history = true,
     .what = "requests_fail"},
    {QW_CODE(member_not_serving), .alert = "QuorumwatchMemberNotServing",
     .wait = 270, .hold = 30, .judge = judge_by_sample, .inferred = true, .what = "not_serving"},
    {QW_CODE(member_without_quorum), .alert = "QuorumwatchPartitionWithoutQuorum",
     .wait = 270, .hold = 30, .judge = judge_by_sample, .inferred = true, .what = "inquorate"},
    {QW_CODE(quorum_at_risk), .alert = "QuorumwatchQuorumAtRisk",
     .wait = 270, .hold = 30, .calm = 15, .judge = judge_by_sample, .what = "at_risk"},
    {QW_CODE(link_down), .alert = "QuorumwatchReplicationLinkDown",
     .wait = 30, .hold = 30, .judge = judge_by_sample, .needs_history = true, .what = "link_down"},
    {QW_CODE(monitoring_incomplete), .alert = "QuorumwatchMonitoringIncomplete",
     .wait = 270, .hold = 30, .calm = 15, .judge = judge_by_response, .needs_history = true,
     .what = "incomplete"},

    // Replication. The wait for partitions and slots outlasts a restart.
    {QW_CODE(replication_lag_long), .alert = "QuorumwatchReplicationLagLong", .severity = critical,
     .wait = 30, .calm = 15, .judge = judge_replica_lag, .what = "lag",
     .metric = metric::kReplicationLagSeconds},
    {QW_CODE(replication_lag), .alert = "QuorumwatchReplicationLag",
     .wait = 60, .calm = 15, .judge = judge_replica_lag, .what = "lag",
     .metric = metric::kReplicationLagSeconds},
    {QW_CODE(under_replicated), .alert = "QuorumwatchPartitionsUnderReplicated",
     .wait = 300, .calm = 15, .judge = judge_by_measurement, .what = "under_replicated",
     .metric = metric::kKafkaPartitionsUnderReplicated},
    {QW_CODE(slot_lost), .alert = "QuorumwatchSlotLost", .impact = data, .severity = critical,
     .wait = 0, .calm = 15, .judge = judge_by_measurement, .what = "slot_lost",
     .metric = metric::kPostgresSlotLost},
    {QW_CODE(slot_holds_log), .alert = "QuorumwatchSlotHoldsLog",
     .wait = 300, .calm = 15, .judge = judge_by_measurement, .needs_history = true, .what = "slot_holds_log",
     .metric = metric::kPostgresSlotRetainedBytes},

    // Consumers. The finder of the first two counts their times, which are in consumer_limits.cpp.
    {QW_CODE(consumer_stopped), .alert = "QuorumwatchConsumerStopped", .impact = outage, .severity = critical,
     .group = consumer, .wait = 0, .calm = 15, .judge = judge_consumer_status, .needs_history = true,
     .what = "stopped", .metric = metric::kConsumerStatus},
    {QW_CODE(consumer_hung), .alert = "QuorumwatchConsumerStalled", .impact = outage, .severity = critical,
     .group = consumer, .wait = 0, .calm = 15, .judge = judge_consumer_status, .needs_history = true,
     .what = "stalled", .metric = metric::kConsumerStatus},
    {QW_CODE(consumer_blocked), .alert = "QuorumwatchConsumerBlocked",
     .wait = 120, .calm = 15, .judge = judge_consumer_status, .needs_history = true, .what = "blocked",
     .metric = metric::kConsumerStatus},
    {QW_CODE(consumer_slow), .alert = "QuorumwatchConsumerSlow",
     .wait = 600, .calm = 15, .judge = judge_consumer_status, .needs_history = true, .what = "slow",
     .metric = metric::kConsumerStatus},
    {QW_CODE(consumer_lag_long), .alert = "QuorumwatchConsumerLagLong", .impact = outage, .severity = critical,
     .group = consumer, .wait = 30, .calm = 15, .judge = judge_consumer_lag, .what = "consumer_lag",
     .metric = metric::kConsumerLagSeconds},
    {QW_CODE(consumer_lagging), .alert = "QuorumwatchConsumerLagging",
     .wait = 300, .calm = 15, .judge = judge_consumer_lag, .what = "consumer_lag",
     .metric = metric::kConsumerLagSeconds},
    {QW_CODE(retention_overtakes), .alert = "QuorumwatchRetentionOvertakes", .impact = data, .severity = critical,
     .wait = 60, .calm = 15, .judge = judge_by_backlog, .needs_history = true, .what = "retention",
     .metric = metric::kConsumerRetentionSeconds},
    {QW_CODE(retention_near), .alert = "QuorumwatchRetentionOvertakes",
     .wait = 60, .calm = 15, .judge = judge_by_backlog, .needs_history = true, .what = "retention",
     .metric = metric::kConsumerRetentionSeconds},

    // Clocks. The first readings of a new probe may be too coarse to confirm an offset.
    {QW_CODE(member_clock_skewed), .alert = "QuorumwatchClockSkewed", .impact = data, .severity = critical,
     .wait = 10, .calm = 15, .judge = judge_by_measurement, .needs_history = true, .what = "skewed",
     .metric = metric::kClockOffsetSeconds},
    {QW_CODE(clocks_apart), .alert = "QuorumwatchClocksApart", .impact = data, .severity = critical,
     .wait = 10, .calm = 15, .judge = judge_clocks_apart, .needs_history = true, .what = "apart",
     .metric = metric::kClockSkewSeconds},

    // After a reboot, a time service needs minutes to slew a small offset away.
    {QW_CODE(clock_outlier), .alert = "QuorumwatchClockOutlier",
     .wait = 300, .calm = 15, .judge = judge_by_measurement, .needs_history = true, .what = "outlier",
     .metric = metric::kClockOffsetSeconds},
    {QW_CODE(own_clock_outlier), .alert = "QuorumwatchOwnClockOutlier",
     .wait = 300, .calm = 15, .judge = judge_by_measurement, .needs_history = true, .what = "own_outlier",
     .metric = metric::kClockSkewSeconds},

    // The signal has confirmed the loss over counted packets.
    {QW_CODE(heavy_packet_loss), .alert = "QuorumwatchHeavyPacketLoss",
     .wait = 60, .calm = 15, .is_severe = true, .judge = judge_heavy_loss, .needs_history = true,
     .what = "loss", .metric = metric::kRttLossRatio},
    {QW_CODE(packet_loss), .alert = "QuorumwatchPacketLoss",
     .wait = 0, .calm = 15, .judge = judge_by_measurement, .needs_history = true, .what = "loss",
     .metric = metric::kRttLossConfirmed},

    // Only a text, for the annotations of other rules.
    {QW_CODE(missing_members), .alert = "", .judge = judge_by_response},

    // Causes. Those that blind the daemon are reported before the symptoms that they replace. A diagnosis
    // misses the start of each occurrence, so the clock alone would let a short and frequent fault pass.
    {QW_CODE(monitor_isolated), .alert = "QuorumwatchMonitorIsolated", .impact = blind, .severity = critical,
     .group = cause, .wait = 30, .calm = 15},
    {QW_CODE(probing_blocked), .alert = "QuorumwatchProbingBlocked", .impact = blind, .severity = critical,
     .group = cause, .wait = 15, .calm = 15, .recurs = true},

    // Leaves 3 of the 5 minutes for which cached addresses are used.
    {QW_CODE(probing_at_risk), .alert = "QuorumwatchProbingBlocked", .impact = degraded, .severity = warning,
     .group = cause, .wait = 120, .calm = 15},

    // Allows for a reboot.
    {QW_CODE(host_unreachable), .alert = "QuorumwatchHostUnreachable", .impact = degraded, .severity = warning,
     .group = cause, .wait = 300, .calm = 15},

    // A network fault only warns. A cluster that it harms has a page of its own.
    // Packet loss comes in waves, which must not end the alert of a link.
    {QW_CODE(host_partitioned), .alert = "QuorumwatchHostPartitioned", .impact = degraded, .severity = warning,
     .group = cause, .wait = 60, .calm = 15, .is_severe = true},
    {QW_CODE(link_failing), .alert = "QuorumwatchLinkFault", .impact = degraded, .severity = warning,
     .group = cause, .wait = 30, .calm = 120, .recurs = true, .is_severe = true},
    {QW_CODE(link_degraded), .alert = "QuorumwatchLinkFault", .impact = degraded, .severity = warning,
     .group = cause, .wait = 60, .calm = 120},

    {QW_CODE(leader_disk_fault), .alert = "QuorumwatchDiskFault", .impact = outage, .severity = critical,
     .group = cause, .wait = 30, .calm = 15, .recurs = true},
    {QW_CODE(disk_fault), .alert = "QuorumwatchDiskFault", .impact = degraded, .severity = warning,
     .group = cause, .wait = 60, .calm = 15},
    {QW_CODE(clock_skewed), .alert = "QuorumwatchHostClockSkewed", .impact = data, .severity = critical,
     .group = cause, .wait = 0},
  };
  // clang-format on
#undef QW_CODE
  static_assert(std::ranges::all_of(
      kCodes, [](const Code& code) { return &code == &kCodes[std::to_underlying(code.id)]; }));
  static_assert(std::ranges::all_of(
      kCodes, [](const Code& code) { return (code.judge == nullptr) == (code.group == cause); }));
  static_assert(std::size(kCodes) == kProblemCodes);
  return kCodes;
}

const Code* find_code(std::string_view name) {
  const auto all = codes();
  const auto found = std::ranges::find(all, name, &Code::name);
  return found == all.end() ? nullptr : &*found;
}

std::string_view name(Impact impact) {
  static constexpr std::array<std::string_view, 4> kNames{"degraded", "blind", "outage", "data"};
  return kNames.at(std::to_underlying(impact));
}

}  // namespace qw::health
