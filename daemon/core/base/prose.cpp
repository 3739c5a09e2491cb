#include "daemon/core/base/prose.hpp"

#include <algorithm>

#include "daemon/core/base/text.hpp"

namespace qw {

std::string shorten(std::string_view text, std::size_t max_bytes) {
  constexpr std::string_view kMark = "\xE2\x80\xA6";
  if (text.size() <= max_bytes) return sanitize(text, max_bytes);
  auto out = sanitize(text, max_bytes - std::min(max_bytes, kMark.size()));
  // A name can fill the whole text.
  if (const auto space = out.rfind(' '); space != std::string::npos && space > max_bytes / 2)
    out.resize(space);
  return out.append(kMark);
}

std::string numeric_order(std::string_view name) {
  constexpr std::size_t kWidth = 10;
  std::string key;
  while (!name.empty()) {
    const auto digits = std::min(name.find_first_not_of("0123456789"), name.size());
    if (digits > 0 && digits < kWidth) key.append(kWidth - digits, '0');
    const auto part = name.substr(0, std::max<std::size_t>(digits, 1));
    key += part;
    name.remove_prefix(part.size());
  }
  return key;
}

}  // namespace qw
