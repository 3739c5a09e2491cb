#include "daemon/core/net/socket_error.hpp"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>

#include <algorithm>
#include <boost/asio/error.hpp>
#include <boost/asio/ssl/error.hpp>
#include <cerrno>
#include <span>
#include <string>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/letters.hpp"
#include "daemon/core/net/stream.hpp"
#include "daemon/core/net/usual_mistakes.hpp"

namespace qw::net {
namespace {

namespace asio = boost::asio;

struct NamedCode {
  long number;
  std::string_view name;
};

std::string_view name_in(std::span<const NamedCode> names, long number) {
  const auto found = std::ranges::find(names, number, &NamedCode::number);
  return found == names.end() ? std::string_view() : found->name;
}

/// musl has no strerrorname_np.
constexpr NamedCode kErrnoNames[] = {{EACCES, "EACCES"},
                                     {EADDRINUSE, "EADDRINUSE"},
                                     {EADDRNOTAVAIL, "EADDRNOTAVAIL"},
                                     {EAFNOSUPPORT, "EAFNOSUPPORT"},
                                     {EAGAIN, "EAGAIN"},
                                     {ECONNABORTED, "ECONNABORTED"},
                                     {ECONNREFUSED, "ECONNREFUSED"},
                                     {ECONNRESET, "ECONNRESET"},
                                     {EHOSTDOWN, "EHOSTDOWN"},
                                     {EHOSTUNREACH, "EHOSTUNREACH"},
                                     {EINVAL, "EINVAL"},
                                     {EMFILE, "EMFILE"},
                                     {EMSGSIZE, "EMSGSIZE"},
                                     {ENETDOWN, "ENETDOWN"},
                                     {ENETUNREACH, "ENETUNREACH"},
                                     {ENFILE, "ENFILE"},
                                     {ENOBUFS, "ENOBUFS"},
                                     {ENOENT, "ENOENT"},
                                     {ENOMEM, "ENOMEM"},
                                     {EPERM, "EPERM"},
                                     {EPIPE, "EPIPE"},
                                     {ETIMEDOUT, "ETIMEDOUT"}};

constexpr NamedCode kVerifyNames[] = {
    {X509_V_ERR_CERT_HAS_EXPIRED, codes::kCertificateExpired},
    {X509_V_ERR_CERT_NOT_YET_VALID, "X509_CERT_NOT_YET_VALID"},
    {X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT, "X509_DEPTH_ZERO_SELF_SIGNED_CERT"},
    {X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN, "X509_SELF_SIGNED_CERT_IN_CHAIN"},
    {X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT, "X509_UNABLE_TO_GET_ISSUER_CERT"},
    {X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY, "X509_UNABLE_TO_GET_ISSUER_CERT_LOCALLY"},
    {X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE, "X509_UNABLE_TO_VERIFY_LEAF_SIGNATURE"},
    {X509_V_ERR_HOSTNAME_MISMATCH, "X509_HOSTNAME_MISMATCH"},
    {X509_V_ERR_IP_ADDRESS_MISMATCH, "X509_IP_ADDRESS_MISMATCH"},
    {X509_V_ERR_INVALID_PURPOSE, "X509_INVALID_PURPOSE"}};

/// RFC 8446, section 6. OpenSSL's own texts differ between its versions.
constexpr NamedCode kAlertNames[] = {{SSL_AD_HANDSHAKE_FAILURE, "HANDSHAKE_FAILURE"},
                                     {SSL_AD_BAD_CERTIFICATE, "BAD_CERTIFICATE"},
                                     {SSL_AD_UNSUPPORTED_CERTIFICATE, "UNSUPPORTED_CERTIFICATE"},
                                     {SSL_AD_CERTIFICATE_REVOKED, "CERTIFICATE_REVOKED"},
                                     {SSL_AD_CERTIFICATE_EXPIRED, "CERTIFICATE_EXPIRED"},
                                     {SSL_AD_CERTIFICATE_UNKNOWN, "CERTIFICATE_UNKNOWN"},
                                     {SSL_AD_UNKNOWN_CA, "UNKNOWN_CA"},
                                     {SSL_AD_ACCESS_DENIED, "ACCESS_DENIED"},
                                     {SSL_AD_PROTOCOL_VERSION, "PROTOCOL_VERSION"},
                                     {SSL_AD_UNRECOGNIZED_NAME, "UNRECOGNIZED_NAME"},
                                     {SSL_AD_CERTIFICATE_REQUIRED, "CERTIFICATE_REQUIRED"}};

std::string verify_code(long result) {
  const auto known = name_in(kVerifyNames, result);
  return known.empty() ? fmt::format("X509_{}", result) : std::string(known);
}

std::string tls_code(int reason) {
  if (reason == SSL_R_WRONG_VERSION_NUMBER) return "TLS_WRONG_VERSION_NUMBER";
  const int alert = reason - SSL_AD_REASON_OFFSET;
  if (alert < 0 || alert > UINT8_MAX) return "TLS_ERROR";
  const auto known = name_in(kAlertNames, alert);
  return known.empty() ? fmt::format("TLS_ALERT_{}", alert) : fmt::format("TLS_ALERT_{}", known);
}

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
      return fmt::format("certificate: the peer requires a client certificate, but none is configured: {}",
                         fix_for(Mistake::client_certificate_missing));
    case OwnCertificate::expired:
      return "certificate: the peer rejected the expired client certificate (cert_file)";
    case OwnCertificate::valid:
      break;
  }
  return fmt::format("certificate: the peer {}: {}", words, fix_for(Mistake::client_certificate_rejected));
}

