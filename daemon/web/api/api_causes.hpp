#pragma once
#include <string>

#include "daemon/alerting/causes/cause.hpp"

namespace qw::exporting {

/// The body of /api/v1/causes.
std::string causes_json(const causes::Causes& all);

}  // namespace qw::exporting
