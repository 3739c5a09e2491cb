#pragma once
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::cockroachdb {

inline constexpr ProblemProfile kProblems[] = {
    {.code = ProblemCode::ranges_unavailable,
     .metric = metric::kCockroachdbUnavailableRanges,
     .first_step = "Do not decommission any node in the meantime."}};

inline constexpr SystemProfile kProfile{
    .problems = kProblems,
    .unmeasured = {.leader = "Each range has its own leader, which the daemon does not follow.",
                   .replication_lag = "The daemon counts under-replicated ranges instead."}};

}  // namespace qw::profiles::cockroachdb
