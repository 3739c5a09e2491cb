#pragma once
#include "daemon/app/inputs.hpp"
#include "daemon/commands/flags.hpp"

namespace qw {

constexpr int kBadUsage = 2;  ///< the exit code for a bad command line or configuration

/// What the files say that the flags name. Blocks. When it is false, every problem of all files is on
/// standard error.
bool read_inputs(const Flags& flags, Inputs& into);

/// The targets that "NAME" or "SYSTEM/NAME" selects, or all if `wanted` is empty. No match is an error.
Result<std::vector<config::TargetConfig>> choose_targets(const config::Config& config,
                                                         const std::string& wanted);

}  // namespace qw
