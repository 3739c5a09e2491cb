#pragma once
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::postgres {

inline constexpr ProblemProfile kProblems[] = {
    {.code = ProblemCode::no_leader,
     .first_step = "Check whether the last primary is running and writable, and read its log. Before you "
                   "promote a replica, make sure that the old primary is down and stays down."},
    {.code = ProblemCode::commits_hang,
     .metric = metric::kPostgresCommitsHanging,
     .first_step = "Start or reconnect the synchronous standby, which completes the waiting commits. Do not "
                   "turn off synchronous replication without the data's owner."}};

inline constexpr std::string_view kNotReady[] = {"57P03"};  // cannot_connect_now

inline constexpr SystemProfile kProfile{
    .roles = {.leader = "primary", .follower = "standby", .observer = "standby"},
    .problems = kProblems,
    .not_ready_errors = kNotReady,
    .replication_stopped_metric = metric::kPostgresSubscriptionStopped};

}  // namespace qw::profiles::postgres
