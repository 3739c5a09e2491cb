#pragma once
#include "daemon/core/model/metric.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::signals {

inline constexpr MetricFamily kServiceUp{
    metric::kServiceUp,
    MetricType::gauge,
    "1 if the member completed the last read or write check, 0 if the check failed or the member reports "
    "that "
    "it refuses or stalls such requests. operation is read or write. Absent if unknown.",
    "member operation",
    {.when = journal::FaultWhen::zero,
     .kind = journal::Kind::target,
     .severity = journal::Severity::warning,
     .alert = "QuorumwatchWritesFailing",
     .what = "requests_fail",
     .label = "operation",
     .text = "requests fail",
     .flickers = true}};
inline constexpr MetricFamily kServiceChecked{
    metric::kServiceChecked, MetricType::gauge,
    "1 while the daemon verifies the operation with requests of its own. Absent if the check is disabled, "
    "paused or impossible.",
    "operation"};
inline constexpr MetricFamily kServiceDuration{"quorumwatch_service_duration_seconds", MetricType::gauge,
                                               "Duration of the last read or write check, if it succeeded.",
                                               "member operation"};
inline constexpr MetricFamily kServiceFailure{
    metric::kServiceFailureInfo, MetricType::gauge,
    "1 while quorumwatch_service_up is 0. reason is the server's explanation.", "member operation reason"};
inline constexpr MetricFamily kMemberDiskFault{metric::kMemberDiskFault, MetricType::gauge,
                                               "1 while the member reports that writes to its disk fail or "
                                               "hang. kind is full, stalled or failed. Absent otherwise.",
                                               "kind member"};
inline constexpr MetricFamily kServiceOutage{metric::kServiceOutageSeconds,
                                             MetricType::gauge,
                                             "How long the operation has been failing on a primary, on most "
                                             "members or on all that were checked. Absent "
                                             "otherwise.",
                                             "operation",
                                             {.when = journal::FaultWhen::not_zero,
                                              .kind = journal::Kind::target,
                                              .severity = journal::Severity::critical,
                                              .alert = "QuorumwatchWritesFailing",
                                              .what = "outage",
                                              .label = "operation",
                                              .text = "the cluster does not serve these requests",
                                              .flickers = true}};
inline constexpr MetricFamily kServiceOutageLimit{
    metric::kServiceOutageLimitSeconds, MetricType::gauge,
    "How long the outage may last before it pages. Includes the system's failover time if a failover can end "
    "it.",
    "operation"};
inline constexpr MetricFamily kMemberRestarts{"quorumwatch_member_restarts_total",
                                              MetricType::counter,
                                              "Restarts of the member's server process. Several restarts "
                                              "between two probes count as one. Absent if the "
                                              "server reports neither a start time nor an uptime.",
                                              "member",
                                              {.when = journal::FaultWhen::rises,
                                               .kind = journal::Kind::target,
                                               .severity = journal::Severity::info,
                                               .what = "restarted",
                                               .text = "member has restarted"}};
inline constexpr MetricFamily kClusterReset{
    metric::kClusterReset,
    MetricType::gauge,
    "1 for 30 minutes after the cluster returned with a new identity or lost more than half of its log. "
    "reason is identity or log. Absent otherwise.",
    "reason scope",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::replication,
     .severity = journal::Severity::critical,
     .alert = "QuorumwatchClusterReset",
     .what = "reset",
     .label = "scope",
     .text = "the cluster has a new identity or has lost its log"}};
inline constexpr MetricFamily kDiscardedWrites{
    metric::kDiscardedWrites, MetricType::gauge,
    "1 for 15 minutes after the member discarded writes that it had acknowledged. reason describes the "
    "evidence. Absent otherwise.",
    "member reason scope"};
inline constexpr MetricFamily kMemberDiverged{
    metric::kMemberDiverged,
    MetricType::gauge,
    "1 if the member holds different data than most other members at the same log position. Absent if the "
    "system offers no way to compare them.",
    "member",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::replication,
     .severity = journal::Severity::critical,
     .alert = "QuorumwatchMemberDiverged",
     .what = "diverged_data",
     .text = "member holds different data than its peers at the same log position"}};
inline constexpr MetricFamily kHeadroomRatio{
    "quorumwatch_headroom_ratio", MetricType::gauge,
    "Unused share of a resource with a hard limit, from 0 to 1. resource is connections, disk, memory, "
    "multixact_ids, quota or transaction_ids. name is the mount point or directory of a disk, or the "
    "database or virtual host that is closest to its own connection limit, or a role or user that has "
    "reached its own.",
    "member name resource"};

inline constexpr const MetricFamily* kServiceFamilies[] = {
    &kServiceUp,      &kServiceChecked,     &kServiceDuration, &kServiceFailure,
    &kServiceOutage,  &kServiceOutageLimit, &kMemberRestarts,  &kClusterReset,
    &kMemberDiverged, &kMemberDiskFault,    &kHeadroomRatio,   &kDiscardedWrites};

}  // namespace qw::signals
