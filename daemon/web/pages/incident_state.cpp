#include "daemon/web/pages/incident_state.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "daemon/alerting/health/alerts.hpp"

namespace qw::status {
namespace {

IncidentState complete_state(IncidentState state) {
  sort_by_importance(state.problems);
  const auto of_worst = state.problems.empty() ? "" : std::string_view(state.problems.front()->alert);
  // The alert of a cause says less than that of a cluster, and a user's alert may lack a first step.
  std::ranges::stable_sort(state.alerts, {}, [of_worst](const AlertView* alert) {
    return std::tuple(-static_cast<int>(alert->severity), alert->target.name.empty(), alert->name != of_worst,
                      -static_cast<int>(health::impact_of(alert->name, alert->severity)));
  });
  if (!state.problems.empty()) state.severity = std::max(state.severity, state.problems.front()->severity);
  if (!state.alerts.empty()) state.severity = std::max(state.severity, state.alerts.front()->severity);
  return state;
}

}  // namespace

const AlertView* IncidentState::leading_alert() const {
  return !alerts.empty() && alerts.front()->severity >= severity ? alerts.front() : nullptr;
}

std::string_view IncidentState::first_step() const {
  for (const auto* alert : alerts) {
    // The step of a built-in warning does not fit an outage whose page is still waiting.
    if (!alert->first_step.empty() && (alert->severity >= severity || !health::is_built_in(alert->name)))
      return alert->first_step;
  }
  return problems.empty() ? "" : std::string_view(problems.front()->first_step);
}

std::string_view IncidentState::disabled_alert() const {
  if (!alerts.empty() || problems.empty() || !problems.front()->is_disabled) return {};
  return problems.front()->alert;
}

IncidentState state_of(const journal::IncidentRecord& incident, const View& view) {
  IncidentState state;
  if (incident.ended) return state;
  for (const auto& alert : view.alerts.shown) {
    if (alert.firing && incident.open_symptoms.contains(alert.id)) state.alerts.push_back(&alert);
  }
  for (const auto& problem : view.problems) {
    // The journal has closed a problem that is over, and only its alert still belongs to the incident.
    const auto reports = [&problem](const AlertView* alert) {
      return alert->name == problem->alert && alert->target == problem->target;
    };
    if (problem->severity > journal::Severity::info &&
        (incident.open_symptoms.contains(problem->id) ||
         (problem->is_over && std::ranges::any_of(state.alerts, reports))))
      state.problems.push_back(problem.get());
  }
  // After a restart, the journal has the incident before its targets have been probed.
  if (state.problems.empty()) state.severity = incident.current_severity();
  return complete_state(std::move(state));
}

IncidentState state_of(const TargetProblems& problems, const View& view) {
  IncidentState state{.problems = problems.problems};
  for (const auto& alert : view.alerts.shown) {
    if (!alert.firing || alert.target != problems.target) continue;
    if (problems.alerts.contains(alert.name) ||
        std::ranges::contains(state.problems, alert.id, &ListedProblem::id))
      state.alerts.push_back(&alert);
  }
  return complete_state(std::move(state));
}

const journal::IncidentRecord* incident_of(const ListedProblem& problem, const View& view) {
  for (const auto& incident : *view.incidents) {
    if (incident.open_symptoms.contains(problem.id)) return &incident;
  }
  return nullptr;
}

std::string describe_notification(const journal::IncidentRecord& incident, const View& view) {
  const auto alert = incident.alert ? "" : state_of(incident, view).disabled_alert();
  return alert.empty() ? std::string(incident.notification())
                       : fmt::format("has not alerted: {} is disabled", alert);
}

}  // namespace qw::status
