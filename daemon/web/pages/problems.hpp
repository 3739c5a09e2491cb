#pragma once
#include <string>
#include <vector>

#include "daemon/web/pages/view.hpp"

/// The conditions and firing alerts of a view, grouped by cause and by target. They point into the view.
namespace qw::status {

/// What is wrong with one target.
struct Problem {
  TargetId target;
  std::string host;  ///< only of alerts that name a host and no target
  journal::Severity severity = journal::Severity::info;
  WallTime newest;
  std::vector<const journal::Condition*> conditions;  ///< the most important first
  std::vector<const AlertView*> alerts;
  const journal::IncidentRecord* incident = nullptr;
};

/// A cause with everything that it explains.
struct Fault {
  const causes::Cause* cause = nullptr;
  const journal::IncidentRecord* incident = nullptr;
  journal::Severity severity = journal::Severity::warning;  ///< the current severity of its incident
  std::vector<const AlertView*> alerts = {};                ///< the alerts of the cause itself
  std::vector<Problem> symptoms = {};
};

/// Both lists have the most severe first.
struct Problems {
  std::vector<Fault> faults;
  std::vector<Problem> unexplained;  ///< includes all damage
};
Problems find_problems(const View& view);

/// The daemon's own CPU load makes measurements less precise, but is no fault of the target.
bool is_own_load(const journal::Condition& condition);

/// Whether the verdict counts the condition as an outage or as a risk to data.
bool is_damage(const journal::Condition& condition);

/// The state of each unhealthy target, worst first. The API and all pages take it from here.
std::vector<Problem> problems_by_target(const View& view);
/// Of the worst target. An open incident is at least a warning. `wanted` is as for journal::is_about().
journal::Severity overall_severity(const View& view, std::string_view wanted = "");

}  // namespace qw::status
