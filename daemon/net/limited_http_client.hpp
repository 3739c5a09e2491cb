#pragma once
#include <memory>

#include "daemon/net/connection_limit.hpp"
#include "daemon/net/http_client.hpp"

namespace qw::net {

/// An HttpClient that stays within a ConnectionLimit. Probes use it; alert delivery must never be held back
/// and uses HttpClient.
class LimitedHttpClient {
 public:
  LimitedHttpClient(Net& net, const Clock& clock, HostPort to, std::shared_ptr<TlsContext> tls,
                    HttpClient::Options options);
  ~LimitedHttpClient();
  LimitedHttpClient(const LimitedHttpClient&) = delete;
  LimitedHttpClient& operator=(const LimitedHttpClient&) = delete;

  Task<Result<HttpReply>> exchange(HttpRequest request, SteadyTime deadline);
  void close();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

/// The method and the path without its query: "GET /jsz".
std::string endpoint_of(const HttpRequest& request);

}  // namespace qw::net
