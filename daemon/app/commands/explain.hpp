#pragma once
#include <iosfwd>

#include "daemon/app/commands/flags.hpp"

namespace qw {

/// Queries a running daemon for why an alert is or is not firing. The address comes from --web.listen-address
/// or $QUORUMWATCH_URL, and defaults to the local daemon. Returns the exit code.
int explain_command(const Flags& flags, std::ostream& out, std::ostream& err);

}  // namespace qw
