#pragma once
#include <iosfwd>

#include "daemon/app/commands/flags.hpp"

namespace qw {

/// `quorumwatch test-alert TARGET`: sends one test alert with the target's labels to every Alertmanager.
/// Returns 1 if an Alertmanager did not accept the alert, or if relabelling drops it.
int test_alert_command(const Flags& flags, std::ostream& out, std::ostream& err);

}  // namespace qw
