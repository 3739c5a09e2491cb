#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "daemon/web/pages/html.hpp"

/// The colours of round-trip times and packet loss, as CSS classes. A cell always states its value too.
namespace qw::status {

std::string_view heat_of(const std::optional<double>& seconds);
std::string_view heat_of_loss(const std::optional<double>& ratio);
/// Rounded, so that a section does not change with every packet.
std::string rounded_time(const std::optional<double>& seconds);
void write_heat_legend(Html& html);

}  // namespace qw::status
