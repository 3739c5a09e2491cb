#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <tuple>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/web/pages/host_names.hpp"
#include "daemon/web/pages/plot_rows.hpp"
#include "daemon/web/pages/recent_events.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

using Leaders = History::Leaders;
using Reach = History::Reach;

/// Of each kind of plot. All other hosts or targets share one more plot, which shows the worst of them.
constexpr std::size_t kMaxStrips = 4, kMaxAreas = 2;

/// Keeps the `most` plots of greatest interest, and merges the others into one with `worse`.
template <class Value, class Worse>
void condense(std::vector<Plot<Value>>& plots, std::size_t most, std::string_view noun, Worse worse) {
  std::ranges::sort(plots, {}, [](const Plot<Value>& plot) {
    return std::tuple<double, const std::string&>(-plot.interest, plot.name);
  });
  std::size_t own = 0;
  while (own < std::min(most, plots.size()) && plots[own].interest > 0) ++own;
  const auto others = plots.size() - own;
  if (others < 2) return;
  auto& shared = plots[own];
  for (auto i = own + 1; i < plots.size(); ++i)
    std::ranges::transform(shared.slots, plots[i].slots, shared.slots.begin(), worse);
  shared.name =
      own == 0 ? fmt::format("all {} {}s", others, noun) : fmt::format("{} other {}s", others, noun);
  shared.target = nullptr;
  plots.resize(own + 1);
}

std::string name_of(const TargetId& id) {
  return id.system + " " + id.name;
}

Shade shade_of(Reach reach) {
  switch (reach) {
    case Reach::all:
      return {.style = "up", .text = "", .tip = "all probes succeeded"};
    case Reach::some:
      return {.style = "some", .text = "partly", .tip = "some probes failed"};
    case Reach::none:
      return {.style = "down", .text = "failed", .tip = "all probes failed"};
    case Reach::unknown:
      break;
  }
  return {};
}

void write_reachability(Html& html, const History& history, const TimeAxis& axis) {
  std::vector<Plot<Reach>> plots;
  for (const auto& [name, host] : history.hosts) {
    plots.push_back({.name = name, .slots = host.reach, .interest = recency(host.reach, [](Reach reach) {
                                                          return reach > Reach::all;
                                                        })});
  }
  if (plots.empty()) return;
  condense(plots, kMaxStrips, "host", std::ranges::max);
  html.leaf("h3", "Reachability");
  for (const auto& plot : plots) {
    History::Slots<Shade> shades;
    std::ranges::transform(plot.slots, shades.begin(), [](Reach reach) { return shade_of(reach); });
    const auto down = std::ranges::count(plot.slots, Reach::none);
    const auto partly = std::ranges::count(plot.slots, Reach::some);
    const auto summary = down > 0     ? "all probes failed for " + lasted(down, axis)
                         : partly > 0 ? "some probes failed for " + lasted(partly, axis)
                                      : "no probe failed";
    write_plot_row(html, plot.name, summary,
                   down > 0     ? "bad"
                   : partly > 0 ? "part"
                                : "soft",
                   [&](std::string_view description) { write_strip(html, axis, shades, description); });
  }
}

void write_leaders(Html& html, const View& view, const TimeAxis& axis) {
  std::vector<Plot<History::Leader>> plots;
  for (const auto& [id, target] : view.history->targets) {
    const auto& slots = target.leader;
    if (recency(slots, [](History::Leader leader) { return leader.count != Leaders::unknown; }) == 0)
      continue;
    const auto interest =
        std::max(recency(slots, [](History::Leader leader) { return leader.count > Leaders::one; }),
                 recency(leader_changes(slots), std::identity()));
    plots.push_back({.name = name_of(id),
                     .slots = slots,
                     .target = &target,
                     .interest = interest,
                     .tuning = find_tuning(view, id),
                     .elections = static_cast<std::size_t>(count_elections(
                         view, id,
                         view.wall - std::min<Nanoseconds>(view.now - view.history->began,
                                                           History::kSlot * History::kSlots)))});
  }
  if (plots.empty()) return;
  condense(plots, kMaxStrips, "cluster", [](History::Leader leader, History::Leader other) {
    return History::Leader{.count = std::max(leader.count, other.count)};
  });
  html.leaf("h3", "Leader");
  for (const auto& plot : plots) write_leader_plot(html, plot, axis);
}

