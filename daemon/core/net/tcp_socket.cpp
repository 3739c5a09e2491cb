#include "daemon/core/net/tcp_socket.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>

#include "daemon/core/net/socket_error.hpp"

namespace qw::net {

Result<void> open_socket(boost::asio::ip::tcp::socket& socket, const boost::asio::ip::tcp& protocol) {
  const int descriptor = ::socket(protocol.family(), SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_TCP);
  if (descriptor < 0) return std::unexpected(system_error(errno));
  boost::system::error_code error;
  socket.assign(protocol, descriptor, error);
  if (!error) return {};
  ::close(descriptor);
  return std::unexpected(socket_error(error));
}

}  // namespace qw::net
