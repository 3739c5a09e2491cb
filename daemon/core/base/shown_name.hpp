#pragma once
#include <cstddef>
#include <string>
#include <string_view>

namespace qw {

/// An untrusted name, sanitized and at most `max_bytes` long. A name that had to be changed ends in a hash of
/// the original, so that distinct names stay distinct.
std::string shown_name(std::string_view raw, std::size_t max_bytes);

/// Escapes control characters, such as a line break as \n. File names may contain them.
std::string on_one_line(std::string_view text);

}  // namespace qw
