#pragma once
#include <string>
#include <utility>
#include "daemon/core/net/http_client.hpp"
#include "probes/peer_api.hpp"

namespace qw::probes {

/// A connection to another daemon's HTTP API, with the TLS settings and the login of `placement`.
class PeerClient {
 public:
  PeerClient(net::Net& net, const Clock& clock, PeerApiPtr api, net::HostPort daemon, std::size_t max_body)
      : api_(std::move(api)),
        daemon_(std::move(daemon)),
        client_(net, clock, daemon_, api_->tls, limits(max_body)) {}

  /// One request at a time. Any HTTP status is a reply, not an error.
  Task<Result<net::HttpReply>> get(std::string_view path, SteadyTime deadline) {
    net::HttpRequest request("GET", std::string(path));
    request.headers = api_->headers;
    return client_.exchange(std::move(request), deadline);
  }
  /// False once the settings or the daemon's address have changed.
  bool is_for(const PeerApiPtr& api, const net::HostPort& daemon) const {
    return api == api_ && daemon == daemon_;
  }
  bool has_login() const { return !api_->headers.empty(); }

 private:
  static net::HttpClient::Options limits(std::size_t max_body) {
    net::HttpClient::Options options;
    options.max_body = max_body;
    return options;
  }

  PeerApiPtr api_;
  net::HostPort daemon_;
  net::HttpClient client_;
};

}  // namespace qw::probes
