#include "daemon/web/pages/drawings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

constexpr double kWidth = 120, kHeight = 28;
constexpr std::size_t kMostPoints = 40;

/// At most kMostPoints of it, the largest of each stretch, so that no peak is lost.
std::vector<store::Point> thinned(const Trend& trend) {
  std::vector<store::Point> out;
  const auto stretch = (trend.size() + kMostPoints - 1) / kMostPoints;
  for (std::size_t i = 0; i < trend.size(); i += stretch) {
    const auto end = std::min(i + stretch, trend.size());
    store::Point peak = trend[i];
    for (auto j = i; j < end; ++j) {
      if (trend[j].value > peak.value) peak = trend[j];
    }
    out.push_back(peak);
  }
  return out;
}

}  // namespace

void write_sparkline(Html& html, const Trend& trend, std::string_view what) {
  const auto points = thinned(trend);
  if (points.size() < 2) return;
  const double largest = std::ranges::max(points, {}, &store::Point::value).value;
  const double first = seconds(points.front().at.time_since_epoch());
  const double span = std::max(seconds(points.back().at.time_since_epoch()) - first, 1e-9);
  std::string path;
  for (const auto& point : points) {
    const double x = (seconds(point.at.time_since_epoch()) - first) / span * (kWidth - 4) + 2;
    const double y = kHeight - 2 - (largest > 0 ? point.value / largest : 0) * (kHeight - 4);
    path += fmt::format("{}{:.0f} {:.0f}", path.empty() ? "M" : "L", x, y);
  }
  const auto label = fmt::format("{} over the last {}: now {}, peak {}", what,
                                 age(Nanoseconds(static_cast<std::int64_t>(span * 1e9))),
                                 duration(points.back().value), duration(largest));
  const auto svg = html.in("svg", {{"class", "spark"},
                                   {"viewBox", "0 0 120 28"},
                                   {"width", "120"},
                                   {"height", "28"},
                                   {"role", "img"},
                                   {"aria-label", label}});
  const auto line = html.in("path", {{"d", path}});
}

}  // namespace qw::status
