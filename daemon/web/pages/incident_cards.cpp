#include "daemon/web/pages/incident_cards.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <tuple>

#include "daemon/core/base/text.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/history/journal/timeline_entry.hpp"
#include "daemon/web/pages/host_names.hpp"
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

void write_problem_subject(Html& html, const TargetProblems& problem) {
  if (!problem.target.name.empty()) return write_target(html, problem.target);
  html.leaf("strong", problem.host.empty() ? "quorumwatch itself" : "host " + problem.host);
}

void write_card_title(Html& html, const IncidentCard& card, std::string_view headline) {
  const auto title = card.title();
  if (title == headline) return;
  const auto heading = html.in("h3");
  write_severity(html, card.state.severity);
  html.text(" " + title);
  if (title.empty()) write_problem_subject(html, group_by_target(card.state.problems).front());
}

std::string card_sentence(const IncidentCard& card, const View& view) {
  // The alert of a cause would repeat the title.
  const auto worst = std::ranges::find_if(card.state.problems, [&card](const ListedProblem* problem) {
    return card.causes.empty() || !problem->target.name.empty();
  });
  if (worst == card.state.problems.end()) {
    if (card.causes.empty()) return card.incident->summary();
    const auto& evidence = card.causes.front()->evidence;
    return evidence.empty() ? "" : sentence(evidence.front());
  }
  const auto& problem = **worst;
  if (const auto* alert = card.state.leading_alert(); alert != nullptr && !alert->target.name.empty() &&
                                                      !alert->description.empty() && !problem.recovered_since)
    return alert->description;
  auto text = describe_with_hosts(problem, view);
  if (!card.is_titled_by_cause() || problem.kind == journal::Kind::alert) return text;
  return fmt::format("{} {}: {}", problem.target.system, problem.target.name, text);
}

void write_card_sentence(Html& html, const IncidentCard& card, const View& view) {
  auto text = card_sentence(card, view);
  text.resize(std::min(text.find(". "), text.size()));
  if (!text.empty()) html.leaf("p", {{"class", "what lead"}}, text.ends_with('.') ? text : text + ".");
  for (const auto* cause :
       card.causes | std::views::drop(card.is_titled_by_cause() ? 1 : 0) | std::views::take(kMaxEvidence))
    html.leaf("p", {{"class", "what"}}, cause->summary);
}

std::vector<TargetId> targets_of(const IncidentCard& card) {
  if (card.incident != nullptr) return card.incident->targets;
  std::vector<TargetId> out;
  for (const auto* cause : card.causes) {
    for (const auto& affected : cause->affected) out.push_back(affected.target);
  }
  return out;
}

WallTime start_of(const IncidentCard& card) {
  if (!card.is_titled_by_cause())
    return card.incident != nullptr ? card.incident->headline_period.since
                                    : card.state.problems.front()->since;
  const auto since = card.causes.front()->since;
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

/// The script keeps an element open across updates by its ID.
std::string id_of_card(const IncidentCard& card) {
  if (card.incident != nullptr) return card.incident->id;
  if (!card.causes.empty()) {
    const auto& cause = *card.causes.front();
    return fmt::format("{} {} {} {}", causes::name(cause.kind), cause.host, cause.peer, cause.member);
  }
  const auto& problem = *card.state.problems.front();
  return fmt::format("{} {} {}", problem.target.system, problem.target.name, problem.labels.get("host"));
}

void write_folded_lines(Html& html, const IncidentCard& card, std::size_t bytes, const View& view) {
  if (card.causes.empty() && card.state.problems.empty()) return;
  const auto details = html.in("details", {{"id", fmt::format("card-{:x}", stable_hash(id_of_card(card)))}});
  html.leaf("summary", card.causes.empty() ? "Problems and alerts" : "Evidence, problems and alerts");
  RowList lines(html, {.rows = 40, .bytes = bytes});
  std::size_t total = 0;
  const auto add = [&](const auto& write) {
    ++total;
    lines.add(write);
  };
  for (const auto* cause : card.causes) {
    for (const auto& evidence : cause->evidence | std::views::take(kMaxEvidence))
      add([&evidence](Html& row) { row.leaf("p", {{"class", "what"}}, sentence(evidence) + "."); });
  }
  for (const auto& same : by_name(card.state.alerts))
    add([&](Html& row) { write_alert_line(row, *same.newest, view.wall, same.count - 1); });
  for (const auto& of_target : group_by_target(card.state.problems)) {
    if (!card.causes.empty() && of_target.target.name.empty()) continue;
    add([&of_target](Html& row) {
      const auto heading = row.in("h4");
      write_problem_subject(row, of_target);
    });
    for (const auto* problem : of_target.problems)
      add([&](Html& row) { write_problem(row, *problem, view); });
  }
  lines.finish(html, total, " lines");
}

}  // namespace

bool IncidentCard::has_split_brain() const {
  return !state.problems.empty() && state.problems.front()->kind == journal::Kind::split_brain;
}

std::string IncidentCard::title() const {
  if (is_titled_by_cause()) return causes.front()->summary;
  return incident != nullptr ? incident->headline() : "";
}

std::vector<IncidentCard> find_cards(const View& view) {
  std::vector<IncidentCard> cards;
  std::set<const ListedProblem*> on_cards;
  for (const auto& incident : *view.incidents) {
    cards.push_back({.incident = &incident, .state = state_of(incident, view)});
    on_cards.insert_range(cards.back().state.problems);
  }
  for (const auto& cause : view.causes) {
    const auto* incident = journal::incident_of(*view.incidents, cause);
    auto& card = incident != nullptr ? cards.at(static_cast<std::size_t>(incident - view.incidents->data()))
                                     : cards.emplace_back();
    card.causes.push_back(&cause);
  }
  Listed others;
  for (const auto& problem : view.problems) {
    if (problem->severity > Severity::info && !on_cards.contains(problem.get()))
      others.push_back(problem.get());
  }
  for (const auto& of_target : group_by_target(std::move(others)))
    cards.push_back({.state = state_of(of_target, view)});
  // A phone's first screen has room for one card, and a split brain loses more data with every write.
  std::ranges::stable_sort(cards, {}, [](const IncidentCard& card) {
    const auto& problems = card.state.problems;
    return std::tuple(-static_cast<int>(card.state.severity), !card.has_split_brain(), card.causes.empty(),
                      problems.empty() ? Nanoseconds() : -problems.front()->since.time_since_epoch());
  });
  return cards;
}

void write_incident_cards(const View& view, const std::vector<IncidentCard>& cards, std::string_view headline,
                          Html& html) {
  if (cards.empty()) return;
  const auto bytes = kFoldedBytes / std::min(cards.size(), kIncidentCards.rows);
  RowList rows(html, kIncidentCards);
  {
    const auto list = html.in("ul", {{"class", "cards"}});
    for (const auto& card : cards) {
      const bool fits = rows.add([&](Html& row) {
        const auto item = row.in("li", {{"class", fmt::format("card {}{}", journal::name(card.state.severity),
                                                              card.causes.empty() ? "" : " cause")}});
        write_card_title(row, card, headline);
        write_card_sentence(row, card, view);
        write_first_step(row, card.state.first_step());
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
