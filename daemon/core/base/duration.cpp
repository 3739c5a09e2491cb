#include "daemon/core/base/duration.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <iterator>
#include <optional>

#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/text.hpp"

namespace qw {
namespace {

struct Unit {
  std::string_view name;
  std::uint64_t nanoseconds;
  bool notation;    // parse_duration reads it
  bool only_whole;  // printed only when nothing is left over: "1w" but "8d", as Prometheus prints
};

constexpr std::uint64_t kSecond = 1'000'000'000;
constexpr std::uint64_t kDay = 86'400 * kSecond;
constexpr std::uint64_t kLongest = 100 * 365 * kDay;

// From large to small, the order in which they are written.
constexpr std::array<Unit, 9> kUnits{{{"y", 365 * kDay, true, true},
                                      {"w", 7 * kDay, true, true},
                                      {"d", kDay, true, false},
                                      {"h", 3600 * kSecond, true, false},
                                      {"m", 60 * kSecond, true, false},
                                      {"s", kSecond, true, false},
                                      {"ms", 1'000'000, true, false},
                                      {"us", 1'000, false, false},
                                      {"ns", 1, false, false}}};

template <class Belongs>
std::string_view take_while(std::string_view& text, Belongs belongs) {
  const auto* const end = std::ranges::find_if_not(text, belongs);
  const auto taken = text.substr(0, static_cast<std::size_t>(end - text.begin()));
  text.remove_prefix(taken.size());
  return taken;
}

/// As people spell the units beside Prometheus' notation.
struct Spelling {
  std::string_view word, unit;
};
constexpr std::array<Spelling, 18> kSpellings{{{"year", "y"},
                                               {"years", "y"},
                                               {"week", "w"},
                                               {"weeks", "w"},
                                               {"day", "d"},
                                               {"days", "d"},
                                               {"hour", "h"},
                                               {"hours", "h"},
                                               {"hr", "h"},
                                               {"min", "m"},
                                               {"mins", "m"},
                                               {"minute", "m"},
                                               {"minutes", "m"},
                                               {"sec", "s"},
                                               {"secs", "s"},
                                               {"second", "s"},
                                               {"seconds", "s"},
                                               {"msec", "ms"}}};

std::string_view unit_of(std::string_view word) {
  const auto* const known = std::ranges::find(kSpellings, word, &Spelling::word);
  return known == kSpellings.end() ? word : known->unit;
}

/// "0.5" of such a unit; nothing for what is no number or too much.
std::optional<std::uint64_t> read_amount(std::string_view number, std::uint64_t unit) {
  const auto point = number.find('.');
  const auto whole = parse_uint64(number.substr(0, point));
  if (!whole || *whole > kLongest / unit) return std::nullopt;
  std::uint64_t amount = *whole * unit;
  if (point == std::string_view::npos) return amount;
  // Digits beyond a nanosecond say nothing.
  for (const char digit : number.substr(point + 1)) {
    unit /= 10;
    amount += static_cast<std::uint64_t>(digit - '0') * unit;
  }
  return amount;
}

std::unexpected<Error> not_a_duration(std::string_view text) {
  return fail(ErrorKind::config,
              fmt::format("expected a duration such as 250ms, 5s or 1m30s, got '{}'", sanitize(text, 60)));
}

}  // namespace

Result<Nanoseconds> parse_duration(std::string_view text) {
  if (text == "0") return Nanoseconds(0);
  const auto is_blank = [](char c) { return c == ' '; };
  std::uint64_t total = 0;
  std::size_t next_unit = 0;
  for (std::string_view rest = text; !rest.empty() || next_unit == 0;) {
    const auto number = take_while(rest, [](char c) { return is_digit(c) || c == '.'; });
    take_while(rest, is_blank);
    const auto word =
        take_while(rest, [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); });
    const bool is_number = !number.empty() && is_digit(number.front()) && is_digit(number.back()) &&
                           std::ranges::count(number, '.') <= 1;
    if (!is_number) return not_a_duration(text);
    if (word.empty() && rest.empty()) {
      return fail(ErrorKind::config, fmt::format("expected a duration with a unit such as {0}s, got '{1}'",
                                                 sanitize(number, 20), sanitize(text, 60)));
    }
    std::size_t i = 0;
    while (i < kUnits.size() && !(kUnits[i].notation && kUnits[i].name == unit_of(word))) ++i;
    if (i == kUnits.size()) return not_a_duration(text);
    if (i < next_unit) {
      return fail(ErrorKind::config,
                  fmt::format("expected each unit at most once, from largest to smallest, got '{}'",
                              sanitize(text, 60)));
    }
    next_unit = i + 1;
    const auto amount = read_amount(number, kUnits[i].nanoseconds);
    if (!amount || *amount > kLongest - total)
      return fail(ErrorKind::config, fmt::format("expected at most 100y, got '{}'", sanitize(text, 60)));
    total += *amount;
    if (!rest.empty() && is_blank(rest.front()) && rest.find_first_not_of(' ') == std::string_view::npos)
      return not_a_duration(text);
    take_while(rest, is_blank);
  }
  return Nanoseconds(static_cast<std::int64_t>(total));
}

std::string format_duration(Nanoseconds duration) {
  if (duration == Nanoseconds(0)) return "0s";
  std::string text = duration.count() < 0 ? "-" : "";
  // Negated as unsigned, since the smallest value has no positive counterpart.
  auto rest = static_cast<std::uint64_t>(duration.count());
  if (duration.count() < 0) rest = 0 - rest;
  for (const Unit& unit : kUnits) {
    if (rest < unit.nanoseconds || (unit.only_whole && rest % unit.nanoseconds != 0)) continue;
    text += fmt::format("{}{}", rest / unit.nanoseconds, unit.name);
    rest %= unit.nanoseconds;
  }
  return text;
}

std::string spoken_duration(double seconds) {
  if (std::isnan(seconds)) return "an unknown time";
  seconds = std::abs(seconds);
  if (std::isinf(seconds)) return "forever";
  const auto one_decimal = [](double value, std::string_view unit) {
    const auto text = fmt::format("{:.1f}", value);
    return fmt::format("{}{}", text.ends_with(".0") ? text.substr(0, text.size() - 2) : text, unit);
  };
  if (seconds == 0) return "0s";
  if (seconds < 0.9995e-3) return fmt::format("{:.0f}us", seconds * 1e6);
  if (seconds < 0.99995) return one_decimal(seconds * 1e3, "ms");
  if (seconds < 59.95) return one_decimal(seconds, "s");
  struct Pair {
    double large, small;
    std::string_view large_name, small_name;
  };
  constexpr Pair kPairs[] = {{60, 1, "m", "s"}, {3600, 60, "h", "m"}, {86'400, 3600, "d", "h"}};
  std::size_t i = 0;
  while (i + 1 < std::size(kPairs) &&
         std::round(seconds / kPairs[i].small) * kPairs[i].small >= kPairs[i + 1].large)
    ++i;
  const auto& [large, small, large_name, small_name] = kPairs[i];
  const double units = std::round(seconds / small);
  const double whole = std::floor(units * small / large);
  const double rest = units - whole * (large / small);
  if (rest == 0) return fmt::format("{:.0f}{}", whole, large_name);
  return fmt::format("{:.0f}{} {:.0f}{}", whole, large_name, rest, small_name);
}

}  // namespace qw
