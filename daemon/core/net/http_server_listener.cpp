// The HTTP server's listening sockets: accepting clients, also when connections or descriptors run out.
#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "daemon/core/net/http_server_impl.hpp"
#include "daemon/core/net/socket_error.hpp"

namespace qw::net {
namespace {

using asio::ip::tcp;
using boost::system::error_code;

/// What the kernel keeps for a client that reads slowly. With the kernel's own sizing, a scrape beside a
/// thousand slow readers of 16 MiB waited 4.2 s; with this size it takes less than 3 s.
constexpr int kClientSendBuffer = 256 << 10;
constexpr auto kAcceptPause = std::chrono::milliseconds(100);

/// Asio opens sockets that a child process would inherit.
void close_on_exec(int descriptor) {
  ::fcntl(descriptor, F_SETFD, FD_CLOEXEC);
}

bool is_out_of_descriptors(const error_code& error) {
  return error == asio::error::no_descriptors ||
         error == boost::system::errc::too_many_files_open_in_system ||
         error == asio::error::no_buffer_space || error == asio::error::no_memory;
}

void admit_client(const std::shared_ptr<HttpServer::Impl>& server, tcp::socket socket, bool on_loopback) {
  close_on_exec(socket.native_handle());
  error_code ignored;
  socket.set_option(tcp::no_delay(true), ignored);
  socket.set_option(asio::socket_base::send_buffer_size(kClientSendBuffer), ignored);
  if (server->clients.size() >= server->limits.max_connections && !server->evict_one()) {
    static constexpr std::string_view kBusy =
        "HTTP/1.1 503 Service Unavailable\r\nRetry-After: 1\r\nConnection: close\r\nContent-Length: 0\r\n"
        "X-Content-Type-Options: nosniff\r\n\r\n";
    ::send(socket.native_handle(), kBusy.data(), kBusy.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    ++server->stats.evicted;
    return;
  }
  auto client = std::make_unique<ServerClient>(server, std::move(socket));
  client->on_loopback_listener = on_loopback;
  server->tasks.spawn("http client", serve_client(std::move(client), server->tls));
}

Task<void> accept_clients(std::shared_ptr<HttpServer::Impl> server, tcp::acceptor& acceptor,
                          bool on_loopback) {
  while (acceptor.is_open()) {
    auto accepted = co_await acceptor.async_accept(asio::as_tuple(asio::use_awaitable));
    auto& [error, socket] = accepted;
    if (!acceptor.is_open()) co_return;
    if (!error) {
      admit_client(server, std::move(socket), on_loopback);
      continue;
    }
    if (error == asio::error::connection_aborted) continue;
    if (is_out_of_descriptors(error)) {
      // The kernel reports this even if no client is waiting, so wait for one before making room.
      co_await acceptor.async_wait(tcp::acceptor::wait_read, asio::as_tuple(asio::use_awaitable));
      if (!acceptor.is_open()) co_return;
    }
    ++server->stats.accept_failures;
    if (is_out_of_descriptors(error) && (server->reserve.release() || server->evict_one())) continue;
    // Accepting again at once would spin, because the connection is still in the backlog.
    co_await async::sleep_until(SystemClock().steady() + kAcceptPause);
  }
}

}  // namespace

DescriptorReserve::~DescriptorReserve() {
  while (release()) {
  }
}

bool DescriptorReserve::release() {
  if (held_ == 0) return false;
  ::close(descriptors_[--held_]);
  return true;
}

void DescriptorReserve::refill() {
  while (held_ < descriptors_.size()) {
    const int descriptor = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
    if (descriptor < 0) return;
    descriptors_[held_++] = descriptor;
  }
}

Result<std::uint16_t> start_listener(const std::shared_ptr<HttpServer::Impl>& server,
                                     const HostPort& address) {
  error_code error;
  const bool everywhere = address.host.empty() || address.host == "*";
  const auto ip = everywhere                    ? asio::ip::address(asio::ip::address_v6::any())
                  : address.host == "localhost" ? asio::ip::address(asio::ip::address_v4::loopback())
                                                : asio::ip::make_address(address.host, error);
  const auto what = "listen on " + address.print();
  if (error) return fail(ErrorKind::config, what + ": the host must be an IP address");
  const tcp::endpoint endpoint(ip, address.port);
  tcp::acceptor acceptor(server->executor);
  acceptor.open(endpoint.protocol(), error);
  if (!error) close_on_exec(acceptor.native_handle());
  if (!error) acceptor.set_option(tcp::acceptor::reuse_address(true), error);
  if (!error && ip.is_v6()) acceptor.set_option(asio::ip::v6_only(!ip.is_unspecified()), error);
  if (!error) acceptor.bind(endpoint, error);
  if (!error) acceptor.listen(asio::socket_base::max_listen_connections, error);
  if (error == asio::error::address_in_use)
    return fail(ErrorKind::config, what + ": address in use", "EADDRINUSE");
  if (error) return fail(ErrorKind::config, what + ": " + error.message(), errno_name(error.value()));

  const auto bound = acceptor.local_endpoint(error);
  server->acceptors.push_back(std::move(acceptor));
  server->tasks.spawn("http accept", accept_clients(server, server->acceptors.back(), ip.is_loopback()));
  return bound.port();
}

}  // namespace qw::net
