#include "daemon/core/base/rfc3339.hpp"

#include <fmt/format.h>

#include <chrono>

#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/text.hpp"

namespace qw {
namespace {

constexpr std::string_view kSeconds = "dddd-dd-ddTdd:dd:dd";
constexpr std::size_t kDigits = 9;

/// Takes what has this shape, where "d" is a digit.
std::optional<std::string_view> take(std::string_view& text, std::string_view shape) {
  if (text.size() < shape.size()) return std::nullopt;
  for (std::size_t i = 0; i < shape.size(); ++i) {
    const bool digit = is_digit(text[i]);
    if (shape[i] == 'd' ? !digit : text[i] != shape[i]) return std::nullopt;
  }
  const auto taken = text.substr(0, shape.size());
  text.remove_prefix(shape.size());
  return taken;
}

int number(std::string_view digits, std::size_t at, std::size_t length) {
  return static_cast<int>(*parse_uint64(digits.substr(at, length)));
}

/// The nanoseconds of ".123"; further digits are cut off.
std::optional<std::int64_t> take_fraction(std::string_view& text) {
  if (!text.starts_with('.')) return 0;
  text.remove_prefix(1);
  std::int64_t value = 0;
  std::size_t digits = 0;
  for (; !text.empty() && is_digit(text[0]); text.remove_prefix(1)) {
    if (digits++ < kDigits) value = value * 10 + (text[0] - '0');
  }
  if (digits == 0) return std::nullopt;
  for (; digits < kDigits; ++digits) value *= 10;
  return value;
}

/// By how many seconds the zone is ahead of UTC.
std::optional<std::int64_t> take_zone(std::string_view& text) {
  if (take(text, "Z")) return 0;
  const bool behind = text.starts_with('-');
  const auto zone = take(text, behind ? "-dd:dd" : "+dd:dd");
  if (!zone || number(*zone, 1, 2) > 23 || number(*zone, 4, 2) > 59) return std::nullopt;
  const std::int64_t ahead = (number(*zone, 1, 2) * 60 + number(*zone, 4, 2)) * 60;
  return behind ? -ahead : ahead;
}

}  // namespace

std::string print_timestamp(WallTime time) {
  const auto day = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(time - day);
  return fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}.{:09}Z", static_cast<int>(date.year()),
                     static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                     clock.hours().count(), clock.minutes().count(), clock.seconds().count(),
                     clock.subseconds().count());
}

std::string print_shortest(WallTime time) {
  auto text = print_timestamp(time);
  text.pop_back();
  while (text.ends_with('0') && text.size() > kSeconds.size() + 1) text.pop_back();
  if (text.ends_with('.')) text.pop_back();
  return text + "Z";
}

std::string format_time(WallTime time) {
  constexpr std::size_t kToTheMillisecond = 23;
  return print_timestamp(time).substr(0, kToTheMillisecond) + "Z";
}

std::string format_time_of_day(WallTime time) {
  constexpr std::size_t kBegin = 11, kLength = 8;
  return print_timestamp(time).substr(kBegin, kLength);
}

std::optional<UnixTime> parse_rfc3339(std::string_view text) {
  const auto whole = take(text, kSeconds);
  if (!whole) return std::nullopt;
  const auto fraction = take_fraction(text);
  const auto ahead = take_zone(text);
  const std::chrono::year_month_day day(std::chrono::year(number(*whole, 0, 4)),
                                        std::chrono::month(static_cast<unsigned>(number(*whole, 5, 2))),
                                        std::chrono::day(static_cast<unsigned>(number(*whole, 8, 2))));
  const int hour = number(*whole, 11, 2), minute = number(*whole, 14, 2), second = number(*whole, 17, 2);
  if (!fraction || !ahead || !text.empty() || !day.ok()) return std::nullopt;
  if (hour > 23 || minute > 59 || second > 59) return std::nullopt;
  const std::int64_t days = std::chrono::sys_days(day).time_since_epoch().count();
  return UnixTime{((days * 24 + hour) * 60 + minute) * 60 + second - *ahead, *fraction};
}

std::optional<WallTime> parse_timestamp(std::string_view text) {
  const auto time = parse_rfc3339(text);
  constexpr std::chrono::sys_seconds kEnd = std::chrono::sys_days(std::chrono::year(2201) / 1 / 1);
  if (!time || time->seconds < 0 || time->seconds >= kEnd.time_since_epoch().count()) return std::nullopt;
  return WallTime(std::chrono::seconds(time->seconds)) + Nanoseconds(time->nanoseconds);
}

}  // namespace qw
