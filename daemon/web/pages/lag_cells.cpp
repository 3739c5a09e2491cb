#include "daemon/web/pages/lag_cells.hpp"

#include <algorithm>

#include "daemon/web/pages/drawings.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {

SeriesPtr find_series(const Round& round, std::string_view family,
                      std::initializer_list<std::pair<std::string_view, std::string_view>> labels) {
  for (const auto& [series, value] : round.samples) {
    if (series->family->name != family) continue;
    const auto same = [&](const auto& label) { return series->labels.get(label.first) == label.second; };
    if (std::ranges::all_of(labels, same)) return series;
  }
  return nullptr;
}

const Trend* trend_of(const View& view, const SeriesPtr& series) {
  if (!series) return nullptr;
  const auto found = view.trends.find(series);
  return found == view.trends.end() ? nullptr : &found->second;
}

void write_trend(Html& html, const Trend* trend) {
  const auto cell = html.in("td", {{"data-n", "trend"}});
  if (trend) write_sparkline(html, *trend, "lag");
}

void write_catch_up(Html& html, const std::optional<double>& seconds) {
  html.leaf("td", {{"data-n", "time to catch up"}, {"class", "number"}},
            seconds ? "about " + duration(seconds) : "not catching up");
}

std::string describe_lag(const std::optional<double>& seconds, bool lower_bound) {
  if (!seconds || !lower_bound) return duration(seconds);
  return *seconds > 0 ? "at least " + duration(seconds) : duration(std::nullopt);
}

}  // namespace qw::status
