#pragma once
#include <optional>
#include <string_view>

#include "daemon/core/net/stream.hpp"

/// The plain-text exchanges that some protocols need before a TLS handshake.
namespace qw::net {

enum class Greeting : std::uint8_t { none, postgres, mysql, smtp, imap, ldap };

/// Requests the switch to TLS.
Task<Result<void>> greet(Stream& plain, Greeting greeting, SteadyTime deadline);
/// Performs the handshake on a stream that was connected without TLS, and verifies the certificate of `host`.
Task<Result<void>> start_tls(Stream& plain, std::shared_ptr<TlsContext> tls, std::string host,
                             SteadyTime deadline);
/// Ends the session after the handshake, so that the server does not count it as aborted.
Task<void> end_session(Stream& stream, Greeting greeting, SteadyTime deadline);

/// Whether the payload of a MySQL server's first packet offers TLS. Errors: rejected, protocol.
Result<bool> mysql_offers_tls(std::string_view greeting);
/// The result code of an LDAP extended response; nothing if `message` is incomplete. Errors: protocol.
Result<std::optional<unsigned>> read_ldap_result(std::string_view message);

}  // namespace qw::net
