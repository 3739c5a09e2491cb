#pragma once
#include "daemon/alerting/rules/state_file.hpp"
#include "probes/target.hpp"

namespace qw {

/// At a handover, the times since which scopes have had no leader are sent with the alerts, as a rule without
/// a name.
rules::SavedRule pack_absences(const probes::Absences& absences, SteadyTime now);
/// Takes them out of `state`, which was packed at `packed`.
probes::Absences unpack_absences(rules::SavedState& state, SteadyTime packed);

}  // namespace qw
