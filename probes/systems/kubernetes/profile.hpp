#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::kubernetes {

inline constexpr ProblemProfile kProblems[] = {
    {.code = ProblemCode::locks_unavailable,
     .first_step =
         "Check the health of etcd, and the network and certificates between it and the API servers."}};

inline constexpr SystemProfile kProfile{
    .problems = kProblems,
    .unmeasured = {
        .leader = "No monitored Lease has a holder.",
        .replication_lag =
            "Leases have no replicas. Add an `etcd` target for the store behind the API servers."}};

}  // namespace qw::profiles::kubernetes
