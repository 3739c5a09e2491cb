#include "daemon/web/pages/alert_view.hpp"
#include "daemon/alerting/health/policy.hpp"
#include "daemon/alerting/health/worsening.hpp"
#include "daemon/history/changes/problem_list.hpp"
#include "daemon/history/journal/alert_watch.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <tuple>

namespace qw::status {
namespace {

using journal::Severity;
using rules::ActiveAlert;
using rules::AlertState;

/// As the shipped rules name it; an alert without one may be anything.
Severity severity_of(const Labels& labels) {
  return health::severity_of_label(labels.get("severity"));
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
  out.id = journal::symptom_hash(out.target, "firing", journal::alert_subject(alert.labels));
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
  std::ranges::sort(active, {}, rank);
  std::set<std::pair<std::string_view, std::string_view>> targets;
  for (std::size_t i = 0; i < active.size(); ++i) {
    // The state of a target must not depend on how many alerts the others have.
    if (!targets.emplace(active[i]->system, active[i]->target).second && i >= most) continue;
    out.shown.push_back(copy(*active[i], offset));
    const auto sent = rules::labels_to_send(*active[i]).back();
    out.shown.back().worsened = sent.get(health::kWorsenedLabel);
    if (suppression) out.shown.back().suppression = suppression(sent);
    if (delivery && out.shown.back().firing) out.shown.back().delivery = delivery(sent);
  }
  std::ranges::sort(out.built_in);
  out.built_in.erase(std::ranges::unique(out.built_in).begin(), out.built_in.end());
  return out;
}

}  // namespace qw::status
