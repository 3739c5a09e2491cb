#include "daemon/core/net/usual_mistakes.hpp"

#include <fmt/format.h>

#include <utility>

namespace qw::net {
namespace {

constexpr std::pair<std::string_view, Mistake> kLibraryTlsErrors[] = {
    {"server does not support", Mistake::tls_unwanted},
    {"does not match host name", Mistake::wrong_server_name},
    {"unable to get local issuer", Mistake::unknown_ca},
    {"self-signed certificate", Mistake::unknown_ca},
    {"self signed certificate", Mistake::unknown_ca},
    {"alert certificate required", Mistake::client_certificate_missing},
    {"alert unknown ca", Mistake::client_certificate_rejected},
    {"alert bad certificate", Mistake::client_certificate_rejected},
    {"alert certificate expired", Mistake::client_certificate_rejected}};

Error append_fix(const Error& error, std::string_view fix) {
  std::string_view message = error.message();
  // errors-lint: allow: only the punctuation depends on the text
  if (message.ends_with('.')) message.remove_suffix(1);
  return error.reworded(fmt::format("{}: {}", message, fix));
}

}  // namespace

std::string_view fix_for(Mistake mistake) {
  switch (mistake) {
    case Mistake::tls_missing:
      return "set 'tls'";
    case Mistake::maybe_tls_missing:
      return "if the server requires TLS, set 'tls'";
    case Mistake::maybe_tls_missing_or_wrong_port:
      return "the server may require TLS (set 'tls'), or another service uses this port";
    case Mistake::tls_unwanted:
      return "configure a server certificate, or remove 'tls'";
    case Mistake::maybe_tls_unwanted:
      return "the server may not use TLS on this port; if so, remove 'tls'";
    case Mistake::unknown_ca:
      return "set ca_file to the issuing CA";
    case Mistake::wrong_server_name:
      return "set server_name to a name in the certificate";
    case Mistake::client_certificate_missing:
      return "set cert_file and key_file under 'tls'";
    case Mistake::maybe_client_certificate_missing:
      return "the server may require a client certificate (set cert_file and key_file under 'tls')";
    case Mistake::client_certificate_rejected:
      return "set cert_file to a certificate that the server trusts";
    case Mistake::maybe_client_certificate_rejected:
      return "the server may have rejected the client certificate (cert_file)";
    case Mistake::maybe_sasl_missing:
      return "if the listener requires a login, set 'sasl'";
    case Mistake::wrong_port:
      return "check the port in 'members'";
  }
  return "";
}

Error with_fix(const Error& error, std::optional<Mistake> mistake) {
  return mistake ? append_fix(error, fix_for(*mistake)) : error;
}

std::optional<Mistake> find_tls_mistake(std::string_view library_text) {
  if (!library_text.contains("SSL") && !library_text.contains("certificate")) return std::nullopt;
  for (const auto& [text, mistake] : kLibraryTlsErrors) {
    if (library_text.contains(text)) return mistake;
  }
  return std::nullopt;
}

Error with_missing_login_fix(const Error& error, std::string_view keys) {
  return append_fix(error, fmt::format("set {}", keys));
}

Error with_wrong_login_fix(const Error& error, std::string_view keys, std::optional<Mistake> other_cause) {
  return append_fix(error, other_cause ? fmt::format("check {}; {}", keys, fix_for(*other_cause))
                                       : fmt::format("check {}", keys));
}

}  // namespace qw::net
