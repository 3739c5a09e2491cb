// One connection of the HTTP server: reads requests, calls the handler and writes the replies.
#include <sys/socket.h>

#include <boost/asio/this_coro.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/read_size.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <cerrno>
#include <new>
#include <optional>

#include "daemon/core/base/gzip.hpp"
#include "daemon/core/net/http_server_impl.hpp"
#include "daemon/core/net/http_server_message.hpp"
#include "daemon/core/net/http_server_transport.hpp"

namespace qw::net {
namespace {

namespace beast = boost::beast;
namespace http = boost::beast::http;
using boost::system::error_code;

using RequestParser = http::request_parser<http::string_body>;

/// The reply to a request that could not be read. Empty if the client has disconnected.
std::optional<ServerReply> reply_to_bad_request(const error_code& error, const RequestParser& parser) {
  if (error.category() != http::make_error_code(http::error::bad_method).category()) return std::nullopt;
  const bool overflow = error == http::error::buffer_overflow;
  if (error == http::error::body_limit || (overflow && parser.is_header_done()))
    return text_reply(413, "request body too large\n");
  if (error == http::error::header_limit || overflow) return text_reply(431, "request header too large\n");
  return text_reply(400, "bad request\n");
}

Task<ServerReply> call_handler(HttpServer::Impl& server, ServerRequest request) {
  std::string bug;
  try {
    co_return co_await server.handler(std::move(request));
  } catch (const std::bad_alloc&) {
    // The memory has been freed, and one response that is too large is no reason to stop the daemon.
    co_return text_reply(503, "not enough memory for this response\n");
  } catch (const std::exception& thrown) {
    bug = thrown.what();
  } catch (...) {
    bug = "unknown exception";
  }
  // A handler that stop() interrupts is not a bug.
  if (!server.stopping) server.on_bug("http request", bug);
  co_return text_reply(500, "internal error\n");
}

/// Whether the client of a stream has closed the connection or sent unexpected bytes.
bool has_hung_up(asio::ip::tcp::socket& socket) {
  char byte = 0;
  const auto got = ::recv(socket.native_handle(), &byte, 1, MSG_PEEK | MSG_DONTWAIT);
  return got >= 0 || (errno != EAGAIN && errno != EWOULDBLOCK && errno != EINTR);
}

/// Functions that return a bool return false if the connection cannot be used any more.
class ServerSession {
 public:
  explicit ServerSession(ServerClient& client)
      : client_(client),
        server_(*client.server),
        transport_(client.socket),
        // A default flat_buffer has no bound for chunk extensions and trailers.
        buffer_(server_.limits.max_header + (4 << 10)) {}

  Task<void> serve_requests();
  Task<void> serve_tls(asio::ssl::context& context);
  Task<void> drain();

 private:
  enum class Part : std::uint8_t { header, body };
  /// Whether progress restarts the write timeout, up to the reply timeout.
  enum class Timeout : std::uint8_t { fixed, extended };

  Task<bool> serve_request();
  Task<error_code> read(RequestParser& parser, Part part);
  Task<bool> write(std::string_view head, std::string_view body, Timeout timeout);
  std::string begin_reply(const ServerReply& reply, const RequestParser& parser, bool keep_alive);
  Task<bool> write_reply(const ServerReply& reply, const RequestParser& parser, bool keep_alive);
  Task<bool> write_unpacked(std::string_view packed);
  Task<void> write_stream(const ServerReply& reply, const RequestParser& parser);