std::optional<Mistake> mistake_behind(long verify_result) {
  switch (verify_result) {
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
      return Mistake::unknown_ca;
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return Mistake::wrong_server_name;
    default:
      return std::nullopt;
  }
}

Error tls_error(const boost::system::error_code& error, long verify_result, OwnCertificate own) {
  const auto code = static_cast<unsigned long>(static_cast<unsigned>(error.value()));
  const int reason = ERR_GET_REASON(code);
  if (reason == SSL_R_CERTIFICATE_VERIFY_FAILED && verify_result != X509_V_OK) {
    return with_fix({ErrorKind::rejected,
                     fmt::format("certificate: {}", lower_case(X509_verify_cert_error_string(verify_result))),
                     verify_code(verify_result)},
                    mistake_behind(verify_result));
  }
  if (const char* words = refusal(reason))
    return {ErrorKind::rejected, refused_certificate(words, own), tls_code(reason)};
  if (reason == SSL_R_TLSV1_UNRECOGNIZED_NAME)
    return with_fix(
        {ErrorKind::rejected, "certificate: the peer does not recognize the server name", tls_code(reason)},
        Mistake::wrong_server_name);
  const char* words = ERR_reason_error_string(code);
  return {ErrorKind::protocol, fmt::format("tls: {}", lower_case(words != nullptr ? words : error.message())),
          tls_code(reason)};
}

}  // namespace

Error socket_error(const boost::system::error_code& error, long verify_result, OwnCertificate own) {
  using asio::error::operation_aborted;
  if (error == asio::error::eof || error == asio::ssl::error::stream_truncated) {
    return {ErrorKind::refused, std::string(kClosedByPeer), codes::kEndOfStream};
  }
  if (error.category() == asio::error::get_ssl_category())
    return tls_error(error, verify_result, own).at(ErrorStep::tls);
  if (error.category() == asio::ssl::error::get_stream_category()) {
    return Error(ErrorKind::protocol, fmt::format("tls: {}", lower_case(error.message())), "TLS_ERROR")
        .at(ErrorStep::tls);
  }
  const auto code = errno_name(error.value());
  switch (error.value()) {
    case ECANCELED:
      return {ErrorKind::canceled, "canceled"};
    case ECONNREFUSED:
      return {ErrorKind::refused, "connection refused", code};
    case ECONNRESET:
    case EPIPE:
    case ECONNABORTED:
      return {ErrorKind::refused, "connection reset by peer", code};
    case ETIMEDOUT:
      return {ErrorKind::timeout, "connection timed out", code};
    case EHOSTUNREACH:
      return {ErrorKind::unreachable, "no route to host", code};
    case ENETUNREACH:
      return {ErrorKind::unreachable, "network is unreachable", code};
    case EHOSTDOWN:
    case ENETDOWN:
      return {ErrorKind::unreachable, lower_case(error.message()), code};
    case EPERM:
    case EACCES:
      return {ErrorKind::unreachable, "blocked by the local firewall", code};
    case EMFILE:
    case ENFILE:
      return {ErrorKind::internal,
              "out of file descriptors: allow one per member plus 64 (LimitNOFILE=, ulimit -n)", code};
    default:
      return {ErrorKind::internal, lower_case(error.message()), code};
  }
}

Error system_error(int number) {
  return socket_error({number, boost::system::system_category()});
}

std::string_view errno_name(int number) {
  return name_in(kErrnoNames, number);
}

bool is_tls_failure(const Error& error) {
  return error.step() == ErrorStep::tls &&
         (error.code().starts_with("TLS_") || error.code().starts_with("X509_"));
}

Error said_nothing(const Error& error, bool tls) {
  return with_fix(error, tls ? Mistake::maybe_tls_unwanted : Mistake::maybe_tls_missing_or_wrong_port);
}

void clear_tls_errors() {
  ERR_clear_error();
}

Error deadline_error(std::string_view while_what) {
  return {ErrorKind::timeout, fmt::format("deadline exceeded while {}", while_what)};
}

}  // namespace qw::net
