#include "daemon/core/net/stream.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <cassert>
#include <cerrno>

#include "daemon/core/net/connection_limit.hpp"
#include "daemon/core/net/socket_deadline.hpp"
#include "daemon/core/net/socket_error.hpp"
#include "daemon/core/net/starttls.hpp"
#include "daemon/core/net/tcp_socket.hpp"
#include "daemon/core/net/tls_context.hpp"
#include "daemon/core/net/usual_mistakes.hpp"

namespace qw::net {
namespace {

using asio::ip::tcp;
using boost::system::error_code;

/// A name with more addresses than this is a load balancer; trying them all would leave none a fair share of
/// the time.
constexpr std::size_t kMaxAddresses = 8;

constexpr auto kToken = asio::as_tuple(asio::use_awaitable);

class Connection final : public Stream {
 public:
  Connection(const asio::any_io_executor& executor, std::shared_ptr<TlsContext> context,
             std::shared_ptr<const LimitedRequest> limited)
      : socket_(executor), deadline_(socket_), context_(std::move(context)), limited_(std::move(limited)) {
    if (limited_) deadline_.before_close([this] { abandon(); });
  }
  ~Connection() override { close(); }

  Task<Result<void>> open(tcp::endpoint to, SteadyTime deadline);
  Task<Result<void>> shake_hands(std::string host, SteadyTime deadline);
  Task<Result<void>> upgrade(std::shared_ptr<TlsContext> context, std::string host, SteadyTime deadline) {
    context_ = std::move(context);
    heard_ = false;
    return shake_hands(std::move(host), deadline);
  }
  Task<Result<std::size_t>> read_some(std::span<char> into, SteadyTime deadline) override;
  Task<Result<void>> write(std::string_view bytes, SteadyTime deadline) override;
  /// On a plain connection, which is of no more use then.
  Task<Result<Served>> see_chain(std::shared_ptr<TlsContext> context, ServedQuestion question,
                                 SteadyTime deadline);
  bool quiet() const override;
  std::string peer() const override { return peer_; }

 private:
  Result<void> prepare_tls(const std::string& host);
  Task<Result<void>> run_handshake(SteadyTime deadline);
  Error failed(const error_code& error);
  Error with_certificate_fix(const Error& error);
  Error timed_out() const { return deadline_error(activity_).at(step_); }
  OwnCertificate own_certificate();
  bool arm(SteadyTime deadline, ErrorStep step, std::string_view activity);
  void abandon();
  void close();

