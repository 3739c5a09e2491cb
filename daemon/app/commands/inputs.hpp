#pragma once
#include "daemon/app/commands/flags.hpp"
#include "daemon/app/inputs.hpp"

namespace qw {

constexpr int kBadUsage = 2;  ///< the exit code for a bad command line or configuration

/// Reads the files that the flags name. Blocks. On failure, prints all their problems to standard error and
/// returns false.
bool read_inputs(const Flags& flags, Inputs& into, config::Secrets secrets = config::Secrets::read);

/// The error message for a name that selects no target.
std::string unknown_target(const config::Config& config, const std::string& requested);

}  // namespace qw
