#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::kubernetes {

inline constexpr ProblemProfile kProblems[] = {
    {.code = ProblemCode::locks_unavailable,
     .first_step =
         "Check the health of etcd, and the network and certificates between it and the API servers."}};

inline constexpr SystemProfile kProfile{
    .problems = kProblems,
    .unmeasured = {.leader = "No monitored Lease has a holder.", .has_replicas = false}};

}  // namespace qw::profiles::kubernetes
