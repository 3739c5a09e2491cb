#pragma once
#include <boost/asio/ip/address.hpp>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/async/task.hpp"
#include "daemon/core/net/srv_reply.hpp"

namespace qw::net {

/// Names to addresses without blocking, by c-ares (Asio's resolver is serial and cannot be cancelled). IP
/// literals and /etc/hosts need no server. Answers are kept for their TTL (at least 1 s, at most 1 h); at
/// most one look-up of a name is under way; where the servers do not answer, the last answer serves for five
/// more minutes.
class Resolver {
 public:
  struct Options {
    std::string servers;  ///< "127.0.0.1:5353,..."; empty: as /etc/resolv.conf says
    Nanoseconds try_timeout = std::chrono::seconds(1);
    unsigned tries = 2;
  };
  Resolver(asio::any_io_executor executor, Options options);
  /// Host names with a fixed result.
  using Pinned = std::map<std::string, Result<asio::ip::address>, std::less<>>;
  /// Resolves the `pinned` names itself, and all others with the cache and the servers of `base`.
  Resolver(const Resolver& base, Pinned pinned);
  ~Resolver();
  Resolver(const Resolver&) = delete;
  Resolver& operator=(const Resolver&) = delete;

  /// IPv4 and IPv6 addresses, in the order of RFC 6724 as c-ares sorts them. Errors: unreachable (no such
  /// name), timeout.
  Task<Result<std::vector<asio::ip::address>>> resolve(std::string host, SteadyTime deadline);
  /// The SRV records of a service ("_stamp._udp.nodes.example"), sorted. Errors: unreachable (no such
  /// service), timeout.
  Task<Result<std::vector<Service>>> resolve_service(std::string name, SteadyTime deadline);
  /// The cached addresses if they are younger than `age`, whatever their TTL. Sends no query.
  std::vector<asio::ip::address> cached(const std::string& host, Nanoseconds age) const;

  /// Answers resolve_service() in place of DNS, or returns nothing for a name that it does not serve.
  using ServiceSource = std::function<std::optional<Result<std::vector<Service>>>(std::string_view name)>;
  void set_service_source(ServiceSource source);

  /// Whether the DNS servers did not respond to the last lookup of a name that has resolved before. Starts
  /// another lookup in the background if the answer has expired, so that the result stays current.
  bool fails_to_refresh(std::string_view host);

  std::size_t lookups_in_flight() const;
  /// How long ago the oldest answer that still serves came; nothing: none serves.
  std::optional<Nanoseconds> cache_age(SteadyTime now) const;

 private:
  struct Impl;
  std::shared_ptr<Impl> impl_;
  Pinned pinned_;
  bool owns_channel_ = true;
};

}  // namespace qw::net
