#include "daemon/core/net/certificate.hpp"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <algorithm>
#include <array>
#include <ctime>
#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/net/tls_context.hpp"

namespace qw::net {
namespace {

/// "Never" is written as the year 9999, which WallTime cannot hold.
WallTime wall_time_of(const ASN1_TIME* time) {
  constexpr std::time_t kYear2200 = 7'258'118'400;
  std::tm parts{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return {};
  return WallTime(std::chrono::seconds(std::clamp<std::time_t>(::timegm(&parts), 0, kYear2200)));
}

std::vector<std::string> dns_names_in(const X509* certificate) {
  const std::unique_ptr<GENERAL_NAMES, decltype(&GENERAL_NAMES_free)> names(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)),
      &GENERAL_NAMES_free);
  std::vector<std::string> out;
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const auto* const name = sk_GENERAL_NAME_value(names.get(), i);
    if (name->type == GEN_DNS)
      out.push_back(
          sanitize(std::string(name->d.dNSName->data, name->d.dNSName->data + name->d.dNSName->length)));
  }
  return out;
}

/// Empty for an empty name.
std::string print_name(const X509_NAME* name) {
  std::array<char, 256> line{};
  X509_NAME_oneline(name, line.data(), line.size());
  return line[0] == 0 ? "" : sanitize(line.data() + 1);
}

std::string subject_in(const X509* certificate) {
  if (auto subject = print_name(X509_get_subject_name(certificate)); !subject.empty()) return subject;
  const auto names = dns_names_in(certificate);
  return names.empty() ? "(unnamed)" : names.front();
}

Certificate certificate_of(const X509* x509) {
  return {subject_in(x509), wall_time_of(X509_get0_notBefore(x509)), wall_time_of(X509_get0_notAfter(x509))};
}

CertificateDefect defect_of(int error, const STACK_OF(X509) * chain, const TlsContext::Impl& context,
                            const std::string& host) {
  using enum CertificateDefect::Reason;
  const X509* const leaf = sk_X509_value(chain, 0);
  switch (error) {
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return {expired, "the certificate or one of its CAs has expired"};
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return {not_yet_valid, "the certificate or one of its CAs is not valid yet"};
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH: {
      const auto names = dns_names_in(leaf);
      return {wrong_name,
              fmt::format("the certificate is for {}, not for {}",
                          names.empty() ? subject_in(leaf) : name_some(names),
                          context.server_name.empty() ? host : context.server_name),
              error == X509_V_ERR_IP_ADDRESS_MISMATCH && context.server_name.empty()};
    }
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN: {
      X509* const last = sk_X509_value(chain, sk_X509_num(chain) - 1);
      const auto issuer = print_name(X509_get_issuer_name(last));
      // Only public CAs embed Certificate Transparency timestamps.
      const bool is_public = X509_get_ext_by_NID(leaf, NID_ct_precert_scts, -1) >= 0;
      return {
          untrusted,
          X509_self_signed(last, 0) == 1
              ? fmt::format("the chain ends in the self-signed certificate {}, which is not trusted", issuer)
              : fmt::format("the issuer {} is neither sent by the server nor trusted", issuer),
          context.system_roots && !is_public};
    }
    default:
      return {untrusted, lower_case(X509_verify_cert_error_string(error))};
  }
}

using OwnedCertificate = std::unique_ptr<X509, decltype(&X509_free)>;

}  // namespace

Result<std::vector<Certificate>> parse_certificates(std::string_view file) {
  ERR_clear_error();
  const std::unique_ptr<BIO, decltype(&BIO_free)> text(
      BIO_new_mem_buf(file.data(), static_cast<int>(file.size())), &BIO_free);
  pem_password_cb* const no_password = [](char*, int, int, void*) { return 0; };
  std::vector<Certificate> out;
  while (text) {
    const OwnedCertificate x509(PEM_read_bio_X509_AUX(text.get(), nullptr, no_password, nullptr), &X509_free);
    if (!x509) break;
    out.push_back(certificate_of(x509.get()));
  }
  const bool read_all = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  if (out.empty()) {
    const auto* bytes = reinterpret_cast<const unsigned char*>(file.data());
    const OwnedCertificate der(d2i_X509(nullptr, &bytes, static_cast<long>(file.size())), &X509_free);
    if (der) out.push_back(certificate_of(der.get()));
  } else if (!read_all) {
    ERR_clear_error();
    return fail(ErrorKind::protocol,
                fmt::format("the PEM block after certificate {} is damaged", out.size()));
  }
  ERR_clear_error();
  if (out.empty()) return fail(ErrorKind::protocol, "no PEM or DER certificate found");
  return out;
}

void prepare_inspection(SSL* ssl, KeyType key_type) {
  // Appliances without RFC 5746 have certificates too. No secret is sent over this connection.
  SSL_set_options(ssl, SSL_OP_LEGACY_SERVER_CONNECT);
  if (key_type == KeyType::rsa) {
    SSL_set1_sigalgs_list(ssl, "RSA-PSS+SHA256:RSA-PSS+SHA384:RSA+SHA256:RSA+SHA384");
  } else if (key_type == KeyType::ecdsa) {
    SSL_set1_sigalgs_list(ssl, "ECDSA+SHA256:ECDSA+SHA384:ECDSA+SHA512");
  }
}

Served served_by(const SSL* ssl, const TlsContext::Impl& context, const std::string& host,
                 const std::vector<int>& errors) {
  const auto* const chain = SSL_get0_verified_chain(ssl);
  Served out{.chain = {}, .verified = context.verify};
  for (int i = 0; i < sk_X509_num(chain); ++i) out.chain.push_back(certificate_of(sk_X509_value(chain, i)));
  if (out.chain.empty() || !context.verify) return out;
  for (const int error : errors) out.defects.push_back(defect_of(error, chain, context, host));
  // Without a configured CA or name, it is unknown whether clients verify a private certificate at all.
  const auto is_private = [](const CertificateDefect& defect) {
    return defect.reason == CertificateDefect::Reason::untrusted && defect.is_guess;
  };
  if (context.server_name.empty() && std::ranges::any_of(out.defects, is_private)) {
    for (auto& defect : out.defects)
      defect.is_guess = defect.is_guess || defect.reason == CertificateDefect::Reason::wrong_name ||
                        defect.reason == CertificateDefect::Reason::untrusted;
  }
  return out;
}

}  // namespace qw::net
