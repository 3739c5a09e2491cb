#pragma once
#include "daemon/model/metric.hpp"
#include "daemon/model/metric_names.hpp"

/// The readings that are derived from cluster views. Each system lists those that it can have in its
/// ProbeKind, which is also how a replay finds them in recordings that predate the views.
namespace qw::signals {

inline constexpr MetricFamily kMemberServing{
    metric::kMemberServing, MetricType::gauge,
    "1 if the member is serving clients, 0 if it responds to probes but refuses clients.", "member"};
inline constexpr MetricFamily kMembersDown{
    metric::kMembersDown, MetricType::gauge,
    "Cluster nodes that this member considers down and that are not known to be running.", "member"};
inline constexpr MetricFamily kMembersUnseen{
    metric::kMembersUnseen, MetricType::gauge,
    "Running nodes that this member considers down, which indicates a network partition.", "member"};

inline constexpr MetricFamily kGossipDisputed{
    metric::kGossipDisputedMembers, MetricType::gauge,
    "Nodes that another server reported as alive and this server did not, in both of the last two gossip "
    "polls. At most 1,000.",
    "member"};
inline constexpr MetricFamily kMetadataSplit{
    metric::kRabbitmqMetadataSplit, MetricType::gauge,
    "1 if the node stores its metadata in Mnesia and is partitioned from another running node.", "member"};
inline constexpr MetricFamily kFailedReplacements{
    metric::kCassandraFailedReplacements, MetricType::gauge,
    "Nodes that started to replace another node and then stopped responding, as seen by this member.",
    "member"};
inline constexpr MetricFamily kPrimaryComponents{
    metric::kMysqlPrimaryComponents, MetricType::gauge,
    "Partitions of a Galera or multi-primary cluster that claim a majority. Should be 1.", ""};

}  // namespace qw::signals
