#pragma once
#include "daemon/model/metric.hpp"
#include "daemon/model/metric_names.hpp"

/// The readings that Writers derives. The MySQL probe lists them among its metrics.
namespace qw {

inline constexpr MetricFamily kDivergedTransactions{
    metric::kSplitBrainDivergedTransactions, MetricType::gauge,
    "Transactions that the member wrote and that the leader (or the other of two leaders) does not have. A "
    "lower bound in MariaDB.",
    "member"};
inline constexpr MetricFamily kMysqlStopped{metric::kMysqlReplicationStopped, MetricType::gauge,
                                            "Number of replication channels whose receiver or applier is not "
                                            "running. The status page shows the error.",
                                            "member"};
inline constexpr MetricFamily kMysqlCommitsHanging{
    metric::kMysqlCommitsHanging, MetricType::gauge,
    "Commits that are waiting for a semi-synchronous replica or the binary log. Counted only if no commit "
    "has finished since "
    "the previous probe round. A lower bound in MySQL. Absent if the server does not report waiting commits.",
    "member"};

}  // namespace qw
