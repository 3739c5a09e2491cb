#include "daemon/web/pages/plots.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "daemon/core/base/rfc3339.hpp"

namespace qw::status {
namespace {

constexpr long kLevels = 20;

std::string share(double fraction) {
  return fmt::format("{:.1f}%", fraction * 100);
}

/// Inside it, x counts slots and y runs from 0 at the top to kLevels.
Html::Element begin_shapes(Html& html, const TimeAxis& axis) {
  return html.in(
      "svg", {{"viewBox", fmt::format("0 0 {} {}", axis.slots, kLevels)}, {"preserveAspectRatio", "none"}});
}

void write_path(Html& html, std::string_view style, std::string_view path) {
  if (path.empty()) return;
  const auto element = html.in("path", {{"class", style}, {"d", path}});
}

void write_grid_lines(Html& html, const TimeAxis& axis) {
  std::string path;
  for (const auto& tick : axis.ticks)
    path += fmt::format("M{:.1f} 0v{}", tick.at * static_cast<double>(axis.slots), kLevels);
  write_path(html, "tick", path);
}

/// Calls `visit(x, width, value)` for each run of equal values on the axis.
template <class Value, class Visit>
void for_each_run(const TimeAxis& axis, const History::Slots<Value>& slots, Visit visit) {
  const auto first = History::kSlots - axis.slots;
  for (auto from = first; from < History::kSlots;) {
    auto to = from + 1;
    while (to < History::kSlots && slots[to] == slots[from]) ++to;
    visit(from - first, to - from, slots[from]);
    from = to;
  }
}

/// The script shows the text of the run under the pointer.
Html::Element begin_plot(Html& html, std::string_view style, const TimeAxis& axis,
                         const History::Slots<std::string>& texts, std::string_view description) {
  std::string runs;
  for_each_run(axis, texts, [&runs](std::size_t, std::size_t width, const std::string& text) {
    runs += fmt::format("{}{}:{}", runs.empty() ? "" : "|", width, text);
  });
  const auto end = seconds(axis.end.time_since_epoch());
  return html.in("svg",
                 {{"class", style},
                  {"role", "img"},
                  {"aria-label", description},
                  {"data-period", fmt::format("{:.0f} {:.0f} {}", end - seconds(axis.span), end, axis.slots)},
                  {"data-runs", runs}});
}

}  // namespace

TimeAxis time_axis(const History& history, WallTime end) {
  using std::chrono::minutes;
  const auto length = history.end - history.began;
  const minutes span(length <= minutes(5) ? 5 : length <= minutes(15) ? 15 : 30);
  const minutes step(span == minutes(5) ? 1 : span == minutes(15) ? 3 : 5);
  auto out = time_axis(end, span, step);
  out.slots = static_cast<std::size_t>(span / History::kSlot);
  return out;
}

TimeAxis time_axis(WallTime end, Nanoseconds span, Nanoseconds step) {
  // Rounded, so that the section stays the same from one build to the next.
  const WallTime right = std::chrono::floor<std::chrono::seconds>(end);
  TimeAxis out{.slots = History::kSlots, .ticks = {}, .end = right, .span = span};
  const auto left = right - span;
  for (auto at = left - left.time_since_epoch() % step + step; at < right; at += step) {
    out.ticks.push_back({.at = seconds(at - left) / seconds(span),
                         .label = step < std::chrono::days(1) ? format_time_of_day(at).substr(0, 5)
                                                              : format_time(at).substr(5, 5),
                         .time = at});
  }
  return out;
}

void write_time_axis(Html& html, const TimeAxis& axis) {
  // A label near an edge would be cut off, or overlap "now".
  constexpr double kLeftmost = 0.05, kRightmost = 0.86;
  const auto svg = html.in("svg", {{"class", "times"}, {"role", "img"}, {"aria-label", "time axis"}});
  for (const auto& tick : axis.ticks) {
    if (tick.at < kLeftmost || tick.at > kRightmost) continue;
    html.leaf(
        "text",
        {{"x", share(tick.at)}, {"y", "12"}, {"text-anchor", "middle"}, {"data-at", format_time(tick.time)}},
        tick.label);
  }
  html.leaf("text", {{"x", "100%"}, {"y", "12"}, {"text-anchor", "end"}}, "now");
}

void write_strip(Html& html, const TimeAxis& axis, const History::Slots<Shade>& shades,
                 std::string_view description) {
  constexpr double kCharactersOnAPhone = 48;
  const auto slots = static_cast<double>(axis.slots);
  std::map<std::string_view, std::string> paths;
  Html labels;
  for_each_run(axis, shades, [&](std::size_t x, std::size_t width, const Shade& shade) {
    if (shade.style.empty()) return;
    paths[shade.style] += fmt::format("M{} 0h{}v{}H{}z", x, width, kLevels, x);
    const double fraction = static_cast<double>(width) / slots;
    if (shade.text.empty() || static_cast<double>(shade.text.size()) > fraction * kCharactersOnAPhone) return;
    labels.leaf(
        "text",
        {{"class", shade.style}, {"x", share(static_cast<double>(x) / slots + fraction / 2)}, {"y", "14"}},
        shade.text);
  });

  History::Slots<std::string> texts;
  std::ranges::transform(shades, texts.begin(), [](const Shade& shade) {
    return std::string(shade.tip.empty() ? shade.text : shade.tip);
  });

  const auto svg = begin_plot(html, "strip", axis, texts, description);
  {
    const auto shapes = begin_shapes(html, axis);
    write_grid_lines(html, axis);
    for (const auto& [style, path] : paths) write_path(html, style, path);
  }
  html.append(labels);
}

void write_area(Html& html, const TimeAxis& axis, const History::Values& values, float top,
                std::string (*print)(double), std::string_view description) {
  // A measured 0 has a height of 1, which distinguishes it from a gap.
  History::Slots<long> heights{};
  std::ranges::transform(values, heights.begin(), [top](float value) {
    return value < 0 ? 0 : 1 + std::lround(std::min(value / top, 1.0F) * static_cast<float>(kLevels - 1));
  });
  std::string path = fmt::format("M0 {}", kLevels);
  for_each_run(axis, heights, [&path](std::size_t, std::size_t width, long height) {
    path += fmt::format("V{}h{}", kLevels - height, width);
  });
  History::Slots<std::string> texts;
  std::ranges::transform(values, texts.begin(),
                         [print](float value) { return value < 0 ? "" : print(static_cast<double>(value)); });
  const auto svg = begin_plot(html, "area", axis, texts, description);
  {
    const auto shapes = begin_shapes(html, axis);
    write_grid_lines(html, axis);
    write_path(html, "value", fmt::format("{}V{}z", path, kLevels));
  }
  html.leaf("text", {{"class", "scale"}, {"x", "3"}, {"y", "10"}}, print(static_cast<double>(top)));
}

}  // namespace qw::status
