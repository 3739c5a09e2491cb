#pragma once
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/history/week/history.hpp"
#include "daemon/web/pages/html.hpp"

/// Plots of the history as inline SVG. They stretch to the width of their container and share one time axis.
namespace qw::status {

struct TimeAxis {
  struct Tick {
    double at;  ///< 0 at the left edge, 1 at the right
    std::string label;
    WallTime time = {};
  };
  std::size_t slots = 0;  ///< how many of the newest slots are shown
  std::vector<Tick> ticks;
  WallTime end = {};
  Nanoseconds span{};
  bool is_coarse = false;  ///< a problem comes from the stored history, which has longer slots
};
/// Covers 5, 15 or 30 minutes: the shortest span that holds all of the history. `end` is History::end.
TimeAxis time_axis(const History& history, WallTime end);
/// All slots, over `span`, with a tick every `step`.
TimeAxis time_axis(WallTime end, Nanoseconds span, Nanoseconds step);
void write_time_axis(Html& html, const TimeAxis& axis);

/// A slot of a strip.
struct Shade {
  std::string_view style;     ///< a CSS class; empty: no data
  std::string_view text;      ///< written on a run of equal slots if it fits
  std::string_view tip = {};  ///< shown under the pointer; empty: `text` is
  bool operator==(const Shade&) const = default;
};
/// `description` is the text for screen readers.
void write_strip(Html& html, const TimeAxis& axis, const History::Slots<Shade>& shades,
                 std::string_view description);
/// An area from 0 to `top`, with gaps where values are unknown. `print` adds the unit to a value.
void write_area(Html& html, const TimeAxis& axis, const History::Values& values, float top,
                std::string (*print)(double), std::string_view description);

}  // namespace qw::status
