#include "daemon/core/net/connection_limit.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/ip/tcp.hpp>

namespace qw::net {
namespace {

/// A socket that is shut down is always readable, so its state has to be polled.
constexpr Nanoseconds kStatePollInterval = std::chrono::milliseconds(100);

/// Whether the peer's host has received our FIN, or may yet, while its process has not closed the socket.
/// If the process writes a late reply, our kernel resets the connection, as it would after close().
bool is_held_by_peer(int socket) {
  tcp_info info{};
  socklen_t size = sizeof info;
  if (::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return false;
  // Retransmission means a network fault, and its exponential backoff would delay our recovery.
  return info.tcpi_state == TCP_FIN_WAIT2 || (info.tcpi_state == TCP_FIN_WAIT1 && info.tcpi_retransmits == 0);
}

/// A Unix socket that is shut down for writing hangs up once the peer has closed it.
bool is_held_by_local_peer(int socket) {
  pollfd state{socket, 0, 0};
  return ::poll(&state, 1, 0) == 0;
}

/// Empty if the socket is not connected.
std::string peer_address(int socket) {
  asio::ip::tcp::endpoint peer;
  auto size = static_cast<socklen_t>(peer.capacity());
  if (::getpeername(socket, peer.data(), &size) != 0) return {};
  return peer.data()->sa_family == AF_UNIX ? std::string(ConnectionLimit::kUnixSocket)
                                           : peer.address().to_string();
}

/// Descriptors are allocated lowest first. Probing healthy members matters more than tracking hung ones.
bool is_short_of_descriptors(int socket) {
  rlimit limit{};
  return ::getrlimit(RLIMIT_NOFILE, &limit) == 0 && static_cast<rlim_t>(socket) > limit.rlim_cur / 4 * 3;
}

}  // namespace

void enable_keepalive(int socket, int idle_seconds, int interval_seconds) {
  const int on = 1, probes = 5;
  ::setsockopt(socket, IPPROTO_TCP, TCP_KEEPIDLE, &idle_seconds, sizeof idle_seconds);
  ::setsockopt(socket, IPPROTO_TCP, TCP_KEEPINTVL, &interval_seconds, sizeof interval_seconds);
  ::setsockopt(socket, IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof probes);
  ::setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
}

ConnectionLimit::Abandoned::~Abandoned() {
  ::close(socket);
}

void ConnectionLimit::abandon(int socket, std::string request, Error timeout) {
  if (socket < 0) return;
  auto& added = abandoned_.emplace_back(socket, std::move(request), std::move(timeout), clock_.steady());
  added.address = peer_address(socket);
  if (added.address.empty() || is_short_of_descriptors(socket)) return abandoned_.pop_back();
  const bool is_local = added.address == kUnixSocket;
  if (!is_local) enable_keepalive(socket, /*idle_seconds=*/1, /*interval_seconds=*/1);
  ::shutdown(socket, is_local ? SHUT_WR : SHUT_RDWR);
}

void ConnectionLimit::forget_closed() {
  abandoned_.remove_if([](const Abandoned& connection) {
    return !(connection.address == kUnixSocket ? is_held_by_local_peer(connection.socket)
                                               : is_held_by_peer(connection.socket));
  });
}

bool ConnectionLimit::is_hanging(std::string_view request) {
  forget_closed();
  return std::ranges::find(abandoned_, request, &Abandoned::request) != abandoned_.end();
}

Result<void> ConnectionLimit::check(std::string_view address, std::string_view request) {
  forget_closed();
  std::size_t held = 0;
  bool repeats = false;
  const Abandoned* newest = nullptr;
  for (const auto& connection : abandoned_) {
    if (connection.address != address) continue;
    ++held;
    repeats = repeats || connection.request == request;
    newest = &connection;
  }
  if (newest == nullptr || held < (repeats ? kMaxConnections - 1 : kMaxConnections)) return {};
  if (mode_ == Mode::may_be_balanced && clock_.steady() - newest->since >= kRetryBehindBalancer) {
    abandoned_.erase(std::ranges::find(abandoned_, address, &Abandoned::address));
    return check(address, request);
  }
  return std::unexpected(newest->timeout);
}

Task<Result<void>> ConnectionLimit::admit(std::string address, std::string request, SteadyTime deadline) {
  while (true) {
    const auto admitted = check(address, request);
    const SteadyTime next = std::chrono::steady_clock::now() + kStatePollInterval;
    if (admitted) co_return admitted;
    const bool slept = co_await async::sleep_until(std::min(next, deadline));
    if (!slept) co_return fail(ErrorKind::canceled, "canceled");
    if (next >= deadline) co_return admitted;
  }
}

}  // namespace qw::net
