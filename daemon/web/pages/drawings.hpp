#pragma once
#include "daemon/web/pages/html.hpp"
#include "daemon/web/pages/view.hpp"

/// Drawings as inline SVG, each with its meaning as text.
namespace qw::status {

/// The last values of a series, from 0 to its largest; nothing for fewer than two.
void write_sparkline(Html& html, const Trend& trend, std::string_view what);

/// Seconds until what falls like the end of this trend is 0; nothing where it does not fall.
std::optional<double> seconds_to_zero(const Trend& trend);

}  // namespace qw::status
