#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <ranges>
#include <set>
#include <utility>
#include <vector>

#include "daemon/core/base/prose.hpp"
#include "daemon/web/pages/heat.hpp"
#include "daemon/web/pages/mesh_paths.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

/// Nodes or zones. By default, a full mesh has at most 17 nodes.
constexpr std::size_t kMaxMeshRows = 20;
constexpr std::size_t kMaxListedPaths = 10;

/// The paths between two nodes, or between two zones.
using MeshCell = std::vector<const MeshPath*>;
using MeshCells = std::map<MeshEnds, MeshCell>;

/// `row_of` maps a node to its row and column.
template <class RowOf>
MeshCells group_paths(const MeshPaths& paths, const RowOf& row_of) {
  MeshCells cells;
  for (const auto& [ends, path] : paths) cells[{row_of(ends.first), row_of(ends.second)}].push_back(&path);
  return cells;
}

/// Those with the worst paths first.
std::vector<std::string> rank_mesh_rows(const MeshCells& cells) {
  std::map<std::string, std::pair<double, double>> worst;
  for (const auto& [ends, cell] : cells) {
    for (const auto* path : cell) {
      for (const auto* row : {&ends.first, &ends.second})
        worst[*row] = std::max(worst[*row], path->badness());
    }
  }
  std::vector<std::string> rows;
  rows.reserve(worst.size());
  for (const auto& [row, rank] : worst) rows.push_back(row);
  std::ranges::sort(rows, std::greater<>(), [&worst](const std::string& row) {
    return std::pair(worst.at(row), std::string_view(row));
  });
  return rows;
}

std::optional<double> median_round_trip(const MeshCell& cell) {
  std::vector<double> times;
  for (const auto* path : cell) {
    if (path->rtt_seconds) times.push_back(*path->rtt_seconds);
  }
  if (times.empty()) return std::nullopt;
  std::ranges::sort(times);
  return times[times.size() / 2];
}

std::string describe_bad_path(const MeshPath& path) {
  return path.is_cut ? "\xE2\x9C\x95 no reply" : "! " + percent(path.loss_ratio) + " lost";
}

void write_mesh_cell(Html& html, const MeshCell& cell) {
  const auto& worst = *std::ranges::max(cell, {}, &MeshPath::badness);
  if (!worst.is_cut && !worst.is_lossy()) {
    const auto time = median_round_trip(cell);
    return html.leaf("td", {{"class", heat_of(time)}}, time ? rounded_time(time) : "replies");
  }
  const auto element = html.in("td", {{"class", worst.is_cut ? "cut" : heat_of_loss(worst.loss_ratio)}});
  html.text(describe_bad_path(worst));
  if (cell.size() == 1) return;
  const auto affected = worst.is_cut ? std::ranges::count_if(cell, &MeshPath::is_cut)
                                     : std::ranges::count_if(cell, &MeshPath::is_lossy);
  html.leaf("small", fmt::format(" {} of {} paths", affected, cell.size()));
}

/// `noun` is what the rows are.
void write_heat_map(Html& html, const MeshCells& cells, std::string_view noun) {
  auto rows = rank_mesh_rows(cells);
  if (rows.size() > kMaxMeshRows) {
    html.leaf(
        "p", {{"class", "soft"}},
        fmt::format("Showing the {} of {} with the worst paths.", kMaxMeshRows, count(rows.size(), noun)));
    rows.resize(kMaxMeshRows);
  }

  std::set<std::string, NumericLess> sources, destinations;
  for (const auto& [ends, cell] : cells) {
    if (std::ranges::find(rows, ends.first) != rows.end()) sources.insert(ends.first);
    if (std::ranges::find(rows, ends.second) != rows.end()) destinations.insert(ends.second);
  }

  const auto scroller = html.in("div", {{"class", "wide"}, {"tabindex", "0"}});
  const auto table = html.in("table", {{"class", "grid mesh"}});
  {
    const auto head = html.in("thead");
    const auto line = html.in("tr");
    html.leaf("th", {{"scope", "col"}}, "from \\ to");
    for (const auto& to : destinations) html.leaf("th", {{"scope", "col"}}, to);
  }

  const auto body = html.in("tbody");
  for (const auto& from : sources) {
    const auto line = html.in("tr");
    html.leaf("th", {{"scope", "row"}}, from);
    for (const auto& to : destinations) {
      if (const auto cell = cells.find({from, to}); cell != cells.end()) {
        write_mesh_cell(html, cell->second);
      } else {
        html.leaf("td", "");
      }
    }
  }
}

/// A map of zones does not name the nodes, and its median hides a single slow path.
void write_worst_paths(Html& html, const MeshPaths& paths) {
  std::vector<const MeshPaths::value_type*> ranked;
  for (const auto& entry : paths) ranked.push_back(&entry);
  std::ranges::sort(ranked, [](const auto* a, const auto* b) {
    const auto of_a = a->second.badness(), of_b = b->second.badness();
    return of_a != of_b ? of_a > of_b : a->first < b->first;
  });
  html.leaf("h3", fmt::format("The worst of {}", count(paths.size(), "path")));
  const auto list = html.in("ol", {{"class", "plain paths"}});
  for (const auto* entry : ranked | std::views::take(kMaxListedPaths)) {
    const auto& [ends, path] = *entry;
    const auto item = html.in("li");
    html.text(fmt::format("{} to {}: ", ends.first, ends.second));
    if (path.is_cut || path.is_lossy()) {
      html.leaf("span", {{"class", "bad"}}, describe_bad_path(path));
    } else {
      html.text(path.rtt_seconds ? rounded_time(path.rtt_seconds) : "replies");
    }
  }
}

}  // namespace

void write_mesh_map(const Round& round, Html& html) {
  const auto paths = mesh_paths_of(round);
  if (paths.empty()) return;
  const auto zones = mesh_zones_of(round);
  const auto by_node = group_paths(paths, std::identity());
  const auto by_zone = group_paths(paths, [&zones](const std::string& node) {
    const auto zone = zones.find(node);
    return zone == zones.end() ? "unknown zone" : zone->second;
  });
  const bool is_large = rank_mesh_rows(by_node).size() > kMaxMeshRows;
  const bool shows_zones = is_large && rank_mesh_rows(by_zone).size() > 1;
  const auto section = begin_section(html, "mesh", "Mesh");
  html.leaf(
      "p", {{"class", "soft"}},
      fmt::format("{} Loss between two other nodes can be in either direction. An empty cell is not "
                  "measured, or not shared with this daemon.",
                  shows_zones
                      ? "The median round-trip time or the worst packet loss between the nodes of two zones."
                      : "The round-trip time or the packet loss from each node to each other node."));
  write_heat_map(html, shows_zones ? by_zone : by_node, shows_zones ? "zone" : "node");
  write_heat_legend(html);
  if (shows_zones) write_worst_paths(html, paths);
  if (is_large && zones.empty())
    html.leaf("p", {{"class", "more"}},
              "To see the map by zone, set 'zones' in this target's configuration.");
}

}  // namespace qw::status
