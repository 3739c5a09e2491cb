#pragma once
#include <algorithm>
#include <string_view>

namespace qw::config {

inline constexpr std::string_view kUnicodeSpace =
    "no-break or other Unicode space, often pasted from a web page; replace it with a regular space";

/// The offset of the first Unicode space that YAML does not treat as whitespace, or npos.
inline std::size_t find_unicode_space(std::string_view text) {
  auto first = std::string_view::npos;
  for (const std::string_view space : {"\u00a0", "\u2007", "\u202f", "\u3000", "\u200b", "\ufeff"})
    first = std::min(first, text.find(space));
  return first;
}

}  // namespace qw::config
