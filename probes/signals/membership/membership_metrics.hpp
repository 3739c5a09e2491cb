#pragma once
#include "daemon/core/model/metric.hpp"
#include "daemon/core/model/metric_names.hpp"

/// The readings that are derived from cluster views. Each system lists those that it can have in its
/// ProbeKind, which is also how a replay finds them in recordings that predate the views.
namespace qw::signals {

inline constexpr MetricFamily kMemberServing{
    metric::kMemberServing,
    MetricType::gauge,
    "1 if the member is serving clients, 0 if it responds to probes but refuses clients.",
    "member",
    {.when = journal::FaultWhen::zero,
     .kind = journal::Kind::quorum,
     .severity = journal::Severity::warning,
     .alert = "QuorumwatchMemberNotServing",
     .what = "not_serving",
     .text = "member responds but is not serving clients"}};
inline constexpr MetricFamily kMembersDown{
    metric::kMembersDown,
    MetricType::gauge,
    "Cluster nodes that this member considers down and that are not known to be running.",
    "member",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::quorum,
     .severity = journal::Severity::warning,
     .alert = "QuorumwatchMemberDown",
     .what = "sees_dead",
     .text = "node reports other nodes as down"}};
inline constexpr MetricFamily kMembersUnseen{
    metric::kMembersUnseen,
    MetricType::gauge,
    "Running nodes that this member considers down, which indicates a network partition.",
    "member",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::quorum,
     .severity = journal::Severity::warning,
     .alert = "QuorumwatchViewsDiffer",
     .what = "cut_off",
     .text = "node cannot reach other running nodes (possible network partition)"}};

inline constexpr MetricFamily kMetadataSplit{
    metric::kRabbitmqMetadataSplit, MetricType::gauge,
    "1 if the node stores its metadata in Mnesia and is partitioned from another running node.", "member"};
inline constexpr MetricFamily kFailedReplacements{
    metric::kCassandraFailedReplacements,
    MetricType::gauge,
    "Nodes that started to replace another node and then stopped responding, as seen by this member.",
    "member",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::replication,
     .severity = journal::Severity::warning,
     .alert = "QuorumwatchReplacementFailed",
     .what = "replacement_failed",
     .text = "node reports a replacement node that went down before it finished joining"}};
inline constexpr MetricFamily kUnfencedTakeover{
    metric::kPacemakerUnfencedTakeover,
    MetricType::gauge,
    "1 if this node started a resource that a lost node ran and may "
    "still be running. Present only if fencing is disabled.",
    "member scope",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::split_brain,
     .severity = journal::Severity::critical,
     .alert = "QuorumwatchUnfencedTakeover",
     .what = "takeover",
     .label = "scope",
     .text = "node started a resource that may still be running on an unfenced node"}};

}  // namespace qw::signals
