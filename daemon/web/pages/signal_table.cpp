#include "daemon/web/pages/signal_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <tuple>

#include "daemon/core/base/text.hpp"
#include "daemon/core/model/blind_spots.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/unmeasured_signals.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/history/journal/timeline_entry.hpp"
#include "daemon/web/pages/signal_cells.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

using journal::Severity;

/// Every open overview receives the section again every few seconds. /clusters has the other rows.
constexpr RowList::Limits kOverviewRows{.rows = 50, .bytes = 60'000};
constexpr long kTrendHeight = 12;

/// By SignalId. A trend is scaled to at least this value, so that noise does not look like a fault.
constexpr std::array<float, kSignalCount> kSmallestTops{1, 1, 1, 1, 0.001F, 0.01F};

struct SignalRow {
  const Round* round = nullptr;
  const TargetProblems* problem = nullptr;
  std::vector<BlindSpot> blind_spots = {};

  Severity severity() const { return problem != nullptr ? problem->severity : Severity::info; }
};

std::string describe_trend(SignalId signal, float peak) {
  if (signal == SignalId::leader_elections || signal == SignalId::split_brain)
    return peak > 0 ? "occurred in the last 15m" : "none in the last 15m";
  return (signal == SignalId::clock_skew ? "confirmed peak " : "peak ") + duration(static_cast<double>(peak));
}

/// A step line with a gap where the value is unknown. It stretches over the time since the first value.
void write_signal_trend(Html& html, SignalId signal, const History::SignalTrend& trend) {
  const float peak = std::ranges::max(trend);
  if (peak < 0) return;
  const auto known = std::ranges::find_if(trend, [](float value) { return value >= 0; });
  const std::span slots(known, trend.end());
  const float top = std::max(peak, kSmallestTops.at(std::to_underlying(signal)));
  const auto level = [top](float value) {
    return value < 0 ? -1 : kTrendHeight - std::lround(value / top * static_cast<float>(kTrendHeight));
  };

  std::string path;
  for (std::size_t from = 0, to = 0; from < slots.size(); from = to) {
    const auto y = level(slots[from]);
    while (to < slots.size() && level(slots[to]) == y) ++to;
    if (y < 0) continue;
    path += from > 0 && slots[from - 1] >= 0 ? fmt::format("V{}", y) : fmt::format("M{} {}", from, y);
    path += fmt::format("H{}", to);
  }
  const auto svg = html.in("svg", {{"viewBox", fmt::format("0 0 {} {}", slots.size(), kTrendHeight)},
                                   {"preserveAspectRatio", "none"},
                                   {"role", "img"},
                                   {"aria-label", describe_trend(signal, peak)}});
  const auto line = html.in("path", {{"d", path}});
}

/// Opens without the script, which keeps it open across updates by its ID.
void write_disclosure(Html& html, const TargetId& target, std::string_view key, std::string_view title,
                      std::string_view advice) {
  const auto id = fmt::format("h{:x}", stable_hash(fmt::format("{} {} {}", target.system, target.name, key)));
  const auto details = html.in("details", {{"id", id}, {"name", "advice"}});
  html.leaf("summary", title);
  const auto text = html.in("p");
  write_with_code(html, advice);
}

void write_signal_cell(Html& html, const TargetId& target, SignalId signal, const SignalCell& cell) {
  using enum SignalCell::State;
  const auto title = kSignalTitles.at(std::to_underlying(signal));
  if (cell.state == blank) return html.leaf("td", "");
  const bool has_problem = cell.severity != Severity::info;
  const auto element = has_problem
                           ? html.in("td", {{"data-n", title}, {"class", journal::name(cell.severity)}})
                           : html.in("td", {{"data-n", title}});
  if (cell.state == not_measured) return write_disclosure(html, target, title, "not measured", cell.advice);

  if (has_problem) {
    html.leaf("span", {{"role", "img"}, {"aria-label", journal::name(cell.severity)}},
              cell.severity == Severity::critical ? "\xE2\x97\x86 " : "\xE2\x96\xB2 ");
  }
  if (cell.state == unknown) {
    html.leaf("i", "unknown");
  } else {
    html.leaf("b", cell.value);
  }
  if (!cell.note.empty()) html.leaf("small", cell.note);
  if (!cell.problem.empty() && cell.problem != title) html.leaf("small", cell.problem);
  if (cell.trend != nullptr) write_signal_trend(html, signal, *cell.trend);
  if (cell.state == measured && !cell.advice.empty())
    write_disclosure(html, target, title, "partly measured", cell.advice);
}

void write_name_cell(Html& html, const Round& round) {
  const auto cell = html.in("th", {{"scope", "row"}});
  write_target(html, round.target);
  std::size_t members = 0, up = 0;
  for (const auto& [series, value] : round.samples) {
    if (series->family->name != metric::kMemberUp) continue;
    ++members;
    if (value == 1) ++up;
  }
  if (members > 0) html.leaf("small", fmt::format("{} of {} up", up, members));
}

void write_state_cell(Html& html, const SignalRow& row) {
  const auto cell = html.in("td");
  if (row.problem != nullptr) {
    write_severity(html, row.problem->severity);
    const auto& worst = *row.problem->problems.front();
    const auto brief = worst.kind == journal::Kind::alert ? health::find_alert(worst.alert).title : "";
    html.leaf("small", brief.empty() ? title_of(worst) : std::string(brief));
  } else if (row.round->success) {
    html.leaf("span", {{"class", "good"}}, "\xE2\x9C\x93 healthy");
  } else {
    html.leaf("span", {{"class", "bad"}}, "\xE2\x9C\x95 all probes failed");
  }
  for (const auto& spot : row.blind_spots) {
    const auto line = html.in("div", {{"class", spot.is_usual() ? "soft" : "part"}});
    write_disclosure(html, row.round->target, spot.id(), spot.title(), spot.advice);
  }
}

std::vector<SignalRow> sorted_rows(std::span<const Round* const> rounds,
                                   const std::vector<TargetProblems>& problems) {
  std::map<TargetId, const TargetProblems*> by_target;
  for (const auto& problem : problems) by_target.emplace(problem.target, &problem);
  std::vector<SignalRow> rows;
  rows.reserve(rounds.size());
  for (const auto* round : rounds) {
    const auto found = by_target.find(round->target);
    rows.push_back({.round = round,
                    .problem = found != by_target.end() ? found->second : nullptr,
                    .blind_spots = blind_spots(*round)});
  }
  std::ranges::sort(rows, {}, [](const SignalRow& row) {
    return std::tuple<int, bool, bool, const TargetId&>(
        -static_cast<int>(row.severity()), row.round->success,
        std::ranges::all_of(row.blind_spots, &BlindSpot::is_usual), row.round->target);
  });
  return rows;
}

}  // namespace

