#include "daemon/web/pages/problems.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/history/journal/report.hpp"
#include "daemon/history/journal/timeline_entry.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

using journal::Kind;
using journal::Severity;

ListedProblem problem_of_alert(const AlertView& alert) {
  const auto summary = alert.summary.empty() ? alert.name : alert.summary;
  ListedProblem out{{.kind = Kind::alert,
                     .severity = alert.severity,
                     .text = alert.description.empty() ? summary : alert.description,
                     .alert = alert.name,
                     .labels = alert.labels}};
  out.target = alert.target;
  out.id = alert.id;
  out.impact = health::impact_of(alert.name, alert.severity);
  out.since = alert.since;
  out.unknown_since = alert.unknown_since;
  out.title = summary;
  out.first_step = alert.first_step;
  return out;
}

/// The newest comes first among equals, so that an old problem does not hide a new one.
auto importance_of(const ListedProblem* problem) {
  constexpr auto kSimultaneous = std::chrono::seconds(10);
  const auto since = problem->since.time_since_epoch();
  const bool is_serious =
      problem->severity == Severity::critical || problem->impact >= health::Impact::outage;
  const auto impact = is_serious ? problem->impact : health::Impact::degraded;
  return std::tuple(-static_cast<int>(problem->severity), problem->recovered_since.has_value(),
                    !is_split(problem->kind, problem->what), -static_cast<int>(impact),
                    problem->kind == Kind::alert, problem->what != "member_silent",
                    problem->what == "slow_peer", -(since / kSimultaneous), problem->kind, -since);
}

}  // namespace

void list_alerts(View& view) {
  std::set<std::tuple<TargetId, std::string_view, Severity>> listed;
  for (const auto& problem : view.problems) {
    if (problem->why_unsent.empty() && !problem->is_note)
      listed.emplace(problem->target, problem->alert, problem->severity);
  }
  for (const auto& alert : view.alerts.shown) {
    if (alert.firing && !listed.contains({alert.target, alert.name, alert.severity}))
      view.problems.push_back(std::make_shared<const ListedProblem>(problem_of_alert(alert)));
  }
}

void sort_by_importance(Listed& problems) {
  std::ranges::sort(problems, [](const ListedProblem* first, const ListedProblem* second) {
    const auto order = importance_of(first) <=> importance_of(second);
    return order != 0 ? order < 0 : NumericLess()(first->subject, second->subject);
  });
}

std::vector<TargetProblems> group_by_target(Listed problems) {
  sort_by_importance(problems);
  std::vector<TargetProblems> out;
  std::map<std::pair<TargetId, std::string_view>, std::size_t> places;
  // A page and its warning have the same ID, and the link and the lag of a replica have the same text.
  std::set<std::pair<std::size_t, std::uint64_t>> ids;
  std::set<std::tuple<std::size_t, std::string_view, std::string_view>> texts;
  for (const auto* problem : problems) {
    const auto host = problem->target.name.empty() ? problem->labels.get("host") : "";
    const std::pair key(problem->target, host);
    if (!places.contains(key)) {
      if (problem->severity == Severity::info) continue;
      places.emplace(key, out.size());
      out.push_back({.target = problem->target, .host = std::string(host), .severity = problem->severity});
    }
    const auto place = places.at(key);
    if (problem->kind != Kind::alert) out[place].alerts.insert(problem->alert);
    if (ids.emplace(place, problem->id).second &&
        texts.emplace(place, problem->subject, problem->text).second)
      out[place].problems.push_back(problem);
  }
  return out;
}

std::vector<TargetProblems> problems_by_target(const View& view) {
  Listed problems;
  for (const auto& problem : view.problems) {
    // The other notes need attention by themselves (warnings.cpp).
    const bool explains = problem->is_note && problem->kind != Kind::target && problem->what != "slow_self";
    if (problem->severity > Severity::info || explains) problems.push_back(problem.get());
  }
  return group_by_target(std::move(problems));
}

Severity overall_severity(const View& view, std::string_view wanted) {
  const auto is_affected = [wanted](const auto& incident) { return incident.affects(wanted); };
  auto out = std::ranges::any_of(*view.incidents, is_affected) ? Severity::warning : Severity::info;
  for (const auto& problem : view.problems) {
    if (problem->severity > out && journal::is_about(problem->target, wanted)) out = problem->severity;
  }
  return out;
}

Listed unsent_problems(const View& view) {
  Listed out;
  for (const auto& problem : view.problems) {
    if (!problem->why_unsent.empty()) out.push_back(problem.get());
  }
  std::ranges::stable_sort(out, {}, [](const ListedProblem* problem) {
    return std::pair(-static_cast<int>(problem->alert_severity), problem->since);
  });
  return out;
}

std::string title_of(const ListedProblem& problem) {
  if (problem.kind == Kind::alert) return problem.title;
  journal::Event event;
  event.kind = problem.kind;
  event.change = journal::Change::began;
  event.what = problem.what;
  return journal::title_of(event) + std::string(problem.recovered_since ? journal::kNoLongerObserved : "");
}

std::string describe(const ListedProblem& problem) {
  if (problem.kind == Kind::alert) return problem.text;
  auto text = problem.recovered_since
                  ? journal::in_past_tense(problem.text) + std::string(journal::kNoLongerObserved)
                  : problem.text;
  return problem.subject.empty() ? sentence(std::move(text)) : problem.subject + ": " + text;
}

}  // namespace qw::status
