#include "daemon/web/pages/clock_strip.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <vector>

#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

// Heights are in pixels and widths in percent, so the labels keep their size on a phone.
constexpr int kClockScaleHeight = 20, kClockRowHeight = 30;

/// The offset at the edges of the strip.
double reach_of_clocks(const ClocksRow& clocks) {
  double reach = clocks.limit_seconds.value_or(0) * 1.5;
  for (const auto& row : clocks.members) {
    if (row.offset_seconds)
      reach = std::max(reach, std::abs(*row.offset_seconds) + row.bound_seconds.value_or(0));
  }
  // One clock that is off by a year must not shrink all others to points.
  return clocks.limit_seconds ? std::min(reach, *clocks.limit_seconds * 20) : reach;
}

double percent_at(double offset, double reach) {
  return std::clamp(50 + offset / reach * 49, 1.0, 99.0);
}

std::string as_width(double share) {
  return fmt::format("{:.3g}%", share);
}

void write_clock_row(Html& html, const ClockRow& row, double reach, int top) {
  const double offset = row.offset_seconds.value_or(0), bound = row.bound_seconds.value_or(0);
  const double at = percent_at(offset, reach);
  const auto group = html.in("g", {{"class", class_of_proof(row.proof)}});
  // A label that is centred on a dot near the edge would be cut off.
  const bool is_left = at < 40, is_right = at > 60;
  html.leaf("text",
            {{"x", is_left    ? "0"
                   : is_right ? "100%"
                              : "50%"},
             {"y", std::to_string(top + 13)},
             {"text-anchor", is_left    ? "start"
                             : is_right ? "end"
                                        : "middle"}},
            fmt::format("{}{}: {}{}", row.proof == ClockProof::proved_skewed ? "\xE2\x9C\x95 " : "",
                        row.member, offset < 0 ? "-" : "+", duration(std::abs(offset))));
  const auto y = std::to_string(top + 22);
  html.leaf("line",
            {{"x1", as_width(percent_at(offset - bound, reach))},
             {"x2", as_width(percent_at(offset + bound, reach))},
             {"y1", y},
             {"y2", y}},
            "");
  html.leaf("circle", {{"cx", as_width(at)}, {"cy", y}, {"r", "4"}}, "");
}

}  // namespace

std::string_view words_of(ClockProof proof) {
  switch (proof) {
    case ClockProof::proved_skewed:
      return "confirmed skew";
    case ClockProof::cannot_prove:
      return "too uncertain to verify";
    case ClockProof::proved_in_sync:
      break;
  }
  return "in sync";
}
std::string_view class_of_proof(ClockProof proof) {
  return proof == ClockProof::proved_skewed ? "bad" : proof == ClockProof::cannot_prove ? "part" : "good";
}

void write_clock_strip(Html& html, const ClocksRow& clocks, std::size_t most) {
  std::vector<const ClockRow*> rows;
  for (const auto& row : clocks.members) {
    if (row.offset_seconds && rows.size() < most) rows.push_back(&row);
  }
  const double reach = reach_of_clocks(clocks);
  if (rows.empty() || reach <= 0) return;

  const auto scale = std::to_string(kClockScaleHeight);
  const auto svg =
      html.in("svg", {{"class", "axis"},
                      {"height", std::to_string(kClockScaleHeight + std::ssize(rows) * kClockRowHeight)},
                      {"role", "img"},
                      {"aria-label", "clock offsets with error bounds, also listed below"}});
  if (const auto limit = clocks.limit_seconds) {
    const double from = percent_at(-*limit, reach);
    html.leaf("rect",
              {{"class", "band"},
               {"x", as_width(from)},
               {"y", scale},
               {"width", as_width(100 - 2 * from)},
               {"height", "100%"}},
              "");
  }

  html.leaf("line", {{"class", "zero"}, {"x1", "50%"}, {"x2", "50%"}, {"y1", scale}, {"y2", "100%"}}, "");
  html.leaf("text", {{"y", "12"}}, fmt::format("behind by {}", duration(reach)));
  html.leaf("text", {{"x", "50%"}, {"y", "12"}, {"text-anchor", "middle"}}, "0");
  html.leaf("text", {{"x", "100%"}, {"y", "12"}, {"text-anchor", "end"}},
            fmt::format("ahead by {}", duration(reach)));

  int top = kClockScaleHeight;
  for (const auto* row : rows) {
    write_clock_row(html, *row, reach, top);
    top += kClockRowHeight;
  }
}

}  // namespace qw::status
