#pragma once
#include <string_view>

#include "daemon/core/model/metric.hpp"

namespace qw::replay {

/// The family of a metric that some probe reports by itself; null: there is none of that name.
const MetricFamily* find_family(std::string_view name);

}  // namespace qw::replay
