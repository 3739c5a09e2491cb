#pragma once
#include "daemon/alerting/health/subject.hpp"

namespace qw::health {

/// For a known problem that the round does not contain.
Evidence evidence_for(const Problem& problem, Survey& survey, const Subject& target);

/// Whether the cluster has responded for long enough that the signals would have found a lasting fault.
bool has_history(const Subject& target, SteadyTime now);

}  // namespace qw::health
