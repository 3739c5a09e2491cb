#include "daemon/core/base/shown_name.hpp"

#include <fmt/format.h>

#include "daemon/core/base/text.hpp"
#include "daemon/core/base/utf8.hpp"

namespace qw {

std::string shown_name(std::string_view raw, std::size_t max_bytes) {
  std::string name = sanitize(raw, max_bytes);
  if (name == raw) return name;
  const std::string mark = fmt::format("~{:08x}", stable_hash(raw) & 0xffffffffU);
  return sanitize(raw, max_bytes - mark.size()) + mark;
}

std::string on_one_line(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const auto character = next_code_point(text);
    if (character.value == U'\n') {
      out += "\\n";
    } else if (character.valid && is_control(character.value)) {
      out += fmt::format("\\u{:04x}", static_cast<std::uint32_t>(character.value));
    } else {
      append_utf8(out, character.value);
    }
    text.remove_prefix(character.size);
  }
  return out;
}

}  // namespace qw