  ServerClient& client_;
  HttpServer::Impl& server_;
  ServerTransport transport_;
  beast::flat_buffer buffer_;
};

Task<void> ServerSession::serve_requests() {
  for (bool more = true; more;) more = co_await serve_request();
}

Task<void> ServerSession::serve_tls(asio::ssl::context& context) {
  server_.move(client_, ClientPhase::request);
  const auto handshake = co_await transport_.start_tls(context);
  if (client_.gone()) co_return;
  if (handshake == ServerTransport::Handshake::done) {
    co_await serve_requests();
    if (client_.gone()) co_return;
    server_.move(client_, ClientPhase::closing);
    co_await transport_.end_tls();
  } else if (handshake == ServerTransport::Handshake::plain_http) {
    static constexpr std::string_view kHint =
        "HTTP/1.0 400 Bad Request\r\n"
        "Content-Type: text/plain\r\n"
        "X-Content-Type-Options: nosniff\r\n"
        "Connection: close\r\n"
        "\r\n"
        "this port requires HTTPS\n";
    co_await write(kHint, "", Timeout::fixed);
  }
}

/// Closing a socket with unread input resets the connection, and the client may then lose the reply. So shut
/// down the sending side first, and discard the input for a moment.
Task<void> ServerSession::drain() {
  constexpr std::size_t kMaxDrained = 256 << 10;
  if (client_.gone()) co_return;
  server_.move(client_, ClientPhase::closing);
  error_code ignored;
  client_.socket.shutdown(asio::socket_base::shutdown_send, ignored);
  std::array<char, 4096> discarded{};
  for (std::size_t total = 0; total < kMaxDrained && !client_.gone();) {
    const auto received = co_await transport_.read_some(asio::buffer(discarded));
    const auto& [error, size] = received;
    if (error) co_return;
    total += size;
  }
}

Task<bool> ServerSession::serve_request() {
  if (buffer_.size() == 0) {
    constexpr std::size_t kFirstRead = 512;
    const auto received = co_await transport_.read_some(buffer_.prepare(kFirstRead));
    if (std::get<error_code>(received) || client_.gone()) co_return false;
    buffer_.commit(std::get<std::size_t>(received));
  }
  // A request's timeout starts with its first byte, or with the TLS handshake, and includes its body.
  if (client_.phase() != ClientPhase::request) server_.move(client_, ClientPhase::request);
  RequestParser parser;
  parser.header_limit(static_cast<std::uint32_t>(server_.limits.max_header));
  parser.body_limit(server_.limits.max_body);
  auto error = co_await read(parser, Part::header);
  // No route needs a body of unknown length, and Beast 1.81 fails an assertion in parse_chunk_header if a
  // chunk header arrives in pieces.
  const bool chunked = !error && parser.chunked();
  if (!error && !chunked) {
    server_.begin_upload(client_, parser.content_length().value_or(0));
    error = co_await read(parser, Part::body);
    client_.upload_bytes = 0;
  }
  if (client_.gone()) co_return false;

  ServerRequest request;
  std::optional<ServerReply> refusal;
  if (error) {
    refusal = reply_to_bad_request(error, parser);
    if (!refusal) co_return false;
  } else if (chunked) {
    refusal = text_reply(411, "a request body needs a Content-Length\n");
  } else if (!set_request_target(request, parser.get().target())) {
    refusal = text_reply(400, "bad request target\n");
  }
  ++server_.stats.requests;
  if (refusal) {
    co_await write_reply(*refusal, parser, false);
    co_return false;
  }
  auto& message = parser.get();
  request.method = message.method_string();
  request.accept = message[http::field::accept];
  request.accept_encoding = message[http::field::accept_encoding];
  request.authorization = message[http::field::authorization];
  request.host = message[http::field::host];
  request.origin = message[http::field::origin];
  request.fetch_site = message["Sec-Fetch-Site"];
  request.peer_ip = client_.ip;
  request.on_loopback_listener = client_.on_loopback_listener;
  request.body = std::move(message.body());
  server_.move(client_, ClientPhase::handling);
  const ServerReply reply = co_await call_handler(server_, std::move(request));
  if (client_.gone()) co_return false;
  if (reply.stream) {
    co_await write_stream(reply, parser);
    co_return false;
  }
  const bool keep_alive = message.keep_alive() && !server_.stopping;
  const bool written = co_await write_reply(reply, parser, keep_alive);
  if (!written || !keep_alive) co_return false;
  server_.move(client_, ClientPhase::kept);
  if (buffer_.size() == 0) buffer_.shrink_to_fit();
  co_return true;
}

/// Returns an error of the parser or of the transport.
Task<error_code> ServerSession::read(RequestParser& parser, Part part) {
  constexpr std::size_t kLargestRead = 64 << 10;
  while (!(part == Part::header ? parser.is_header_done() : parser.is_done())) {
    if (buffer_.size() > 0) {
      error_code error;
      buffer_.consume(parser.put(buffer_.data(), error));
      if (!error) continue;
      if (error != http::error::need_more) co_return error;
    }
    const auto room = beast::read_size(buffer_, kLargestRead);
    if (room == 0) co_return http::make_error_code(http::error::buffer_overflow);
    const auto received = co_await transport_.read_some(buffer_.prepare(room));
    const auto& [error, size] = received;
    if (error) co_return error;
    buffer_.commit(size);
  }
  co_return error_code();
}

Task<bool> ServerSession::write(std::string_view head, std::string_view body, Timeout timeout) {
  while (!head.empty() || !body.empty()) {
    const std::array<asio::const_buffer, 2> slice{asio::buffer(head), asio::buffer(body, kReplySlice)};
    const auto written = co_await transport_.write_some(slice);
    const auto& [error, size] = written;
    if (error || client_.gone()) co_return false;
    if (timeout == Timeout::extended && !server_.note_progress(client_)) co_return false;
    const auto of_head = std::min(size, head.size());
    head.remove_prefix(of_head);
    body.remove_prefix(size - of_head);
  }
  co_return true;
}

/// Returns the head of the reply.
std::string ServerSession::begin_reply(const ServerReply& reply, const RequestParser& parser,
                                       bool keep_alive) {
  server_.begin_reply(client_, reply);
  return response_head(reply, parser.is_header_done() ? parser.get().version() : 11, keep_alive);
}

Task<bool> ServerSession::write_reply(const ServerReply& reply, const RequestParser& parser,
                                      bool keep_alive) {
  const bool head_only = parser.is_header_done() && parser.get().method() == http::verb::head;
  const auto head = begin_reply(reply, parser, keep_alive);
  bool written = false;
  if (head_only || reply.unpacked_size > 0) {
    written = co_await write(head, "", Timeout::fixed);
    if (written && !head_only) written = co_await write_unpacked(*reply.body);
  } else {
    const auto body = reply.body ? std::string_view(*reply.body) : std::string_view();
    written = co_await write(head, body, Timeout::extended);
  }
  client_.body = nullptr;
  co_return written;
}

/// Writes the text that a gzip body contains.
Task<bool> ServerSession::write_unpacked(std::string_view packed) {
  constexpr std::size_t kPackedSlice = 2 << 10;
  Gunzip unpacker;
  std::string text;
  for (; !packed.empty(); packed.remove_prefix(std::min(packed.size(), kPackedSlice))) {
    text.clear();
    if (!unpacker.add(packed.substr(0, kPackedSlice), [&text](std::string_view more) { text += more; }))
      co_return false;
    const bool written = co_await write("", text, Timeout::extended);
    if (!written) co_return false;
  }
  co_return true;
}

/// Writes the pieces of the reply's stream until it ends or the client is gone.
Task<void> ServerSession::write_stream(const ServerReply& reply, const RequestParser& parser) {
  if (parser.get().method() == http::verb::head) reply.stream->close();
  const auto head = begin_reply(reply, parser, false);
  bool more = co_await write(head, "", Timeout::fixed);
  client_.stream = reply.stream;
  while (more) {
    server_.move(client_, ClientPhase::streaming);
    const auto piece = co_await client_.stream->next();
    if (!piece || client_.gone() || has_hung_up(client_.socket)) break;
    server_.move(client_, ClientPhase::writing);
    more = co_await write("", *piece, Timeout::fixed);
  }
  client_.stream = nullptr;
}

}  // namespace

Task<void> serve_client(std::unique_ptr<ServerClient> client, std::shared_ptr<asio::ssl::context> tls) {
  co_await asio::this_coro::throw_if_cancelled(false);
  ServerSession session(*client);
  auto serving = tls ? session.serve_tls(*tls) : session.serve_requests();
  co_await std::move(serving);
  co_await session.drain();
}

}  // namespace qw::net
