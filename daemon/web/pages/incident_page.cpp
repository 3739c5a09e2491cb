#include "daemon/web/pages/incident_page.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>
#include <tuple>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/rules/links.hpp"
#include "daemon/core/base/percent.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/history/journal/incidents.hpp"
#include "daemon/history/journal/timeline_entry.hpp"
#include "daemon/history/week/history.hpp"
#include "daemon/web/pages/alert_actions.hpp"
#include "daemon/web/pages/host_names.hpp"
#include "daemon/web/pages/incident_state.hpp"
#include "daemon/web/pages/page.hpp"
#include "daemon/web/pages/problem_lines.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/topology.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

using journal::IncidentDetails;
using journal::IncidentRecord;
using IncidentProblems = std::vector<journal::Incident>;

constexpr RowList::Limits kIncidentRows{.rows = 60, .bytes = 40'000};
constexpr RowList::Limits kIncidentEvents{.rows = 300, .bytes = 120'000};
constexpr RowList::Limits kListedIncidents{.rows = 200, .bytes = 200'000};
constexpr std::size_t kMaxIncidentSteps = 6;

void write_whole_period(Html& html, const IncidentRecord& record, WallTime now) {
  if (!record.exceeds_headline()) return;
  const auto line = html.in("p", {{"class", "soft"}});
  html.text("With related problems: ");
  write_period(html, {.since = record.since, .ended = record.ended}, now);
}

void write_incident_causes(Html& html, const IncidentRecord& record) {
  html.leaf("h3", "Cause");
  const auto cause = record.cause();
  const auto* unknown = record.ended ? "No cause was identified." : "No cause was identified so far.";
  html.leaf("p", cause.empty() ? unknown : cause);
  for (const auto& [diagnosis, since, ended] : record.causes) {
    const auto line = html.in("p", {{"class", "soft"}});
    if (const auto text = describe(diagnosis, ended.has_value()); !cause.contains(text))
      html.text(fmt::format("Also in this incident: {} ", text));
    if (!evidence_named(diagnosis, "observed").empty()) html.text("Evidence:");
    for (const auto& [fact, value] : diagnosis.evidence) {
      if (fact == "observed") html.text(" " + sentence(ended ? journal::in_past_tense(value) : value) + ".");
    }
  }
}

/// From the latest probe, so only while both sides are leaders.
void write_incident_sides(Html& html, const IncidentRecord& record, const View& view) {
  if (!view.snapshot) return;
  const auto& rounds = view.snapshot->rounds;
  for (const auto& event : record.ongoing) {
    if (!is_split(event.kind, event.what)) continue;
    const auto round = std::ranges::lower_bound(rounds, event.target, {}, &Round::target);
    if (round == rounds.end() || (*round)->target != event.target) continue;
    if (const auto sides = compare_sides((*round)->samples, evidence_named(event, "scope")))
      write_side_table(html, *sides, (*round)->tuning.get());
  }
}

void write_diagnosis(Html& html, const IncidentRecord& record, const View& view) {
  const auto now = view.wall;
  const auto current = state_of(record, view);
  const auto state = record.ended ? "ended" : journal::name(current.severity);
  const auto section =
      html.in("section", {{"id", "wrong"}, {"class", state}, {"aria-labelledby", "wrong-title"}});
  html.leaf("h2", {{"id", "wrong-title"}}, record.headline());
  {
    const auto line = html.in("p");
    write_severity(html, record.severity());
    html.text(" Began ");
    write_period(html, record.headline_period, now);
    html.text(fmt::format(". The incident {}.", describe_notification(record, view)));
    if (record.episodes > 1) html.text(" " + count(record.episodes, "episode") + ".");
  }
  write_whole_period(html, record, now);
  const auto* const alert = current.leading_alert();
  if (alert != nullptr && alert->severity >= record.worst.severity && !alert->target.name.empty() &&
      !alert->description.empty()) {
    const auto line = html.in("p");
    write_with_code(html, alert->description);
  } else if (record.worst.kind != journal::Kind::cause) {
    html.leaf("p", with_host_names(find_tuning(view, record.worst.target), record.summary()));
  }
  write_first_step(html, current.first_step());
  write_incident_actions(html, record, alert, view);
  write_incident_sides(html, record, view);
  if (!current.problems.empty() && current.problems.front()->severity < record.worst.severity)
    html.leaf("p", {{"class", "behind"}}, "Still open: " + describe(*current.problems.front()));
  write_incident_causes(html, record);
  if (!record.targets.empty()) html.leaf("h3", "Affected");
  for (const auto& target : record.targets) {
    const auto line = html.in("p");
    write_target(html, target);
    if (const auto members = record.members_of(target); !members.empty())
      html.text(fmt::format(": {}", with_host_names(find_tuning(view, target), members)));
  }
}

/// The alert whose runbook covers a cause; empty if the kind is unknown to this release.
std::string_view runbook_of_cause(std::string_view what) {
  for (auto kind = 0; kind <= static_cast<int>(causes::Kind::clock_skewed); ++kind) {
    if (causes::name(static_cast<causes::Kind>(kind)) != what) continue;
    if (what == "process_unresponsive") return "QuorumwatchMemberUnanswered";
    return causes::alert_of(static_cast<causes::Kind>(kind));
  }
  return {};
}

struct IncidentStep {
  std::string_view alert, text;
  std::string runbook;
};

std::vector<IncidentStep> find_incident_steps(const IncidentRecord& record,
                                              const IncidentProblems& problems) {
  std::vector<IncidentStep> out;
  std::set<std::string_view> seen;
  for (const auto& problem : problems) {
    const auto alert = evidence_named(*problem.worst, "alertname");
    // The step for a resolved alert may now do harm. After the incident, only its runbook is listed.
    const bool is_outdated = problem.ended != nullptr && !record.ended;
    if (alert.empty() || is_outdated || !seen.insert(alert).second) continue;

    // The reader may reach the daemon at another address than the one in the alert.
    const auto path = fmt::format("/runbooks/{}", alert);
    const auto url = evidence_named(*problem.worst, "runbook_url");
    const auto query = url.substr(std::min(url.find('?'), url.size()));
    const bool is_own =
        health::is_built_in(alert) && url.substr(0, url.size() - query.size()).ends_with(path);
    out.push_back({.alert = alert,
                   .text = problem.ended != nullptr ? "" : evidence_named(*problem.worst, "first_step"),
                   .runbook = is_own ? path + std::string(query) : std::string(url)});
  }

  if (record.causes.empty()) return out;
  const auto& cause = record.causes.front().diagnosis.what;
  const auto alert = runbook_of_cause(cause);
  if (alert.empty() || seen.contains(alert)) return out;
  auto path = fmt::format("/runbooks/{}", alert);
  // The other causes are about hosts, and their runbooks are the same for all systems.
  if (cause == "process_unresponsive" && !record.targets.empty()) {
    const auto& target = record.targets.front();
    path += fmt::format("?system={}&target={}", percent_encode(target.system), percent_encode(target.name));
  }
  out.push_back({.alert = alert, .text = "", .runbook = path});
  return out;
}

void write_incident_steps(Html& html, const std::vector<IncidentStep>& steps, bool has_ended,
                          std::string_view first) {
  if (steps.empty()) return;
  const auto section =
      has_ended ? begin_section(html, "steps", "Runbooks") : begin_section(html, "steps", "Steps to take");
  const auto list = html.in("ol", {{"class", "steps"}});
  std::set<std::string_view> written{"", first};
  for (const auto& step : steps | std::views::take(kMaxIncidentSteps)) {
    const auto item = html.in("li");
    if (written.insert(step.text).second) write_with_code(html, std::string(step.text) + " ");
    if (is_web_link(step.runbook)) {
      html.leaf("a", {{"href", step.runbook}, {"rel", "noreferrer"}},
                fmt::format("Follow the runbook for {}.", step.alert));
    } else {
      html.leaf("a", {{"href", rules::alert_path(step.alert)}},
                fmt::format("See the rule of {}.", step.alert));
    }
  }
}

void write_problem_row(Html& html, const journal::Incident& problem, WallTime now) {
  const auto& event = *problem.worst;
  const auto ended = problem.ended != nullptr
                         ? std::optional(problem.ended->at)
                         : parse_timestamp(evidence_named(event, journal::kRecoveredEvidence));
  const bool has_ended = ended.has_value();
  const auto row = html.in("tr");
  {
    const auto cell = html.in("th", {{"scope", "row"}});
    write_severity(html, event.severity);
    html.text(" ");
    if (!event.target.name.empty()) write_target(html, event.target);
  }
  const auto alert = event.kind == journal::Kind::alert ? brief_subject(event) + ": " : "";
  {
    const auto text = html.in("td", {{"data-n", "problem"}});
    html.verbatim(alert + describe(event, has_ended));
  }
  const auto cell = html.in("td", {{"data-n", "began"}});
  write_period(html, {.since = problem.began->at, .ended = ended}, now);
  if (problem.times > 1) html.text(fmt::format(", {} times", problem.times));
  // The journal has only some of the values of a growing figure.
  if (!has_ended || !alert.empty()) {
    const auto note = html.in("p", {{"class", "soft"}});
    html.text("described as of ");
    write_time_of_day(html, event.at);
  }
}

void write_problem_table(Html& html, const IncidentProblems& problems, bool alerts, WallTime now) {
  const auto is_wanted = [alerts](const journal::Incident& problem) {
    return (problem.began->kind == journal::Kind::alert) == alerts;
  };
  const auto total = static_cast<std::size_t>(std::ranges::count_if(problems, is_wanted));
  const auto section =
      alerts ? begin_section(html, "fired", "Alerts") : begin_section(html, "damage", "Damage and symptoms");
  if (total == 0)
    return html.leaf("p", {{"class", "soft"}}, alerts ? "No alert fired." : "None were observed.");

  RowList rows(html, kIncidentRows);
  {
    const auto table = html.in("table");
    const auto body = html.in("tbody");
    for (const auto& problem : problems | std::views::filter(is_wanted))
      rows.add([&](Html& row) { write_problem_row(row, problem, now); });
  }
  rows.finish(html, total);
}

void write_unsent_of_incident(Html& html, const IncidentRecord& record, const View& view) {
  auto unsent = unsent_problems(view);
  std::erase_if(unsent, [&record](const ListedProblem* problem) {
    return record.ended || !std::ranges::binary_search(record.targets, problem->target);
  });
  if (unsent.empty()) return;
  const auto section = begin_section(html, "unsent", "Waiting or folded alerts of the affected targets");
  write_unsent_alerts(html, unsent, view.wall);
}

void write_episodes(Html& html, const IncidentRecord& record, WallTime now) {
  if (record.episodes < 2) return;
  const auto section = begin_section(html, "episodes", "Episodes");
  auto number = record.episodes - record.episode_starts.size();
  for (const auto start : record.episode_starts) {
    const auto line = html.in("p");
    html.text(fmt::format("Episode {} began ", ++number));
    write_time(html, start, now);
  }
}

/// The history is kept only in memory, and only for 30 minutes.
void write_incident_plots(Html& html, const View& view, const IncidentRecord& record) {
  if (!view.history) return;
  const auto covered =
      std::min<Nanoseconds>(view.now - view.history->began, History::kSlot * History::kSlots);
  if (record.ended.value_or(view.wall) < view.wall - covered) return;
  auto history = std::make_shared<History>(*view.history);
  std::erase_if(history->targets, [&record](const auto& entry) {
    return !std::ranges::binary_search(record.targets, entry.first);
  });
  View plotted;
  plotted.snapshot = view.snapshot;
  plotted.wall = view.wall;
  plotted.now = view.now;
  plotted.history = std::move(history);
  write_history(plotted, html);
}

void write_incident_timeline(Html& html, const IncidentDetails& details, WallTime now) {
  const auto section = begin_section(html, "timeline", "Timeline");
  RowList rows(html, kIncidentEvents);
  std::size_t total = 0;
  {
    const auto list = html.in("ol", {{"class", "events"}});
    auto events = details.events;
    std::ranges::stable_sort(events, {}, &journal::Event::at);
    for (const auto& event : events) {
      if (journal::is_update(event) || event.what == "acknowledged") continue;
      ++total;
      rows.add([&](Html& row) { write_event(row, event, true, now); });
    }
  }
  rows.finish(html, total, " later events");
  if (details.truncated)
    html.leaf("p", {{"class", "more"}},
              "The incident has too many events, so this page omits later problems and alerts.");
}

/// Those that continue come first, and then the most severe.
IncidentProblems problems_of_incident(const IncidentDetails& details) {
  std::vector<const journal::Event*> events;
  for (const auto& event : details.events) {
    if (!journal::is_update(event)) events.push_back(&event);
  }
  auto out = journal::find_problems(journal::find_incidents(details.events, WallTime::min(), WallTime::max()),
                                    events);
  std::erase_if(out, [](const journal::Incident& problem) {
    const auto kind = problem.began->kind;
    return kind == journal::Kind::cause ||
           (problem.worst->severity == journal::Severity::info && kind != journal::Kind::alert);
  });
  // The link and the lag of a replica are two conditions with the same text.
  std::set<std::tuple<TargetId, std::string_view, std::string_view, bool>> seen;
  std::erase_if(out, [&seen](const journal::Incident& problem) {
    const auto& event = *problem.worst;
    return event.kind == journal::Kind::replication &&
           !seen.emplace(event.target, event.subject, event.text, problem.ended == nullptr).second;
  });
  std::ranges::stable_sort(out, {}, [](const journal::Incident& problem) {
    return std::tuple(problem.ended != nullptr, -static_cast<int>(problem.worst->severity),
                      !is_split(problem.began->kind, problem.began->what));
  });
  return out;
}

void write_incident(Html& html, const View& view, const IncidentDetails& details) {
  const auto& record = details.record;
  const auto problems = problems_of_incident(details);
  {
    const auto heading = html.in("h1");
    html.text("Incident ");
    html.leaf("span", {{"class", "soft"}}, record.id);
  }
  write_diagnosis(html, record, view);
  write_incident_steps(html, find_incident_steps(record, problems), record.ended.has_value(),
                       state_of(record, view).first_step());
  write_problem_table(html, problems, false, view.wall);
  write_problem_table(html, problems, true, view.wall);
  write_unsent_of_incident(html, record, view);
  write_episodes(html, record, view.wall);
  write_incident_plots(html, view, record);
  write_incident_timeline(html, details, view.wall);
}

void write_incident_row(Html& html, const IncidentRecord& record, const View& view) {
  const auto now = view.wall;
  const auto row = html.in("tr");
  {
    const auto cell = html.in("th", {{"scope", "row"}});
    write_severity(html, record.severity());
    html.leaf("p", {{"class", "soft"}}, describe_notification(record, view));
  }
  {
    const auto cell = html.in("td", {{"data-n", "problem"}});
    html.leaf("a", {{"href", path_of(record)}}, record.headline());
    const auto cause = record.cause();
    const auto line = html.in("p", {{"class", "soft"}});
    if (!cause.empty()) html.text("Cause: ");
    html.text(cause.empty() ? record.summary() : cause);
  }
  const auto cell = html.in("td", {{"data-n", "began"}});
  write_period(html, record.headline_period, now);
  write_whole_period(html, record, now);
}

void write_incident_list(Html& html, const std::vector<IncidentRecord>& latest, const View& view) {
  const auto section = begin_section(html, "incidents", "Latest incidents");
  if (latest.empty()) return html.leaf("p", {{"class", "soft"}}, "The journal has no incidents.");
  std::vector<const IncidentRecord*> open, ended;
  std::set<std::string_view> listed;
  for (const auto& record : latest) {
    (record.ended ? ended : open).push_back(&record);
    listed.insert(record.id);
  }
  // Newer incidents must not push an open one off the list.
  for (const auto& record : *view.incidents) {
    if (latest.size() >= kListedIncidents.rows && !listed.contains(record.id)) open.push_back(&record);
  }
  std::ranges::stable_sort(
      open, {}, [](const IncidentRecord* record) { return -static_cast<int>(record->current_severity()); });

  const auto write = [&](const std::vector<const IncidentRecord*>& records, std::string_view state) {
    if (records.empty()) return;
    html.leaf("h3", sentence(std::string(state)));
    write_incident_table(html, records, state, view);
  };
  if (open.empty()) html.leaf("p", {{"class", "good"}}, "\xE2\x9C\x93 No incident is open.");
  write(open, "open");
  write(ended, "ended");
}

}  // namespace

void write_incident_table(Html& html, const std::vector<const IncidentRecord*>& records,
                          std::string_view state, const View& view) {
  const TableLayout layout{
      .columns = {"severity", "incident", "began"}, .limits = kListedIncidents, .css_class = state};
  write_table(html, layout, records,
              [&](Html& row, const auto* record) { write_incident_row(row, *record, view); });
}

std::string incident_page(const View& view, std::string_view id, const journal::FoundIncidents& found) {
  Html html;
  {
    const auto part = html.in("div", {{"id", "part-incident"}});
    if (!found.warning.empty()) html.leaf("p", {{"class", "bad"}}, found.warning);
    if (found.wanted) {
      write_incident(html, view, *found.wanted);
    } else if (id.empty()) {
      html.leaf("h1", "Incidents");
      write_incident_list(html, found.latest, view);
    } else {
      html.leaf(
          "h1",
          "This daemon's journal does not have the incident. It may have expired, or another daemon may "
          "have recorded it.");
      write_all_alerts(view, html);
      write_incident_list(html, found.latest, view);
    }
  }
  // The links are relative to the requested path, which may contain slashes.
  const auto path = std::string(rules::kIncidentPages) + std::string(id);
  const auto title = found.wanted ? found.wanted->record.headline() : "Incidents";
  return page_head(title + " \xE2\x80\x93 quorumwatch", path, "", view.wall) + html.take() + page_tail();
}

}  // namespace qw::status
