#pragma once
#include "daemon/core/model/metric.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::signals {

inline constexpr MetricFamily kBackendUsable{
    metric::kBackendUsableServers, MetricType::gauge,
    "Servers that can receive new sessions from the proxy, including backup servers.", "member backend"};
inline constexpr MetricFamily kBackendExpected{
    metric::kBackendExpectedServers, MetricType::gauge,
    "Expected number of usable servers: 1 (one_up), all enabled servers (all_up), or the most enabled "
    "servers ever seen up at the same time (automatic; 0 until the backend's first session, and 1 if service "
    "discovery has removed every address).",
    "member backend expect"};
inline constexpr MetricFamily kBackendImbalance{
    "quorumwatch_backend_imbalance_ratio", MetricType::gauge,
    "Ratio of the busiest server's load to that of the other servers, adjusted for weight. Load is the "
    "number of times a server was selected, or its open sessions with leastconn. Absent below 100 selections "
    "or sessions, and with hash-based balancing.",
    "member backend"};
inline constexpr MetricFamily kBackendFailures{
    "quorumwatch_backend_failure_ratio", MetricType::gauge,
    "Fraction of recent responses (at least 20) that failed with a 5xx status, connection error or abort, "
    "for the worst server that passes its health checks.",
    "member backend"};
inline constexpr MetricFamily kBackendOnBackup{
    "quorumwatch_backend_on_backup",
    MetricType::gauge,
    "1 if only backup servers are usable, unless an operator disabled the other servers. Absent for backends "
    "without backup servers, and with one_up.",
    "member backend",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::target,
     .severity = journal::Severity::warning,
     .alert = "QuorumwatchBackendOnBackup",
     .what = "on_backup",
     .label = "backend",
     .text = "backend has only backup servers left"}};
inline constexpr MetricFamily kBackendAllFailing{metric::kBackendAllRequestsFailing,
                                                 MetricType::gauge,
                                                 "1 if the backend's last 20 or more requests all failed, "
                                                 "and 0 if one has succeeded since. Absent without "
                                                 "recent traffic.",
                                                 "member backend",
                                                 {.when = journal::FaultWhen::not_zero,
                                                  .kind = journal::Kind::target,
                                                  .severity = journal::Severity::critical,
                                                  .alert = "QuorumwatchBackendDown",
                                                  .what = "all_requests_failing",
                                                  .label = "backend",
                                                  .text = "backend fails every request"}};

inline constexpr const MetricFamily* kBackendFamilies[] = {&kBackendUsable,    &kBackendExpected,
                                                           &kBackendImbalance, &kBackendFailures,
                                                           &kBackendOnBackup,  &kBackendAllFailing};

}  // namespace qw::signals
