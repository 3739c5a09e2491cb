#pragma once
#include <memory>
#include <string>

#include "daemon/core/net/connection_limit.hpp"
#include "probes/common/connections/backoff.hpp"

namespace qw::probes {

/// Opens streams to one member within the connection limit, and backs off after failed logins and handshakes.
class Connector {
 public:
  Connector(net::Net& net, const Clock& clock, net::HostPort to, std::shared_ptr<net::TlsContext> tls);

  /// For another connection to the same member, which shares the limit and the backoff.
  Connector sibling(std::string purpose) const;

  const net::HostPort& address() const { return to_; }
  /// During a backoff, returns the error that caused it.
  Task<Result<std::unique_ptr<net::Stream>>> connect(SteadyTime deadline);

  /// The caller reports how the first exchange on a new stream ended: with TLS 1.3, a server rejects a client
  /// certificate only after the handshake.
  void succeeded() { backoff_->succeeded(); }
  void failed(const Error& error);
  void login_rejected(const Error& error) { backoff_->failed(error, clock_.steady()); }

  /// Timeouts do not count towards the limit while the server throttles us.
  void set_throttled(bool throttled) { limited_->counts_timeout = !throttled; }

 private:
  net::Net& net_;
  const Clock& clock_;
  net::HostPort to_;
  std::shared_ptr<net::TlsContext> tls_;
  std::shared_ptr<net::LimitedRequest> limited_;
  std::shared_ptr<Backoff> backoff_ = std::make_shared<Backoff>();
};

}  // namespace qw::probes
