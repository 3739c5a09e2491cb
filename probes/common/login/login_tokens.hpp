#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "daemon/core/async/task.hpp"
#include "daemon/core/net/address.hpp"
#include "probes/common/login/credential_cache.hpp"
#include "probes/probe.hpp"

namespace qw::probes {

/// The short-lived passwords of one target. From the first get() on, a background task renews the
/// credentials, so a slow identity provider delays no probe round.
class LoginTokens {
 public:
  using Fetch = std::function<Task<Result<Credentials>>(SteadyTime deadline)>;
  /// Makes the token for one login. Must be safe to call from any thread.
  using Sign = std::function<Secret(const Credentials&, const net::HostPort& member, WallTime now)>;

  /// `what` names the credentials in errors: "an OAuth token".
  LoginTokens(const ProbeContext& context, std::string what, Fetch fetch, Sign sign);
  ~LoginTokens();
  LoginTokens(const LoginTokens&) = delete;
  LoginTokens& operator=(const LoginTokens&) = delete;

  /// Waits only if there are no usable credentials and no attempt has failed yet. Errors are of the kind
  /// `credentials`.
  Task<Result<Secret>> get(net::HostPort member, SteadyTime deadline);
  /// Reports that a server rejected a token.
  void rejected();
  /// For other threads, and tokens that do not depend on the member. The function never waits for the
  /// network, and may outlive this object.
  std::function<Result<Secret>()> reader() const;

 private:
  struct Shared;
  struct Renewal;
  static Task<void> keep_renewing(std::shared_ptr<Renewal> renewal);

  asio::any_io_executor executor_;
  std::shared_ptr<Renewal> renewal_;
  std::optional<async::TaskGroup> tasks_;
};

}  // namespace qw::probes
