#include "daemon/core/net/tcp_rtt.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "daemon/core/net/socket_deadline.hpp"
#include "daemon/core/net/socket_error.hpp"
#include "daemon/core/net/tcp_socket.hpp"

namespace qw::net {
namespace {

using asio::ip::tcp;
using boost::system::error_code;

Result<TcpRtt> read_info(tcp::socket& socket) {
  tcp_info info{};
  socklen_t size = sizeof info;
  if (::getsockopt(socket.native_handle(), IPPROTO_TCP, TCP_INFO, &info, &size) != 0) {
    return std::unexpected(system_error(errno));
  }
  if (info.tcpi_rtt == 0)
    return fail(ErrorKind::internal, "the kernel reported no round-trip time for the handshake");
  const std::size_t header = (info.tcpi_options & TCPI_OPT_TIMESTAMPS) != 0 ? 32 : 20;
  return TcpRtt{.rtt = std::chrono::microseconds(info.tcpi_rtt),
                .retransmits = info.tcpi_total_retrans,
                .sent = {},
                .received = {},
                .segment_bytes = header + info.tcpi_snd_mss};
}

}  // namespace

Task<Result<TcpRtt>> measure_tcp_rtt(asio::any_io_executor executor, tcp::endpoint to, bool reset,
                                     SteadyTime deadline) {
  tcp::socket socket(executor);
  SocketDeadline limit(socket);
  auto opened = open_socket(socket, to.protocol());
  if (!opened) co_return fail_at(ErrorStep::connect, opened.error());
  if (!limit.arm(deadline)) co_return fail_at(ErrorStep::connect, deadline_error("connecting"));
  const SteadyTime sent = std::chrono::steady_clock::now();
  auto connected = co_await socket.async_connect(to, asio::as_tuple(asio::use_awaitable));
  const SteadyTime received = std::chrono::steady_clock::now();
  const auto& [error] = connected;
  limit.disarm();
  if (limit.expired()) co_return fail_at(ErrorStep::connect, deadline_error("connecting"));
  if (error) co_return fail_at(ErrorStep::connect, socket_error(error));
  auto measured = read_info(socket);
  if (reset) {
    error_code ignored;
    socket.set_option(asio::socket_base::linger(true, 0), ignored);
  }
  if (measured) {
    measured->sent = sent;
    measured->received = received;
  }
  co_return measured;
}

}  // namespace qw::net
