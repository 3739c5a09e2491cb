#pragma once
#include <iosfwd>

#include "daemon/app/commands/flags.hpp"

namespace qw {

/// `quorumwatch replay`: which alerts rules would have raised in a recording. The process' exit code.
int replay_command(const Flags& flags, std::ostream& out, std::ostream& err);

}  // namespace qw
