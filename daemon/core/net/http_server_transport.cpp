#include "daemon/core/net/http_server_transport.hpp"

#include <openssl/err.h>
#include <openssl/sslerr.h>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace qw::net {

struct ServerTransport::Tls : asio::ssl::stream<asio::ip::tcp::socket&> {
  using stream::stream;
};

ServerTransport::ServerTransport(asio::ip::tcp::socket& socket) : socket_(socket) {}
ServerTransport::~ServerTransport() = default;

Task<ServerTransport::Handshake> ServerTransport::start_tls(asio::ssl::context& context) {
  tls_ = std::make_unique<Tls>(socket_, context);
  const auto done = co_await tls_->async_handshake(Tls::server, asio::as_tuple(asio::use_awaitable));
  const auto& [error] = done;
  if (!error) co_return Handshake::done;
  tls_.reset();
  const bool is_http = error.category() == asio::error::get_ssl_category() &&
                       ERR_GET_REASON(static_cast<unsigned long>(error.value())) == SSL_R_HTTP_REQUEST;
  co_return is_http ? Handshake::plain_http : Handshake::failed;
}

Task<void> ServerTransport::end_tls() {
  co_await tls_->async_shutdown(asio::as_tuple(asio::use_awaitable));
  tls_.reset();
}

Task<ServerTransport::Transferred> ServerTransport::read_some(asio::mutable_buffer into) {
  if (tls_) return tls_->async_read_some(into, asio::as_tuple(asio::use_awaitable));
  return socket_.async_read_some(into, asio::as_tuple(asio::use_awaitable));
}

Task<ServerTransport::Transferred> ServerTransport::write_some(std::array<asio::const_buffer, 2> bytes) {
  if (tls_) return tls_->async_write_some(bytes, asio::as_tuple(asio::use_awaitable));
  return socket_.async_write_some(bytes, asio::as_tuple(asio::use_awaitable));
}

}  // namespace qw::net
