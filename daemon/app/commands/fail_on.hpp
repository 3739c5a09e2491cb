#pragma once
#include <string>
#include <vector>

#include "daemon/history/journal/event.hpp"

namespace qw {

/// The problems in one probe round that make `once --fail-on` fail: one line for each problem of at least
/// this severity. Severities are those of the status page.
std::vector<std::string> failing_conditions(const Round& round, journal::Severity least);

}  // namespace qw
