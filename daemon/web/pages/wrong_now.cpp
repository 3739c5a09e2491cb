#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/blind_spots.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/service_checks.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/history/journal/timeline_entry.hpp"
#include "daemon/web/pages/incident_cards.hpp"
#include "daemon/web/pages/problem_lines.hpp"
#include "daemon/web/pages/problems.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

using journal::Severity;

/// On a target's page; the others are folded.
constexpr std::size_t kMostLines = 4;
constexpr RowList::Limits kFaults{.rows = 18, .bytes = 16'000};

/// Where a probe warns, something may be wrong that it cannot see. `target` null: any.
std::string all_clear(const View& view, const TargetId* target) {
  const bool warned = std::ranges::any_of(view.snapshot->rounds, [target](const auto& round) {
    return (target == nullptr || round->target == *target) && !round->facts->warnings.empty();
  });
  if (warned || (target == nullptr && !view.configuration_warnings.empty()))
    return "No faults detected, but some warnings need attention.";
  return target == nullptr ? "All targets are healthy." : "This target is healthy.";
}

/// The headline of the incident of the target's worst problem, if it names that problem.
std::optional<std::string> current_headline(const TargetProblems& problems, const View& view) {
  const auto& worst = *problems.problems.front();
  const auto* incident = incident_of(worst, view);
  if (incident == nullptr || (incident->headline_period.ended && !worst.recovered_since)) return std::nullopt;
  const auto& event = incident->headline_event();
  if (event.target != problems.target || event.severity != problems.severity) return std::nullopt;
  return incident->headline();
}

std::string headline(const View& view) {
  const auto unhealthy = problems_by_target(view);
  if (unhealthy.empty() && !view.incidents->empty()) return view.incidents->front().headline();
  if (unhealthy.empty())
    return view.snapshot->rounds.empty() ? "No target has been probed yet." : all_clear(view, nullptr);
  const auto critical = std::ranges::count(unhealthy, Severity::critical, &TargetProblems::severity);
  if (auto title = current_headline(unhealthy.front(), view); title && critical == 1)
    return std::move(*title);
  const auto targets =
      static_cast<std::size_t>(std::ranges::count(unhealthy, std::string(), &TargetProblems::host));
  auto subjects = targets > 0 ? count(targets, "target") : "";
  if (targets < unhealthy.size())
    subjects += (targets > 0 ? " and " : "") + count(unhealthy.size() - targets, "host");
  return fmt::format("{} {} unhealthy{}.", subjects, unhealthy.size() == 1 ? "is" : "are",
                     critical > 0 ? fmt::format(" ({} critical)", critical) : "");
}

/// A target is reachable while any member responds, so the count of targets would hide a dead host.
std::string what_else(const View& view) {
  const auto& rounds = view.snapshot->rounds;
  std::size_t members = 0, down = 0;
  for (const auto& round : rounds) {
    for (const auto& [series, value] : round->samples) {
      if (series->family->name != metric::kMemberUp) continue;
      ++members;
      if (value == 0) ++down;
    }
  }
  const auto answering = std::ranges::count_if(rounds, [](const auto& round) { return round->success; });
  auto out = down > 0 ? fmt::format("{} of {} unreachable.", down, count(members, "member"))
                      : fmt::format("{} of {} reachable.", answering, count(rounds.size(), "target"));
  if (view.alerts.pending > 0) {
    out += fmt::format(" {} pending.", count(view.alerts.pending, "alert"));
  }
  if (const auto unsent = unsent_problems(view).size(); unsent > 0)
    out += fmt::format(" {} waiting or folded.", count(unsent, "alert"));
  const auto unverified = std::ranges::count_if(rounds, [](const auto& round) {
    return std::ranges::any_of(blind_spots(*round),
                               [](const BlindSpot& spot) { return spot.id() == "unverified_writes"; });
  });
  if (unverified > 0)
    out +=
        fmt::format(" Writes are not verified on {}.", count(static_cast<std::size_t>(unverified), "target"));
  return out;
}

/// what_else() counts the usual ones.
void write_blind_spots(const View& view, Html& html) {
  std::vector<std::string> found;
  for (const auto& round : view.snapshot->rounds) {
    for (const auto& spot : blind_spots(*round)) {
      if (!spot.is_usual())
        found.push_back(fmt::format("{} {} ({})", round->target.system, round->target.name, spot.title()));
    }
  }
  if (!found.empty())
    html.leaf("p", {{"class", "behind part"}}, fmt::format("Not fully observed: {}.", name_some(found, 3)));
}

/// The title of the worst problem that the target has now. That of its notification is preferred.
std::string verdict_of(const TargetProblems& problems, const View& view) {
  return current_headline(problems, view).value_or(sentence(title_of(*problems.problems.front())));
}

/// Only the most severe problems are unfolded, so that the topology stays near the top.
void write_target_problems(Html& html, const TargetProblems& problem, const View& view) {
  Html folded;
  RowList worst(html, {.rows = kMostLines, .bytes = 8'000}), rest(folded, {.rows = 100, .bytes = 20'000});
  std::size_t others = 0;
  const auto add = [&](bool is_worst, const auto& write) {
    if (is_worst && worst.add(write)) return;
    ++others;
    rest.add(write);
  };
  const auto card = html.in("div", {{"class", fmt::format("card {}", journal::name(problem.severity))}});
  for (const auto* listed : problem.problems)
    add(listed->severity == problem.severity, [&](Html& row) { write_problem(row, *listed, view); });
  for (const auto& same : by_name(state_of(problem, view).alerts))
    add(same.newest->severity == problem.severity,
        [&](Html& row) { write_alert_line(row, *same.newest, view.wall, same.count - 1); });
  if (others == 0) return;
  const auto details = html.in("details", {{"id", "other-problems"}});
  html.leaf("summary", fmt::format("{} more", others));
  html.append(folded);
  rest.finish(html, others);
}

}  // namespace