std::size_t write_signal_table(const View& view, std::span<const Round* const> rounds, RowList::Limits limits,
                               Html& html) {
  const auto& all = view.snapshot->rounds;
  const auto problems = problems_by_target(view);
  const auto values = signal_values(all, *view.machines);
  const auto with_clocks = hosts_with_clocks(all, *view.machines);
  std::map<const Round*, const SignalValues*> values_of;
  for (std::size_t i = 0; i < all.size(); ++i) values_of.emplace(all[i].get(), &values[i]);

  std::vector<std::string_view> columns{"target", "state"};
  columns.insert(columns.end(), kSignalTitles.begin(), kSignalTitles.end());
  const auto table = html.in("table", {{"class", "signals"}});
  write_table_head(html, columns);
  const auto body = html.in("tbody");
  RowList list(html, limits);
  for (const auto& row : sorted_rows(rounds, problems)) {
    const bool fits = list.add([&](Html& into) {
      const auto line = into.in("tr");
      write_name_cell(into, *row.round);
      write_state_cell(into, row);
      const auto cells = signal_cells(view, *row.round, *values_of.at(row.round), row.problem, with_clocks);
      for (std::size_t i = 0; i < kSignalCount; ++i)
        write_signal_cell(into, row.round->target, static_cast<SignalId>(i), cells.at(i));
    });
    if (!fits) break;
  }
  return list.rows();
}

void write_signals(const View& view, Html& html) {
  std::vector<const Round*> rounds;
  for (const auto& round : view.snapshot->rounds) rounds.push_back(round.get());
  if (rounds.empty()) return;
  const auto section = begin_section(html, "targets", "Targets");
  const auto shown = write_signal_table(view, rounds, kOverviewRows, html);
  const auto line = html.in("p", {{"class", "more"}});
  if (shown < rounds.size()) {
    html.leaf("a", {{"href", "/clusters"}}, fmt::format("Show all {} targets.", rounds.size()));
    html.text(" ");
  }
  html.text("A cell shows the worst current value. Elections and trends cover up to 15 minutes.");
}

void write_target_signals(const View& view, const Round& round, Html& html) {
  const auto& all = view.snapshot->rounds;
  const auto found = std::ranges::find(all, round.target, &Round::target);
  if (found == all.end()) return;
  const auto section = begin_section(html, "signals", "Signals");
  const std::array rounds{found->get()};
  write_signal_table(view, rounds, kOverviewRows, html);
  for (const auto& spot : blind_spots(round)) {
    if (spot.is_usual()) continue;
    const auto line = html.in("p", {{"class", "notice"}});
    write_with_code(html, spot.advice);
  }
}

}  // namespace qw::status
