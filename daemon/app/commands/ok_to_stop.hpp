#pragma once
#include <iosfwd>

#include "daemon/app/commands/flags.hpp"

namespace qw {

/// Asks the running daemon whether the hosts can be stopped. Returns 0 for yes, 3 for no and 1 for unknown.
int ok_to_stop_command(const Flags& flags, std::ostream& out, std::ostream& err);

}  // namespace qw
