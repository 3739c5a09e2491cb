#pragma once
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::elasticsearch {

inline constexpr ProblemProfile kProblems[] = {
    {.code = ProblemCode::shards_leaderless,
     .metric = metric::kShardsLeaderless,
     .first_step = "Do not allocate a stale or empty primary, which loses data."}};

inline constexpr AlarmProfile kAlarms[] = {
    {.name = "flood_stage",
     .effect = "A disk has exceeded the flood-stage watermark, so its indices reject writes.",
     .first_step = "Add disk space to the node, or delete indices that are no longer needed.",
     .is_partial = true},
    {.name = "read_only",
     .effect = "The cluster was set to read-only and rejects writes.",
     .first_step = "Find out why the cluster was set to read-only before you remove the setting."}};

inline constexpr SystemProfile kProfile{
    .roles = {.leader = "master", .follower = "master-eligible", .observer = "not master-eligible"},
    .problems = kProblems,
    .alarms = kAlarms};

}  // namespace qw::profiles::elasticsearch
