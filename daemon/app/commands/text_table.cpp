#include "daemon/app/commands/text_table.hpp"

#include <fmt/format.h>

#include <algorithm>

#include <array>
#include <string>
#include <utility>
#include "daemon/core/base/pattern.hpp"
#include "daemon/core/base/text.hpp"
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

std::string cut_to_columns(std::string_view text, std::size_t columns) {
  if (columns_of(text) <= columns) return std::string(text);
  std::size_t end = 0;
  for (std::size_t used = 0; end < text.size();) {
    const auto size = next_code_point(text.substr(end)).size;
    used += columns_of(text.substr(end, size));
    if (used >= columns) break;
    end += size;
  }
  return std::string(trim(text.substr(0, end))) + "\xE2\x80\xA6";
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

std::string wrap_lines(std::string_view lead, std::string_view text, std::size_t indent,
                       std::size_t columns) {
  std::string out(lead);
  auto used = columns_of(lead);
  bool is_first = true;
  for (const auto word : split(text, ' ')) {
    const auto width = columns_of(word);
    if (!std::exchange(is_first, false)) {
      const bool fits = used + 1 + width <= columns;
      out += fits ? " " : "\n" + std::string(indent, ' ');
      used = fits ? used + 1 : indent;
    }
    out += word;
    used += width;
  }
  return out + '\n';
}

std::vector<std::size_t> TextTable::column_widths() const {
  std::vector<std::size_t> out;
  for (const auto& row : rows_) {
    out.resize(std::max(out.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) out[i] = std::max(out[i], columns_of(row[i].text));
  }
  return out;
}

void TextTable::fit(std::size_t columns) {
  constexpr std::size_t kUsefulLastCell = 36;
  auto limits = column_widths();
  std::size_t total = 0;
  for (const auto width : limits) total += 2 + width;
  for (; total > columns; --total) {
    auto& narrowed = limits.back() > kUsefulLastCell ? limits.back() : *std::ranges::max_element(limits);
    if (narrowed <= 1) break;
    --narrowed;
  }
  for (auto& row : rows_) {
    for (std::size_t i = 0; i < row.size(); ++i) row[i].text = cut_to_columns(row[i].text, limits[i]);
  }
}

void TextTable::wrap_last_cells(std::size_t columns) {
  constexpr std::size_t kIndent = 4;
  const auto widths = column_widths();
  std::size_t start = 2;
  for (std::size_t i = 0; i + 1 < widths.size(); ++i) start += widths[i] + 2;
  for (std::size_t i = 1; i < rows_.size(); ++i) {
    auto& text = rows_[i].back().text;
    if (start + columns_of(text) <= std::max(columns, start + 1)) continue;
    below_[i] = wrap_lines(std::string(kIndent, ' '), std::exchange(text, "see below"), kIndent, columns);
  }
}

std::string TextTable::print(bool color) const {
  const auto widths = column_widths();
  std::string out;
  std::size_t number = 0;
  for (const auto& row : rows_) {
    out += "  ";
    for (std::size_t i = 0; i < row.size(); ++i) {
      out += paint(row[i].text, row[i].tone, color);
      if (i + 1 < row.size()) out.append(widths[i] - columns_of(row[i].text) + 2, ' ');
    }
    out += '\n';
    if (const auto lines = below_.find(number++); lines != below_.end()) out += lines->second;
  }
  return out;
}

}  // namespace qw
