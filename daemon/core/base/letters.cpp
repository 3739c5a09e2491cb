#include "daemon/core/base/letters.hpp"

#include <utf8proc.h>

#include "daemon/core/base/utf8.hpp"

namespace qw {
namespace {

utf8proc_category_t category_of(char32_t value) {
  return utf8proc_category(static_cast<utf8proc_int32_t>(value));
}

/// Unicode's simple mapping leaves "ß" unchanged, and so does Go. utf8proc maps it to the capital "ẞ".
char32_t in_case(char32_t value, utf8proc_int32_t (*mapping)(utf8proc_int32_t)) {
  return value == U'ß' ? value : static_cast<char32_t>(mapping(static_cast<utf8proc_int32_t>(value)));
}

template <class Change>
std::string changed(std::string_view text, Change change) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const auto character = next_code_point(text);
    append_utf8(out, change(character.value));
    text.remove_prefix(character.size);
  }
  return out;
}

bool is_space(char32_t value) {
  constexpr char32_t kNextLine = 0x85;
  const auto category = category_of(value);
  return value == kNextLine || (category >= UTF8PROC_CATEGORY_ZS && category <= UTF8PROC_CATEGORY_ZP);
}

bool ends_word(char32_t value) {
  if (is_letter_or_digit(value) || value == U'_') return false;
  return value < 0x80 || is_space(value);
}

}  // namespace

bool is_letter_or_digit(char32_t value) {
  const auto category = category_of(value);
  return (category >= UTF8PROC_CATEGORY_LU && category <= UTF8PROC_CATEGORY_LO) ||
         category == UTF8PROC_CATEGORY_ND;
}

bool is_printable(char32_t value) {
  const auto category = category_of(value);
  return value == U' ' || (category >= UTF8PROC_CATEGORY_LU && category <= UTF8PROC_CATEGORY_SO);
}

std::string upper_case(std::string_view text) {
  return changed(text, [](char32_t value) { return in_case(value, utf8proc_toupper); });
}

std::string lower_case(std::string_view text) {
  return changed(text, [](char32_t value) { return in_case(value, utf8proc_tolower); });
}

std::string title_case(std::string_view text) {
  bool begins = true;
  return changed(text, [&begins](char32_t value) {
    const auto out = begins ? in_case(value, utf8proc_totitle) : value;
    begins = ends_word(value);
    return out;
  });
}

}  // namespace qw
