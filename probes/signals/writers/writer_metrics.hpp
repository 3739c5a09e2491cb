#pragma once
#include "daemon/model/metric.hpp"
#include "daemon/model/metric_names.hpp"

/// The readings that Writers derives. The MySQL probe lists them among its metrics.
namespace qw {

inline constexpr MetricFamily kDivergedTransactions{
    metric::kSplitBrainDivergedTransactions,
    MetricType::gauge,
    "Transactions that the member wrote and that the leader (or the other of two leaders) does not have. A "
    "lower bound in MariaDB.",
    "member",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::replication,
     .severity = journal::Severity::warning,
     .alert = "QuorumwatchErrantTransactions",
     .what = "errant",
     .text = "server has errant transactions"}};
inline constexpr MetricFamily kMysqlStopped{metric::kMysqlReplicationStopped,
                                            MetricType::gauge,
                                            "Number of replication channels whose receiver or applier is not "
                                            "running. The status page shows the error.",
                                            "member",
                                            {.when = journal::FaultWhen::not_zero,
                                             .kind = journal::Kind::replication,
                                             .severity = journal::Severity::warning,
                                             .what = "thread_stopped",
                                             .text = "a replication thread is stopped"}};
inline constexpr MetricFamily kMysqlCommitsHanging{
    metric::kMysqlCommitsHanging,
    MetricType::gauge,
    "Commits that are waiting for a semi-synchronous replica or the binary log. Counted only if no commit "
    "has finished since "
    "the previous probe round. A lower bound in MySQL. Absent if the server does not report waiting commits.",
    "member",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::replication,
     .severity = journal::Severity::critical,
     .alert = "QuorumwatchCommitsHang",
     .what = "commits_hang",
     .text = "commits are blocked"}};

}  // namespace qw
