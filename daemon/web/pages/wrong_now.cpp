#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/blind_spots.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/service_checks.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/history/journal/timeline_entry.hpp"
#include "daemon/web/pages/disabled_alert.hpp"
#include "daemon/web/pages/host_names.hpp"
#include "daemon/web/pages/problems.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

using journal::Condition;
using journal::Severity;

constexpr RowList::Limits kCards{.rows = 24, .bytes = 9'000};
/// Of one target; the rest is on its own page.
constexpr std::size_t kMostLines = 4;
constexpr RowList::Limits kFaults{.rows = 6, .bytes = 16'000};
/// Shared by the causes that are shown. The page of each target has all its symptoms.
constexpr std::size_t kSymptomBytes = 7'000;
constexpr std::size_t kMostEvidence = 4, kMostTargetsNamed = 6;

void write_unknown(Html& html, const std::optional<WallTime>& since, WallTime now) {
  if (!since) return;
  const auto note = html.in("span", {{"class", "unknown"}});
  html.text(" \xE2\x80\x93 unknown since ");
  write_time(html, *since, now);
}

void write_incident_link(Html& html, const journal::IncidentRecord* incident, const View& view) {
  if (incident == nullptr) return;
  const auto note = html.in("span", {{"class", "since"}});
  html.text(" ");
  const auto link = html.in("a", {{"href", path_of(*incident)}});
  html.leaf("span", {{"class", "optional"}}, "View incident ");
  html.text(fmt::format("({})", describe_notification(*incident, view.conditions)));
}

void write_condition(Html& html, const Condition& condition, const View& view) {
  const auto line = html.in("p", {{"class", "what"}});
  html.text(with_host_names(
      find_tuning(view, condition.target),
      condition.subject.empty() ? sentence(condition.text) : condition.subject + ": " + condition.text));
  const auto since = html.in("span", {{"class", "since"}});
  html.text(" since ");
  write_time(html, condition.since, view.wall);
  write_unknown(html, condition.unknown_since, view.wall);
}

/// `others`: as many of the same name, which this line stands for.
void write_alert(Html& html, const AlertView& alert, bool alone, WallTime now, std::size_t others = 0) {
  const auto line = html.in("p", {{"class", alone ? "what" : "alerting"}});
  if (alone) html.text((alert.description.empty() ? alert.summary : alert.description) + " ");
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

struct SameAlerts {
  const AlertView* newest;
  std::size_t count = 1;
};

/// In the order in which they are first met. Suppressed alerts get their own line.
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

/// No condition of the target is as severe: the alert must say in words what it is about.
bool says_more(const AlertView& alert, const Problem& trouble) {
  return std::ranges::none_of(
      trouble.conditions, [&](const Condition* condition) { return condition->severity >= alert.severity; });
}

void write_card(Html& html, const Problem& trouble, const View& view) {
  const auto item = html.in("li", {{"class", fmt::format("card {}", journal::name(trouble.severity))}});
  const auto alerts = by_name(trouble.alerts);
  {
    const auto heading = html.in("h3");
    write_severity(html, trouble.severity);
    html.text(" ");
    if (trouble.target.name.empty()) {
      html.leaf("strong", trouble.host.empty() ? "quorumwatch itself" : "host " + trouble.host);
    } else {
      write_target(html, trouble.target);
    }
    write_incident_link(html, trouble.incident, view);
  }
  std::size_t lines = 0;
  const auto write_alerts = [&](bool alone) {
    for (const auto& same : alerts) {
      if (says_more(*same.newest, trouble) == alone && lines++ < kMostLines)
        write_alert(html, *same.newest, alone, view.wall, same.count - 1);
    }
  };
  // The alert that gives the card its severity must not be hidden behind lesser conditions.
  write_alerts(true);
  for (const auto* condition : trouble.conditions) {
    if (lines++ < kMostLines) write_condition(html, *condition, view);
  }
  write_alerts(false);
  if (lines > kMostLines) html.leaf("p", {{"class", "more"}}, fmt::format("and {} more", lines - kMostLines));
}

void write_cards(Html& html, const std::vector<Problem>& troubles, const View& view) {
  RowList cards(html, kCards);
  {
    const auto list = html.in("ul", {{"class", "cards"}});
    for (const auto& trouble : troubles) {
      const auto write = [&](Html& row) { write_card(row, trouble, view); };
      if (!cards.add(write)) break;
    }
  }
  cards.finish(html, troubles.size(), " unhealthy targets");
}

bool is_minor(const Problem& problem) {
  const auto harms = [](const Condition* condition) { return is_damage(*condition); };
  return problem.severity < Severity::critical && std::ranges::none_of(problem.conditions, harms);
}

/// Below a cause, other warnings take one line, so that the grid stays near the top.
void write_cards_below_cause(Html& html, const std::vector<Problem>& troubles, const View& view) {
  std::vector<Problem> damage, minor;
  for (const auto& trouble : troubles) (is_minor(trouble) ? minor : damage).push_back(trouble);
  if (!damage.empty()) write_cards(html, damage, view);
  if (minor.empty()) return;
  std::vector<std::string> names;
  names.reserve(minor.size());
  for (const auto& one : minor) {
    const auto without_target = one.host.empty() ? "quorumwatch" : "host " + one.host;
    names.push_back(one.target.name.empty() ? without_target : one.target.system + " " + one.target.name);
  }
  const auto line = "Other warnings: " + name_some(names, kMostTargetsNamed);
  const auto details = html.in("details", {{"id", "other-warnings"}});
  html.leaf("summary", {{"class", "behind part"}}, line);
  write_cards(html, minor, view);
}

void write_affected(Html& html, const Fault& fault, const View& view) {
  const auto now = view.wall;
  const auto& cause = *fault.cause;
  const auto line = html.in("p", {{"class", "soft"}});
  html.text("Since ");
  write_time(html, fault.incident != nullptr ? std::max(fault.incident->since, cause.since) : cause.since,
             now);
  const auto named = std::min(cause.affected.size(), kMostTargetsNamed);
  for (std::size_t i = 0; i < named; ++i) {
    html.text(i == 0 ? ". Affects " : ", ");
    write_target(html, cause.affected[i].target);
  }
  if (named < cause.affected.size()) html.text(fmt::format(" and {} more", cause.affected.size() - named));
  html.text(".");
  write_incident_link(html, fault.incident, view);
}

void write_symptoms(Html& html, const Fault& fault, std::size_t most_bytes, const View& view) {
  const auto& cause = *fault.cause;
  std::size_t symptoms = 0;
  for (const auto& trouble : fault.symptoms) symptoms += trouble.conditions.size() + trouble.alerts.size();
  if (symptoms == 0 && cause.evidence.empty()) return;
  // The script keeps the element open across updates by its ID.
  const auto id =
      fmt::format("{}-{:x}", causes::name(cause.kind), stable_hash(cause.host + cause.peer + cause.member));
  const auto details = html.in("details", {{"id", id}});
  html.leaf("summary", symptoms == 0 ? "Evidence" : "Evidence and " + count(symptoms, "symptom"));
  for (std::size_t i = 0; i < std::min(cause.evidence.size(), kMostEvidence); ++i)
    html.leaf("p", {{"class", "what"}}, sentence(cause.evidence[i]) + ".");
  RowList lines(html, {.rows = 40, .bytes = most_bytes});
  for (const auto& trouble : fault.symptoms) {
    bool first = true;
    const auto add = [&](const auto& write) {
      lines.add([&](Html& row) {
        if (std::exchange(first, false)) {
          const auto heading = row.in("h4");
          write_target(row, trouble.target);
        }
        write(row);
      });
    };
    for (const auto* condition : trouble.conditions)
      add([&](Html& row) { write_condition(row, *condition, view); });
    for (const auto* alert : trouble.alerts)
      add([&](Html& row) { write_alert(row, *alert, says_more(*alert, trouble), view.wall); });
  }
  lines.finish(html, symptoms);
}

/// `in_headline`: the summary of the cause is directly above.
void write_fault(Html& html, const Fault& fault, bool in_headline, std::size_t symptom_bytes,
                 const View& view) {
  const auto item = html.in(
      "div",
      {{"class", in_headline ? "cause" : fmt::format("cause card {}", journal::name(fault.severity))}});
  if (!in_headline) {
    const auto heading = html.in("h3");
    write_severity(html, fault.severity);
    html.text(" " + fault.cause->summary);
  }
  write_affected(html, fault, view);
  for (const auto& same : by_name(fault.alerts))
    write_alert(html, *same.newest, false, view.wall, same.count - 1);
  write_symptoms(html, fault, symptom_bytes, view);
}

void write_faults(Html& html, const std::vector<Fault>& faults, bool first_in_headline, const View& view) {
  RowList rows(html, kFaults);
  for (const auto& fault : faults) {
    const auto write = [&](Html& row) {
      write_fault(row, fault, first_in_headline && rows.rows() == 0,
                  kSymptomBytes / std::min(faults.size(), kFaults.rows), view);
    };
    if (!rows.add(write)) break;
  }
  rows.finish(html, faults.size(), " causes");
}

/// Where a probe warns, something may be wrong that it cannot see. `target` null: any.
std::string all_clear(const View& view, const TargetId* target) {
  const bool warned = std::ranges::any_of(view.snapshot->rounds, [target](const auto& round) {
    return (target == nullptr || round->target == *target) && !round->facts->warnings.empty();
  });
  if (warned || (target == nullptr && !view.configuration_warnings.empty()))
    return "No faults detected, but some warnings need attention.";
  return target == nullptr ? "All targets are healthy." : "This target is healthy.";
}

/// The headline of the target's incident, if it names the worst problem that the target has now.
std::optional<std::string> current_headline(const Problem& problem) {
  const auto* incident = problem.incident;
  if (incident == nullptr || incident->headline_period.ended) return std::nullopt;
  const auto& event = incident->headline_event();
  if (event.target != problem.target || event.severity != problem.severity) return std::nullopt;
  return incident->headline();
}

std::string headline(const View& view) {
  const auto unhealthy = problems_by_target(view);
  if (unhealthy.empty() && !view.incidents->empty()) return view.incidents->front().headline();
  if (unhealthy.empty())
    return view.snapshot->rounds.empty() ? "No target has been probed yet." : all_clear(view, nullptr);
  const auto critical = std::ranges::count(unhealthy, Severity::critical, &Problem::severity);
  if (auto title = current_headline(unhealthy.front()); title && critical == 1) return std::move(*title);
  const auto targets = static_cast<std::size_t>(std::ranges::count(unhealthy, std::string(), &Problem::host));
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
  const auto unverified = std::ranges::count_if(rounds, [](const auto& round) {
    return round->success && !why_unverified(*round->facts, Operation::write).empty();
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
std::string verdict_of(const Problem& problem) {
  if (auto title = current_headline(problem)) return std::move(*title);
  for (const auto* alert : problem.alerts) {
    if (alert->severity == problem.severity && says_more(*alert, problem))
      return alert->summary.empty() ? alert->name : alert->summary;
  }
  return sentence(title_of(beginning_of(*problem.conditions.front())));
}

/// Only the most severe problems are unfolded, so that the topology stays near the top.
void write_target_problems(Html& html, const Problem& problem, const View& view) {
  Html folded;
  RowList worst(html, {.rows = kMostLines, .bytes = 8'000}), rest(folded, {.rows = 100, .bytes = 20'000});
  std::size_t others = 0;
  const auto add = [&](bool is_worst, const auto& write) {
    if (is_worst && worst.add(write)) return;
    ++others;
    rest.add(write);
  };
  const auto card = html.in("div", {{"class", fmt::format("card {}", journal::name(problem.severity))}});
  for (const auto* condition : problem.conditions)
    add(condition->severity == problem.severity, [&](Html& row) { write_condition(row, *condition, view); });
  // Without their descriptions, alerts of the same name would be identical lines.
  std::vector<const AlertView*> described, named;
  for (const auto* alert : problem.alerts) (says_more(*alert, problem) ? described : named).push_back(alert);
  for (const auto* alert : described)
    add(true, [&](Html& row) { write_alert(row, *alert, true, view.wall); });
  for (const auto& same : by_name(named))
    add(same.newest->severity == problem.severity,
        [&](Html& row) { write_alert(row, *same.newest, false, view.wall, same.count - 1); });
  if (others == 0) return;
  const auto details = html.in("details", {{"id", "other-problems"}});
  html.leaf("summary", fmt::format("{} more", others));
  html.append(folded);
  rest.finish(html, others);
}

}  // namespace

void write_wrong_now(const View& view, Html& html) {
  auto [faults, unexplained] = find_problems(view);
  const auto worst = overall_severity(view);
  // A minor fault must not take the headline from an unrelated outage.
  const bool cause_first = !faults.empty() && faults.front().severity >= worst;
  const bool fine = worst == Severity::info;
  const auto section = html.in(
      "section",
      {{"id", "wrong"}, {"class", fine ? "good" : journal::name(worst)}, {"aria-labelledby", "wrong-title"}});
  {
    // What changes in here is read out; the script leaves it alone while it stays the same.
    const auto status = html.in("h2", {{"id", "wrong-title"}, {"role", "status"}, {"aria-live", "polite"}});
    html.leaf("span", {{"class", "mark"}, {"aria-hidden", "true"}}, fine ? "\xE2\x9C\x93 " : "! ");
    html.text(cause_first ? faults.front().cause->summary : headline(view));
  }
  if (cause_first) {
    write_faults(html, faults, true, view);
  } else {
    html.leaf("p", {{"class", "soft"}}, what_else(view));
  }
  const auto behind = replicas_behind(view);
  if (!behind.empty()) html.leaf("p", {{"class", "behind"}}, behind);
  if (cause_first) {
    // The cause already links to its incident.
    for (auto& problem : unexplained) {
      if (problem.incident == faults.front().incident) problem.incident = nullptr;
    }
    write_cards_below_cause(html, unexplained, view);
  } else {
    if (!unexplained.empty()) write_cards(html, unexplained, view);
    write_faults(html, faults, false, view);
  }
  if (fine) write_blind_spots(view, html);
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
  const auto found = std::ranges::find(troubles, target, &Problem::target);
  const auto worst = found == troubles.end() ? "good" : journal::name(found->severity);
  const auto section =
      html.in("section", {{"id", "wrong"}, {"class", worst}, {"aria-labelledby", "wrong-title"}});
  const bool fine = found == troubles.end();
  const auto verdict = fine ? all_clear(view, &target) : verdict_of(*found);
  {
    const auto status = html.in("h2", {{"id", "wrong-title"}, {"role", "status"}, {"aria-live", "polite"}});
    html.leaf("span", {{"class", "mark"}, {"aria-hidden", "true"}}, fine ? "\xE2\x9C\x93 " : "! ");
    html.text(verdict);
  }
  RowList summaries(html, kFaults);
  for (const auto& incident : *view.incidents) {
    if (!std::ranges::binary_search(incident.targets, target)) continue;
    summaries.add([&](Html& row) {
      const auto line = row.in("p");
      write_severity(row, incident.current_severity());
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
  }
  // These are no problems, but they explain lag: a paused replay, for example.
  for (const auto& condition : view.conditions) {
    if (condition.target == target && condition.kind == journal::Kind::replication &&
        condition.severity == Severity::info)
      summaries.add([&](Html& row) { write_condition(row, condition, view); });
  }
  if (!fine) write_target_problems(html, *found, view);
  write_warnings(view, &target, html);
}

}  // namespace qw::status
