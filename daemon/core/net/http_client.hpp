#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "daemon/core/net/reply_memory.hpp"
#include "daemon/core/net/stream.hpp"

namespace qw::net {

struct HttpRequest {
  HttpRequest(std::string method_, std::string target_)
      : method(std::move(method_)), target(std::move(target_)) {}
  std::string method;  ///< "GET", "POST"
  std::string target;  ///< "/debug/vars"
  std::string body;
  std::vector<std::pair<std::string, std::string>> headers;  ///< besides Host, User-Agent, Content-Length
  /// If set, the body of a reply with status 200 is passed here in pieces, and HttpReply::body stays empty.
  /// An error ends the exchange.
  std::function<Task<Result<void>>(std::string)> on_body;
  std::size_t max_streamed_body = 0;  ///< with `on_body`, in place of HttpClient::Options::max_body
};

struct HttpReply {
  HttpReply() = default;
  unsigned status = 0;
  std::string body;
  std::string date;  ///< the Date header as sent; empty when there is none
  std::string kept;  ///< the one that Options::keep names; likewise
  /// When the first byte of the request went out (the connection was there already), and when the whole reply
  /// was in.
  SteadyTime sent;
  SteadyTime received;
  WallTime wall_sent;
  WallTime wall_received;
  /// Counts a large body against the shared limit. Keep the reply until its body has been parsed.
  std::shared_ptr<ReplyMemory> memory;
};

/// HTTP/1.1 to one host over one kept connection; a fresh one is made when the kept one was closed. Redirects
/// are never followed (truth rule 2), compressed bodies never asked for.
class HttpClient {
 public:
  struct Options {
    Options() = default;
    std::size_t max_body = 1 << 20;  ///< bytes; more is ErrorKind::too_large, and the connection is dropped
    std::size_t max_header = 16 << 10;
    std::string keep;  ///< the name of a further header that is wanted
  };
  HttpClient(Net& net, const Clock& clock, HostPort to, std::shared_ptr<TlsContext> tls, Options options);
  ~HttpClient();
  HttpClient(const HttpClient&) = delete;
  HttpClient& operator=(const HttpClient&) = delete;

  /// One exchange; never two at a time. Any status is a reply, not an error.
  Task<Result<HttpReply>> exchange(HttpRequest request, SteadyTime deadline);
  /// The next exchange makes a fresh connection.
  void close();

 protected:
  void limit_connections();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace qw::net
