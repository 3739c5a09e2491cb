#include "daemon/core/base/percent.hpp"

#include <boost/url/encode.hpp>
#include <boost/url/pct_string_view.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>

namespace qw {

std::optional<std::string> percent_decode(std::string_view text) {
  const auto encoded = boost::urls::make_pct_string_view(text);
  if (!encoded) return std::nullopt;
  return encoded->decode();
}

std::string percent_decode_leniently(std::string_view text) {
  constexpr std::size_t kEscapeSize = 3;
  std::string out;
  for (auto at = text.find('%'); at != std::string_view::npos; at = text.find('%')) {
    const auto byte = percent_decode(text.substr(at, kEscapeSize));
    out += text.substr(0, at);
    out += byte ? byte->front() : '%';
    text.remove_prefix(at + (byte ? kEscapeSize : 1));
  }
  out += text;
  return out;
}

std::string percent_encode(std::string_view text, std::string_view also_safe) {
  auto safe = boost::urls::unreserved_chars;
  for (const char c : also_safe) safe = safe + boost::urls::grammar::lut_chars(c);
  return boost::urls::encode(text, safe);
}

}  // namespace qw
