#pragma once
#include <iosfwd>

#include "config/config.hpp"
#include "daemon/alerting/causes/cause.hpp"
#include "daemon/app/commands/flags.hpp"
#include "daemon/history/changes/problem_list.hpp"

namespace qw {

/// `quorumwatch once`: measures each target, or the named one, and prints what was found. 0: all could be
/// asked; 1: some could not; 2: there is no such target.
int run_once(const Flags& flags, const config::Config& config, std::ostream& out, std::ostream& err,
             bool color);

/// The problems of each round, as the daemon would show them after its first probe.
std::vector<journal::ProblemList> problems_in(const std::vector<Round>& rounds, const causes::Causes& causes);

}  // namespace qw
