#include "daemon/core/base/words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "daemon/core/base/prose.hpp"

namespace qw::words {
namespace {

/// The value of the second significant digit.
double second_digit_of(double value) {
  return std::pow(10.0, std::floor(std::log10(std::abs(value))) - 1);
}

double to_two_digits(double value) {
  if (value == 0 || !std::isfinite(value)) return value;
  return std::round(value / second_digit_of(value)) * second_digit_of(value);
}

}  // namespace

std::string exact(double value) {
  if (!std::isfinite(value)) return "an unknown number of";
  if (std::abs(value) < 1000) return fmt::format("{:g}", value);
  auto digits = fmt::format("{:.0f}", std::abs(value));
  for (auto end = digits.size(); end > 3; end -= 3) digits.insert(end - 3, ",");
  return value < 0 ? "-" + digits : digits;
}

std::string number(double value) {
  return exact(to_two_digits(value));
}

std::string count(double value, std::string_view singular, std::string_view plural) {
  const auto digits = exact(value);
  if (digits == "1") return fmt::format("1 {}", singular);
  return plural.empty() ? fmt::format("{} {}s", digits, singular) : fmt::format("{} {}", digits, plural);
}

std::string amount(double value, std::string_view singular, std::string_view plural) {
  const double whole = std::floor(value);
  if (whole < 100 || !std::isfinite(whole)) return count(whole, singular, plural);
  const double rounded = std::floor(whole / second_digit_of(whole)) * second_digit_of(whole);
  return (rounded < whole ? "over " : "") + count(rounded, singular, plural);
}

std::string duration(double seconds) {
  if (!std::isfinite(seconds)) return "an unknown time";
  const double size = std::abs(seconds);
  if (size > 0 && size < 0.995e-3) return number(size * 1e6) + " µs";
  if (size > 0 && size < 0.995) return number(size * 1e3) + " ms";

  struct Unit {
    std::string_view name;
    double seconds;
    double next;  ///< the number from which the next unit is used
  };
  static constexpr std::array<Unit, 3> kUnits{{{.name = "second", .seconds = 1, .next = 60},
                                               {.name = "minute", .seconds = 60, .next = 60},
                                               {.name = "hour", .seconds = 3600, .next = 24}}};
  for (const auto& unit : kUnits) {
    const double value = to_two_digits(size / unit.seconds);
    // People say "90 seconds" and "36 hours", but "1 minute" and "1 hour".
    if (value != unit.next && value < std::min(2 * unit.next, 100.0)) return count(value, unit.name);
  }
  return count(to_two_digits(size / 86'400), "day");
}

std::string bytes(double value) {
  static constexpr std::array<std::string_view, 6> kUnits{"kB", "MB", "GB", "TB", "PB", "EB"};
  double size = to_two_digits(value);
  if (std::abs(size) < 1000) return count(size, "byte");
  std::size_t unit = 0;
  for (size /= 1000; std::abs(size) >= 1000 && unit + 1 < kUnits.size(); ++unit) size /= 1000;
  return fmt::format("{} {}", number(size), kUnits.at(unit));
}

std::string percent(double ratio) {
  return number(ratio < 1 ? std::min(ratio * 100, 99.0) : ratio * 100) + "%";
}

std::string quoted(std::string_view name) {
  return fmt::format("\"{}\"", name);
}

std::string member(std::string_view address, std::string_view host) {
  return host.empty() || host == address ? std::string(address) : fmt::format("{} ({})", host, address);
}

std::string list(std::vector<std::string> names, std::size_t most) {
  std::ranges::sort(names, NumericLess());
  names.erase(std::ranges::unique(names).begin(), names.end());
  if (names.size() > most) {
    const auto rest = fmt::format("{} more", names.size() - most);
    names.resize(most);
    names.push_back(rest);
  }
  std::string out;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (i > 0) out += i + 1 == names.size() ? " and " : ", ";
    out += names[i];
  }
  return out;
}

}  // namespace qw::words
