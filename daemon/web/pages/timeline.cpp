#include "daemon/history/journal/timeline_entry.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {

void write_event(Html& html, const journal::Event& event, bool with_target, WallTime now) {
  const auto severity = event.change == journal::Change::ended ? "info" : journal::name(event.severity);
  const auto item = html.in("li", {{"class", severity}});
  write_time(html, event.at, now);
  html.text(" ");
  if (with_target && !event.target.name.empty()) {
    write_target(html, event.target);
    html.text(" ");
  }
  const auto entry = journal::timeline_entry(event);
  if (!entry.label.empty()) html.leaf("b", entry.label);
  bool first = entry.label.empty();
  const auto subject = brief_subject(event);
  for (const auto* part : {&subject, &entry.text}) {
    if (part->empty()) continue;
    if (!first) html.text(": ");
    html.text(*part);
    first = false;
  }
}

namespace {

/// The page has the newest; the journal goes back for days.
void write_journal_link(Html& html, const TargetId* target) {
  constexpr std::string_view kTargetPages = "/target/";
  std::string url = "/api/v1/journal?limit=100";
  if (target) url += "&target=" + path_of(*target).substr(kTargetPages.size());
  const auto line = html.in("p", {{"class", "more"}});
  html.leaf("a", {{"href", url}}, "Full journal as JSON");
  html.text(" (filter with since=, until= and kind=)");
}

}  // namespace

void write_events(const View& view, const TargetId* target, std::size_t most, std::size_t bytes, Html& html) {
  if (!view.events || view.events->empty()) {
    html.leaf("p", {{"class", "soft"}}, "No events since monitoring started.");
    return;
  }
  RowList rows(html, {.rows = most, .bytes = bytes});
  std::size_t all = 0;
  {
    const auto list = html.in("ol", {{"class", "events"}});
    for (auto event = view.events->rbegin(); event != view.events->rend(); ++event) {
      if (journal::is_update(*event) || (target && event->target != *target)) continue;
      if (event != view.events->rbegin() && journal::is_superseded(*event, *(event - 1))) continue;
      ++all;
      rows.add([&](Html& row) { write_event(row, *event, target == nullptr, view.wall); });
    }
  }
  if (all == 0) html.leaf("p", {{"class", "soft"}}, "No recent events for this target.");
  rows.finish(html, all, " earlier events");
  write_journal_link(html, target);
}

void write_timeline(const View& view, Html& html) {
  const auto section = begin_folded(html, "timeline", "Timeline", "The latest events.", LineStyle::neutral);
  write_events(view, nullptr, 40, 7'000, html);
}

}  // namespace qw::status
