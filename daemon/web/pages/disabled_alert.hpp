#pragma once
#include <span>
#include <string>
#include <string_view>

#include "daemon/history/journal/incident_record.hpp"

namespace qw::status {

/// For an incident that has not alerted: the alert for its worst open problem, if that alert is disabled.
/// Otherwise empty. The result is a view into `current`.
std::string_view disabled_alert_of(const journal::IncidentRecord& incident,
                                   std::span<const journal::Condition> current);

/// As IncidentRecord::notification(), but does not announce an alert that is disabled.
std::string describe_notification(const journal::IncidentRecord& incident,
                                  std::span<const journal::Condition> current);

}  // namespace qw::status
