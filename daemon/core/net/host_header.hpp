#pragma once
#include <string>

#include "daemon/core/net/address.hpp"

namespace qw::net {

/// Omits the scheme's default port. Some identity providers copy this header into the issuer of a token,
/// which a broker compares as a string.
inline std::string host_header(const HostPort& to, bool tls) {
  std::string text = to.print();
  if (to.port == (tls ? 443 : 80)) text.erase(text.rfind(':'));
  return text;
}

}  // namespace qw::net
