#include "daemon/history/changes/details.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {

void write_details(const View& view, Html& html) {
  // The target's own page has them all.
  constexpr std::size_t kOfOneTarget = 6;
  std::vector<std::pair<const TargetId*, journal::Detail>> shown;
  std::size_t all = 0;
  for (const auto& round : view.snapshot->rounds) {
    auto details = journal::details_of(*round);
    all += details.size();
    details.resize(std::min(details.size(), kOfOneTarget));
    for (auto& detail : details) shown.emplace_back(&round->target, std::move(detail));
  }
  if (shown.empty()) return;

  const auto section =
      begin_folded(html, "details", "Other details", count(all, "reading") + ".", LineStyle::neutral);
  RowList lines(html, {.rows = 30, .bytes = 8'000});
  {
    const auto list = html.in("ul", {{"class", "just"}});
    for (const auto& entry : shown) {
      const auto write = [&entry](Html& row) {
        const auto& [target, detail] = entry;
        const auto item = row.in("li");
        write_target(row, *target);
        row.text(" " + detail.subject + ": " + detail.text);
      };
      if (!lines.add(write)) break;
    }
  }
  lines.finish(html, all);
}

}  // namespace qw::status
