#pragma once
#include <iosfwd>

#include "daemon/app/commands/flags.hpp"

namespace qw {

/// `quorumwatch record`: writes probe results from the daemon's storage directory or, without one, from its
/// own probes. Returns the exit code.
int record_command(const Flags& flags, std::ostream& out, std::ostream& err);

}  // namespace qw
