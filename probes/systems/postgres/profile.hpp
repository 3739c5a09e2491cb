#pragma once
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::postgres {

inline constexpr ProblemProfile kProblems[] = {
    {.code = ProblemCode::writes_failing,
     .first_step = "Check the primary's log and disk, and the wait events in pg_stat_activity. Never delete "
                   "WAL manually, and stop the old primary before any failover."},
    {.code = ProblemCode::link_down,
     .first_step = "Read the server's log for the error of its WAL receiver or subscription. If the WAL that "
                   "it needs was removed, restore that from an archive."},
    {.code = ProblemCode::no_leader,
     .first_step = "Check whether the last primary is running and writable, and read its log. Before you "
                   "promote a replica, make sure that the old primary is down and stays down."},
    {.code = ProblemCode::commits_hang,
     .metric = metric::kPostgresCommitsHanging,
     .first_step = "Check the synchronous standby and its connection. The waiting commits complete when it "
                   "acknowledges them. Do not turn off synchronous replication without the data's owner."}};

inline constexpr std::string_view kNotReady[] = {"57P03"};  // cannot_connect_now

inline constexpr SystemProfile kProfile{
    .roles = {.leader = "primary", .follower = "standby", .observer = "standby"},
    .problems = kProblems,
    .not_ready_errors = kNotReady,
    .replication_stopped_metric = metric::kPostgresSubscriptionStopped};

}  // namespace qw::profiles::postgres
