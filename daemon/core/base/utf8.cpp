#include "daemon/core/base/utf8.hpp"

#include <utf8proc.h>

#include <array>

namespace qw {
namespace {

constexpr char32_t kReplacement = 0xFFFD;

}  // namespace

CodePoint next_code_point(std::string_view text) {
  utf8proc_int32_t value = 0;
  const auto size =
      utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()), std::ssize(text), &value);
  if (size <= 0) return {kReplacement, 1, false};
  return {static_cast<char32_t>(value), static_cast<std::size_t>(size), true};
}

bool is_control(char32_t value) {
  const bool c0_or_c1 = value < 0x20 || (value >= 0x7F && value <= 0x9F);
  const bool line_separator = value == 0x2028 || value == 0x2029;
  const bool reorders = (value >= 0x202A && value <= 0x202E) || (value >= 0x2066 && value <= 0x2069);
  return c0_or_c1 || line_separator || reorders;
}

void append_utf8(std::string& out, char32_t value) {
  std::array<utf8proc_uint8_t, 4> bytes{};
  const auto size = utf8proc_encode_char(static_cast<utf8proc_int32_t>(value), bytes.data());
  out.append(bytes.begin(), bytes.begin() + size);
}

std::string made_valid(std::string text) {
  std::string out;
  std::size_t kept = 0;  // what lies before it is in `out`
  for (std::size_t at = 0; at < text.size();) {
    const auto character = next_code_point(std::string_view(text).substr(at));
    if (!character.valid) {
      out.append(text, kept, at - kept);
      append_utf8(out, kReplacement);
      kept = at + character.size;
    }
    at += character.size;
  }
  if (kept == 0) return text;
  return out.append(text, kept);
}

}  // namespace qw
