#include "daemon/app/commands/columns.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "daemon/core/base/pattern.hpp"
#include "daemon/core/base/utf8.hpp"

namespace qw {
namespace {

struct Range {
  char32_t first, last;
};

// From Unicode's East Asian Width, without isolated wide characters among narrow ones.
constexpr std::array<Range, 13> kWide{{{0x1100, 0x115F},
                                       {0x2E80, 0x303E},
                                       {0x3041, 0xA4CF},
                                       {0xA960, 0xA97F},
                                       {0xAC00, 0xD7A3},
                                       {0xF900, 0xFAFF},
                                       {0xFE30, 0xFE6F},
                                       {0xFF00, 0xFF60},
                                       {0xFFE0, 0xFFE6},
                                       {0x1F300, 0x1F64F},
                                       {0x1F680, 0x1F6FF},
                                       {0x1F900, 0x1FAFF},
                                       {0x20000, 0x3FFFD}}};

bool is_wide(char32_t value) {
  return std::ranges::any_of(
      kWide, [value](const Range& range) { return value >= range.first && value <= range.last; });
}

bool takes_no_room(char32_t value) {
  static const auto kNoRoom = Pattern::compile(R"([\p{Mn}\p{Me}\p{Cf}])");
  std::string text;
  append_utf8(text, value);
  return kNoRoom && kNoRoom->matches(text);
}

}  // namespace

std::size_t columns_of(std::string_view text) {
  std::size_t columns = 0;
  while (!text.empty()) {
    const auto character = next_code_point(text);
    text.remove_prefix(character.size);
    if (character.value < 0x300) {
      ++columns;
    } else if (!takes_no_room(character.value)) {
      columns += is_wide(character.value) ? 2 : 1;
    }
  }
  return columns;
}

}  // namespace qw
