#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/base/error.hpp"

/// Values of Error::code() that more than one directory uses. A system's own codes are written as its
/// documentation has them: "28P01" (SQLSTATE), "1045" (MySQL), "NOPERM" (Redis). An errno is its name.
namespace qw::codes {

inline constexpr std::string_view kEndOfStream = "EOF";   ///< the peer closed the connection; not a reset
inline constexpr std::string_view kNotHttp = "NOT_HTTP";  ///< the response is in another protocol
inline constexpr std::string_view kCertificateExpired = "X509_CERT_HAS_EXPIRED";  ///< the peer's
/// The server's connection limit is reached, in a system that has no code for that.
inline constexpr std::string_view kServerFull = "SERVER_FULL";
/// A timeout after the server agreed to TLS. The server runs, so this is no evidence that it is down.
inline constexpr std::string_view kTlsStalled = "TLS_STALLED";
/// The request expired while it waited for the daemon's own memory or workers. It shows nothing about the
/// server.
inline constexpr std::string_view kOwnShortage = "OWN_SHORTAGE";
/// PostgreSQL's disk_full.
inline constexpr std::string_view kDiskFull = "53100";

/// Whether the server accepts no further connection from any client.
bool is_server_full(const Error& error);

/// "HTTP_404".
std::string http(unsigned status);
/// The status of an error whose code comes from http().
std::optional<unsigned> http_status(const Error& error);

}  // namespace qw::codes
