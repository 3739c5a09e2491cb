#pragma once
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "daemon/core/base/masking.hpp"
#include "daemon/core/net/reply_memory.hpp"
#include "probes/common/connections/access.hpp"
#include "probes/common/connections/backoff_http_client.hpp"
#include "probes/common/connections/large_reply.hpp"
#include "probes/probe.hpp"
#include "probes/wire/json_items.hpp"

namespace qw::probes {

/// A member that is queried over HTTP.
class HttpMember {
 public:
  /// An authentication header, such as "X-Consul-Token". It is not sent if the value is empty.
  struct Token {
    Token();
    Token(std::string its_header, Secret its_value, std::vector<Secret> its_parts = {})
        : header(std::move(its_header)), value(std::move(its_value)), parts(std::move(its_parts)) {}

    std::string header;
    Secret value;
    std::vector<Secret> parts;  ///< what `value` is made of, which a reply may quote separately
    /// The keys that configure it, for error messages. Empty means `token_file`.
    std::string_view keys;
    /// Whether the body of status 401 or 403 describes the login and may be shown. An application's body is
    /// unknown.
    bool shows_denials = true;

    static Token bearer(const Secret& token);
    static Token basic(std::string_view username, const Secret& password);
  };
  HttpMember(const ProbeContext& context, const net::HostPort& to, std::shared_ptr<net::TlsContext> tls,
             Token token);
  /// One for each member. Fails if a TLS file cannot be loaded.
  static Result<std::deque<HttpMember>> make(const ProbeContext& context, const Access& access,
                                             const Token& token = {});

  const std::string& name() const { return name_; }
  template <class T>
  struct Response {
    T value;
    RequestTimes times;
  };
  /// Any status but 200 is an error, as in refusal_in().
  template <class T>
  Task<Result<Response<T>>> get(std::string path, Result<T> (*parse)(std::string_view), SteadyTime deadline) {
    auto reply = co_await exchange(net::HttpRequest("GET", path), deadline);
    path.erase(std::min(path.find('?'), path.size()));  // a long query would hide the reason
    if (!reply) co_return std::unexpected(reply.error().within(path));
    if (reply->status != 200) co_return std::unexpected(refusal_in(*reply).within(path));
    auto value = co_await read<T>(std::move(reply->body), parse);
    if (!value) co_return std::unexpected(value.error().within(path));
    co_return Response<T>{std::move(*value), {.sent = reply->sent, .received = reply->received}};
  }
  /// Parses a piece of a reply, and returns how many bytes are kept until more arrives.
  using PutPiece = std::function<Result<std::size_t>(std::string_view)>;
  /// As get(), for a reply of up to kMaxStreamedBytes, which `reader` gets in pieces as it arrives.
  template <class T>
  Task<Result<Response<T>>> stream(std::string path, std::unique_ptr<wire::JsonStream<T>> reader,
                                   SteadyTime deadline) {
    std::size_t bytes = 0;
    const auto put = [&reader, &bytes](std::string_view piece) -> Result<std::size_t> {
      bytes += piece.size();
      if (const auto taken = reader->put(piece); !taken) return std::unexpected(taken.error());
      return reader->buffered_bytes();
    };
    net::ReplyMemory memory;
    const auto times = co_await get_in_pieces(path, put, &memory, deadline);
    if (!times) co_return std::unexpected(times.error());
    std::optional<Result<T>> value;
    co_await async::run_borrowed(bytes < kLargeReplyBytes ? nullptr : pool_,
                                 [&] { value.emplace(reader->finish()); });
    if (!*value) co_return std::unexpected(masked(value->error()).within(path.substr(0, path.find('?'))));
    co_return Response<T>{std::move(**value), *times};
  }
  static constexpr std::size_t kMaxStreamedBytes = 128U << 20U;
  /// Any status is a reply. During the backoff after status 401 or 429, the error is its refusal_in().
  Task<Result<net::HttpReply>> exchange(net::HttpRequest request, SteadyTime deadline);
  /// A large body is read by a worker, so `parse` owns all that it touches.
  template <class T>
  Task<Result<T>> read(std::string body, std::function<Result<T>(std::string_view)> parse) {
    auto value = co_await read_reply<T>(pool_, std::move(body), std::move(parse));
    if (!value) co_return std::unexpected(masked(value.error()));
    co_return value;
  }
  /// The error for an unexpected status: rejected for 401 and 403, otherwise protocol. It has the code
  /// codes::http(), and quotes only the body of a denial, with credentials masked.
  Error refusal_in(const net::HttpReply& reply) const;
  /// The last reply was valid despite its status, so it causes no backoff.
  void cancel_backoff() { client_->cancel_backoff(); }
  /// The next exchange makes a fresh connection.
  void close() { client_->close(); }
  /// A new connection to the member, with the same credentials. It inherits the connection limit and the
  /// backoff of the previous sibling, if that has been released.
  std::shared_ptr<HttpMember> sibling() const;
  /// As sibling(), but with a connection limit and a backoff of its own.
  std::shared_ptr<HttpMember> clone() const;
  /// A second connection to the member, for a listing that outlasts the probe round.
  std::shared_ptr<HttpMember> listing_client();

  /// Adds the round trip and the clock reading of the fastest exchange since forget_timing().
  void add_timing(Facts& into) const;
  void forget_timing() {
    shortest_.reset();
    clock_.reset();
  }

 private:
  Task<Result<RequestTimes>> get_in_pieces(std::string path, PutPiece put, net::ReplyMemory* memory,
                                           SteadyTime deadline);
  Error masked(const Error& error) const;

  net::Net* net_;
  const Clock* clock_source_;
  async::WorkerPool* pool_;
  net::HostPort to_;
  std::shared_ptr<net::TlsContext> tls_;
  std::shared_ptr<HttpMember> listing_client_;
  mutable std::shared_ptr<HttpMember> sibling_;
  std::string name_;
  std::vector<Secret> secrets_;
  std::unique_ptr<BackoffHttpClient> client_;
  Token token_;
  std::optional<RoundTrip> shortest_;
  std::optional<ClockReading> clock_;  ///< of the same exchange
};

}  // namespace qw::probes
