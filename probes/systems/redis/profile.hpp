#pragma once
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::redis {

inline constexpr ProblemProfile kProblems[] = {
    {.code = ProblemCode::no_leader,
     .first_step =
         "Check whether the last leader is running, and read its log. Before you promote a replica, make "
         "sure that the old primary is down. Do not start a primary that has replicas and no persistence."},
    {.code = ProblemCode::slots_unserved,
     .metric = metric::kSlotsUnserved,
     .first_step = "Start the nodes that are down, with their existing data. Force a replica to take over "
                   "only if its master is permanently gone."},
    {.code = ProblemCode::failover_quorum_lost,
     .first_step = "Start the Sentinels or cluster nodes that are down, or repair the network between them. "
                   "Do not promote a replica while its primary is running."},
    {.code = ProblemCode::sentinels_unreachable,
     .metric = metric::kSentinelQuorumReachable,
     .text = "the primary may be healthy, but no Sentinel would replace it. Sentinels that cannot reach a "
             "quorum:",
     .first_step = "Run `SENTINEL CKQUORUM` on each Sentinel. Start the missing Sentinels, or open their "
                   "port to the others."},
    {.code = ProblemCode::sentinels_in_tilt,
     .metric = metric::kSentinelTilt,
     .text = "the primary may be healthy, but no Sentinel would replace it. In TILT mode:",
     .first_step = "Run `SENTINEL CKQUORUM` on each Sentinel. Start the missing Sentinels, or open their "
                   "port to the others."}};

inline constexpr SystemProfile kProfile{
    .roles = {.leader = "primary", .follower = "replica", .observer = "Sentinel"},
    .problems = kProblems,
    .serves_without_quorum = true};

}  // namespace qw::profiles::redis
