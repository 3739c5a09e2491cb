#pragma once
#include <string_view>
#include <vector>

#include "daemon/app/inputs.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw {

/// The valid settings through which an alert may be lost, duplicated or useless.
std::vector<config::Problem> lost_alert_warnings(const Inputs& inputs);

/// Whether a target of this system has the metric that the threshold applies to.
bool threshold_applies(Threshold threshold, std::string_view system);

}  // namespace qw
