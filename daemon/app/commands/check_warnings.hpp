#pragma once
#include <vector>

#include "daemon/app/inputs.hpp"

namespace qw {

/// The valid settings through which an alert may be lost, duplicated or useless: those that the daemon logs
/// too, and those about delivery.
std::vector<config::Problem> lost_alert_warnings(const Inputs& inputs);

}  // namespace qw
