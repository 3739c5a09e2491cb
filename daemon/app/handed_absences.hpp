#pragma once
#include "daemon/rules/state_file.hpp"
#include "probes/target.hpp"

namespace qw {

/// Since when nobody leads goes to the daemon that takes a target over among its alerts, as those of a rule
/// without a name, which a daemon that knows nothing of it passes over.
rules::SavedRule pack_absences(const probes::Absences& absences, SteadyTime now);
/// Takes them out of `state`, which was packed at `packed`.
probes::Absences unpack_absences(rules::SavedState& state, SteadyTime packed);

}  // namespace qw
