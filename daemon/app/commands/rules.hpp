#pragma once
#include <chrono>
#include <iosfwd>

#include "daemon/app/commands/flags.hpp"

namespace qw {

/// The history that the daemon keeps at most: a rule that looks back further never sees all that it asks for.
inline constexpr auto kMostKept = std::chrono::hours(24 * 7);

/// Both print to `out` what is good and to `err` what is not, and return the exit code.
int check_rules_command(const Flags& flags, std::ostream& out, std::ostream& err);
int test_rules_command(const Flags& flags, std::ostream& out, std::ostream& err);

/// `quorumwatch rules`: prints the effective rules as one rule file for Prometheus.
int print_rules_command(const Flags& flags, std::ostream& out, std::ostream& err);

}  // namespace qw
