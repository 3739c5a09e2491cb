#pragma once
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::cockroachdb {

inline constexpr ProblemProfile kProblems[] = {
    {.code = ProblemCode::ranges_unavailable,
     .metric = metric::kCockroachdbUnavailableRanges,
     .first_step = "Do not decommission any node in the meantime."}};

inline constexpr SystemProfile kProfile{.problems = kProblems,
                                        .unmeasured = {.has_leader = false, .has_replicas = false}};

}  // namespace qw::profiles::cockroachdb
