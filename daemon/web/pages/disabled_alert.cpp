#include "daemon/web/pages/disabled_alert.hpp"

#include <fmt/format.h>

#include "daemon/history/changes/findings.hpp"

namespace qw::status {

std::string_view disabled_alert_of(const journal::IncidentRecord& incident,
                                   std::span<const journal::Condition> current) {
  if (incident.alert || incident.ended || incident.ongoing.empty()) return {};
  const auto& problem = incident.ongoing.front();
  // The incident's own event does not follow a reload, but the condition does.
  for (const auto& condition : current) {
    if (condition.target != problem.target || condition.what != problem.what ||
        condition.subject != problem.subject)
      continue;
    for (const auto& [fact, value] : condition.evidence) {
      if (fact == journal::kDisabledAlertEvidence) return value;
    }
  }
  return {};
}

std::string describe_notification(const journal::IncidentRecord& incident,
                                  std::span<const journal::Condition> current) {
  const auto alert = disabled_alert_of(incident, current);
  return alert.empty() ? std::string(incident.notification())
                       : fmt::format("has not alerted: {} is disabled", alert);
}

}  // namespace qw::status
