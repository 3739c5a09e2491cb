#pragma once
#include "daemon/app/commands/flags.hpp"

namespace qw {

/// `quorumwatch check`: reads the files and creates everything that they describe, without contacting any
/// server. Returns the exit code.
int check_command(const Flags& flags);

}  // namespace qw
