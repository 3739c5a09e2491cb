#pragma once
#include <cstddef>
#include <string>
#include <string_view>

namespace qw {

/// Appends `text` for use in an element or a quoted attribute, as Go's template.HTMLEscape does.
void append_html(std::string& out, std::string_view text);

/// Appends `text` as a JSON string, with its quotes. Unlike Boost.JSON, it replaces invalid UTF-8 with U+FFFD
/// and escapes every character of is_control(), so the result is safe in a log. Characters that begin at or
/// after `max_bytes` are replaced with "...".
void append_json(std::string& out, std::string_view text, std::size_t max_bytes = std::string_view::npos);

}  // namespace qw
