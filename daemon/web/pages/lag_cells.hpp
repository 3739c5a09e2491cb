#pragma once
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "daemon/web/pages/html.hpp"
#include "daemon/web/pages/view.hpp"

/// The table cells that the lag of replicas and the lag of consumers have in common.
namespace qw::status {

/// The series of a row, or null. It searches all samples, so call it only for the rows that are shown.
SeriesPtr find_series(const Round& round, std::string_view family,
                      std::initializer_list<std::pair<std::string_view, std::string_view>> labels);
/// Null if `series` is null, or the view has no history of it.
const Trend* trend_of(const View& view, const SeriesPtr& series);

void write_trend(Html& html, const Trend* trend);
void write_catch_up(Html& html, const std::optional<double>& seconds);
/// "40s", "at least 40s" or "unknown".
std::string describe_lag(const std::optional<double>& seconds, bool lower_bound);

}  // namespace qw::status
