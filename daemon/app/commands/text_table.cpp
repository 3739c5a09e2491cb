#include "daemon/app/commands/text_table.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/app/commands/columns.hpp"

namespace qw {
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
