#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "daemon/core/base/name_some.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

constexpr RowList::Limits kRows{.rows = 12, .bytes = 2'400};
constexpr std::size_t kMostSilent = 3;

using placement::Standing;

std::string who_asks(const Standing& standing) {
  if (!standing.decided) return "unknown until the other daemons are polled";
  if (!standing.here) return standing.asker;
  return standing.asker.empty() ? "this daemon" : "this daemon and " + standing.asker;
}

/// What is uncertain about it; empty: nothing is.
std::string doubt(const Standing& standing) {
  if (standing.here && !standing.asker.empty()) return "handover in progress: both daemons probe briefly";
  if (standing.silent.empty()) return "";
  const auto* verb = standing.silent.size() == 1 ? "is" : "are";
  const auto silent = fmt::format("{} {} unreachable", name_some(standing.silent, kMostSilent), verb);
  return standing.here ? silent + " and may also be probing" : silent;
}

void write_row(Html& html, const TargetId& target, const Standing& standing) {
  const auto line = html.in("tr");
  html.leaf("th", {{"scope", "row"}}, target.system + " " + target.name);
  html.leaf("td", {{"data-n", "probed by"}}, who_asks(standing));
  const auto text = doubt(standing);
  html.leaf("td", {{"data-n", "uncertainty"}, {"class", text.empty() ? "good" : "part"}},
            text.empty() ? "none" : text);
}

}  // namespace

/// Those with a doubt first.
void write_placement(const View& view, Html& html) {
  if (view.placement.empty()) return;
  std::vector<std::pair<const TargetId*, const Standing*>> rows;
  for (const auto& [target, standing] : view.placement) rows.emplace_back(&target, &standing);
  std::ranges::sort(rows, {}, [](const auto& row) {
    return std::tuple<bool, const TargetId&>(doubt(*row.second).empty(), *row.first);
  });
  const auto line = doubt(*rows.front().second).empty() ? count(rows.size(), "shared target") + "." : "";
  const auto section = begin_folded(html, "placement", "Target placement", line, LineStyle::neutral);
  const TableLayout layout{
      .columns = {"target", "probed by", "uncertainty"}, .limits = kRows, .more = " in /api/v1/placement"};
  write_table(html, layout, rows, [](Html& row, const auto& entry) {
    const auto& [target, standing] = entry;
    write_row(row, *target, *standing);
  });
}

}  // namespace qw::status
