#pragma once
#include <cstddef>
#include <string>
#include <string_view>

#include "daemon/core/base/error.hpp"
#include "daemon/history/week/week.hpp"

/// The file `history` in the storage directory. daemon/web/pages/README.md describes its format.
namespace qw::status {

/// Above what the limits of a Week allow.
inline constexpr std::size_t kMaxWeekBytes = 16U << 20U;

std::string print_week(const Week& week);
Result<Week> parse_week(std::string_view text);

}  // namespace qw::status
