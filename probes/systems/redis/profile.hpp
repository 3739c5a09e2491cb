#pragma once
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::redis {

inline constexpr ProblemProfile kProblems[] = {
    {.code = ProblemCode::writes_failing,
     .first_step = "For OOM, raise maxmemory if the host has free memory. For MISCONF, check the disk. For "
                   "too few replicas, reconnect them. For an unfinished FAILOVER, run FAILOVER ABORT, and "
                   "for a pause, CLIENT UNPAUSE. Do not "
                   "restart the primary, which loses unsaved data."},
    {.code = ProblemCode::link_down,
     .first_step = "Read the replica's log for the reason why it cannot synchronize. If the primary has "
                   "restarted without its data, save the replica's data before it reconnects."},
    {.code = ProblemCode::no_leader,
     .first_step =
         "Check whether the last primary is running, and read its log. Before you promote a replica, make "
         "sure that the old primary is down. Do not start a primary that has replicas and no persistence."},
    {.code = ProblemCode::slots_unserved,
     .metric = metric::kSlotsUnserved,
     .first_step = "Force a replica to take over only if its master is permanently gone."},
    {.code = ProblemCode::failover_quorum_lost,
     .first_step = "Do not promote a replica while its primary is running."},
    {.code = ProblemCode::sentinels_unreachable,
     .metric = metric::kSentinelQuorumReachable,
     .first_step = "Run `SENTINEL CKQUORUM` on each Sentinel. Check that the Sentinels are running and can "
                   "reach each other."},
    {.code = ProblemCode::sentinels_in_tilt,
     .metric = metric::kSentinelTilt,
     .first_step = "Check the Sentinels' hosts for clock steps, pauses and CPU starvation. TILT mode ends 30 "
                   "seconds after the last one."}};

inline constexpr SystemProfile kProfile{
    .roles = {.leader = "primary", .follower = "replica", .observer = "Sentinel"},
    .problems = kProblems,
    .serves_without_quorum = true,
    .unmeasured = {
        .consumer_lag =
            "No stream with a consumer group and no list is monitored. Name them in `streams` or `lists`."}};

}  // namespace qw::profiles::redis
