#pragma once
#include <boost/system/error_code.hpp>
#include <cstdint>
#include <string_view>

#include "daemon/core/base/error.hpp"

namespace qw::net {

/// Our own certificate, as a peer that refuses it sees it.
enum class OwnCertificate : std::uint8_t { none, valid, expired };

/// An error of a socket or of OpenSSL in our words. `verify_result` is OpenSSL's verdict on the peer's
/// certificate chain (X509_V_OK where there is none). Only errors of TLS itself get a step here.
Error socket_error(const boost::system::error_code& error, long verify_result = 0,
                   OwnCertificate own = OwnCertificate::valid);

/// The same of an errno.
Error system_error(int number);

/// "ECONNREFUSED". Empty for a number that sockets, files and programs rarely give.
std::string_view errno_name(int number);

/// Whether the error comes from TLS itself: one side rejected the other's certificate or parameters. False
/// for a timeout or a reset in the handshake, and for the plain-text exchange before STARTTLS.
bool is_tls_failure(const Error& error);

/// The error with what it may mean where the peer has not said a word yet: TLS on a plain port, or the other
/// way round.
Error said_nothing(const Error& error, bool tls);

/// "deadline exceeded while connecting".
Error deadline_error(std::string_view while_what);

/// Empties this thread's OpenSSL error queue. A library that does not do so before it reads takes another
/// connection's error for its own.
void clear_tls_errors();

}  // namespace qw::net
