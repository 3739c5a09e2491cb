#pragma once
#include <iosfwd>

#include "daemon/app/commands/flags.hpp"

namespace qw {

/// `quorumwatch test-alert TARGET [CONSUMER]`: sends one test alert with their labels to every Alertmanager.
/// Returns 1 if an Alertmanager did not accept the alert, or if relabelling drops it.
int test_alert_command(const Flags& flags, std::ostream& out, std::ostream& err);

}  // namespace qw
