#pragma once
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::mysql {

inline constexpr ProblemProfile kProblems[] = {
    {.code = ProblemCode::writes_failing,
     .first_step = "Check the failing server's error log and disk, and `SHOW PROCESSLIST` for locks. Never "
                   "delete a binary or redo log manually, and stop the server before you replace it."},
    {.code = ProblemCode::link_down,
     .first_step = "Read the error in `SHOW REPLICA STATUS`, or in the server's log. Do not skip a "
                   "transaction or reset the replica before you know the cause."},
    {.code = ProblemCode::no_leader,
     .first_step = "Check whether the last primary is running and writable, and read its log. Before you "
                   "promote a replica, make sure that the old primary is down and stays down."},
    {.code = ProblemCode::commits_hang,
     .metric = metric::kMysqlCommitsHanging,
     .first_step = "Check the semi-synchronous replicas, and the free disk space on the primary. Do not "
                   "delete binary logs that a replica still needs."},
    {.code = ProblemCode::quorum_lost,
     .first_step = "Do not bootstrap a new primary component, or force a new group membership, unless the "
                   "other nodes are definitely down."}};

inline constexpr std::string_view kNotReady[] = {"1053"};  // ER_SERVER_SHUTDOWN

inline constexpr SystemProfile kProfile{
    .roles = {.leader = "primary", .follower = "replica", .observer = "replica"},
    .problems = kProblems,
    .not_ready_errors = kNotReady,
    .partition_size_metric = metric::kMysqlGroupSize,
    .replication_stopped_metric = metric::kMysqlReplicationStopped};

}  // namespace qw::profiles::mysql
