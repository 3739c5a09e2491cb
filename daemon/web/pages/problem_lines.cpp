#include "daemon/web/pages/problem_lines.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/web/pages/host_names.hpp"
#include "daemon/web/pages/incident_state.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

void write_unknown(Html& html, const std::optional<WallTime>& since, WallTime now) {
  if (!since) return;
  const auto note = html.in("span", {{"class", "unknown"}});
  html.text(" \xE2\x80\x93 unknown since ");
  write_time(html, *since, now);
}

}  // namespace

void write_incident_link(Html& html, const journal::IncidentRecord* incident, const View& view) {
  if (incident == nullptr) return;
  const auto note = html.in("span", {{"class", "since"}});
  html.text(" ");
  const auto link = html.in("a", {{"href", path_of(*incident)}});
  html.leaf("span", {{"class", "optional"}}, "View incident ");
  html.text(fmt::format("({})", describe_notification(*incident, view)));
}

void write_first_step(Html& html, std::string_view step) {
  if (step.empty()) return;
  const auto line = html.in("p", {{"class", "step"}});
  html.leaf("b", "First step: ");
  write_with_code(html, step);
}

std::string describe_with_hosts(const ListedProblem& problem, const View& view) {
  // The description of an alert already names the hosts.
  if (problem.kind == journal::Kind::alert) return problem.text;
  return with_host_names(find_tuning(view, problem.target), describe(problem));
}

void write_problem(Html& html, const ListedProblem& problem, const View& view) {
  const auto line = html.in("p", {{"class", "what"}});
  if (problem.kind == journal::Kind::alert) {
    write_with_code(html, problem.text);
  } else {
    html.text(describe_with_hosts(problem, view));
  }
  const auto since = html.in("span", {{"class", "since"}});
  html.text(" since ");
  write_time(html, problem.since, view.wall);
  write_unknown(html, problem.unknown_since, view.wall);
}

void write_alert_line(Html& html, const AlertView& alert, WallTime now, std::size_t others) {
  const auto line = html.in("p", {{"class", "alerting"}});
  html.text("Alert ");
  html.leaf("b", alert.name);
  const auto since = html.in("span", {{"class", "since"}});
  html.text(" firing since ");
  write_time(html, alert.since, now);
  if (others > 0) html.text(fmt::format(", and {} more with this name", others));
  write_unknown(html, alert.unknown_since, now);
  if (alert.suppression != rules::Suppression::none)
    html.text(fmt::format(" ({})", rules::suppression_note(alert.suppression)));
  else if (!alert.delivery.empty())
    html.leaf("span", {{"class", "optional"}}, fmt::format(" ({})", alert.delivery));
}

std::vector<SameAlerts> by_name(const std::vector<const AlertView*>& alerts) {
  std::vector<SameAlerts> out;
  for (const auto* alert : alerts) {
    const auto known = std::ranges::find_if(out, [&](const SameAlerts& same) {
      return same.newest->name == alert->name && same.newest->suppression == alert->suppression;
    });
    if (known == out.end()) {
      out.push_back({.newest = alert});
      continue;
    }
    ++known->count;
    if (alert->since > known->newest->since) known->newest = alert;
  }
  return out;
}

}  // namespace qw::status
