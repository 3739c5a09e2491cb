#include "daemon/alerting/pipeline/backlog_checks.hpp"

#include <algorithm>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/health/verdict.hpp"
#include "daemon/core/model/visibility.hpp"

namespace qw {

notify::BacklogChecks backlog_checks(const Pipeline& pipeline) {
  notify::BacklogChecks checks;
  checks.has_lost_members = [&pipeline] {
    return std::ranges::any_of(pipeline.series().snapshot()->rounds,
                               [](const RoundPtr& round) { return visibility_of(*round).is_cut_off(); });
  };
  checks.is_about_data = [](const Labels& alert) {
    return health::impact_of(alert.get("alertname"), health::Severity::critical) == health::Impact::data;
  };
  checks.has_outage_since = [&pipeline](const Labels& alert, SteadyTime since) {
    const TargetId target{.system = std::string(alert.get("system")),
                          .name = std::string(alert.get("target"))};
    const auto round = pipeline.series().last_round(target);
    if (!round || round->started < since) return false;
    return std::ranges::any_of(
        pipeline.engine().verdict().problems_of(target), [](const health::Problem& problem) {
          return problem.state == health::State::failing && problem.impact == health::Impact::outage &&
                 !problem.code->is_measured();
        });
  };
  return checks;
}

}  // namespace qw
