#pragma once
#include "daemon/web/pages/html.hpp"
#include "daemon/web/pages/view.hpp"

namespace qw::status {

/// Whether the incident's firing alert is silenced or delivered, and the links to its runbook, to a silence
/// and to the report. `alert` may be null.
void write_incident_actions(Html& html, const journal::IncidentRecord& incident, const AlertView* alert,
                            const View& view);

}  // namespace qw::status