struct Quantity {
  std::string_view title, noun;
  /// A smaller peak is routine: it gets no plot of its own, and does not fill the height of a plot.
  float notable;
  std::string (*print)(double value);
};

/// A value that is always high, such as the round trip to another region, is no event.
void add_plot(std::vector<Plot<float>>& plots, std::string name, const History::Values& values,
              const Quantity& quantity) {
  const float peak = std::ranges::max(values);
  if (peak < 0) return;
  float lowest = peak;
  for (const float value : values) lowest = value < 0 ? lowest : std::min(lowest, value);
  const bool rose = peak >= quantity.notable && peak >= 2 * lowest;
  plots.push_back(
      {.name = std::move(name), .slots = values, .interest = rose ? static_cast<double>(peak) : 0});
}

void write_quantity(Html& html, std::vector<Plot<float>> plots, const Quantity& quantity,
                    const TimeAxis& axis) {
  if (plots.empty()) return;
  condense(plots, kMaxAreas, quantity.noun, std::ranges::max);
  html.leaf("h3", quantity.title);
  for (const auto& plot : plots) {
    const float peak = std::ranges::max(plot.slots);
    const auto summary = peak == 0 ? "none" : "peak " + quantity.print(static_cast<double>(peak));
    write_plot_row(html, plot.name, summary, "soft", [&](std::string_view description) {
      write_area(html, axis, plot.slots, std::max(peak, quantity.notable), quantity.print, description);
    });
  }
}

void write_quantities(Html& html, const History& history, const TimeAxis& axis) {
  const auto time = [](double value) { return duration(value); };
  const auto ratio = [](double value) { return percent(value); };
  const Quantity rtt{.title = "Response time", .noun = "host", .notable = 0.01F, .print = time};
  const Quantity loss{.title = "Packet loss", .noun = "host", .notable = 0.01F, .print = ratio};
  const Quantity lag{.title = "Replication and consumer lag", .noun = "target", .notable = 5, .print = time};
  std::vector<Plot<float>> rtts, losses, lags;
  for (const auto& [name, host] : history.hosts) {
    add_plot(rtts, name, host.rtt_seconds, rtt);
    add_plot(losses, name, host.loss_ratio, loss);
  }
  for (const auto& [id, target] : history.targets) add_plot(lags, name_of(id), target.lag_seconds, lag);
  write_quantity(html, std::move(rtts), rtt, axis);
  write_quantity(html, std::move(losses), loss, axis);
  write_quantity(html, std::move(lags), lag, axis);
}

}  // namespace

void write_history(const View& view, Html& html) {
  if (!view.history || (view.history->hosts.empty() && view.history->targets.empty())) return;
  const auto& history = *view.history;
  const auto axis = time_axis(history, view.wall + (history.end - view.now));
  const auto section = axis.span == std::chrono::minutes(5) ? begin_section(html, "history", "Last 5 minutes")
                       : axis.span == std::chrono::minutes(15)
                           ? begin_section(html, "history", "Last 15 minutes")
                           : begin_section(html, "history", "Last 30 minutes");

  const auto write_axis = [&] {
    const auto row = html.in("div", {{"class", "plot"}});
    write_time_axis(html, axis);
  };
  write_axis();
  write_reachability(html, history, axis);
  write_leaders(html, view, axis);

  const auto details = html.in("details", {{"id", "history-details"}});
  html.leaf("summary", "Response time, packet loss and lag");
  write_quantities(html, history, axis);
  write_axis();

  const auto note = html.in("p", {{"class", "more"}});
  html.text("Each plot shows the worst value of every 15 seconds, and a gap means no data.");
  if (history.end - history.began < History::kSlot * History::kSlots) {
    html.text(" The daemon started at ");
    write_time_of_day(html, view.wall - (view.now - view.history->began));
    html.text(".");
  }
  if (history.truncated)
    html.text(
        fmt::format(" Only {} hosts and {} targets are plotted.", History::kMaxHosts, History::kMaxTargets));
}

}  // namespace qw::status
