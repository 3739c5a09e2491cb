#include "daemon/app/commands/text_table.hpp"

#include <fmt/format.h>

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

std::string paint(std::string_view text, Tone tone, bool color) {
  if (!color || tone == Tone::plain) return std::string(text);
  const auto* code = tone == Tone::good ? "32" : tone == Tone::bad ? "1;31" : "2";
  return fmt::format("\x1b[{}m{}\x1b[0m", code, text);
}

std::string TextTable::print(bool color) const {
  std::vector<std::size_t> widths;
  for (const auto& row : rows_) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], columns_of(row[i].text));
  }
  std::string out;
  for (const auto& row : rows_) {
    out += "  ";
    for (std::size_t i = 0; i < row.size(); ++i) {
      out += paint(row[i].text, row[i].tone, color);
      if (i + 1 < row.size()) out.append(widths[i] - columns_of(row[i].text) + 2, ' ');
    }
    out += '\n';
  }
  return out;
}

}  // namespace qw
