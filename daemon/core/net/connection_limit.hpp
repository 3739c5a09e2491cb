#pragma once
#include <list>
#include <memory>
#include <string>
#include <string_view>

#include "daemon/core/net/stream.hpp"

namespace qw::net {

/// Makes a TCP socket fail when the peer's host has rebooted or gone, or a virtual IP address has moved.
void enable_keepalive(int socket, int idle_seconds = 10, int interval_seconds = 2);

/// Bounds the connections that one server holds on our behalf.
///
/// Closing a socket after a timeout frees nothing on a server whose thread is blocked or whose process is
/// frozen, so reconnecting in every round would use up its connections. This class shuts such a socket down,
/// which looks like close() to the server, but keeps the descriptor. The TCP state then shows whether the
/// server has closed its side. Connections to a host that is down or unreachable do not count.
class ConnectionLimit {
 public:
  static constexpr std::size_t kMaxConnections = 3;
  static constexpr Nanoseconds kRetryBehindBalancer = std::chrono::minutes(5);
  /// The address to pass to admit() for a Unix socket.
  static constexpr std::string_view kUnixSocket = "unix";

  enum class Mode : std::uint8_t {
    strict,  ///< the address belongs to one server
    /// A load balancer may have a healthy backend by now, so stop waiting after kRetryBehindBalancer.
    may_be_balanced,
  };
  ConnectionLimit(const Clock& clock, Mode mode) : clock_(clock), mode_(mode) {}

  /// Call before sending `request` to the IP address. The last connection is reserved for requests that are
  /// not hanging, so one blocked endpoint does not hide the whole server. Waits until `deadline` for the
  /// server to close a connection, then returns the timeout that led to the limit.
  Task<Result<void>> admit(std::string address, std::string request, SteadyTime deadline);
  /// Takes ownership of a TCP or Unix socket (or -1) on which `request` failed with `timeout`.
  void abandon(int socket, std::string request, Error timeout);
  /// Whether the server still holds a connection on which `request` timed out.
  bool is_hanging(std::string_view request);
  /// Releases the descriptors of connections that the server has closed.
  void forget_closed();

 private:
  struct Abandoned {
    Abandoned(int its_socket, std::string its_request, Error its_timeout, SteadyTime now)
        : socket(its_socket), request(std::move(its_request)), timeout(std::move(its_timeout)), since(now) {}
    Abandoned(const Abandoned&) = delete;
    Abandoned& operator=(const Abandoned&) = delete;
    ~Abandoned();

    int socket;
    std::string address, request;
    Error timeout;
    SteadyTime since;
  };
  Result<void> check(std::string_view address, std::string_view request);

  const Clock& clock_;
  Mode mode_;
  std::list<Abandoned> abandoned_;  ///< oldest first
};

/// Ties a stream to its server's limit.
struct LimitedRequest {
  std::shared_ptr<ConnectionLimit> limit;
  std::string name = {};       ///< of the request in progress
  bool counts_timeout = true;  ///< false while the server delays us on purpose
};

/// Stream::connect() within a limit, which gets the socket if the stream times out. Null: no limit.
Task<Result<std::unique_ptr<Stream>>> connect_within(std::shared_ptr<const LimitedRequest> limited, Net& net,
                                                     HostPort to, std::shared_ptr<TlsContext> tls,
                                                     SteadyTime deadline);

}  // namespace qw::net
