#pragma once
#include <string_view>

/// The names of the metrics that the daemon reads itself, in alphabetical order. The MetricFamily and its
/// readers use the same constant, so they cannot drift apart. Any other metric has its name only in its
/// MetricFamily.
namespace qw::metric {

inline constexpr std::string_view kAlarmActive = "quorumwatch_alarm_active";
inline constexpr std::string_view kBackendAllRequestsFailing = "quorumwatch_backend_all_requests_failing";
inline constexpr std::string_view kBackendExpectedServers = "quorumwatch_backend_expected_servers";
inline constexpr std::string_view kBackendUsableServers = "quorumwatch_backend_usable_servers";
inline constexpr std::string_view kCassandraFailedReplacements = "quorumwatch_cassandra_failed_replacements";
inline constexpr std::string_view kCassandraSchemaOdd = "quorumwatch_cassandra_schema_odd";
inline constexpr std::string_view kCassandraStaleSeconds = "quorumwatch_cassandra_stale_seconds";
inline constexpr std::string_view kCause = "quorumwatch_cause";
inline constexpr std::string_view kCauseInfo = "quorumwatch_cause_info";
inline constexpr std::string_view kCauseOfDamageInfo = "quorumwatch_cause_of_damage_info";
inline constexpr std::string_view kCauseSymptomSeconds = "quorumwatch_cause_symptom_seconds";
inline constexpr std::string_view kCertificateFileNewer = "quorumwatch_certificate_file_newer";
inline constexpr std::string_view kCertificateRefusedSeconds = "quorumwatch_certificate_refused_seconds";
inline constexpr std::string_view kClockBoundSeconds = "quorumwatch_clock_bound_seconds";
inline constexpr std::string_view kClockClaimedBoundSeconds = "quorumwatch_clock_claimed_bound_seconds";
inline constexpr std::string_view kClockClaimedOffsetSeconds = "quorumwatch_clock_claimed_offset_seconds";
inline constexpr std::string_view kClockLimitSeconds = "quorumwatch_clock_limit_seconds";
inline constexpr std::string_view kClockOffsetSeconds = "quorumwatch_clock_offset_seconds";
inline constexpr std::string_view kClockOutlier = "quorumwatch_clock_outlier";
inline constexpr std::string_view kClockOwnOutlier = "quorumwatch_clock_own_outlier";
inline constexpr std::string_view kClockOwnStepsTotal = "quorumwatch_clock_own_steps_total";
inline constexpr std::string_view kClockSkewSeconds = "quorumwatch_clock_skew_seconds";
inline constexpr std::string_view kClockSkewState = "quorumwatch_clock_skew_state";
inline constexpr std::string_view kClockSlewing = "quorumwatch_clock_slewing";
inline constexpr std::string_view kClockState = "quorumwatch_clock_state";
inline constexpr std::string_view kClockLastStepSeconds = "quorumwatch_clock_last_step_seconds";
inline constexpr std::string_view kClockStepsTotal = "quorumwatch_clock_steps_total";
inline constexpr std::string_view kClockSynchronised = "quorumwatch_clock_synchronised";
inline constexpr std::string_view kClusterReset = "quorumwatch_cluster_reset";
inline constexpr std::string_view kCockroachdbUnavailableRanges =
    "quorumwatch_cockroachdb_unavailable_ranges";
inline constexpr std::string_view kCommitsHanging = "quorumwatch_commits_hanging";
inline constexpr std::string_view kConsumerAllowedPauseSeconds = "quorumwatch_consumer_allowed_pause_seconds";
inline constexpr std::string_view kConsumerBeyondEndMessages = "quorumwatch_consumer_beyond_end_messages";
inline constexpr std::string_view kConsumerCatchUpSeconds = "quorumwatch_consumer_catch_up_seconds";
inline constexpr std::string_view kConsumerDroppedMessagesTotal =
    "quorumwatch_consumer_dropped_messages_total";
inline constexpr std::string_view kConsumerInUse = "quorumwatch_consumer_in_use";
inline constexpr std::string_view kConsumerLagBlockedMessages = "quorumwatch_consumer_lag_blocked_messages";
inline constexpr std::string_view kConsumerLagErrorSeconds = "quorumwatch_consumer_lag_error_seconds";
inline constexpr std::string_view kConsumerLagMessages = "quorumwatch_consumer_lag_messages";
inline constexpr std::string_view kConsumerLagSeconds = "quorumwatch_consumer_lag_seconds";
inline constexpr std::string_view kConsumerLostMessagesTotal = "quorumwatch_consumer_lost_messages_total";
inline constexpr std::string_view kConsumerMembers = "quorumwatch_consumer_members";
inline constexpr std::string_view kConsumerOldestMessageTimestampSeconds =
    "quorumwatch_consumer_oldest_message_timestamp_seconds";
inline constexpr std::string_view kConsumerPartitionLagMessages =
    "quorumwatch_consumer_partition_lag_messages";
inline constexpr std::string_view kConsumerPartitionLagSeconds = "quorumwatch_consumer_partition_lag_seconds";
inline constexpr std::string_view kConsumerPartitionStatus = "quorumwatch_consumer_partition_status";
inline constexpr std::string_view kConsumerPartitions = "quorumwatch_consumer_partitions";
inline constexpr std::string_view kConsumerPartitionsUnknown = "quorumwatch_consumer_partitions_unknown";
inline constexpr std::string_view kConsumerPauseLimitSeconds = "quorumwatch_consumer_pause_limit_seconds";
inline constexpr std::string_view kConsumerPauseSeconds = "quorumwatch_consumer_pause_seconds";
inline constexpr std::string_view kConsumerPurpose = "quorumwatch_consumer_purpose";
inline constexpr std::string_view kConsumerRebalancesTotal = "quorumwatch_consumer_rebalances_total";
inline constexpr std::string_view kConsumerRetentionSeconds = "quorumwatch_consumer_retention_seconds";
inline constexpr std::string_view kConsumerStatus = "quorumwatch_consumer_status";
inline constexpr std::string_view kConsumerUnacknowledgedMessages =
    "quorumwatch_consumer_unacknowledged_messages";
inline constexpr std::string_view kDiscardedWrites = "quorumwatch_discarded_writes";
inline constexpr std::string_view kDnsBehindSeconds = "quorumwatch_dns_behind_seconds";
inline constexpr std::string_view kDnsNameMissing = "quorumwatch_dns_name_missing";
inline constexpr std::string_view kDnsStaleAnswersTotal = "quorumwatch_dns_stale_answers_total";
inline constexpr std::string_view kEventsDuplicatedTotal = "quorumwatch_events_duplicated_total";
inline constexpr std::string_view kEventsIdCollisionsTotal = "quorumwatch_events_id_collisions_total";
inline constexpr std::string_view kEventsMissingTotal = "quorumwatch_events_missing_total";
inline constexpr std::string_view kEventsOutOfOrderTotal = "quorumwatch_events_out_of_order_total";
inline constexpr std::string_view kFaultInfo = "quorumwatch_fault_info";
inline constexpr std::string_view kGossipDisputedMembers = "quorumwatch_gossip_disputed_members";
inline constexpr std::string_view kHealth = "quorumwatch_health";
inline constexpr std::string_view kHostFilesystemAvailableBytes =
    "quorumwatch_host_filesystem_available_bytes";
inline constexpr std::string_view kHostFilesystemAvailableInodes =
    "quorumwatch_host_filesystem_available_inodes";
inline constexpr std::string_view kHostFilesystemStalled = "quorumwatch_host_filesystem_stalled";
inline constexpr std::string_view kKafkaBrokerUp = "quorumwatch_kafka_broker_up";
inline constexpr std::string_view kKafkaCanaryLostTotal = "quorumwatch_kafka_canary_lost_total";
inline constexpr std::string_view kKafkaPartitionsLeaderless = "quorumwatch_kafka_partitions_leaderless";
inline constexpr std::string_view kKafkaPartitionsUnderMinIsr = "quorumwatch_kafka_partitions_under_min_isr";
inline constexpr std::string_view kKafkaPartitionsUnderReplicated =
    "quorumwatch_kafka_partitions_under_replicated";
inline constexpr std::string_view kLeaderAbsentLimitSeconds = "quorumwatch_leader_absent_limit_seconds";
inline constexpr std::string_view kLeaderAbsentSeconds = "quorumwatch_leader_absent_seconds";
inline constexpr std::string_view kLeaderClaim = "quorumwatch_leader_claim";
inline constexpr std::string_view kLeaderDissentInfo = "quorumwatch_leader_dissent_info";
inline constexpr std::string_view kLeaderElectionInfo = "quorumwatch_leader_election_info";
inline constexpr std::string_view kLeaderElectionsRecent = "quorumwatch_leader_elections_recent";
inline constexpr std::string_view kLeaderElectionsTotal = "quorumwatch_leader_elections_total";
inline constexpr std::string_view kLeaderEpoch = "quorumwatch_leader_epoch";
inline constexpr std::string_view kLeaderEpochRegressionsTotal = "quorumwatch_leader_epoch_regressions_total";
inline constexpr std::string_view kLeaderIsolated = "quorumwatch_leader_isolated";
inline constexpr std::string_view kLeaderLockHolder = "quorumwatch_leader_lock_holder";
inline constexpr std::string_view kLeaderStalledSeconds = "quorumwatch_leader_stalled_seconds";
inline constexpr std::string_view kLeaderUnfenced = "quorumwatch_leader_unfenced";
inline constexpr std::string_view kLeaderViews = "quorumwatch_leader_views";
inline constexpr std::string_view kLeaderWithoutLock = "quorumwatch_leader_without_lock";
inline constexpr std::string_view kLeaders = "quorumwatch_leaders";
inline constexpr std::string_view kLockCanaryUp = "quorumwatch_lock_canary_up";
inline constexpr std::string_view kLockDelayed = "quorumwatch_lock_delayed";
inline constexpr std::string_view kLockHeld = "quorumwatch_lock_held";
inline constexpr std::string_view kLockHolder = "quorumwatch_lock_holder";
inline constexpr std::string_view kLockInUse = "quorumwatch_lock_in_use";
inline constexpr std::string_view kLockRisk = "quorumwatch_lock_risk";
inline constexpr std::string_view kLockUnreadable = "quorumwatch_lock_unreadable";
inline constexpr std::string_view kMemberDiskFault = "quorumwatch_member_disk_fault";
inline constexpr std::string_view kMemberDiverged = "quorumwatch_member_diverged";
inline constexpr std::string_view kMemberProbeFailuresTotal = "quorumwatch_member_probe_failures_total";
inline constexpr std::string_view kMemberRttBaselineSeconds = "quorumwatch_member_rtt_baseline_seconds";
inline constexpr std::string_view kMemberRttSeconds = "quorumwatch_member_rtt_seconds";
inline constexpr std::string_view kMemberServing = "quorumwatch_member_serving";
inline constexpr std::string_view kMemberUp = "quorumwatch_member_up";
inline constexpr std::string_view kMembersDown = "quorumwatch_members_down";
inline constexpr std::string_view kMembersOfAnotherCluster = "quorumwatch_members_of_another_cluster";
inline constexpr std::string_view kMembersUnseen = "quorumwatch_members_unseen";
inline constexpr std::string_view kMeshPeers = "quorumwatch_mesh_peers";
inline constexpr std::string_view kMeshProbedPeers = "quorumwatch_mesh_probed_peers";
inline constexpr std::string_view kMeshZoneInfo = "quorumwatch_mesh_zone_info";
inline constexpr std::string_view kMultipathIoWaits = "quorumwatch_multipath_io_waits";
inline constexpr std::string_view kMultipathLeftover = "quorumwatch_multipath_leftover";
inline constexpr std::string_view kMysqlCommitsHanging = "quorumwatch_mysql_commits_hanging";
inline constexpr std::string_view kMysqlGroupSize = "quorumwatch_mysql_group_size";
inline constexpr std::string_view kMysqlReplicationStopped = "quorumwatch_mysql_replication_stopped";
inline constexpr std::string_view kNotificationsErrorsTotal = "quorumwatch_notifications_errors_total";
inline constexpr std::string_view kNotificationsQueueLength = "quorumwatch_notifications_queue_length";
inline constexpr std::string_view kNotificationsSentTotal = "quorumwatch_notifications_sent_total";
inline constexpr std::string_view kPacemakerCloneInstances = "quorumwatch_pacemaker_clone_instances";
inline constexpr std::string_view kPacemakerFencedTotal = "quorumwatch_pacemaker_fenced_total";
inline constexpr std::string_view kPacemakerFencingReady = "quorumwatch_pacemaker_fencing_ready";
inline constexpr std::string_view kPacemakerMaintenanceNodes = "quorumwatch_pacemaker_maintenance_nodes";
inline constexpr std::string_view kPacemakerQuorate = "quorumwatch_pacemaker_quorate";
inline constexpr std::string_view kPacemakerStandbyNodes = "quorumwatch_pacemaker_standby_nodes";
inline constexpr std::string_view kPacemakerUncleanNodes = "quorumwatch_pacemaker_unclean_nodes";
inline constexpr std::string_view kPacemakerUnfencedTakeover = "quorumwatch_pacemaker_unfenced_takeover";
inline constexpr std::string_view kPostgresCommitsHanging = "quorumwatch_postgres_commits_hanging";
inline constexpr std::string_view kPostgresReplayPaused = "quorumwatch_postgres_replay_paused";
inline constexpr std::string_view kPostgresSlotActive = "quorumwatch_postgres_slot_active";
inline constexpr std::string_view kPostgresSlotLost = "quorumwatch_postgres_slot_lost";
inline constexpr std::string_view kPostgresSlotRetainedBytes = "quorumwatch_postgres_slot_retained_bytes";
inline constexpr std::string_view kPostgresSlotStalledSeconds = "quorumwatch_postgres_slot_stalled_seconds";
inline constexpr std::string_view kPostgresSubscriptionStopped = "quorumwatch_postgres_subscription_stopped";
inline constexpr std::string_view kProbeMembersUnansweredTotal = "quorumwatch_probe_members_unanswered_total";
inline constexpr std::string_view kProbeRoundFailuresTotal = "quorumwatch_probe_round_failures_total";
inline constexpr std::string_view kProbeRoundsTotal = "quorumwatch_probe_rounds_total";
inline constexpr std::string_view kProbeSuccess = "quorumwatch_probe_success";
inline constexpr std::string_view kTargetIncomplete = "quorumwatch_target_incomplete";
inline constexpr std::string_view kTargetWarnings = "quorumwatch_target_warnings";
inline constexpr std::string_view kProblem = "quorumwatch_problem";
inline constexpr std::string_view kProblemInfo = "quorumwatch_problem_info";
inline constexpr std::string_view kQuorumExpectedMembers = "quorumwatch_quorum_expected_members";
inline constexpr std::string_view kQuorumFailuresTolerated = "quorumwatch_quorum_failures_tolerated";
inline constexpr std::string_view kQuorumMembers = "quorumwatch_quorum_members";
inline constexpr std::string_view kQuorumNeededMembers = "quorumwatch_quorum_needed_members";
inline constexpr std::string_view kRabbitmqMetadataSplit = "quorumwatch_rabbitmq_metadata_split";
inline constexpr std::string_view kRefusedWritesTotal = "quorumwatch_refused_writes_total";
inline constexpr std::string_view kReplicationFurthestAhead = "quorumwatch_replication_furthest_ahead";
inline constexpr std::string_view kReplicationLagBytes = "quorumwatch_replication_lag_bytes";
inline constexpr std::string_view kReplicationLagEntries = "quorumwatch_replication_lag_entries";
inline constexpr std::string_view kReplicationLagIsLowerBound = "quorumwatch_replication_lag_is_lower_bound";
inline constexpr std::string_view kReplicationLagLocation = "quorumwatch_replication_lag_location";
inline constexpr std::string_view kReplicationLagSeconds = "quorumwatch_replication_lag_seconds";
inline constexpr std::string_view kReplicationLinkUp = "quorumwatch_replication_link_up";
inline constexpr std::string_view kRivalLeader = "quorumwatch_rival_leader";
inline constexpr std::string_view kRttErrorSeconds = "quorumwatch_rtt_error_seconds";
inline constexpr std::string_view kRttJitterSeconds = "quorumwatch_rtt_jitter_seconds";
inline constexpr std::string_view kRttLossConfirmed = "quorumwatch_rtt_loss_confirmed";
inline constexpr std::string_view kRttLossDirectionRatio = "quorumwatch_rtt_loss_direction_ratio";
inline constexpr std::string_view kRttLossRatio = "quorumwatch_rtt_loss_ratio";
inline constexpr std::string_view kRttLossSamples = "quorumwatch_rtt_loss_samples";
inline constexpr std::string_view kRttMethodDegraded = "quorumwatch_rtt_method_degraded";
inline constexpr std::string_view kRttNewFlowsFailing = "quorumwatch_rtt_new_flows_failing";
inline constexpr std::string_view kRttPaths = "quorumwatch_rtt_paths";
inline constexpr std::string_view kRttPeerHeldSeconds = "quorumwatch_rtt_peer_held_seconds";
inline constexpr std::string_view kRttSeconds = "quorumwatch_rtt_seconds";
inline constexpr std::string_view kRttSlow = "quorumwatch_rtt_slow";
inline constexpr std::string_view kRttWorstPathLossRatio = "quorumwatch_rtt_worst_path_loss_ratio";
inline constexpr std::string_view kScopesLeftOut = "quorumwatch_scopes_left_out";
inline constexpr std::string_view kSentinelQuorumReachable = "quorumwatch_sentinel_quorum_reachable";
inline constexpr std::string_view kSentinelTilt = "quorumwatch_sentinel_tilt";
inline constexpr std::string_view kServiceChecked = "quorumwatch_service_checked";
inline constexpr std::string_view kServiceFailureInfo = "quorumwatch_service_failure_info";
inline constexpr std::string_view kServiceOutageLimitSeconds = "quorumwatch_service_outage_limit_seconds";
inline constexpr std::string_view kServiceOutageSeconds = "quorumwatch_service_outage_seconds";
inline constexpr std::string_view kServiceUp = "quorumwatch_service_up";
inline constexpr std::string_view kShardsLeaderless = "quorumwatch_shards_leaderless";
inline constexpr std::string_view kSlotsUnserved = "quorumwatch_slots_unserved";
inline constexpr std::string_view kSplitBrain = "quorumwatch_split_brain";
inline constexpr std::string_view kSplitBrainComparisonInfo = "quorumwatch_split_brain_comparison_info";
inline constexpr std::string_view kSplitBrainDivergedBytes = "quorumwatch_split_brain_diverged_bytes";
inline constexpr std::string_view kSplitBrainDivergedTransactions =
    "quorumwatch_split_brain_diverged_transactions";
inline constexpr std::string_view kSplitBrainLeaderOrder = "quorumwatch_split_brain_leader_order";
inline constexpr std::string_view kSplitBrainSideInfo = "quorumwatch_split_brain_side_info";
inline constexpr std::string_view kSplitBrainOverlapSeconds = "quorumwatch_split_brain_overlap_seconds";
inline constexpr std::string_view kSplitBrainUnchecked = "quorumwatch_split_brain_unchecked";
inline constexpr std::string_view kThresholdConsumerLagCriticalSeconds =
    "quorumwatch_threshold_consumer_lag_critical_seconds";
inline constexpr std::string_view kThresholdConsumerLagSeconds = "quorumwatch_threshold_consumer_lag_seconds";
inline constexpr std::string_view kThresholdLeaderStalledSeconds =
    "quorumwatch_threshold_leader_stalled_seconds";
inline constexpr std::string_view kThresholdRebalances = "quorumwatch_threshold_rebalances";
inline constexpr std::string_view kThresholdReplicationLagCriticalSeconds =
    "quorumwatch_threshold_replication_lag_critical_seconds";
inline constexpr std::string_view kThresholdReplicationLagSeconds =
    "quorumwatch_threshold_replication_lag_seconds";
inline constexpr std::string_view kThresholdRetentionMarginSeconds =
    "quorumwatch_threshold_retention_margin_seconds";
inline constexpr std::string_view kThresholdSlotRetainedBytes = "quorumwatch_threshold_slot_retained_bytes";
inline constexpr std::string_view kThresholdStaleReadsSeconds = "quorumwatch_threshold_stale_reads_seconds";

// Prefixes that select a group of metrics.
inline constexpr std::string_view kClockPrefix = "quorumwatch_clock_";
inline constexpr std::string_view kConsumerPartitionPrefix = "quorumwatch_consumer_partition_";
inline constexpr std::string_view kConsumerPrefix = "quorumwatch_consumer_";
inline constexpr std::string_view kFoldedPrefix = "quorumwatch:folded:";
inline constexpr std::string_view kLagExporterGroupPrefix = "kafka_consumergroup_";
inline constexpr std::string_view kLeaderPrefix = "quorumwatch_leader";
inline constexpr std::string_view kLockPrefix = "quorumwatch_lock_";
inline constexpr std::string_view kQuorumPrefix = "quorumwatch_quorum_";
inline constexpr std::string_view kReplicationPrefix = "quorumwatch_replication_";
inline constexpr std::string_view kRttPrefix = "quorumwatch_rtt_";
inline constexpr std::string_view kSplitBrainPrefix = "quorumwatch_split_brain";
inline constexpr std::string_view kThresholdPrefix = "quorumwatch_threshold_";

}  // namespace qw::metric
