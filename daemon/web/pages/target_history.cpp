#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/core/model/role_words.hpp"
#include "daemon/history/week/week.hpp"
#include "daemon/web/pages/history_ranges.hpp"
#include "daemon/web/pages/host_names.hpp"
#include "daemon/web/pages/plot_rows.hpp"
#include "daemon/web/pages/recent_events.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

using Leaders = History::Leaders;
using Reach = History::Reach;

void write_availability(Html& html, const History::Target& target, const TimeAxis& axis) {
  constexpr Shade kShades[] = {{},
                               {.style = "up", .text = "", .tip = "all members respond"},
                               {.style = "some", .text = "degraded"},
                               {.style = "down", .text = "failing"}};
  History::Slots<Shade> shades;
  std::ranges::transform(target.service, shades.begin(),
                         [&kShades](Reach reach) { return kShades[std::to_underlying(reach)]; });
  const auto failing = std::ranges::count(target.service, Reach::none);
  const auto degraded = std::ranges::count(target.service, Reach::some);
  auto summary = failing > 0    ? "failing for " + lasted(failing, axis)
                 : degraded > 0 ? "degraded for " + lasted(degraded, axis)
                                : "no failure seen";
  const auto* const first = std::ranges::find_if(target.service.begin(), target.service.end() - 1,
                                                 [](Reach reach) { return reach != Reach::unknown; });
  if (std::count(first, target.service.end() - 1, Reach::unknown) > 0) summary += ", with gaps in the data";
  write_plot_row(html, "Availability", summary,
                 failing > 0    ? "bad"
                 : degraded > 0 ? "part"
                                : "soft",
                 [&](std::string_view description) { write_strip(html, axis, shades, description); });
}

bool has_problem_before_start(const History::Target& target, const History* history) {
  const auto recent =
      static_cast<std::size_t>(history != nullptr ? (history->end - history->began) / History::kSlot : 0);
  for (std::size_t i = 0; i + recent < History::kSlots; ++i) {
    if (target.service.at(i) > Reach::all || target.leader.at(i).count > Leaders::one) return true;
  }
  return false;
}

}  // namespace

void write_target_history(const View& view, const TargetId& id, std::string_view range_name, Html& html) {
  const auto* const range = &kHistoryRanges.at(index_of_range(range_name));
  const auto end = view.history ? view.wall + (view.history->end - view.now) : view.wall;
  const auto target = history_of(id, view.week.get(), view.history.get(), end, range->span);
  auto axis = time_axis(end, range->span, range->step);
  axis.is_coarse = has_problem_before_start(target, view.history.get());

  const auto section = begin_section(html, "week", "History");
  {
    const auto nav = html.in("nav", {{"class", "choices"}, {"aria-label", "time range"}});
    for (const auto& choice : kHistoryRanges) {
      html.leaf("a",
                {{"href", fmt::format("{}?range={}#week", path_of(id), choice.name)},
                 {"aria-current", &choice == range ? "true" : "false"}},
                choice.title);
    }
  }

  if (recency(target.service, [](Reach reach) { return reach != Reach::unknown; }) == 0)
    return html.leaf("p", {{"class", "soft"}}, "There is no data for this period yet.");
  write_availability(html, target, axis);
  if (recency(target.leader, [](History::Leader leader) { return leader.count != Leaders::unknown; }) > 0)
    write_leader_plot(html,
                      {.name = sentence(std::string(role_words(id.system).leader)),
                       .slots = target.leader,
                       .target = &target,
                       .tuning = find_tuning(view, id),
                       .elections = static_cast<std::size_t>(count_elections(view, id, end - range->span))},
                      axis);
  if (const float peak = std::ranges::max(target.lag_seconds); peak >= 0) {
    const auto print = [](double value) { return duration(value); };
    write_plot_row(html, "Lag", peak == 0 ? "none" : "peak " + print(static_cast<double>(peak)), "soft",
                   [&](std::string_view description) {
                     write_area(html, axis, target.lag_seconds, std::max(peak, 5.0F), print, description);
                   });
  }

  {
    const auto row = html.in("div", {{"class", "plot"}});
    write_time_axis(html, axis);
  }
  const auto note = html.in("p", {{"class", "more"}});
  html.text(fmt::format("Each plot shows the worst value of every {}, and a gap means no data. See also the ",
                        duration(seconds(range->span / History::kSlots))));
  html.leaf("a", {{"href", "/incident/"}}, "list of incidents");
  html.text(".");
}

}  // namespace qw::status
