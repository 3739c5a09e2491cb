#include "daemon/core/base/masking.hpp"

#include <algorithm>

#include "daemon/core/base/text.hpp"

namespace qw {
namespace {

/// The length of the longest fragment of `secret` that `text` starts with; 0 if it is below `shortest`.
std::size_t leading_fragment(std::string_view text, std::string_view secret, std::size_t shortest) {
  shortest = std::min(shortest, secret.size());
  if (shortest == 0 || text.size() < shortest) return 0;
  const auto start = text.substr(0, shortest);
  std::size_t longest = 0;
  for (auto at = secret.find(start); at != std::string_view::npos; at = secret.find(start, at + 1)) {
    const auto differs = std::ranges::mismatch(text, secret.substr(at)).in1;
    longest = std::max(longest, static_cast<std::size_t>(differs - text.begin()));
  }
  return longest;
}

}  // namespace

std::string mask_secrets(std::string_view text, std::span<const Secret> secrets, std::size_t max_bytes,
                         std::size_t shortest_fragment) {
  constexpr std::size_t kLongestCharacter = 4;  // of UTF-8, so that sanitize() does the cutting
  std::string masked;
  while (!text.empty() && masked.size() < max_bytes + kLongestCharacter) {
    std::size_t length = 0;
    for (const auto& secret : secrets)
      length = std::max(length, leading_fragment(text, secret.reveal(), shortest_fragment));
    masked += length > 0 ? "***" : text.substr(0, 1);
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return sanitize(masked, max_bytes);
}

}  // namespace qw
