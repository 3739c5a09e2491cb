#pragma once
#include <optional>
#include <string>

#include "daemon/alerting/health/episode.hpp"

namespace qw::health {

/// What must hold for the episodes of one target after each step. Returns the first violation, as a sentence.
/// `blinding` is that of the step.
std::optional<std::string> find_broken_invariant(const Episodes& episodes, const Problem* blinding);

}  // namespace qw::health
