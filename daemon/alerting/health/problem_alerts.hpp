#pragma once
#include <compare>
#include <set>
#include <string>
#include <vector>

#include "daemon/alerting/health/gauges.hpp"

namespace qw::health {

class Symptoms;
struct Subject;

/// What the pending and firing alerts of plain rules mean for one target.
struct PlainAlerts {
  Levels levels{};
  std::set<std::string> rebalancing_groups = {};

  auto operator<=>(const PlainAlerts&) const = default;
};

/// The alert that a problem raises, before `rules.overrides` and the daemon's own labels.
struct ProblemAlert {
  const Code* code = nullptr;
  Labels labels;
  Labels annotations;  ///< without the summary and the links
  double size = 0;     ///< the value of quorumwatch_problem_info
};

/// What the annotations need besides the problem itself.
struct Circumstances {
  Symptoms* symptoms;
  const std::map<TargetId, Subject>* subjects;
  const Deferrals* deferrals;
  PlainAlerts plain;  ///< of the problem's target
};

/// The alerts that fire for the episodes of one target, largest first. The rules for Prometheus build the
/// same annotations from the gauges (dashboards/alerts/generate).
std::vector<ProblemAlert> make_alerts(const Episodes& episodes, const Circumstances& circumstances);

}  // namespace qw::health
