#pragma once
#include <optional>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/secret.hpp"
#include "daemon/core/base/time.hpp"

namespace qw::probes {

/// What an identity provider issues.
struct Credentials {
  Secret secret;                                       ///< OAuth access token, or AWS secret access key
  Secret key_id = {};                                  ///< AWS only
  Secret session_token = {};                           ///< AWS only
  std::optional<Nanoseconds> lifetime = std::nullopt;  ///< empty: no known expiry
};

/// Keeps the latest credentials and decides when to renew them. No I/O.
class CredentialCache {
 public:
  /// `requested`: when the request was sent, from which the lifetime counts.
  void succeeded(Credentials credentials, SteadyTime requested);
  /// The previous credentials stay in use until they expire.
  void failed(Error error, SteadyTime now);
  /// A server rejected the credentials. They may have been revoked, so they are renewed early.
  void rejected();

  /// Null if there are none, or if they are too close to their expiry for a login.
  const Credentials* usable(SteadyTime now) const;
  /// Set while the last attempt has failed.
  const std::optional<Error>& error() const { return error_; }
  SteadyTime renew_at() const { return renew_at_; }

 private:
  std::optional<Credentials> credentials_;
  std::optional<Error> error_;
  SteadyTime obtained_, renew_at_;
  Nanoseconds pause_{};
};

}  // namespace qw::probes
