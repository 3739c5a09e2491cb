#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/base/time.hpp"

namespace qw {

/// "2026-11-21T09:33:34.123456789Z" (RFC 3339), always with nine digits, so that lines sort as text.
std::string print_timestamp(WallTime time);
/// The same with no more digits than it needs, as Go writes times.
std::string print_shortest(WallTime time);
/// The same for people and for the log: "2026-11-21T09:33:34.123Z".
std::string format_time(WallTime time);
/// The time of day of the same: "09:33:34".
std::string format_time_of_day(WallTime time);

/// Any time that RFC 3339 can name, and WallTime cannot hold.
struct UnixTime {
  std::int64_t seconds = 0;      ///< since 1970
  std::int64_t nanoseconds = 0;  ///< of the second, never negative
};
/// With any zone and any number of digits, of which nine count; capital T and Z, which Go insists on.
std::optional<UnixTime> parse_rfc3339(std::string_view text);
/// The same; nothing for years before 1970 or after 2200.
std::optional<WallTime> parse_timestamp(std::string_view text);

}  // namespace qw
