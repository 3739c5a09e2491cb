#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "daemon/web/pages/problems.hpp"

namespace qw::status {

/// The current problems and alerts of one incident, from which all views take the same words.
struct IncidentState {
  Listed problems = {};                       ///< the most important first
  std::vector<const AlertView*> alerts = {};  ///< that fire, the worst first
  journal::Severity severity = journal::Severity::warning;

  /// The alert of the worst problem. It is null while that alert is waiting, even if a lesser one fires.
  const AlertView* leading_alert() const;
  std::string_view first_step() const;
  /// The alert that would report the worst problem, if it is disabled and no other fires.
  std::string_view disabled_alert() const;
};

/// It is empty for an incident that has ended.
IncidentState state_of(const journal::IncidentRecord& incident, const View& view);
/// The state of problems that belong to no incident in the journal.
IncidentState state_of(const TargetProblems& problems, const View& view);

/// The open incident of a problem, or null.
const journal::IncidentRecord* incident_of(const ListedProblem& problem, const View& view);

/// As IncidentRecord::notification(), but does not announce an alert that is disabled.
std::string describe_notification(const journal::IncidentRecord& incident, const View& view);

}  // namespace qw::status
