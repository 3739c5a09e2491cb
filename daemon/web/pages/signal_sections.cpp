#include "daemon/web/pages/signal_sections.hpp"

#include "daemon/core/model/member_rtts.hpp"
#include "daemon/web/pages/host_names.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {

void write_member_rtts(const Round& round, Html& html) {
  const auto rows = member_rtts_of(round.samples);
  if (rows.empty()) return;
  const auto section = begin_section(html, "member-rtts", "Round-trip time between members");
  const TableLayout layout{.columns = {"from", "to", "round-trip time", "usually", "source"},
                           .limits = {.rows = 20, .bytes = 12'000},
                           .more = " faster pairs"};
  write_table(html, layout, rows, [&round](Html& row, const MemberRttRow& pair) {
    const auto line = row.in("tr");
    row.leaf("th", {{"scope", "row"}, {"class", "member"}}, with_host_names(round.tuning.get(), pair.member));
    row.leaf("td", {{"data-n", "to"}}, with_host_names(round.tuning.get(), pair.peer));
    row.leaf("td", {{"data-n", "round-trip time"}, {"class", "number"}}, duration(pair.seconds));
    row.leaf("td", {{"data-n", "usually"}, {"class", "number"}}, duration(pair.baseline_seconds));
    row.leaf("td", {{"data-n", "source"}}, pair.source);
  });
}

}  // namespace qw::status
