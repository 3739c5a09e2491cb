#include "daemon/core/base/typed_text.hpp"

#include <algorithm>

#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/text.hpp"

namespace qw {
namespace {

constexpr std::size_t kLongest = 80;

bool is_of_ip6(char c) {
  return is_digit(c) || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F') ||
         std::string_view(":.[]").contains(c);
}

}  // namespace

bool may_hold_password(std::string_view text) {
  if (text.find_first_of("@=") != std::string_view::npos) return true;
  if (const auto scheme = text.find("://"); scheme != std::string_view::npos) text.remove_prefix(scheme + 3);
  text = text.substr(0, text.find('/'));
  const auto colon = text.find(':');
  // A single colon precedes a port. An IPv6 address has several, and may end in an interface name.
  if (colon == std::string_view::npos || std::ranges::all_of(text.substr(colon + 1), is_digit)) return false;
  return !std::ranges::all_of(text.substr(0, text.find('%')), is_of_ip6);
}

std::string quote_typed(std::string_view text) {
  if (may_hold_password(text)) return "'***'";
  return "'" + sanitize(text, kLongest) + (text.size() > kLongest ? "...'" : "'");
}

}  // namespace qw
