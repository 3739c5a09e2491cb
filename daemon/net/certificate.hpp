#pragma once
#include <string>
#include <vector>
#include "daemon/net/stream.hpp"

namespace qw::net {

struct Certificate {
  std::string subject;  ///< harmless; its first DNS name where it has no subject
  WallTime not_before, not_after;
};

/// The first certificate of a PEM text. Errors: protocol.
Result<Certificate> parse_certificate(std::string_view pem);

/// What is said in plain before TLS begins.
enum class Greeting : std::uint8_t { none, postgres, mysql };

/// Shakes hands and hangs up. The server's own certificate comes first, then the authorities that it stands
/// on; others that it sent along are left out. They are returned also where one side refuses the other.
Task<Result<std::vector<Certificate>>> read_served(Net& net, HostPort to, std::shared_ptr<TlsContext> tls,
                                                   Greeting greeting, SteadyTime deadline);

}  // namespace qw::net
