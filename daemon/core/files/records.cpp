#include "daemon/core/files/records.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/text.hpp"

namespace qw::storage {

void split_lines(std::string_view block, std::string& rest, std::size_t max_bytes,
                 const std::function<void(std::string_view)>& take) {
  for (auto end = block.find('\n'); end != std::string_view::npos; end = block.find('\n')) {
    const auto part = block.substr(0, std::min(end, max_bytes - rest.size()));
    take(rest.empty() ? part : rest.append(part));
    rest.clear();
    block.remove_prefix(end + 1);
  }
  rest.append(block.substr(0, max_bytes - rest.size()));
}

std::string read_records(std::string_view text, std::string_view name, char separator,
                         const std::function<bool(Record)>& take) {
  // Parsed records take many times the memory of their text.
  constexpr int kMaxLines = 300'000, kMaxFields = 64;
  if (text.empty()) return "the file is empty";

  int invalid = 0, first_invalid = 0;
  for (int number = 1; !text.empty(); ++number) {
    if (number > kMaxLines) return fmt::format("the file has more than {} lines", kMaxLines);
    auto line = text.substr(0, text.find('\n'));
    const bool is_complete = line.size() < text.size();
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (line.empty() || (number == 1 && line == fmt::format("{} 1", name))) continue;

    const bool is_text = is_complete && !line.contains('\0') && !line.contains('\r') &&
                         std::ranges::count(line, separator) < kMaxFields && is_valid_utf8(line);
    const bool is_valid = number > 1 && take(split(is_text ? line : "", separator));
    if (!is_valid && invalid++ == 0) first_invalid = number;
  }
  return invalid == 0 ? "" : fmt::format("line {} is invalid ({} in total)", first_invalid, invalid);
}

bool is_well_formed(Record record) {
  return record.size() > 1 && is_label_name(record.front());
}

}  // namespace qw::storage
