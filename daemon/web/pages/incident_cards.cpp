#include "daemon/web/pages/incident_cards.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <tuple>

#include "daemon/core/base/text.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/history/journal/timeline_entry.hpp"
#include "daemon/web/pages/host_names.hpp"
#include "daemon/web/pages/leading_alert.hpp"
#include "daemon/web/pages/problem_lines.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

using journal::Severity;

constexpr RowList::Limits kIncidentCards{.rows = 6, .bytes = 24'000};
/// Shared by the cards. The page of each target has all its problems.
constexpr std::size_t kFoldedBytes = 12'000;
constexpr std::size_t kMaxEvidence = 4, kMaxCardTargets = 6;

struct IncidentCard {
  const journal::IncidentRecord* incident = nullptr;
  Severity severity = Severity::warning;
  std::vector<const Fault*> faults = {};
  std::vector<const Problem*> problems = {};  ///< the most severe first, and damage before symptoms
};

/// The target that the incident's first step is about. The card's sentence must be about the same one.
TargetId target_of_step(const journal::IncidentRecord* incident, const View& view) {
  if (incident == nullptr || incident->ongoing.empty()) return {};
  const auto step = incident->first_step(view.conditions);
  for (const auto& event : incident->ongoing) {
    if (!step.empty() && evidence_named(event, "first_step") == step) return event.target;
  }
  return incident->ongoing.front().target;
}

bool has_split_brain(const IncidentCard& card) {
  return std::ranges::any_of(card.problems, [&card](const Problem* problem) {
    return std::ranges::any_of(problem->conditions, [&card](const journal::Condition* condition) {
      return condition->severity == card.severity && journal::is_split(condition->kind, condition->what);
    });
  });
}

std::vector<IncidentCard> find_cards(const View& view, const Problems& found) {
  std::vector<IncidentCard> cards;
  std::map<const journal::IncidentRecord*, std::size_t> places;
  const auto card_of = [&](const journal::IncidentRecord* incident, Severity severity) -> IncidentCard& {
    const auto place =
        incident == nullptr ? cards.size() : places.try_emplace(incident, cards.size()).first->second;
    if (place == cards.size()) cards.push_back({.incident = incident});
    cards[place].severity = std::max(cards[place].severity, severity);
    return cards[place];
  };
  for (const auto& fault : found.faults) card_of(fault.incident, fault.severity).faults.push_back(&fault);
  for (const auto& problem : found.unexplained)
    card_of(problem.incident, problem.severity).problems.push_back(&problem);
  for (const auto& incident : *view.incidents) card_of(&incident, incident.current_severity());

  for (auto& card : cards) {
    for (const auto* fault : card.faults) {
      for (const auto& symptom : fault->symptoms) card.problems.push_back(&symptom);
    }
    const auto first = target_of_step(card.incident, view);
    std::ranges::stable_sort(card.problems, {}, [&first](const Problem* problem) {
      const bool has_damage =
          std::ranges::any_of(problem->conditions, [](const auto* one) { return is_damage(*one); });
      return std::tuple(-static_cast<int>(problem->severity), !has_damage, problem->target != first);
    });
  }
  // A phone's first screen has room for one card, and a split brain loses more data with every write.
  std::ranges::stable_sort(cards, {}, [](const IncidentCard& card) {
    return std::pair(-static_cast<int>(card.severity), !has_split_brain(card));
  });
  return cards;
}

/// The alert that gives a problem its severity, if no condition does.
const AlertView* leading_alert(const Problem& problem) {
  const auto found = std::ranges::find_if(problem.alerts, [&problem](const AlertView* alert) {
    return alert->severity == problem.severity && says_more(*alert, problem);
  });
  return found == problem.alerts.end() ? nullptr : *found;
}

void write_problem_subject(Html& html, const Problem& problem) {
  if (!problem.target.name.empty()) return write_target(html, problem.target);
  html.leaf("strong", problem.host.empty() ? "quorumwatch itself" : "host " + problem.host);
}

void write_card_title(Html& html, const IncidentCard& card, std::string_view headline) {
  const auto title = !card.faults.empty()       ? card.faults.front()->cause->summary
                     : card.incident != nullptr ? card.incident->headline()
                                                : "";
  if (title == headline) return;
  const auto heading = html.in("h3");
  write_severity(html, card.severity);
  html.text(" " + title);
  if (title.empty() && !card.problems.empty()) write_problem_subject(html, *card.problems.front());
}

std::string card_sentence(const IncidentCard& card, const View& view) {
  // The alert of a cause would repeat the title.
  if (const auto* alert = card.incident != nullptr ? leading_alert_of(*card.incident, view) : nullptr;
      alert != nullptr && !alert->target.name.empty())
    return alert->description;
  if (card.problems.empty()) {
    if (!card.faults.empty()) {
      const auto& evidence = card.faults.front()->cause->evidence;
      return evidence.empty() ? "" : sentence(evidence.front());
    }
    if (card.incident == nullptr) return "";
    const auto& ongoing = card.incident->ongoing;
    if (ongoing.empty()) return card.incident->summary();
    return with_host_names(find_tuning(view, ongoing.front().target),
                           describe(ongoing.front(), /*has_ended=*/false));
  }
  const auto& problem = *card.problems.front();
  if (const auto* alert = leading_alert(problem))
    return !alert->description.empty() ? alert->description
           : alert->summary.empty()    ? alert->name
                                       : alert->summary;
  const auto text = describe_condition(*problem.conditions.front(), view);
  // The title of a cause does not name the target.
  return card.faults.empty() ? text
                             : fmt::format("{} {}: {}", problem.target.system, problem.target.name, text);
}

void write_card_sentence(Html& html, const IncidentCard& card, const View& view) {
  auto text = card_sentence(card, view);
  text.resize(std::min(text.find(". "), text.size()));
  if (!text.empty()) html.leaf("p", {{"class", "what lead"}}, text.ends_with('.') ? text : text + ".");
  for (const auto* other : card.faults | std::views::drop(1) | std::views::take(kMaxEvidence))
    html.leaf("p", {{"class", "what"}}, other->cause->summary);
}

std::string_view first_step_of(const IncidentCard& card, const View& view) {
  if (card.incident != nullptr) return card.incident->first_step(view.conditions);
  if (card.problems.empty()) return {};
  const auto& problem = *card.problems.front();
  if (const auto* alert = leading_alert(problem)) return alert->first_step;
  for (const auto& [fact, value] : problem.conditions.front()->evidence) {
    if (fact == "first_step") return value;
  }
  return {};
}

std::vector<TargetId> targets_of(const IncidentCard& card) {
  if (card.incident != nullptr) return card.incident->targets;
  std::vector<TargetId> out;
  for (const auto* fault : card.faults) {
    for (const auto& affected : fault->cause->affected) out.push_back(affected.target);
  }
  return out;
}

WallTime start_of(const IncidentCard& card) {
  if (card.faults.empty())
    return card.incident != nullptr ? card.incident->headline_period.since : card.problems.front()->newest;
  const auto since = card.faults.front()->cause->since;
  return card.incident != nullptr ? std::max(card.incident->since, since) : since;
}

void write_card_links(Html& html, const IncidentCard& card, const View& view) {
  const auto line = html.in("p", {{"class", "soft"}});
  html.text("Since ");
  write_time(html, start_of(card), view.wall);
  const auto targets = targets_of(card);
  const auto named = std::min(targets.size(), kMaxCardTargets);
  for (std::size_t i = 0; i < named; ++i) {
    html.text(i == 0 ? ". Affects " : ", ");
    write_target(html, targets[i]);
  }
  if (named < targets.size()) html.text(fmt::format(" and {} more", targets.size() - named));
  html.text(".");
  write_incident_link(html, card.incident, view);
}

/// Returns the number of lines, including those that do not fit.
std::size_t add_problem_lines(RowList& lines, const Problem& problem, const View& view) {
  const auto alerts = by_name(problem.alerts);
  const auto add_alerts = [&](bool alone) {
    for (const auto& same : alerts) {
      if (says_more(*same.newest, problem) == alone)
        lines.add([&](Html& row) { write_alert_line(row, *same.newest, alone, view.wall, same.count - 1); });
    }
  };
  lines.add([&problem](Html& row) {
    const auto heading = row.in("h4");
    write_problem_subject(row, problem);
  });
  // The alert that gives the problem its severity must not follow lesser conditions.
  add_alerts(true);
  for (const auto* condition : problem.conditions)
    lines.add([&](Html& row) { write_condition(row, *condition, view); });
  add_alerts(false);
  return 1 + alerts.size() + problem.conditions.size();
}

/// The script keeps an element open across updates by its ID.
std::string id_of_card(const IncidentCard& card) {
  if (card.incident != nullptr) return card.incident->id;
  if (!card.faults.empty()) {
    const auto& cause = *card.faults.front()->cause;
    return fmt::format("{} {} {} {}", causes::name(cause.kind), cause.host, cause.peer, cause.member);
  }
  const auto& problem = *card.problems.front();
  return fmt::format("{} {} {}", problem.target.system, problem.target.name, problem.host);
}

void write_folded_lines(Html& html, const IncidentCard& card, std::size_t bytes, const View& view) {
  if (card.faults.empty() && card.problems.empty()) return;
  const auto details = html.in("details", {{"id", fmt::format("card-{:x}", stable_hash(id_of_card(card)))}});
  html.leaf("summary", card.faults.empty() ? "Problems and alerts" : "Evidence, problems and alerts");
  RowList lines(html, {.rows = 40, .bytes = bytes});
  std::size_t total = 0;
  for (const auto* fault : card.faults) {
    for (const auto& evidence : fault->cause->evidence | std::views::take(kMaxEvidence)) {
      ++total;
      lines.add([&evidence](Html& row) { row.leaf("p", {{"class", "what"}}, sentence(evidence) + "."); });
    }
    for (const auto& same : by_name(fault->alerts)) {
      ++total;
      lines.add([&](Html& row) {
        write_alert_line(row, *same.newest, /*alone=*/false, view.wall, same.count - 1);
      });
    }
  }
  for (const auto* problem : card.problems) total += add_problem_lines(lines, *problem, view);
  lines.finish(html, total, " lines");
}

}  // namespace

void write_incident_cards(const View& view, const Problems& problems, std::string_view headline, Html& html) {
  const auto cards = find_cards(view, problems);
  if (cards.empty()) return;
  const auto bytes = kFoldedBytes / std::min(cards.size(), kIncidentCards.rows);
  RowList rows(html, kIncidentCards);
  {
    const auto list = html.in("ul", {{"class", "cards"}});
    for (const auto& card : cards) {
      const bool fits = rows.add([&](Html& row) {
        const auto item = row.in("li", {{"class", fmt::format("card {}{}", journal::name(card.severity),
                                                              card.faults.empty() ? "" : " cause")}});
        write_card_title(row, card, headline);
        write_card_sentence(row, card, view);
        write_first_step(row, first_step_of(card, view));
        write_card_links(row, card, view);
        write_folded_lines(row, card, bytes, view);
      });
      if (!fits) break;
    }
  }
  if (rows.rows() == cards.size()) return;
  const auto line = html.in("p", {{"class", "more"}});
  html.leaf("a", {{"href", "/incident/"}}, fmt::format("and {} more", cards.size() - rows.rows()));
}

}  // namespace qw::status
