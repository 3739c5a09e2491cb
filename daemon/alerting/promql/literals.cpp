#include "daemon/alerting/promql/literals.hpp"

#include <fmt/format.h>

#include <array>
#include <boost/algorithm/string/predicate.hpp>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <limits>
#include <optional>

#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/utf8.hpp"

namespace qw::promql {
namespace {

/// Takes the underscores out; nothing where one does not stand between two digits (or behind the prefix).
std::optional<std::string> without_underscores(std::string_view digits, bool prefixed) {
  std::string out;
  bool before = prefixed;  // something that an underscore may follow
  for (std::size_t i = 0; i < digits.size(); ++i) {
    if (digits[i] != '_') {
      out += digits[i];
      before = true;
      continue;
    }
    if (!before || i + 1 == digits.size()) return std::nullopt;
    before = false;
  }
  return out;
}

/// A whole number: "0x" is hexadecimal and a leading 0 octal. Nothing for all else, and where it is too
/// large.
std::optional<double> parse_whole(std::string_view text) {
  int base = 10;
  bool prefixed = false;
  if (text.size() > 1 && text[0] == '0') {
    const bool hex = (text[1] | 0x20) == 'x';
    base = hex ? 16 : 8;
    text.remove_prefix(hex ? 2 : 1);
    prefixed = true;
  }
  const auto digits = without_underscores(text, prefixed);
  if (!digits || digits->empty()) return std::nullopt;
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(digits->data(), digits->data() + digits->size(), value, base);
  if (error != std::errc() || end != digits->data() + digits->size()) return std::nullopt;
  return static_cast<double>(value);
}

std::unexpected<Error> not_a_number(std::string_view text, std::string_view why) {
  return fail(ErrorKind::config,
              fmt::format("error parsing number: strconv.ParseFloat: parsing {}: {}", quote(text), why));
}

void append_escaped(std::string& out, const CodePoint& character, char quote, bool ascii_only = false) {
  constexpr std::string_view kMeanings = "\a\b\f\n\r\t\v";
  constexpr std::string_view kLetters = "abfnrtv";
  const char32_t c = character.value;
  if (c == static_cast<char32_t>(quote) || c == '\\') {
    out += '\\';
    out += static_cast<char>(c);
  } else if (is_printable(c) && (c < 0x80 || !ascii_only)) {
    append_utf8(out, c);
  } else if (const auto found = c < 0x80 ? kMeanings.find(static_cast<char>(c)) : std::string_view::npos;
             found != std::string_view::npos) {
    out += '\\';
    out += kLetters[found];
  } else if (c < 0x80) {
    out += fmt::format("\\x{:02x}", static_cast<std::uint32_t>(c));
  } else if (c < 0x10000) {
    out += fmt::format("\\u{:04x}", static_cast<std::uint32_t>(c));
  } else {
    out += fmt::format("\\U{:08x}", static_cast<std::uint32_t>(c));
  }
}

}  // namespace

Result<double> parse_number(std::string_view text) {
  if (boost::iequals(text, "inf")) return std::numeric_limits<double>::infinity();
  if (boost::iequals(text, "nan")) return std::numeric_limits<double>::quiet_NaN();
  if (const auto whole = parse_whole(text)) return *whole;
  const bool hex = text.size() > 1 && (text[1] | 0x20) == 'x';
  double value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (hex || end != text.data() + text.size() || error == std::errc::invalid_argument || text.empty() ||
      !(is_digit(text[0]) || text[0] == '.'))
    return not_a_number(text, "invalid syntax");
  if (error == std::errc()) return value;
  // Too large is an error, too small is 0: from_chars does not tell which.
  value = std::strtod(std::string(text).c_str(), nullptr);
  if (std::isinf(value)) return not_a_number(text, "value out of range");
  return value;
}

std::string print_scientific(double value) {
  std::array<char, 32> text{};
  return {text.data(), std::to_chars(text.begin(), text.end(), value, std::chars_format::scientific).ptr};
}

std::string print_decimal(double value) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value > 0 ? "+Inf" : "-Inf";
  const auto text = print_scientific(std::abs(value));
  auto digits = text.substr(0, text.find('e'));
  const int point = std::stoi(text.substr(digits.size() + 1)) + 1;  // the number of digits before the point
  std::erase(digits, '.');
  if (point <= 0) {
    digits.insert(0, "0." + std::string(static_cast<std::size_t>(-point), '0'));
  } else if (point < std::ssize(digits)) {
    digits.insert(static_cast<std::size_t>(point), ".");
  } else {
    digits.resize(static_cast<std::size_t>(point), '0');
  }
  return std::signbit(value) ? "-" + digits : digits;
}

std::string print_value(double value) {
  const bool has_exponent =
      std::isfinite(value) && value != 0 && (std::abs(value) < 1e-4 || std::abs(value) >= 1e6);
  return has_exponent ? print_scientific(value) : print_decimal(value);
}

std::string quote(std::string_view text, bool ascii_only) {
  std::string out = "\"";
  while (!text.empty()) {
    const auto character = next_code_point(text);
    if (character.valid) {
      append_escaped(out, character, '"', ascii_only);
    } else {
      out += fmt::format("\\x{:02x}", static_cast<unsigned>(static_cast<unsigned char>(text[0])));
    }
    text.remove_prefix(character.size);
  }
  return out + '"';
}

std::string quote_character(std::string_view text) {
  std::string out = "'";
  append_escaped(out, next_code_point(text), '\'');
  return out + '\'';
}

std::string name_character(std::string_view text) {
  const auto character = next_code_point(text);
  auto out = fmt::format("U+{:04X}", static_cast<std::uint32_t>(character.value));
  if (!is_printable(character.value)) return out;
  out += " '";
  append_utf8(out, character.value);
  return out + '\'';
}

}  // namespace qw::promql