  tcp::socket socket_;
  SocketDeadline deadline_;
  std::shared_ptr<TlsContext> context_;
  std::shared_ptr<const LimitedRequest> limited_;
  std::string_view activity_;  ///< a literal: "reading"
  ErrorStep step_ = ErrorStep::connect;
  std::optional<asio::ssl::stream<tcp::socket&>> tls_;
  std::string peer_;
  bool heard_ = false;  ///< the peer has said something
};

Task<Result<void>> Connection::open(tcp::endpoint to, SteadyTime deadline) {
  peer_ = HostPort(to.address().to_string(), to.port()).print();
  auto opened = open_socket(socket_, to.protocol());
  if (!opened) co_return fail_at(ErrorStep::connect, opened.error());
  error_code ignored;
  socket_.set_option(tcp::no_delay(true), ignored);
  enable_keepalive(socket_.native_handle());
  if (!arm(deadline, ErrorStep::connect, "connecting")) co_return std::unexpected(timed_out());
  auto done = co_await socket_.async_connect(to, kToken);
  const auto& [error] = done;
  deadline_.disarm();
  if (error || deadline_.expired()) co_return std::unexpected(failed(error));
  co_return Result<void>();
}

/// Whether what came back is silence or no TLS at all.
bool is_no_handshake(const error_code& error) {
  if (error.category() != asio::error::get_ssl_category()) return true;
  return ERR_GET_REASON(static_cast<unsigned long>(static_cast<unsigned>(error.value()))) ==
         SSL_R_WRONG_VERSION_NUMBER;
}

/// A client learns its peer's signature algorithms only from a CertificateRequest.
bool is_certificate_requested(SSL* session) {
  return SSL_get_sigalgs(session, -1, nullptr, nullptr, nullptr, nullptr, nullptr) > 0;
}

/// The header of an alert record (RFC 8446, 5.1), by which a TLS server refuses a plain request.
bool is_tls_alert(std::string_view bytes) {
  return bytes.size() >= 5 && bytes.starts_with("\x15\x03") && bytes[2] >= 1 && bytes[2] <= 4 &&
         bytes[3] == 0 && bytes[4] == 2;
}

Result<void> Connection::prepare_tls(const std::string& host) {
  auto& context = context_->impl();
  tls_.emplace(socket_, context.context);
  return context.prepare(tls_->native_handle(), host);
}

Task<Result<void>> Connection::shake_hands(std::string host, SteadyTime deadline) {
  auto prepared = prepare_tls(host);
  if (!prepared) co_return fail_at(ErrorStep::tls, prepared.error());
  co_return co_await run_handshake(deadline);
}

Task<Result<void>> Connection::run_handshake(SteadyTime deadline) {
  if (!arm(deadline, ErrorStep::tls, "performing the TLS handshake")) co_return std::unexpected(timed_out());
  auto done = co_await tls_->async_handshake(asio::ssl::stream_base::client, kToken);
  const auto& [error] = done;
  deadline_.disarm();
  if (error || deadline_.expired()) {
    const bool foreign =
        SSL_get_state(tls_->native_handle()) == TLS_ST_CW_CLNT_HELLO && is_no_handshake(error);
    auto why = with_certificate_fix(failed(error));
    co_return std::unexpected(foreign && why.kind() != ErrorKind::canceled ? said_nothing(why, true) : why);
  }
  co_return Result<void>();
}

Task<Result<Served>> Connection::see_chain(std::shared_ptr<TlsContext> context, ServedQuestion question,
                                           SteadyTime deadline) {
  context_ = std::move(context);
  if (const auto prepared = prepare_tls(question.to.host); !prepared)
    co_return fail_at(ErrorStep::tls, prepared.error());
  prepare_inspection(tls_->native_handle(), question.key_type);
  // The handshake continues after each error, so that all are found and the server sees an orderly client.
  const auto errors = std::make_shared<std::vector<int>>();
  tls_->set_verify_callback([errors](bool good, asio::ssl::verify_context& state) {
    if (!good) errors->push_back(X509_STORE_CTX_get_error(state.native_handle()));
    return true;
  });
  const auto shaken = co_await run_handshake(deadline);
  auto served = served_by(tls_->native_handle(), context_->impl(), question.to.host, *errors);
  if (served.chain.empty())
    co_return fail_at(ErrorStep::tls, shaken
                                          ? Error(ErrorKind::protocol, "the server presented no certificate")
                                          : shaken.error());
  if (shaken) co_await end_session(*this, question.greeting, deadline);
  // Servers write a line to their log for a connection that ends without a word.
  if (shaken && socket_.is_open() && deadline_.arm(deadline)) {
    SSL_set_shutdown(tls_->native_handle(), SSL_RECEIVED_SHUTDOWN);
    co_await tls_->async_shutdown(kToken);
    deadline_.disarm();
  }
  co_return served;
}

Task<Result<std::size_t>> Connection::read_some(std::span<char> into, SteadyTime deadline) {
  assert(!into.empty());
  if (!arm(deadline, ErrorStep::request, "reading")) co_return std::unexpected(timed_out());
  error_code error;
  std::size_t count = 0;
  const auto buffer = asio::buffer(into.data(), into.size());
  if (tls_) {
    std::tie(error, count) = co_await tls_->async_read_some(buffer, kToken);
  } else {
    std::tie(error, count) = co_await socket_.async_read_some(buffer, kToken);
  }
  deadline_.disarm();
  if (error || deadline_.expired()) {
    const auto why = failed(error);
    const bool is_silent = !tls_ && !heard_ && why.kind() == ErrorKind::refused;
    co_return std::unexpected(is_silent ? said_nothing(why, false) : with_certificate_fix(why));
  }
  if (!tls_ && !heard_ && is_tls_alert({into.data(), count})) {
    close();
    const Error alert(ErrorKind::protocol, "the peer uses TLS", "PEER_USES_TLS");
    co_return fail_at(step_, with_fix(alert, Mistake::tls_missing));
  }
  heard_ = true;
  co_return count;
}

Task<Result<void>> Connection::write(std::string_view bytes, SteadyTime deadline) {
  if (limited_) limited_->limit->forget_closed();
  // Most requests fit into the socket buffer, and need neither a timer nor a turn of the event loop.
  if (!tls_ && socket_.is_open() && std::chrono::steady_clock::now() < deadline) {
    step_ = ErrorStep::request;
    const auto sent =
        ::send(socket_.native_handle(), bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent < 0 && errno != EAGAIN && errno != EINTR)
      co_return std::unexpected(failed(error_code(errno, boost::system::system_category())));
    if (sent > 0) bytes.remove_prefix(static_cast<std::size_t>(sent));
    if (bytes.empty()) co_return Result<void>();
  }
  if (!arm(deadline, ErrorStep::request, "writing")) co_return std::unexpected(timed_out());
  error_code error;
  std::size_t count = 0;
  const auto buffer = asio::buffer(bytes.data(), bytes.size());
  if (!tls_) {
    std::tie(error, count) = co_await asio::async_write(socket_, buffer, kToken);
  } else {
    std::tie(error, count) = co_await asio::async_write(*tls_, buffer, kToken);
    if (error == asio::error::connection_reset || error == asio::error::broken_pipe) {
      // TLS 1.3 lets the peer refuse our certificate after the handshake; its reason then waits to be read.
      char unused = 0;
      std::tie(error, count) = co_await tls_->async_read_some(asio::buffer(&unused, 1), kToken);
      if (!error) error = asio::error::connection_reset;
    }
  }
  deadline_.disarm();
  if (error || deadline_.expired()) co_return std::unexpected(with_certificate_fix(failed(error)));
  co_return Result<void>();
}

bool Connection::quiet() const {
  if (!socket_.is_open()) return false;
  char unused = 0;
  const auto got =
      ::recv(const_cast<tcp::socket&>(socket_).native_handle(), &unused, 1, MSG_PEEK | MSG_DONTWAIT);
  return got < 0 && (errno == EAGAIN || errno == EWOULDBLOCK);
}

Error Connection::failed(const error_code& error) {
  const bool expired = deadline_.expired();
  const long verdict = tls_ ? SSL_get_verify_result(tls_->native_handle()) : X509_V_OK;
  const auto own = own_certificate();
  close();
  if (expired) return timed_out();
  return socket_error(error, verdict, own).at(step_);
}

/// MongoDB refuses a certificate by closing the connection, and Cassandra with the alert internal_error.
Error Connection::with_certificate_fix(const Error& error) {
  const bool is_unexplained = error.kind() == ErrorKind::refused || error.code() == "TLS_ALERT_80";
  if (!tls_ || heard_ || !is_unexplained || !is_certificate_requested(tls_->native_handle())) return error;
  return with_fix(error, own_certificate() == OwnCertificate::none
                             ? Mistake::maybe_client_certificate_missing
                             : Mistake::maybe_client_certificate_rejected);
}

OwnCertificate Connection::own_certificate() {
  const X509* own = tls_ ? SSL_get_certificate(tls_->native_handle()) : nullptr;
  if (own == nullptr) return OwnCertificate::none;
  return X509_cmp_current_time(X509_get0_notAfter(own)) < 0 ? OwnCertificate::expired : OwnCertificate::valid;
}

bool Connection::arm(SteadyTime deadline, ErrorStep step, std::string_view activity) {
  step_ = step;
  activity_ = activity;
  return deadline_.arm(deadline);
}

void Connection::abandon() {
  if (!limited_->counts_timeout) return;
  error_code error;
  const int socket = socket_.release(error);
  if (!error) limited_->limit->abandon(socket, limited_->name, timed_out());
}

void Connection::close() {
  error_code ignored;
  socket_.close(ignored);
}

/// One attempt at one address.
Task<Result<std::unique_ptr<Stream>>> attempt(asio::any_io_executor executor, tcp::endpoint to,
                                              std::string host, std::shared_ptr<TlsContext> tls,
                                              std::shared_ptr<const LimitedRequest> limited,
                                              SteadyTime deadline) {
  if (limited) {
    const auto admitted = co_await limited->limit->admit(to.address().to_string(), limited->name, deadline);
    if (!admitted) co_return std::unexpected(admitted.error());
  }
  auto connection = std::make_unique<Connection>(executor, tls, std::move(limited));
  auto opened = co_await connection->open(to, deadline);
  if (!opened) co_return std::unexpected(opened.error());
  if (tls) {
    auto shaken = co_await connection->shake_hands(std::move(host), deadline);
    if (!shaken) co_return std::unexpected(shaken.error());
  }
  co_return std::unique_ptr<Stream>(std::move(connection));
}

}  // namespace

Task<Result<std::unique_ptr<Stream>>> Stream::connect(Net& net, HostPort to, std::shared_ptr<TlsContext> tls,
                                                      SteadyTime deadline) {
  return connect_within(nullptr, net, std::move(to), std::move(tls), deadline);
}

Task<Result<std::unique_ptr<Stream>>> connect_within(std::shared_ptr<const LimitedRequest> limited, Net& net,
                                                     HostPort to, std::shared_ptr<TlsContext> tls,
                                                     SteadyTime deadline) {
  auto executor = net.executor();
  auto resolved = co_await net.resolver().resolve(to.host, deadline);
  if (!resolved) co_return std::unexpected(resolved.error());
  const auto& addresses = *resolved;
  const std::size_t count = std::min(addresses.size(), kMaxAddresses);
  auto last = Error(ErrorKind::unreachable, "the host name resolves to no address").at(ErrorStep::resolve);
  for (std::size_t i = 0; i < count; ++i) {
    const SteadyTime now = std::chrono::steady_clock::now();
    // A mute address must leave time for those after it.
    const SteadyTime share = now + (deadline - now) / static_cast<long>(count - i);
    const tcp::endpoint endpoint(addresses[i], to.port);
    auto connected =
        co_await attempt(executor, endpoint, to.host, tls, limited, i + 1 == count ? deadline : share);
    if (connected) co_return connected;
    const std::string address = addresses[i].to_string();
    last = address == to.host ? connected.error() : connected.error().within(address);
    if (last.kind() == ErrorKind::canceled) break;
  }
  co_return std::unexpected(last);
}

Task<Result<std::string>> read_exactly(Stream& stream, std::size_t count, SteadyTime deadline) {
  std::string out(count, '\0');
  for (std::size_t at = 0; at < count;) {
    const auto got = co_await stream.read_some(std::span(out).subspan(at), deadline);
    if (!got) co_return std::unexpected(got.error());
    at += *got;
  }
  co_return out;
}

Task<Result<void>> start_tls(Stream& plain, std::shared_ptr<TlsContext> tls, std::string host,
                             SteadyTime deadline) {
  return dynamic_cast<Connection&>(plain).upgrade(std::move(tls), std::move(host), deadline);
}

Task<Result<Served>> read_served(Net& net, ServedQuestion question, std::shared_ptr<TlsContext> tls,
                                 SteadyTime deadline) {
  const HostPort to{question.address.empty() ? question.to.host : question.address, question.to.port};
  const auto plain = co_await connect_within(question.limited, net, to, nullptr, deadline);
  if (!plain) co_return std::unexpected(plain.error());
  const auto greeted = co_await greet(**plain, question.greeting, deadline);
  if (!greeted) co_return fail_at(ErrorStep::tls, greeted.error());
  co_return co_await dynamic_cast<Connection&>(**plain).see_chain(std::move(tls), std::move(question),
                                                                  deadline);
}

}  // namespace qw::net
