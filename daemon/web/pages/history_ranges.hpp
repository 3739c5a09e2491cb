#pragma once
#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>

#include "daemon/core/base/time.hpp"

namespace qw::status {

/// A period that the plots of a target can show.
struct HistoryRange {
  std::string_view name, title;  ///< in the URL, and on the page
  Nanoseconds span, step;        ///< of the axis, and between its ticks
};
inline constexpr std::array<HistoryRange, 4> kHistoryRanges{
    {{.name = "30m",
      .title = "30 minutes",
      .span = std::chrono::minutes(30),
      .step = std::chrono::minutes(5)},
     {.name = "6h", .title = "6 hours", .span = std::chrono::hours(6), .step = std::chrono::hours(1)},
     {.name = "24h", .title = "24 hours", .span = std::chrono::hours(24), .step = std::chrono::hours(4)},
     {.name = "7d", .title = "7 days", .span = std::chrono::days(7), .step = std::chrono::days(1)}}};

/// The position in kHistoryRanges. An unknown name means the first range.
constexpr std::size_t index_of_range(std::string_view name) {
  const auto* const found = std::ranges::find(kHistoryRanges, name, &HistoryRange::name);
  return found == kHistoryRanges.end() ? 0 : static_cast<std::size_t>(found - kHistoryRanges.begin());
}

}  // namespace qw::status
