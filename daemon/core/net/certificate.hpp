#pragma once
#include <string>
#include <vector>
#include "daemon/core/net/starttls.hpp"
#include "daemon/core/net/stream.hpp"

namespace qw::net {

struct Certificate {
  std::string subject;  ///< harmless; its first DNS name where it has no subject
  WallTime not_before, not_after;
};

/// All certificates of a PEM file, or the one in a DER file; never none. Errors: protocol.
Result<std::vector<Certificate>> parse_certificates(std::string_view file);

/// Why a client would reject a served certificate.
struct CertificateDefect {
  /// The most specific first.
  enum class Reason : std::uint8_t { expired, wrong_name, untrusted, not_yet_valid };
  Reason reason = Reason::untrusted;
  std::string text;
  /// The configuration does not show what clients expect, so they may accept the certificate: they may trust
  /// a private CA, or connect by a name instead of the member's IP address.
  bool is_guess = false;
};

struct Served {
  /// The server's own certificate, then its CAs. Others that the server sent are left out.
  std::vector<Certificate> chain;
  bool verified = false;  ///< false with insecure_skip_verify
  std::vector<CertificateDefect> defects = {};
};

/// Which certificate to request from a server that has several for one name.
enum class KeyType : std::uint8_t { any, rsa, ecdsa };

struct LimitedRequest;

struct ServedQuestion {
  HostPort to;
  std::string address = {};  ///< connect to this address of the host; empty: the first that accepts
  Greeting greeting = Greeting::none;
  KeyType key_type = KeyType::any;
  std::shared_ptr<const LimitedRequest> limited = nullptr;  ///< as for connect_within()
};

/// Performs a handshake and disconnects. The certificates are returned even if one side rejects the other.
Task<Result<Served>> read_served(Net& net, ServedQuestion question, std::shared_ptr<TlsContext> tls,
                                 SteadyTime deadline);

}  // namespace qw::net
