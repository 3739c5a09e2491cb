#include "daemon/core/net/library_verification.hpp"

#include <fmt/format.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <utility>

namespace qw::net {
namespace {

/// Set during LibraryVerification::run(). OpenSSL's hook for new contexts has no argument for one caller's
/// data.
thread_local LibraryVerification* running_verification = nullptr;

int keep_openssl_result(int is_valid, X509_STORE_CTX* /*chain*/) {
  return is_valid;
}

}  // namespace

LibraryVerification::LibraryVerification(std::string name, std::function<void()> on_verified)
    : name_(std::move(name)), on_verified_(std::move(on_verified)) {}

LibraryVerification LibraryVerification::disabled(std::function<void()> on_accepted) {
  LibraryVerification out("", std::move(on_accepted));
  out.is_enabled_ = false;
  return out;
}

void LibraryVerification::run(const std::function<void()>& login) {
  // OpenSSL calls this for each new SSL_CTX. The connector does not expose its context in any other way.
  const auto install = [](void* context, void* /*data*/, CRYPTO_EX_DATA* /*all*/, int /*index*/,
                          long /*number*/, void* /*argument*/) {
    if (running_verification == nullptr) return;
    SSL_CTX_set_cert_verify_callback(static_cast<SSL_CTX*>(context), &verify, running_verification);
  };
  [[maybe_unused]] static const int kIndex = SSL_CTX_get_ex_new_index(0, nullptr, install, nullptr, nullptr);
  running_verification = this;
  login();
  running_verification = nullptr;
}

int LibraryVerification::verify(X509_STORE_CTX* chain, void* self) {
  auto& verification = *static_cast<LibraryVerification*>(self);
  if (verification.is_enabled_) verification.failure_ = verification.find_failure(chain);
  if (verification.failure_.empty()) {
    verification.on_verified_();
    return 1;
  }
  // OpenSSL ignores the result if the connector has chosen SSL_VERIFY_NONE.
  auto* const session = X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx());
  SSL_set_verify(static_cast<SSL*>(session), SSL_VERIFY_PEER, nullptr);
  return 0;
}

std::string LibraryVerification::find_failure(X509_STORE_CTX* chain) const {
  // The callback of Connector/C 3.4 accepts every certificate.
  X509_STORE_CTX_set_verify_cb(chain, &keep_openssl_result);
  if (X509_verify_cert(chain) != 1) return X509_verify_cert_error_string(X509_STORE_CTX_get_error(chain));

  auto* const certificate = X509_STORE_CTX_get0_cert(chain);
  if (name_.empty() || X509_check_host(certificate, name_.data(), name_.size(), 0, nullptr) == 1 ||
      X509_check_ip_asc(certificate, name_.c_str(), 0) == 1)
    return "";
  X509_STORE_CTX_set_error(chain, X509_V_ERR_HOSTNAME_MISMATCH);
  return fmt::format(
      "the certificate is not valid for the name {}; set tls.server_name, or 'sslmode: verify-ca'", name_);
}

}  // namespace qw::net
