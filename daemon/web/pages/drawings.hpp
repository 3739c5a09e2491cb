#pragma once
#include "daemon/web/pages/html.hpp"
#include "daemon/web/pages/view.hpp"

/// Drawings as inline SVG, each with its meaning as text.
namespace qw::status {

/// The last values of a series, from 0 to its largest; nothing for fewer than two.
void write_sparkline(Html& html, const Trend& trend, std::string_view what);

}  // namespace qw::status
