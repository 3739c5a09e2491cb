#pragma once
#include "daemon/model/metric.hpp"
#include "daemon/model/metric_names.hpp"

/// The series of consumers, whether they read a log or a queue.
namespace qw::signals::consumer_metrics {

using enum MetricType;

inline constexpr MetricFamily kMessages{
    metric::kConsumerLagMessages, gauge,
    "Messages that the group has yet to read, over all partitions; at least so many "
    "where quorumwatch_consumer_partitions_unknown is not 0.",
    "consumer_group topic"};
inline constexpr MetricFamily kSeconds{
    metric::kConsumerLagSeconds, gauge,
    "Age of the oldest message that the group has yet to read, of the worst partition; "
    "grows on while a leader cannot be asked.",
    "consumer_group topic"};
inline constexpr MetricFamily kError{
    metric::kConsumerLagErrorSeconds, gauge,
    "How far the lag in seconds may be off. Its method: history (our own of the log's "
    "ends), bisection (stamps of messages), told (a queue says it), at_least (it began before our history, "
    "and "
    "nobody could say when: +Inf).",
    "consumer_group topic method"};
inline constexpr MetricFamily kBlocked{
    metric::kConsumerLagBlockedMessages, gauge,
    "The part of the lag that can be read only when an open transaction ends.", "consumer_group topic"};
inline constexpr MetricFamily kUnknown{metric::kConsumerPartitionsUnknown, gauge,
                                       "Partitions whose lag in messages is not known in this round.",
                                       "consumer_group topic"};
inline constexpr MetricFamily kBeyondEnd{
    metric::kConsumerBeyondEndMessages, gauge,
    "How far the group has committed beyond the end of the log, which has lost "
    "messages then; absent where it has not.",
    "consumer_group topic"};
inline constexpr MetricFamily kLost{metric::kConsumerLostMessagesTotal, counter,
                                    "Messages that were deleted before the group read them.",
                                    "consumer_group topic"};
inline constexpr MetricFamily kRetention{
    metric::kConsumerRetentionSeconds, gauge,
    "Time until retention may delete messages that the group has not read; "
    "absent where it never will, where a "
    "limit of size is not near, and where what waits may be no messages.",
    "consumer_group topic"};
inline constexpr MetricFamily kRate{
    "quorumwatch_consumer_messages_per_second", gauge,
    "Messages that come into the topic (in) and that the group reads (out), over about a "
    "window.",
    "consumer_group topic direction"};
inline constexpr MetricFamily kCatchUp{
    metric::kConsumerCatchUpSeconds, gauge,
    "Time until the group has read everything, at its present pace; absent where it "
    "never will.",
    "consumer_group topic"};
inline constexpr MetricFamily kSkew{
    "quorumwatch_consumer_lag_skew_ratio", gauge,
    "The lag in messages of the worst partition to the mean of all: 1 is even; absent "
    "where nothing waits.",
    "consumer_group topic"};
inline constexpr MetricFamily kStatus{
    metric::kConsumerStatus, gauge,
    "How the group fares with the topic: 1 for the present status and 0 for others; on "
    "targets with very many groups, only for those of the last hour.",
    "consumer_group topic status"};
inline constexpr MetricFamily kPartitionMessages{
    "quorumwatch_consumer_partition_lag_messages", gauge,
    "Messages that the group has yet to read in a partition; only of the worst "
    "few and of those in trouble.",
    "consumer_group topic partition"};
inline constexpr MetricFamily kPartitionSeconds{
    "quorumwatch_consumer_partition_lag_seconds", gauge,
    "Age of the oldest message that the group has yet to read in a partition; "
    "only of the worst few and of those in trouble.",
    "consumer_group topic partition"};
inline constexpr MetricFamily kPartitionStatus{
    "quorumwatch_consumer_partition_status", gauge,
    "1 for the present status of a partition, where it is not ok; only of the "
    "worst few and of those in trouble.",
    "consumer_group topic partition status"};
inline constexpr MetricFamily kMembers{metric::kConsumerMembers, gauge,
                                       "Living members of the group; with `topic`, the consumers of a queue.",
                                       "consumer_group topic"};
inline constexpr MetricFamily kRebalances{metric::kConsumerRebalancesTotal, counter,
                                          "Rebalances of the group, those between two looks included.",
                                          "consumer_group"};
inline constexpr MetricFamily kRebalanceSeconds{
    "quorumwatch_consumer_rebalance_seconds_total", counter,
    "Time that the group spent in rebalances, as far as looks show it.", "consumer_group"};
inline constexpr MetricFamily kLeftOut{
    "quorumwatch_consumer_left_out", gauge,
    "Groups on topics, and single partitions, that have no series because of series_limit.", "what"};
inline constexpr MetricFamily kUnacknowledged{
    metric::kConsumerUnacknowledgedMessages, gauge,
    "The part of a queue's lag that was handed out and is not acknowledged yet.", "consumer_group topic"};
inline constexpr MetricFamily kRedelivered{"quorumwatch_consumer_redelivered_total", counter,
                                           "How often a message of a queue was handed out again.",
                                           "consumer_group topic"};
inline constexpr MetricFamily kDeadLetters{
    "quorumwatch_consumer_dead_letters", gauge,
    "Messages that have failed: those in a dead-letter queue (parked), and those that stay in their own "
    "since no other takes them (undeliverable).",
    "topic state"};
inline constexpr const MetricFamily* kFamilies[] = {&kMessages,
                                                    &kSeconds,
                                                    &kError,
                                                    &kBlocked,
                                                    &kUnknown,
                                                    &kBeyondEnd,
                                                    &kLost,
                                                    &kRetention,
                                                    &kRate,
                                                    &kCatchUp,
                                                    &kSkew,
                                                    &kStatus,
                                                    &kPartitionMessages,
                                                    &kPartitionSeconds,
                                                    &kPartitionStatus,
                                                    &kMembers,
                                                    &kRebalances,
                                                    &kRebalanceSeconds,
                                                    &kLeftOut,
                                                    &kUnacknowledged,
                                                    &kRedelivered,
                                                    &kDeadLetters};

}  // namespace qw::signals::consumer_metrics
