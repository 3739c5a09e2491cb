#pragma once
#include <prometheus/registry.h>

#include <optional>
#include <vector>

#include "daemon/core/model/metric.hpp"

namespace qw::exporting {

/// What is known of the daemon before this one: quorumwatch_started_after_failure. Nothing: it is absent.
void add_start_metrics(prometheus::Registry& registry, std::optional<bool> after_failure);
std::vector<MetricFamily> start_families();

}  // namespace qw::exporting
