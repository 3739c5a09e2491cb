#pragma once
#include "daemon/alerting/health/subject.hpp"

namespace qw::health {

/// For a known problem that the round does not contain: `recovered` if there is evidence of its end, and
/// otherwise `unknown`.
Presence presence_of(const Problem& problem, Survey& survey, const Subject& target);

/// Whether the cluster has responded for long enough that the signals would have found a lasting fault.
bool has_history(const Subject& target, SteadyTime now);

/// Whether the cluster has responded for kLongestUnknown, and a warning names what the daemon cannot observe.
bool warns_of_gap(const Subject& target, SteadyTime now);

}  // namespace qw::health
