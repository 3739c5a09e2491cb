#pragma once
#include <optional>
#include <string_view>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"
#include "daemon/core/net/socket_error.hpp"

namespace qw::probes {

/// Spaces out attempts that a server rejects. Not for outages (refused, timed out), whose end must be seen in
/// the next round. A probe is recreated when its configuration or secret files change, which ends the pause.
class Backoff {
 public:
  struct Policy {
    unsigned free_retries;  ///< failures in a row that cause no pause
    Nanoseconds first;      ///< the first pause, which then doubles
    Nanoseconds longest;
  };
  /// Failed logins and TLS handshakes fill logs, cost password hashing and lock accounts.
  static constexpr Policy kLogin{2, std::chrono::seconds(5), std::chrono::minutes(1)};
  /// HTTP 429.
  static constexpr Policy kRateLimit{0, std::chrono::seconds(1), std::chrono::minutes(1)};

  explicit Backoff(Policy policy = kLogin) : policy_(policy) {}

  /// During a pause, the error that caused it.
  Result<void> check(SteadyTime now) const;
  /// Ignored during a pause, so the error from check() may be passed back. `at_least` extends the pause.
  void failed(Error error, SteadyTime now, Nanoseconds at_least = {});
  void succeeded() { *this = Backoff(policy_); }

 private:
  Policy policy_;
  unsigned failures_ = 0;
  Nanoseconds pause_{};
  SteadyTime retry_at_;
  std::optional<Error> error_;
};

/// The pause that a Retry-After header requests, at most 5 minutes; zero if it is missing or invalid. An
/// absolute time is compared with the reply's Date header, since the server's clock may differ from ours.
Nanoseconds parse_retry_after(std::string_view retry_after, std::string_view date);

using net::is_tls_failure;

}  // namespace qw::probes
