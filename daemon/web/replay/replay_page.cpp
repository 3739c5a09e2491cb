#include "daemon/web/replay/replay_page.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/alerting/rules/links.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/web/pages/html.hpp"
#include "daemon/web/pages/page.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw {
namespace {

using replay::Fired;
using status::Html;

constexpr status::RowList::Limits kRows{.rows = 200, .bytes = 100'000};

std::vector<Fired> of_alert(const std::vector<Fired>& all, std::string_view alert) {
  std::vector<Fired> out;
  std::ranges::copy_if(all, std::back_inserter(out),
                       [alert](const Fired& fired) { return fired.alert == alert; });
  // The last one first.
  std::ranges::reverse(out);
  return out;
}

std::string times(std::size_t count) {
  return count == 1 ? "once" : fmt::format("{} times", count);
}

/// How often and how long, in words.
std::string sum_of(const std::vector<Fired>& fired, const ReplayedWeek& week) {
  Nanoseconds all{};
  for (const auto& firing : fired) all += firing.lasted(week.outcome.span.to);
  return times(fired.size()) + ", for " + spoken_duration(seconds(all)) + " in total";
}

void write_rows(const std::vector<Fired>& rows, const std::vector<Fired>& others, std::string_view other,
                const ReplayedWeek& week, Html& html) {
  status::RowList list(html, kRows);
  {
    const auto table = html.in("table");
    {
      const auto head = html.in("thead");
      const auto line = html.in("tr");
      for (const std::string_view name :
           {std::string_view("alert"), std::string_view("from"), std::string_view("for"), other})
        html.leaf("th", {{"scope", "col"}}, name);
    }
    const auto body = html.in("tbody");
    for (const auto& fired : rows) {
      const auto write = [&](Html& into) {
        const auto line = into.in("tr");
        {
          const auto cell = into.in("th", {{"scope", "row"}});
          if (!fired.target.name.empty()) status::write_target(into, fired.target);
          into.leaf("p", {{"class", "soft"}}, fired.subject);
        }
        {
          const auto cell = into.in("td", {{"data-n", "from"}});
          status::write_time(into, fired.from, week.made);
        }
        into.leaf(
            "td", {{"data-n", "for"}},
            spoken_duration(seconds(fired.lasted(week.outcome.span.to))) + (fired.to ? "" : ", ongoing"));
        into.leaf("td", {{"data-n", other}}, find_same(fired, others, replay::kSlack) ? "yes" : "no");
      };
      if (!list.add(write)) break;
    }
  }
  list.finish(html, rows.size());
}

void write_threshold_form(Html& html, const ThresholdSpec& spec, std::string_view path,
                          const ReplayedWeek& week) {
  const auto form = html.in("form", {{"action", status::from_base(path)}});
  {
    const auto label = html.in("label");
    html.text("Try another ");
    html.leaf("code", spec.key);
    html.text(" for all targets: ");
    html.lone("input", {{"name", "threshold"},
                        {"value", week.threshold ? print_threshold(spec, *week.threshold) : ""},
                        {"placeholder", spec.is_duration ? "5m" : "10"}});
  }
  html.text(" ");
  html.leaf("button", "Replay");
}

}  // namespace

const ThresholdSpec* threshold_of_alert(std::string_view alert) {
  const auto specs = threshold_specs();
  const auto found = std::ranges::find(specs, alert, &ThresholdSpec::alert);
  return found == specs.end() ? nullptr : &*found;
}

std::string replay_page(std::string_view alert, std::string_view path, const ReplayedWeek& week) {
  Html html;
  html.leaf("h1", alert);
  const auto& span = week.outcome.span;
  {
    const auto section = status::begin_section(html, "week", "This week");
    const auto* const spec = threshold_of_alert(alert);
    if (spec != nullptr) write_threshold_form(html, *spec, path, week);
    const auto basis = spec != nullptr && week.threshold
                           ? fmt::format("{}: {}", spec->key, print_threshold(*spec, *week.threshold))
                           : "the current rules";
    if (const auto found = week.outcome.unrecorded.find(alert); found != week.outcome.unrecorded.end()) {
      html.leaf("p", "This alert cannot be replayed, because " + found->second + " is not recorded.");
    } else if (week.too_large) {
      const auto line = html.in("p");
      html.text(
          fmt::format("Replaying this alert would take more than {} MiB of the daemon's memory. Copy the "
                      "storage directory to a machine with memory to spare, and run ",
                      kReplayMebibytes));
      html.leaf("code", "quorumwatch replay --storage.path=DIRECTORY --since=168h --config.file=FILE");
      html.text(".");
    } else if (!span.from) {
      html.leaf(
          "p",
          "No data was recorded this week. Either recording has just started or recording.max_bytes is 0.");
    } else {
      const auto now = of_alert(week.outcome.fired.front(), alert);
      const auto then = of_alert(week.then, alert);
      {
        const auto line = html.in("p");
        html.text(fmt::format("With {}, this alert would {} since ", basis,
                              now.empty() ? "not have fired" : "have fired " + sum_of(now, week) + ","));
        status::write_time(html, *span.from, week.made);
        html.text(" (the start of the recording). ");
        html.text(then.empty() ? "The alert did not actually fire in that period."
                               : "The alert actually fired " + sum_of(then, week) + ".");
      }
      for (const auto& [rule, error] : week.outcome.failed_rules)
        html.leaf("p", fmt::format("This result is incomplete, because the rule {} failed: {}", rule, error));
      if (!now.empty()) write_rows(now, then, "actually fired", week, html);
      std::vector<Fired> gone;
      std::ranges::copy_if(then, std::back_inserter(gone),
                           [&now](const Fired& fired) { return !find_same(fired, now, replay::kSlack); });
      if (!gone.empty()) {
        html.leaf("h3", "Fired, but would not fire with " + basis);
        write_rows(gone, now, "would fire now", week, html);
      }
    }
    const auto hint = html.in("p", {{"class", "soft"}});
    html.text("To test other rules against this recording, run ");
    html.leaf("code", "quorumwatch replay --compare=FILE");
    html.text(". To test the thresholds of a whole configuration, run ");
    html.leaf("code", "quorumwatch replay --config.file=FILE");
    html.text(".");
  }
  html.leaf("a", {{"href", rules::alert_path(alert)}}, "Current evaluation of this alert");
  return status::page_head(std::string(alert) + " \xE2\x80\x93 quorumwatch", path, "", week.made) +
         html.take() + status::page_tail();
}

std::string replay_progress_page(std::string_view alert, WallTime reached, WallTime now) {
  status::Html html;
  html.leaf("h1", alert);
  {
    const auto line = html.in("p", {{"role", "status"}});
    if (reached == WallTime()) {
      html.text("The replay is waiting for the disk or for another replay");
    } else {
      html.text("The replay of the recording has reached ");
      status::write_time(html, reached, now);
    }
    html.text(". This page reloads until the result is ready.");
  }
  return status::page_head(std::string(alert) + " \xE2\x80\x93 quorumwatch", rules::replay_path(alert), "",
                           now) +
         html.take() + status::page_tail();
}

}  // namespace qw
