#include "daemon/web/pages/leading_alert.hpp"

#include <algorithm>

namespace qw::status {
namespace {

const AlertView* find_firing(const journal::Event& event, const View& view) {
  if (event.kind != journal::Kind::alert) return nullptr;
  const auto name = evidence_named(event, "alertname");
  const auto has_label = [&event](const auto& label) {
    const auto& [key, value] = label;
    const auto stored = journal::label_of_alert(event, key);
    return stored.empty() || stored == value;
  };
  const auto found = std::ranges::find_if(view.alerts.shown, [&](const AlertView& alert) {
    return alert.firing && alert.name == name && alert.target == event.target &&
           alert.severity == event.severity && !alert.description.empty() &&
           std::ranges::all_of(alert.labels, has_label);
  });
  return found == view.alerts.shown.end() ? nullptr : &*found;
}

}  // namespace

const AlertView* leading_alert_of(const journal::IncidentRecord& incident, const View& view) {
  if (incident.ongoing.empty()) return nullptr;
  if (const auto* alert = find_firing(incident.headline_event(), view)) return alert;
  for (const auto& event : incident.ongoing) {
    // A warning does not describe an outage whose page is still waiting.
    if (event.severity < incident.ongoing.front().severity) break;
    if (const auto* alert = find_firing(event, view)) return alert;
  }
  return nullptr;
}

}  // namespace qw::status
