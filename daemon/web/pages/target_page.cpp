#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/service_checks.hpp"
#include "daemon/history/changes/details.hpp"
#include "daemon/web/pages/history_ranges.hpp"
#include "daemon/web/pages/page.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/signal_sections.hpp"
#include "daemon/web/pages/signal_table.hpp"
#include "daemon/web/pages/topology.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

/// The script replaces each part when it has changed.
template <class Write>
void write_part(Html& html, std::string_view id, const Write& write) {
  const auto part = html.in("div", {{"id", id}});
  write();
}

/// What the probe reports beside members and consumers, and what it does not verify.
void write_target_details(Html& html, const Round& round) {
  auto details = journal::details_of(round);
  for (const auto operation : {Operation::read, Operation::write}) {
    const auto reason = why_unverified(*round.facts, operation);
    if (!reason.empty() && round.success)
      details.push_back({.subject = operation == Operation::read ? "reads" : "writes",
                         .text = fmt::format("not verified: {}", reason)});
  }
  if (!round.success) details.push_back({.subject = "probe", .text = round.reason});
  if (details.empty()) return;
  const auto section = begin_section(html, "details", "Details");
  RowList rows(html, {.rows = 100, .bytes = 20'000});
  {
    const auto list = html.in("dl");
    for (const auto& detail : details) {
      rows.add([&detail](Html& row) {
        row.leaf("dt", detail.subject);
        row.leaf("dd", detail.text);
      });
    }
  }
  rows.finish(html, details.size());
}

void write_cluster_parts(Html& html, const View& view, const Round& round, std::string_view range) {
  const auto cluster = cluster_of(round, *view.machines);
  write_part(html, "part-wrong", [&] { write_conditions_of(view, round.target, html); });
  write_part(html, "part-topology", [&] {
    const auto& system = round.target.system;
    if (system != "nodes" && system != "clocks") return write_topology(html, cluster);
    if (system == "nodes") write_mesh_map(round, html);
    write_target_clocks(round, html);
  });
  write_part(html, "part-signals", [&] { write_target_signals(view, round, html); });
  write_part(html, "part-consumers", [&] { write_target_consumers(view, round, html); });
  write_part(html, "part-members", [&] { write_member_table(html, cluster); });
  write_part(html, "part-member-rtts", [&] { write_member_rtts(round, html); });
  write_part(html, "part-week", [&] { write_target_history(view, round.target, range, html); });
  write_part(html, "part-thresholds", [&] { write_target_thresholds(round, html); });
  write_part(html, "part-details", [&] { write_target_details(html, round); });
  write_part(html, "part-leaders", [&] { write_target_leaders(view, round, html); });
  write_part(html, "part-paths", [&] { write_target_paths(round, html); });
  write_part(html, "part-timeline", [&] {
    const auto section = begin_folded(html, "timeline", "Timeline", "The latest events.", LineStyle::neutral);
    write_events(view, &round.target, 40, 20'000, html);
  });
}

}  // namespace

std::string target_page(const View& view, const Round& round, const TargetQuery& query) {
  const auto path = path_of(round.target);
  Html html;
  write_part(html, "part-top", [&] {
    const auto heading = html.in("h1");
    html.leaf("span", {{"class", "system"}}, round.target.system);
    html.text(" ");
    html.leaf("strong", round.target.name);
    html.text(" ");
    if (query.raw) html.leaf("a", {{"class", "soft"}, {"href", path}}, "back to the cluster");
  });
  if (query.raw) {
    write_part(html, "part-raw", [&] { write_raw_facts(view, round, html); });
  } else {
    write_cluster_parts(html, view, round, query.range);
    const auto line = html.in("p", {{"class", "more"}});
    html.leaf("a", {{"id", "raw"}, {"href", path + "?raw=1"}}, "Raw probe results and metrics");
  }
  const auto title = round.target.system + " " + round.target.name + " \xE2\x80\x93 quorumwatch";
  const auto range = kHistoryRanges.at(index_of_range(query.range));
  const auto variant = query.raw ? "?raw=1" : query.range.empty() ? "" : fmt::format("?range={}", range.name);
  return page_head(title, path + variant, "", view.wall) + html.take() + page_tail();
}

}  // namespace qw::status
