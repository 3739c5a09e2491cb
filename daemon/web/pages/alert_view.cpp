#include "daemon/web/pages/alert_view.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>

#include "daemon/alerting/health/explanation.hpp"
#include "daemon/alerting/health/verdict.hpp"

namespace qw::status {
namespace {

using journal::Severity;
using rules::ActiveAlert;
using rules::AlertState;

/// As the shipped rules name it; an alert without one may be anything.
Severity severity_of(const Labels& labels) {
  return journal::severity(labels.get("severity")).value_or(Severity::warning);
}

/// Or says nothing to whoever looks at this daemon's own page: whom it would be scraped as.
bool is_shown_elsewhere(std::string_view label) {
  constexpr std::string_view kLabels[] = {"alertname", "severity", "system", "target", "instance", "job"};
  return std::ranges::find(kLabels, label) != std::end(kLabels);
}

AlertView copy(const ActiveAlert& alert, Nanoseconds offset) {
  const auto wall = [offset](rules::Millis at) { return WallTime(std::chrono::milliseconds(at) + offset); };
  AlertView out;
  out.name = alert.labels.get("alertname");
  out.severity = severity_of(alert.labels);
  out.firing = alert.state == AlertState::firing;
  out.target = {.system = alert.system, .name = alert.target};
  for (const auto& [name, value] : alert.labels) {
    if (!is_shown_elsewhere(name)) out.labels.set(name, value);
  }
  out.value = alert.value;
  const auto since = out.firing ? alert.fired_at.value_or(alert.active_at) : alert.active_at;
  out.since = wall(since);
  if (since != alert.active_at) out.active_since = wall(alert.active_at);
  if (alert.unknown_since) out.unknown_since = wall(*alert.unknown_since);
  out.summary = alert.annotations.get("summary");
  out.description = alert.annotations.get("description");
  out.first_step = alert.annotations.get("first_step");
  out.sides = alert.annotations.get("sides");
  out.cause = alert.annotations.get("cause");
  out.runbook_url = alert.annotations.get("runbook_url");
  return out;
}

auto rank(const ActiveAlert* alert) {
  return std::tuple(alert->state != AlertState::firing, -static_cast<int>(severity_of(alert->labels)),
                    alert->active_at);
}

void add_unsent(const rules::RuleEngine& engine, std::string_view name, std::size_t most, AlertViews& into) {
  const auto state = engine.verdict().state();
  std::vector<const health::Problem*> found;
  for (const auto& episodes : state) {
    for (const auto& [key, episode] : *episodes) {
      for (const auto& problem : episode.problems) {
        const auto alert = problem.code->alert;
        if (problem.is_firing() || problem.state != health::State::failing) continue;
        if ((name.empty() || alert == name) && std::ranges::binary_search(into.built_in, alert))
          found.push_back(&problem);
      }
    }
  }
  into.all_unsent = found.size();
  const auto end = found.begin() + static_cast<std::ptrdiff_t>(std::min(most, found.size()));
  std::ranges::partial_sort(found, end, {}, [](const health::Problem* problem) {
    return std::pair(-static_cast<int>(problem->severity), problem->since);
  });
  for (const auto* problem : std::span(found.begin(), end)) {
    into.unsent.push_back({.name = problem->code->alert,
                           .severity = problem->severity,
                           .target = problem->target,
                           .team = std::string(problem->labels.get("team")),
                           .since = problem->since,
                           .text = problem->text,
                           .reason = health::describe_stage(*problem)});
  }
}

}  // namespace

AlertViews alerts_of(const rules::RuleEngine& engine, Nanoseconds offset, std::string_view name,
                     const rules::SuppressionOf& suppression, std::size_t most, const DeliveryOf& delivery) {
  AlertViews out;
  std::vector<const ActiveAlert*> active;
  for (std::size_t group = 0; group < engine.size(); ++group) {
    for (std::size_t rule = 0; rule < engine.group(group).size(); ++rule) {
      const auto& states = engine.group(group).alerts(rule);
      if (!states || (!name.empty() && states->rule().name != name)) continue;
      out.any_rules = true;
      if (const auto known = health::find_alert(states->rule().name).name; !known.empty())
        out.built_in.push_back(known);
      for (const auto& entry : states->all()) {
        const auto& alert = *entry.alert;
        if (alert.state == AlertState::inactive) continue;
        active.push_back(&alert);
        ++(alert.state == AlertState::firing ? out.firing : out.pending);
        if (alert.unknown_since) ++out.unknown;
      }
    }
  }
  const auto shown = std::min(most, active.size());
  std::ranges::partial_sort(active, active.begin() + static_cast<std::ptrdiff_t>(shown), {}, rank);
  out.shown.reserve(shown);
  for (std::size_t i = 0; i < shown; ++i) {
    out.shown.push_back(copy(*active[i], offset));
    const auto sent = rules::labels_to_send(*active[i]).back();
    out.shown.back().worsened = sent.get(health::kWorsenedLabel);
    if (suppression) out.shown.back().suppression = suppression(sent);
    if (delivery && out.shown.back().firing) out.shown.back().delivery = delivery(sent);
  }
  std::ranges::sort(out.built_in);
  out.built_in.erase(std::ranges::unique(out.built_in).begin(), out.built_in.end());
  add_unsent(engine, name, most, out);
  return out;
}

}  // namespace qw::status
