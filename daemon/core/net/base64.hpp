#pragma once
#include <optional>
#include <string>
#include <string_view>

namespace qw::net {

/// RFC 4648 section 4, with padding.
std::string base64(std::string_view bytes);
/// Nothing unless `text` is base64 from end to end, padding included.
std::optional<std::string> from_base64(std::string_view text);

/// The value of Authorization for HTTP basic authentication (RFC 7617).
inline std::string basic_login(std::string_view username, std::string_view password) {
  return "Basic " + base64(std::string(username).append(":").append(password));
}

}  // namespace qw::net
