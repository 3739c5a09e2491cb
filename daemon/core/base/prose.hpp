#pragma once
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

/// Prepares text for people.
namespace qw {

/// As sanitize(), but a text that is too long ends after a whole word, with an ellipsis.
std::string shorten(std::string_view text, std::size_t max_bytes);

/// A sort key that compares numbers by value, so that 10.0.0.9 precedes 10.0.0.10.
std::string numeric_order(std::string_view name);

/// Orders a set or a map of names in that way.
struct NumericLess {
  bool operator()(std::string_view a, std::string_view b) const {
    return std::pair(numeric_order(a), a) < std::pair(numeric_order(b), b);
  }
};

}  // namespace qw
