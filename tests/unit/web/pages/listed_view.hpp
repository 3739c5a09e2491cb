#pragma once

#include <memory>
#include <utility>

#include "daemon/web/pages/problems.hpp"

/// Builds the list of problems of a view by hand.
namespace qw::status {

/// The result stays valid, and may be changed until the view is rendered.
inline ListedProblem& add_problem(View& view, ListedProblem problem = {}) {
  const auto added = std::make_shared<ListedProblem>(std::move(problem));
  view.problems.push_back(added);
  return *added;
}

/// The view as the daemon passes it to the pages.
inline View with_listed_alerts(View view) {
  for (auto& problem : view.problems) {
    auto identified = *problem;
    identified.id = journal::symptom_hash(problem->target, problem->what, problem->subject);
    problem = std::make_shared<const ListedProblem>(std::move(identified));
  }
  std::size_t number = 0;
  for (auto& alert : view.alerts.shown)
    alert.id = journal::symptom_hash(alert.target, "firing", alert.name + " " + std::to_string(++number));
  list_alerts(view);
  return view;
}

}  // namespace qw::status
