#pragma once
#include <string_view>

#include "tests/simulator/run.hpp"

namespace qw::sim {

/// What is false or missing in the annotations of a notification. Empty if nothing is.
std::string_view find_text_fault(const Run& run, const Notice& notice);
/// Whether a replica that a reset log has left behind for minutes raised no alert about its lag.
bool misses_lag_after_reset(const Run& run, const Fault& fault);

}  // namespace qw::sim
