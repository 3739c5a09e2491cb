#pragma once
#include <string>

#include "daemon/core/model/round.hpp"

namespace qw {

/// For `once`: the effective thresholds of a target, and the entries of `consumers` that apply to nothing.
/// Empty if the configuration sets neither for the target.
std::string print_threshold_table(const Round& round, bool color);

}  // namespace qw
