#pragma once
#include <array>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/context.hpp>
#include <memory>
#include <tuple>

#include "daemon/core/async/task.hpp"

namespace qw::net {

/// The bytes of one client of the HTTP server, over TCP or TLS. With one type for both, the session is
/// compiled only once.
class ServerTransport {
 public:
  using Transferred = std::tuple<boost::system::error_code, std::size_t>;
  enum class Handshake : std::uint8_t { done, plain_http, failed };

  explicit ServerTransport(asio::ip::tcp::socket& socket);
  ~ServerTransport();
  ServerTransport(const ServerTransport&) = delete;
  ServerTransport& operator=(const ServerTransport&) = delete;

  /// Unless the handshake is done, the transport stays plain TCP.
  Task<Handshake> start_tls(asio::ssl::context& context);
  /// Sends close_notify and waits for the client's. The transport is plain TCP afterwards.
  Task<void> end_tls();

  Task<Transferred> read_some(asio::mutable_buffer into);
  Task<Transferred> write_some(std::array<asio::const_buffer, 2> bytes);

 private:
  struct Tls;

  asio::ip::tcp::socket& socket_;
  std::unique_ptr<Tls> tls_;
};

}  // namespace qw::net
