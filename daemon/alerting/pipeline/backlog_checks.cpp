#include "daemon/alerting/pipeline/backlog_checks.hpp"

#include <algorithm>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/health/verdict.hpp"
#include "daemon/core/model/visibility.hpp"

namespace qw {
namespace {

/// Empty for the alert of a cause.
TargetId target_of(const Labels& alert) {
  return {.system = std::string(alert.get("system")), .name = std::string(alert.get("target"))};
}

/// Whether the problem keeps the alert firing, as the other symptoms of the alert's group do.
bool keeps_alert(const health::Problem& problem, const health::Code& of_alert) {
  return problem.code->alert == of_alert.alert ||
         (problem.code->group != health::Group::none && problem.code->group == of_alert.group);
}

bool is_alert_over(const health::Problems& problems, std::string_view alert) {
  const auto own = std::ranges::find_if(problems, [alert](const health::Problem& problem) {
    return problem.code->alert == alert && problem.stage == health::Stage::reported;
  });
  return own != problems.end() && own->code->impact != health::Impact::data &&
         std::ranges::all_of(problems, [&](const health::Problem& other) {
           return !keeps_alert(other, *own->code) || health::is_long_over(other);
         });
}

/// Null for the alert of a plain rule.
const health::Code* first_code_of(const Labels& alert) {
  const auto code = std::ranges::find(health::codes(), alert.get("alertname"), &health::Code::alert);
  return code == health::codes().end() ? nullptr : &*code;
}

}  // namespace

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
    const auto target = target_of(alert);
    const auto round = pipeline.series().last_round(target);
    if (!round || round->started < since) return false;
    return std::ranges::any_of(
        pipeline.engine().verdict().problems_of(target), [](const health::Problem& problem) {
          return problem.state == health::State::failing && problem.impact == health::Impact::outage &&
                 !problem.code->is_measured();
        });
  };
  checks.is_over = [&pipeline](const Labels& alert) {
    return is_alert_over(pipeline.engine().verdict().problems_of(target_of(alert)), alert.get("alertname"));
  };
  checks.is_unprobed = [&pipeline](const Labels& alert) {
    const auto target = target_of(alert);
    // Only the verdict can confirm an alert, so those of rules do not wait.
    return !target.name.empty() && !pipeline.series().last_round(target) && first_code_of(alert) != nullptr;
  };
  checks.is_confirmed = [&pipeline](const Labels& alert) -> std::optional<bool> {
    const auto target = target_of(alert);
    const auto* const code = first_code_of(alert);
    if (code == nullptr || !pipeline.series().last_round(target)) return std::nullopt;
    std::optional<health::State> state;
    for (const auto& problem : pipeline.engine().verdict().problems_of(target)) {
      if (keeps_alert(problem, *code)) state = std::min(state.value_or(problem.state), problem.state);
    }
    if (!state || state == health::State::unknown) return std::nullopt;
    return state == health::State::failing;
  };
  return checks;
}

}  // namespace qw