void write_wrong_now(const View& view, Html& html) {
  const auto cards = find_cards(view);
  const auto worst = overall_severity(view);
  const bool cause_first = !cards.empty() && cards.front().is_titled_by_cause();
  // A cause that concerns no target of this daemon has no severity here, but is no good news.
  const bool fine = cards.empty();
  const auto title = cause_first ? cards.front().title() : headline(view);
  const auto section = html.in(
      "section",
      {{"id", "wrong"}, {"class", fine ? "good" : journal::name(worst)}, {"aria-labelledby", "wrong-title"}});
  {
    // What changes in here is read out; the script leaves it alone while it stays the same.
    const auto status = html.in("h2", {{"id", "wrong-title"}, {"role", "status"}, {"aria-live", "polite"}});
    html.leaf("span", {{"class", "mark"}, {"aria-hidden", "true"}}, fine ? "\xE2\x9C\x93 " : "! ");
    html.text(title);
  }
  if (!cause_first) html.leaf("p", {{"class", "soft"}}, what_else(view));
  write_incident_cards(view, cards, title, html);
  if (const auto behind = replicas_behind(view); !behind.empty())
    html.leaf("p", {{"class", "behind"}}, behind);
  if (worst == Severity::info) write_blind_spots(view, html);
  // Below the problems, which must fit on a phone's first screen.
  for (const auto& warning : view.configuration_warnings) html.leaf("p", {{"class", "notice"}}, warning);
  if (!view.delivery_note.empty()) html.leaf("p", {{"class", "behind"}}, view.delivery_note);
  Html notes;
  write_warnings(view, nullptr, notes);
  // Beside a cause, recent elections are more of its symptoms. The plots and the timeline show them.
  if (!cause_first) write_just_happened(view, notes);
  const bool is_urgent = std::ranges::any_of(*view.incidents, [](const journal::IncidentRecord& incident) {
    return incident.has_paged() && !incident.headline_period.ended;
  });
  if (!is_urgent || notes.size() == 0) return html.append(notes);
  const auto details = html.in("details", {{"id", "notes"}});
  html.leaf("summary", "Other notes");
  html.append(notes);
}

void write_conditions_of(const View& view, const TargetId& target, Html& html) {
  const auto troubles = problems_by_target(view);
  const auto found = std::ranges::find(troubles, target, &TargetProblems::target);
  const auto worst = found == troubles.end() ? "good" : journal::name(found->severity);
  const auto section =
      html.in("section", {{"id", "wrong"}, {"class", worst}, {"aria-labelledby", "wrong-title"}});
  const bool fine = found == troubles.end();
  const auto verdict = fine ? all_clear(view, &target) : verdict_of(*found, view);
  {
    const auto status = html.in("h2", {{"id", "wrong-title"}, {"role", "status"}, {"aria-live", "polite"}});
    html.leaf("span", {{"class", "mark"}, {"aria-hidden", "true"}}, fine ? "\xE2\x9C\x93 " : "! ");
    html.text(verdict);
  }
  RowList summaries(html, kFaults);
  for (const auto& incident : *view.incidents) {
    if (!std::ranges::binary_search(incident.targets, target)) continue;
    const auto state = state_of(incident, view);
    summaries.add([&](Html& row) {
      const auto line = row.in("p");
      write_severity(row, state.severity);
      const auto title = incident.headline();
      if (title != verdict) row.leaf("b", " " + title + ".");
      row.text(" Began ");
      write_period(row, incident.headline_period, view.wall);
      row.text(". ");
      const auto cause = incident.cause();
      row.text(cause);
      for (const auto& other : incident.causes) {
        if (!other.ended && !cause.contains(other.diagnosis.text)) row.text(" " + other.diagnosis.text);
      }
      write_incident_link(row, &incident, view);
    });
    const auto* const alert = state.leading_alert();
    const bool is_own = alert != nullptr && alert->target == target;
    // write_target_problems() has the descriptions of plain rules.
    if (is_own && !std::ranges::contains(state.problems, alert->id, &ListedProblem::id)) {
      summaries.add([alert](Html& row) {
        const auto line = row.in("p", {{"class", "what"}});
        write_with_code(row, alert->description);
      });
    }
    if (is_own || incident.targets.size() == 1)
      summaries.add([&](Html& row) { write_first_step(row, state.first_step()); });
  }
  // These are no problems, but they explain lag: a paused replay, for example.
  for (const auto& note : view.problems) {
    if (fine && note->is_note && note->target == target && note->kind == journal::Kind::replication)
      summaries.add([&](Html& row) { write_problem(row, *note, view); });
  }
  if (!fine) write_target_problems(html, *found, view);
  write_warnings(view, &target, html);
}

}  // namespace qw::status
