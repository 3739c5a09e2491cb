#pragma once
#include <string>
#include <string_view>

#include "daemon/core/files/stored_file.hpp"
#include "daemon/history/week/week.hpp"

/// The file `history` in the storage directory. daemon/web/pages/README.md describes its format.
namespace qw::status {

/// The size is above what the limits of a Week allow.
inline constexpr storage::Format kWeekFormat{"quorumwatch-history",
                                             [](std::string_view) { return 16UZ << 20U; }};

std::string print_week(const Week& week);
storage::Parsed<Week> parse_week(std::string_view text);

}  // namespace qw::status
