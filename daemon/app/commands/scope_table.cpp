#include "daemon/app/commands/scope_table.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "daemon/app/commands/text_table.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/leaders.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw {
namespace {

Cell state_cell(const LeadershipRow& row) {
  if (const auto wrong = describe(row); !wrong.empty()) return {wrong, Tone::bad};
  if (!row.unchecked.empty()) return {sanitize(describe_unchecked(row), 500), Tone::bad};
  if (!row.leaders && !row.held) return {"?", Tone::bad};
  return {describe_well(row), Tone::good};
}

}  // namespace

std::string print_scopes(std::span<const Sample> samples, bool color) {
  auto rows = leaderships_of(samples);
  std::erase_if(rows, [](const LeadershipRow& row) { return row.scope.empty(); });
  if (rows.empty()) return "";
  // One round cannot show how long the leader has been missing.
  for (auto& row : rows) row.absent_seconds.reset();
  std::ranges::stable_sort(rows, {}, [](const LeadershipRow& row) { return describe(row).empty(); });
  TextTable table({"SCOPE", "LEADER", "EPOCH", "STATE"});
  for (const auto& row : rows)
    table.add(
        {row.scope, name_leaders(row), row.epoch ? fmt::format("{:.0f}", *row.epoch) : "-", state_cell(row)});
  auto out = table.print(color);
  for (const auto& [series, value] : samples) {
    if (series->family->name == metric::kScopesLeftOut && value > 0)
      out += fmt::format("  and {:.0f} more\n", value);
  }
  return out;
}

}  // namespace qw
