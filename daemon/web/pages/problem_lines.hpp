#pragma once
#include <cstddef>
#include <string>
#include <vector>

#include "daemon/web/pages/html.hpp"
#include "daemon/web/pages/problems.hpp"

/// The lines for problems and alerts that the overview and the page of a target share.
namespace qw::status {

/// Writes nothing if `incident` is null.
void write_incident_link(Html& html, const journal::IncidentRecord* incident, const View& view);
/// With its subject, and with the names of hosts.
std::string describe_with_hosts(const ListedProblem& problem, const View& view);
void write_problem(Html& html, const ListedProblem& problem, const View& view);
/// Nothing if the step is empty.
void write_first_step(Html& html, std::string_view step);
/// `others` is the number of further alerts of the same name.
void write_alert_line(Html& html, const AlertView& alert, WallTime now, std::size_t others = 0);

struct SameAlerts {
  const AlertView* newest;
  std::size_t count = 1;
};
/// In the order in which they are first met. Suppressed alerts get their own line.
std::vector<SameAlerts> by_name(const std::vector<const AlertView*>& alerts);

}  // namespace qw::status
