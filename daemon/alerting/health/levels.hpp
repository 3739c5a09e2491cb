#pragma once
#include <algorithm>
#include <utility>

#include "daemon/alerting/health/gauges.hpp"

namespace qw::health {

/// Adds an alert to quorumwatch_health, whether the verdict or a rule decides it. `impact` is that of the
/// alert as a page. A warning counts as `degraded`, and `info` does not count.
inline void add_level(Levels& levels, Impact impact, Severity severity, bool is_confirmed) {
  // `blind` explains why the other series are absent, which no override changes.
  if (impact != Impact::blind) {
    if (severity == Severity::info) return;
    if (severity == Severity::warning) impact = Impact::degraded;
  }
  auto& level = levels.at(std::to_underlying(impact));
  level = std::max(level, is_confirmed ? 2.0 : 1.0);
}

}  // namespace qw::health
