#pragma once
#include "daemon/alerting/health/lag_bounds.hpp"
#include "daemon/alerting/rules/state_file.hpp"

/// The bounds of lag are saved among the problems, under names that are no problem codes.
namespace qw::rules {

void pack_lag(const std::map<TargetId, health::LagBounds>& bounds, Millis now, SavedRule& into);
void unpack_lag(const SavedRule& saved, std::map<TargetId, health::LagBounds>& into);

}  // namespace qw::rules
