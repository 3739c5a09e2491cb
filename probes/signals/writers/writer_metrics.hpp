#pragma once
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric.hpp"
#include "daemon/core/model/metric_names.hpp"

/// The readings that Writers derives. The MySQL probe lists them among its metrics.
namespace qw {

inline constexpr MetricFamily kDivergedTransactions{
    metric::kSplitBrainDivergedTransactions,
    MetricType::gauge,
    "Transactions that the member has and that the leader does not have. For each of two leaders, and in "
    "MariaDB, only those that the member wrote itself. A lower bound in MariaDB.",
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
inline constexpr MetricFamily kMysqlChannelUp{
    "quorumwatch_mysql_channel_up", MetricType::gauge,
    "1 if the receiver and the applier of the replication channel are running. The default channel has no "
    "name. Includes channels whose source is not a member of the target.",
    "member name"};
inline constexpr MetricFamily kMysqlMissing{
    "quorumwatch_mysql_missing_transactions", MetricType::gauge,
    "GTIDs of its source that the replica lacks although it has passed their position in the binary log. "
    "They are not lag. Present only for replicas that have GTIDs and follow by file and position.",
    "member"};

namespace signals {

inline void add_reading(const MetricFamily& family, const WriterState& state, std::uint64_t value,
                        std::string detail, Facts& into) {
  into.readings.push_back(
      {&family, {{"member", state.member}}, static_cast<double>(value), std::move(detail)});
}

}  // namespace signals
}  // namespace qw
