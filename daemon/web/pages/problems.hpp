#pragma once

#include <set>
#include <string>
#include <vector>

#include "daemon/web/pages/view.hpp"

/// Selections from the list of problems. They point into the view.
namespace qw::status {

using journal::ListedProblem;
using Listed = std::vector<const ListedProblem*>;

/// Completes the view's list with each firing alert that no listed problem stands for. Those are the alerts
/// of plain rules, of causes and of other daemons. Call it once, after `alerts` and `problems` are set.
void list_alerts(View& view);

/// Within a severity, what still fails comes first, and of that a split brain and then an unreachable member.
void sort_by_importance(Listed& problems);

/// What is wrong with one target.
struct TargetProblems {
  TargetId target;
  std::string host = {};  ///< only of alerts that name a host and no target
  journal::Severity severity = journal::Severity::info;
  Listed problems = {};                    ///< the most important first, and then the notes that explain them
  std::set<std::string_view> alerts = {};  ///< of its problems, including those that another one stands for
};

/// The worst target comes first.
std::vector<TargetProblems> group_by_target(Listed problems);
/// The state of each unhealthy target. The API and all pages take it from here.
std::vector<TargetProblems> problems_by_target(const View& view);
/// Of the worst target. An open incident is at least a warning. `wanted` is as for journal::is_about().
journal::Severity overall_severity(const View& view, std::string_view wanted = "");
/// The problems whose alerts are waiting or folded: by severity, and then the oldest first.
Listed unsent_problems(const View& view);

/// A few words: "no leader".
std::string title_of(const ListedProblem& problem);
/// The same in full, with its subject. It is in the past tense once the problem has recovered.
std::string describe(const ListedProblem& problem);

}  // namespace qw::status
