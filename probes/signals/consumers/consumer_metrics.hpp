#pragma once
#include "daemon/core/model/metric.hpp"
#include "daemon/core/model/metric_names.hpp"

/// The series of consumers, whether they read a log or a queue.
namespace qw::signals::consumer_metrics {

using enum MetricType;

inline constexpr MetricFamily kMessages{
    metric::kConsumerLagMessages, gauge,
    "Messages that the group has not consumed, summed over all partitions. A lower bound if "
    "quorumwatch_consumer_partitions_unknown is not 0.",
    "consumer_group topic"};
inline constexpr MetricFamily kSeconds{
    metric::kConsumerLagSeconds, gauge,
    "Age of the group's oldest unconsumed message in any partition. Keeps "
    "growing while a partition leader is unreachable. A lower bound if "
    "quorumwatch_consumer_lag_error_seconds is +Inf, and absent if that bound is 0.",
    "consumer_group topic"};
inline constexpr MetricFamily kError{
    metric::kConsumerLagErrorSeconds, gauge,
    "Error bound of the consumer lag in seconds. method is history (recorded log end offsets), bisection "
    "(message timestamps), told (reported by the queue) or at_least (the age of the oldest message is "
    "unknown, so the lag is a lower bound and the error is +Inf).",
    "consumer_group topic method"};
inline constexpr MetricFamily kOldestTimestamp{
    metric::kConsumerOldestMessageTimestampSeconds, gauge,
    "Unix time that the producer set on the oldest unconsumed message, which may have arrived much later. "
    "For "
    "Kafka, it is approximate, and present only while the lag in seconds is a lower bound. For RabbitMQ, it "
    "needs the message property timestamp.",
    "consumer_group topic"};
inline constexpr MetricFamily kBlocked{
    metric::kConsumerLagBlockedMessages, gauge,
    "Messages in the lag that cannot be consumed until an open transaction ends.", "consumer_group topic"};
inline constexpr MetricFamily kUnknown{metric::kConsumerPartitionsUnknown, gauge,
                                       "Partitions whose lag in messages is unknown in this probe round.",
                                       "consumer_group topic"};
inline constexpr MetricFamily kBeyondEnd{
    metric::kConsumerBeyondEndMessages, gauge,
    "Messages by which the group's committed offset exceeds the log end offset, which means that the log has "
    "lost messages. Absent otherwise.",
    "consumer_group topic"};
inline constexpr MetricFamily kLost{
    metric::kConsumerLostMessagesTotal, counter,
    "Messages that were deleted before the group consumed them. For queues, a lower bound.",
    "consumer_group topic"};
inline constexpr MetricFamily kRetention{
    metric::kConsumerRetentionSeconds, gauge,
    "Time until retention may delete messages that the group has not consumed. Absent if retention never "
    "will, if a size limit is not close, or if the remaining offsets may contain no messages.",
    "consumer_group topic"};
inline constexpr MetricFamily kRate{"quorumwatch_consumer_messages_per_second", gauge,
                                    "Rate at which messages are produced to the topic (in) and consumed by "
                                    "the group (out), averaged over about one consumer_window.",
                                    "consumer_group topic direction"};
inline constexpr MetricFamily kCatchUp{
    metric::kConsumerCatchUpSeconds, gauge,
    "Time until the group catches up at its current rate. Absent unless it consumes at least 10% more than "
    "is "
    "produced, and while its backlog is no more than what arrived in about one consumer_window.",
    "consumer_group topic"};
inline constexpr MetricFamily kSkew{"quorumwatch_consumer_lag_skew_ratio", gauge,
                                    "Ratio of the highest partition lag to the mean partition lag, in "
                                    "messages. 1 means evenly distributed. Absent if there is no lag.",
                                    "consumer_group topic"};
inline constexpr MetricFamily kStatus{
    metric::kConsumerStatus, gauge,
    "Status of the group on the topic: 1 for the current status, 0 for the others. Targets with very many "
    "groups export only statuses seen in the last hour.",
    "consumer_group topic status"};
inline constexpr MetricFamily kPartitionMessages{
    metric::kConsumerPartitionLagMessages, gauge,
    "Messages that the group has not consumed in the partition. Exported only for the most lagging and "
    "unhealthy partitions.",
    "consumer_group topic partition"};
inline constexpr MetricFamily kPartitionSeconds{
    metric::kConsumerPartitionLagSeconds, gauge,
    "Age of the group's oldest unconsumed message in the partition. Exported only for the most lagging and "
    "unhealthy partitions.",
    "consumer_group topic partition"};
inline constexpr MetricFamily kPartitionStatus{metric::kConsumerPartitionStatus, gauge,
                                               "1 for the partition's current status, unless it is ok. "
                                               "Exported only for the most lagging and unhealthy partitions.",
                                               "consumer_group topic partition status"};
inline constexpr MetricFamily kPartitionOwner{
    .name = "quorumwatch_consumer_partition_owner_info",
    .type = gauge,
    .help =
        "1 for the consumer instance to which the partition is assigned. Exported only for the most lagging "
        "and unhealthy partitions.",
    .labels = "consumer_group topic partition client_id client_host"};
inline constexpr MetricFamily kTopicMessages{
    .name = "quorumwatch_topic_messages_total",
    .type = counter,
    .help =
        "Messages that were produced to the topic: the sum of its log end offsets, which includes "
        "transaction markers. Absent while the end offset of a partition is unknown.",
    .labels = "topic"};
inline constexpr MetricFamily kMembers{
    metric::kConsumerMembers, gauge,
    "Active members of the consumer group. With a `topic` label, the number of consumers of that queue.",
    "consumer_group topic"};
inline constexpr MetricFamily kRebalances{
    metric::kConsumerRebalancesTotal, counter,
    "Rebalances of the consumer group, including those between two probes.", "consumer_group"};
inline constexpr MetricFamily kRebalanceSeconds{
    "quorumwatch_consumer_rebalance_seconds_total", counter,
    "Time that the consumer group spent rebalancing, as observed by probes.", "consumer_group"};
inline constexpr MetricFamily kLeftOut{
    "quorumwatch_consumer_left_out", gauge,
    "Consumer group and topic pairs, individual partitions and topic counters whose "
    "series were dropped because of series_limit.",
    "what"};
inline constexpr MetricFamily kUnacknowledged{
    metric::kConsumerUnacknowledgedMessages, gauge,
    "Messages in the queue's lag that were delivered but not yet acknowledged.", "consumer_group topic"};
inline constexpr MetricFamily kRedelivered{"quorumwatch_consumer_redelivered_total", counter,
                                           "Message redeliveries from the queue.", "consumer_group topic"};
inline constexpr MetricFamily kDeadLetters{
    "quorumwatch_consumer_dead_letters", gauge,
    "Failed messages that are in a dead-letter queue or topic (parked), or that remain in their own queue "
    "because no "
    "other queue accepts them or a Redis worker has rejected them (undeliverable).",
    "consumer_group topic state"};
inline constexpr MetricFamily kDropped{
    metric::kConsumerDroppedMessagesTotal, counter,
    "Lower bound on the messages that consumers rejected and the queue deleted. Absent if there were none.",
    "consumer_group topic"};
inline constexpr MetricFamily kPurpose{
    metric::kConsumerPurpose, gauge,
    "1 for the queue's purpose. kind is work, reply, delay, dead_letters or parked. source is inferred (from "
    "the "
    "queue's name or settings) or known. A queue without this series is a work queue.",
    "consumer_group topic kind source"};
inline constexpr MetricFamily kPartitions{metric::kConsumerPartitions, gauge,
                                          "Partitions of the group (all), and those that have the group's "
                                          "status (affected). Present only while the "
                                          "status is not ok and applies to only some partitions.",
                                          "consumer_group topic state"};
inline constexpr MetricFamily kAllowedPause{
    metric::kConsumerAllowedPauseSeconds, gauge,
    "Lag that is normal for a consumer that commits in slow, regular batches: 1.5 times its period. Absent "
    "for other consumers.",
    "consumer_group topic"};
inline constexpr MetricFamily kPause{
    .name = metric::kConsumerPauseSeconds,
    .type = gauge,
    .help =
        "Longest time for which the backlog of a partition or queue has waited without progress, since the "
        "daemon began to probe the target. Present while the consumer is stalled, or if the time exceeds "
        "consumer_window.",
    .labels = "consumer_group topic"};
inline constexpr MetricFamily kPauseLimit{
    .name = metric::kConsumerPauseLimitSeconds,
    .type = gauge,
    .help =
        "The pause after which a consumer that is expected to run pages: 15 minutes, or consumer_window if "
        "that is longer. Present with quorumwatch_consumer_pause_seconds.",
    .labels = "consumer_group topic"};
inline constexpr const MetricFamily* kFamilies[] = {
    &kMessages,        &kSeconds,      &kError,       &kOldestTimestamp,   &kBlocked,
    &kUnknown,         &kBeyondEnd,    &kLost,        &kRetention,         &kRate,
    &kCatchUp,         &kSkew,         &kStatus,      &kPartitionMessages, &kPartitionSeconds,
    &kPartitionStatus, &kMembers,      &kRebalances,  &kRebalanceSeconds,  &kLeftOut,
    &kUnacknowledged,  &kRedelivered,  &kDeadLetters, &kDropped,           &kPurpose,
    &kPartitions,      &kAllowedPause, &kPause,       &kPauseLimit,        &kPartitionOwner,
    &kTopicMessages};

}  // namespace qw::signals::consumer_metrics
