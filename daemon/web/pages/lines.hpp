#pragma once
#include <cstddef>
#include <string>
#include <string_view>

namespace qw::status {

/// escaped() of several lines, which stay lines: for <pre>.
std::string escaped_lines(std::string_view text, std::size_t max_bytes);

}  // namespace qw::status
