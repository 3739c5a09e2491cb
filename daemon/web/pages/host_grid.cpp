#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "daemon/core/model/role_words.hpp"
#include "daemon/web/pages/host_states.hpp"
#include "daemon/web/pages/problems.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

/// As many as fit a phone.
constexpr std::size_t kMaxColumns = 8;
constexpr RowList::Limits kHostRows{.rows = 12, .bytes = 5'000};
/// With more hosts than this, only the unhealthy ones and their peers are shown.
constexpr std::size_t kAlwaysShown = 8;

struct Grid {
  std::vector<const HostState*> rows;
  std::set<TargetId> columns;
};

Grid whole_grid(const std::vector<HostState>& hosts) {
  Grid out;
  for (const auto& host : hosts) {
    out.rows.push_back(&host);
    for (const auto& [target, cell] : host.cells) out.columns.insert(target);
  }
  return out;
}

/// The unhealthy hosts, worst first, with the targets that they fail in and the other hosts of those targets.
Grid unhealthy_part(const std::vector<HostState>& hosts) {
  Grid out;
  for (const auto& host : hosts) {
    if (host.worst != Health::good) out.rows.push_back(&host);
  }
  std::ranges::sort(out.rows, {}, [](const HostState* host) {
    return std::tuple(-static_cast<int>(host->state.health), -static_cast<int>(host->worst), host);
  });

  // The hosts take turns, so that one host with many targets leaves columns for the others.
  std::vector<std::tuple<std::size_t, std::size_t, const TargetId*>> candidates;
  for (std::size_t row = 0; row < std::min(out.rows.size(), kHostRows.rows); ++row) {
    std::size_t turn = 0;
    for (const auto& [target, cell] : out.rows[row]->cells) {
      if (cell.state.health != Health::good) candidates.emplace_back(turn++, row, &target);
    }
  }
  std::ranges::sort(candidates);
  for (const auto& [turn, row, target] : candidates) {
    if (out.columns.size() < kMaxColumns) out.columns.insert(*target);
  }

  for (const auto& host : hosts) {
    const auto has = [&host](const TargetId& target) { return host.cells.contains(target); };
    if (host.worst == Health::good && std::ranges::any_of(out.columns, has)) out.rows.push_back(&host);
  }
  return out;
}

struct Appearance {
  std::string_view style, mark;
};

Appearance appearance_of(Health health) {
  switch (health) {
    case Health::failed:
      return {.style = "bad", .mark = "\xE2\x9C\x95"};
    case Health::degraded:
      return {.style = "part", .mark = "!"};
    case Health::unknown:
      return {.style = "soft", .mark = "?"};
    case Health::good:
      break;
  }
  return {.style = "good", .mark = "\xE2\x9C\x93"};
}

/// A phone shows only the marks.
void write_cell(Html& html, const TargetId& target, const HostCell& cell) {
  constexpr std::string_view kStar = "\xE2\x98\x85";
  const auto [style, mark] = appearance_of(cell.state.health);
  const bool good = cell.state.health == Health::good;
  const auto element = html.in("td", {{"class", style}});
  if (!good || !cell.leader) html.text(mark);
  if (cell.leader) html.text(kStar);
  if (cell.down > 0 && cell.down < cell.members) {
    html.leaf("span", fmt::format(" {} of {} down", cell.down, cell.members));
  } else {
    html.leaf("span", fmt::format(" {}", !good         ? cell.state.word
                                         : cell.leader ? role_words(target.system).leader
                                                       : "ok"));
  }
}

void write_host(Html& html, const HostState& host, const Grid& grid) {
  const auto line = html.in("tr");
  {
    const bool good = host.state.health == Health::good;
    const auto head =
        html.in("th", {{"scope", "row"}, {"class", good ? "" : appearance_of(host.state.health).style}});
    html.leaf("strong", host.name);
    if (!good) html.leaf("span", fmt::format(" {}", host.state.word));
  }
  for (const auto& target : grid.columns) {
    const auto cell = host.cells.find(target);
    if (cell == host.cells.end()) {
      html.leaf("td", "");
    } else {
      write_cell(html, target, cell->second);
    }
  }
}

/// A problem of a whole target, such as a missing leader, belongs to no cell.
void write_columns(Html& html, const Grid& grid, const View& view) {
  const auto problems = problems_by_target(view);
  const auto head = html.in("thead");
  const auto line = html.in("tr");
  html.leaf("td", "");
  for (const auto& target : grid.columns) {
    const auto cell = html.in("th", {{"scope", "col"}});
    const auto problem = std::ranges::find(problems, target, &TargetProblems::target);
    if (problem != problems.end()) write_severity(html, problem->severity);
    write_target(html, target);
  }
}

}  // namespace

void write_hosts(const View& view, Html& html) {
  const auto hosts = host_states(view);
  if (hosts.empty()) return;
  const auto whole = whole_grid(hosts);
  const bool fits = hosts.size() <= kAlwaysShown && whole.columns.size() <= kMaxColumns;
  const auto grid = fits ? whole : unhealthy_part(hosts);
  if (grid.rows.empty()) {
    return write_healthy_section(html, "hosts", "Hosts",
                                 fmt::format("All members on {} respond.", count(hosts.size(), "host")));
  }

  const auto section = begin_section(html, "hosts", "Hosts");
  RowList rows(html, kHostRows);
  {
    const auto table = html.in("table", {{"class", "grid"}});
    write_columns(html, grid, view);
    const auto body = html.in("tbody");
    for (const auto* host : grid.rows) {
      const auto write = [&](Html& row) { write_host(row, *host, grid); };
      if (!rows.add(write)) break;
    }
  }

  html.leaf("p", {{"class", "marks soft"}},
            "\xE2\x9C\x93 ok, \xE2\x98\x85 leader, ! degraded, \xE2\x9C\x95 failed, ? unknown");
  if (rows.rows() == hosts.size() && grid.columns.size() == whole.columns.size()) return;
  const auto healthy = std::ranges::count(hosts, Health::good, &HostState::worst);
  html.leaf("p", {{"class", "more"}},
            fmt::format("Showing {} of {} and {} of {}. Unhealthy hosts: {}.", rows.rows(),
                        count(hosts.size(), "host"), grid.columns.size(),
                        count(whole.columns.size(), "target"), std::ssize(hosts) - healthy));
}

}  // namespace qw::status
