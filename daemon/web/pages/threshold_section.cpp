#include "daemon/core/model/effective_thresholds.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

void write_threshold_row(Html& html, const ThresholdRow& row) {
  const auto line = html.in("tr");
  html.leaf("th", {{"scope", "row"}, {"class", "member"}}, row.key);
  html.leaf("td", {{"data-n", "value"}, {"class", "number"}}, row.value);
  html.leaf("td", {{"data-n", "origin"}}, row.origin);
  const auto cell = html.in("td", {{"data-n", "applies to"}});
  if (row.consumers.empty()) return html.text("the target");
  RowList names(html, {.rows = 20, .bytes = 1'000});
  for (const auto& name : row.consumers) {
    if (!names.add([&](Html& item) { item.text(names.rows() == 0 ? name : ", " + name); })) break;
  }
  names.finish(html, row.consumers.size());
}

}  // namespace

void write_target_thresholds(const Round& round, Html& html) {
  const auto thresholds = thresholds_in(round);
  const auto& unused = thresholds.unused_entries;
  if (thresholds.rows.empty() && unused.empty()) return;
  // An entry without effect is shown unfolded.
  const auto section =
      begin_folded(html, "thresholds", "Thresholds",
                   unused.empty() ? "The effective values, and where they are set." : "", LineStyle::neutral);
  RowList entries(html, {.rows = 20, .bytes = 6'000});
  for (const auto& text : unused) {
    if (!entries.add([&text](Html& row) { row.leaf("p", {{"class", "behind"}}, text + "."); })) break;
  }
  entries.finish(html, unused.size(), " entries without effect");
  if (thresholds.rows.empty()) return;
  const TableLayout layout{.columns = {"threshold", "value", "origin", "applies to"},
                           .limits = {.rows = 100, .bytes = 20'000},
                           .more = "; `quorumwatch once` lists them all"};
  write_table(html, layout, thresholds.rows, write_threshold_row);
}

}  // namespace qw::status
