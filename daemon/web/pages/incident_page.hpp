#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "daemon/history/journal/incident_details.hpp"
#include "daemon/web/pages/html.hpp"
#include "daemon/web/pages/view.hpp"

namespace qw::status {

/// The page at /incident/`id`. If the incident was not found, or `id` is empty, the page lists the latest
/// incidents. It uses only the view's alerts, history and times.
std::string incident_page(const View& view, std::string_view id, const journal::FoundIncidents& found);

/// `state` is "open" or "ended".
void write_incident_table(Html& html, const std::vector<const journal::IncidentRecord*>& records,
                          std::string_view state, const View& view);

}  // namespace qw::status
