#pragma once
#include <memory>

#include "daemon/core/net/http_client.hpp"

namespace qw::net {

/// An HttpClient that stays within a ConnectionLimit. Probes use it; alert delivery must never be held back
/// and uses HttpClient.
class LimitedHttpClient : public HttpClient {
 public:
  LimitedHttpClient(Net& net, const Clock& clock, HostPort to, std::shared_ptr<TlsContext> tls,
                    Options options)
      : HttpClient(net, clock, std::move(to), std::move(tls), std::move(options)) {
    limit_connections();
  }
};

/// The method and the path without its query: "GET /jsz".
std::string endpoint_of(const HttpRequest& request);

}  // namespace qw::net
