#include "daemon/net/socket_error.hpp"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>

#include <algorithm>
#include <boost/asio/error.hpp>
#include <boost/asio/ssl/error.hpp>
#include <string>

#include "daemon/base/letters.hpp"
#include "daemon/net/stream.hpp"

namespace qw::net {
namespace {

namespace asio = boost::asio;

/// Alerts by which a peer refuses our certificate (RFC 8446 6.2): it understood, and it said no.
const char* refusal(int reason) {
  switch (reason) {
    case SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED:
      return "requires a client certificate";
    case SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE:
      return "refused the handshake (no client certificate, or no common cipher)";
    case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
      return "rejected the client certificate as invalid";
    case SSL_R_SSLV3_ALERT_UNSUPPORTED_CERTIFICATE:
      return "does not support the client certificate";
    case SSL_R_SSLV3_ALERT_CERTIFICATE_REVOKED:
      return "rejected the client certificate as revoked";
    case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED:
      return "rejected the client certificate as expired";
    case SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN:
      return "rejected the client certificate";
    case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
      return "does not trust the CA of the client certificate";
    case SSL_R_TLSV1_ALERT_ACCESS_DENIED:
      return "denied access with this client certificate";
    default:
      return nullptr;
  }
}

std::string refused_certificate(std::string_view words, OwnCertificate own) {
  switch (own) {
    case OwnCertificate::none:
      return "certificate: the peer requires a client certificate, but none is configured: set cert_file and "
             "key_file under 'tls'";
    case OwnCertificate::expired:
      return "certificate: the peer rejected the expired client certificate (cert_file)";
    case OwnCertificate::valid:
      break;
  }
  return fmt::format("certificate: the peer {}", words);
}

/// What a person can do about a certificate of the peer; empty where OpenSSL's words say all.
std::string_view cure_of(long verify_result) {
  switch (verify_result) {
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
      return ": set ca_file to the issuing CA";
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return ": set server_name to a name in the certificate";
    default:
      return "";
  }
}

Error tls_error(const boost::system::error_code& error, long verify_result, OwnCertificate own) {
  const auto code = static_cast<unsigned long>(static_cast<unsigned>(error.value()));
  const int reason = ERR_GET_REASON(code);
  if (reason == SSL_R_CERTIFICATE_VERIFY_FAILED && verify_result != X509_V_OK) {
    return {ErrorKind::rejected,
            fmt::format("certificate: {}{}", lower_case(X509_verify_cert_error_string(verify_result)),
                        cure_of(verify_result))};
  }
  if (const char* words = refusal(reason)) return {ErrorKind::rejected, refused_certificate(words, own)};
  if (reason == SSL_R_TLSV1_UNRECOGNIZED_NAME)
    return {ErrorKind::rejected, "certificate: the peer does not recognize the server name"};
  const char* words = ERR_reason_error_string(code);
  return {ErrorKind::protocol,
          fmt::format("tls: {}", lower_case(words != nullptr ? words : error.message()))};
}

}  // namespace

Error socket_error(const boost::system::error_code& error, long verify_result, OwnCertificate own) {
  using asio::error::operation_aborted;
  if (error == asio::error::eof || error == asio::ssl::error::stream_truncated) {
    return {ErrorKind::refused, std::string(kClosedByPeer)};
  }
  if (error.category() == asio::error::get_ssl_category()) return tls_error(error, verify_result, own);
  if (error.category() == asio::ssl::error::get_stream_category()) {
    return {ErrorKind::protocol, fmt::format("tls: {}", lower_case(error.message()))};
  }
  switch (error.value()) {
    case ECANCELED:
      return {ErrorKind::canceled, "canceled"};
    case ECONNREFUSED:
      return {ErrorKind::refused, "connection refused"};
    case ECONNRESET:
    case EPIPE:
    case ECONNABORTED:
      return {ErrorKind::refused, "connection reset by peer"};
    case ETIMEDOUT:
      return {ErrorKind::timeout, "connection timed out"};
    case EHOSTUNREACH:
      return {ErrorKind::unreachable, "no route to host"};
    case ENETUNREACH:
      return {ErrorKind::unreachable, "network is unreachable"};
    case EHOSTDOWN:
    case ENETDOWN:
      return {ErrorKind::unreachable, lower_case(error.message())};
    case EPERM:
    case EACCES:
      return {ErrorKind::unreachable, "blocked by the local firewall"};
    case EMFILE:
    case ENFILE:
      return {ErrorKind::internal,
              "out of file descriptors: allow one per member plus 64 (LimitNOFILE=, ulimit -n)"};
    default:
      return {ErrorKind::internal, lower_case(error.message())};
  }
}

Error system_error(int number) {
  return socket_error({number, boost::system::system_category()});
}

Error said_nothing(const Error& error, bool tls) {
  const auto* const what = tls ? "the server may not use TLS on this port; if so, remove 'tls'"
                               : "the server may require TLS (set 'tls'), or another service uses this port";
  return {error.kind(), fmt::format("{}: {}", error.message(), what)};
}

void clear_tls_errors() {
  ERR_clear_error();
}

Error deadline_error(std::string_view while_what) {
  return {ErrorKind::timeout, fmt::format("deadline exceeded while {}", while_what)};
}

}  // namespace qw::net
