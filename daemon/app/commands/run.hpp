#pragma once
#include "daemon/app/commands/flags.hpp"

namespace qw {

/// `quorumwatch run`: the daemon, until a signal or a bug ends it. Returns the exit code.
int run_command(const Flags& flags);

}  // namespace qw
