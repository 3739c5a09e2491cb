#pragma once
#include <cstddef>
#include <string_view>

namespace qw {

/// How many columns of a terminal the text takes: two for each wide character (Chinese, emoji), none for an
/// accent that stands on the letter before. `text` has no control characters (sanitize).
std::size_t columns_of(std::string_view text);

}  // namespace qw
