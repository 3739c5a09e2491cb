#pragma once
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::pacemaker {

inline constexpr ProblemProfile kProblems[] = {
    {.code = ProblemCode::clone_stopped,
     .metric = metric::kPacemakerCloneInstances,
     .first_step =
         "Run `crm_mon --one-shot` on a node, and fix the error that the resource's failed action reports."},
    {.code = ProblemCode::member_without_quorum, .metric = metric::kPacemakerQuorate}};

inline constexpr SystemProfile kProfile{
    .problems = kProblems, .has_clients = false, .unmeasured = {.has_replicas = false}};

}  // namespace qw::profiles::pacemaker
