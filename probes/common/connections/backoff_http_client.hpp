#pragma once
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "daemon/core/net/limited_http_client.hpp"
#include "probes/common/connections/backoff.hpp"

namespace qw::probes {

/// The HTTP client of probes. It stays within the connection limit, and backs off from a member after a
/// failed TLS handshake and from an endpoint after status 429 or a failed login.
class BackoffHttpClient {
 public:
  /// How to interpret a reply with an error status.
  struct Rejections {
    std::function<Error(const net::HttpReply&)> describe;  ///< the error to report during the backoff
    std::function<bool(const net::HttpReply&)> is_failed_login = {};  ///< empty: no reply is
  };
  /// Retry-After is honoured unless `options.keep` names another header.
  BackoffHttpClient(net::Net& net, const Clock& clock, net::HostPort to, std::shared_ptr<net::TlsContext> tls,
                    net::HttpClient::Options options, Rejections rejections);

  /// Any status is a reply. During a backoff nothing is sent, and the error that caused it is returned.
  Task<Result<net::HttpReply>> exchange(net::HttpRequest request, SteadyTime deadline);
  /// For servers that use an error status in a valid reply.
  void cancel_backoff() { endpoints_.clear(); }
  /// The next exchange opens a new connection.
  void close() { client_.close(); }

 private:
  void note_reply(const std::string& endpoint, const net::HttpReply& reply);

  const Clock& clock_;
  bool keeps_retry_after_;
  net::LimitedHttpClient client_;
  Rejections rejections_;
  Backoff handshakes_;
  std::map<std::string, Backoff> endpoints_;  ///< those whose last reply was a rejection
};

}  // namespace qw::probes
