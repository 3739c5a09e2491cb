#pragma once
#include <cstddef>
#include <string>
#include <vector>

#include "daemon/web/pages/html.hpp"
#include "daemon/web/pages/problems.hpp"

/// The lines for conditions and alerts that the overview and the page of a target share.
namespace qw::status {

/// Writes nothing if `incident` is null.
void write_incident_link(Html& html, const journal::IncidentRecord* incident, const View& view);
/// With its subject, and with the names of hosts.
std::string describe_condition(const journal::Condition& condition, const View& view);
void write_condition(Html& html, const journal::Condition& condition, const View& view);
/// Nothing if the step is empty.
void write_first_step(Html& html, std::string_view step);
/// `alone` adds the description. `others` is the number of further alerts of the same name.
void write_alert_line(Html& html, const AlertView& alert, bool alone, WallTime now, std::size_t others = 0);

struct SameAlerts {
  const AlertView* newest;
  std::size_t count = 1;
};
/// In the order in which they are first met. Suppressed alerts get their own line.
std::vector<SameAlerts> by_name(const std::vector<const AlertView*>& alerts);

/// Whether no condition of the target is as severe, so that the alert needs its description.
bool says_more(const AlertView& alert, const Problem& problem);

}  // namespace qw::status
