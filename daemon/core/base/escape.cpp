#include "daemon/core/base/escape.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <iterator>

#include "daemon/core/base/utf8.hpp"

namespace qw {
namespace {

constexpr std::string_view kReplacementInUtf8 = "\xEF\xBF\xBD";

/// Empty if the character needs no escape.
std::string_view html_escape_of(char c) {
  switch (c) {
    case '&':
      return "&amp;";
    case '<':
      return "&lt;";
    case '>':
      return "&gt;";
    case '"':
      return "&#34;";
    case '\'':
      return "&#39;";
    case '\0':
      return kReplacementInUtf8;
    default:
      return {};
  }
}

/// Empty if the character has no two-character escape.
std::string_view short_json_escape_of(char32_t c) {
  switch (c) {
    case '"':
      return "\\\"";
    case '\\':
      return "\\\\";
    case '\n':
      return "\\n";
    case '\r':
      return "\\r";
    case '\t':
      return "\\t";
    default:
      return {};
  }
}

}  // namespace

void append_html(std::string& out, std::string_view text) {
  for (const char c : text) {
    if (const auto escape = html_escape_of(c); escape.empty()) {
      out += c;
    } else {
      out += escape;
    }
  }
}

void append_json(std::string& out, std::string_view text, std::size_t max_bytes) {
  out += '"';
  std::size_t at = 0;
  while (at < text.size() && at < max_bytes) {
    const auto character = next_code_point(text.substr(at));
    if (const auto escape = short_json_escape_of(character.value); !escape.empty()) {
      out += escape;
    } else if (is_control(character.value)) {  // each of them fits in four digits
      fmt::format_to(std::back_inserter(out), "\\u{:04x}", static_cast<std::uint32_t>(character.value));
    } else {
      out += character.valid ? text.substr(at, character.size) : kReplacementInUtf8;
    }
    at += character.size;
  }
  if (at < text.size()) out += "...";
  out += '"';
}

}  // namespace qw
