#pragma once
#include <string>
#include <string_view>

/// Unicode case mapping as in Go and Prometheus: one character at a time, independent of the locale.
namespace qw {

bool is_letter_or_digit(char32_t value);
/// strconv.IsPrint: letters, marks, numbers, punctuation, symbols and the ASCII space.
bool is_printable(char32_t value);

/// strings.ToUpper and strings.ToLower.
std::string upper_case(std::string_view text);
std::string lower_case(std::string_view text);
/// strings.Title: the first letter of each word. An apostrophe ends a word there.
std::string title_case(std::string_view text);

}  // namespace qw
