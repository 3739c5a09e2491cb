#pragma once
#include <functional>
#include <string>

struct x509_store_ctx_st;

namespace qw::net {

/// Verifies the server's certificate inside the TLS handshake of a client library, such as MariaDB
/// Connector/C, and so before the library sends the user name or the password. What the library itself
/// verifies differs between its versions, and depends on the server's address and on environment variables.
///
/// This has no effect on a connector that does not use OpenSSL.
class LibraryVerification {
 public:
  /// `name` is expected in the certificate. If it is empty, only the chain is verified.
  /// `on_verified` is called during the handshake, once the certificate has been accepted.
  LibraryVerification(std::string name, std::function<void()> on_verified);
  /// Accepts every certificate, whatever the library's own settings require.
  static LibraryVerification disabled(std::function<void()> on_accepted);

  /// Applies to the TLS contexts that `login` creates on this thread. They must not outlive this object.
  void run(const std::function<void()>& login);
  /// Why the certificate was rejected. Empty if it was not.
  const std::string& failure() const { return failure_; }

 private:
  static int verify(x509_store_ctx_st* chain, void* self);
  std::string find_failure(x509_store_ctx_st* chain) const;

  std::string name_;
  std::function<void()> on_verified_;
  std::string failure_;
  bool is_enabled_ = true;
};

}  // namespace qw::net
