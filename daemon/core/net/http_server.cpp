// The HTTP server's clients and their deadlines. Every client is in one of the queues of
// http_server_queue.hpp, and one task closes those that have expired, so an idle daemon sets no timers.
#include "daemon/core/net/http_server.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <ranges>
#include <set>
#include <vector>

#include "daemon/core/net/http_server_impl.hpp"
#include "daemon/core/net/http_server_tls.hpp"

namespace qw::net {
namespace {

using asio::ip::tcp;
using boost::system::error_code;

std::string ip_of(const tcp::socket& socket) {
  error_code error;
  const auto address = socket.remote_endpoint(error).address();
  if (error) return {};
  if (address.is_v6() && address.to_v6().is_v4_mapped()) {
    return asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6()).to_string();
  }
  return address.to_string();
}

ClientQueues::Times times_of(const HttpServer::Limits& limits) {
  ClientQueues::Times times;
  times.request = limits.header_timeout;
  times.kept = limits.idle_timeout;
  times.writing = limits.write_timeout;
  return times;
}

/// Closes clients whose time is over, until the server stops and the last one is gone.
Task<void> enforce_deadlines(std::shared_ptr<HttpServer::Impl> server) {
  while (!server->stopping || !server->clients.empty()) {
    const auto now = SystemClock().steady();
    while (auto* expired = server->clients.expired(now)) {
      const auto phase = expired->phase();
      if (phase != ClientPhase::kept && phase != ClientPhase::closing) ++server->stats.timeouts;
      server->close(*static_cast<ServerClient*>(expired));
    }
    server->wake.expires_at(
        std::chrono::time_point_cast<asio::steady_timer::duration>(server->clients.next_deadline()));
    co_await server->wake.async_wait(asio::as_tuple(asio::use_awaitable));
  }
}

Task<Result<void>> join(std::shared_ptr<HttpServer::Impl> server) {
  co_await server->tasks.join();
  co_return Result<void>();
}

}  // namespace

ServerClient::ServerClient(std::shared_ptr<HttpServer::Impl> server_, tcp::socket socket_)
    : server(std::move(server_)), socket(std::move(socket_)), ip(ip_of(socket)) {
  server->move(*this, ClientPhase::fresh);
}

ServerClient::~ServerClient() {
  server->close(*this);
  server->reserve.refill();
  if (server->stopping) server->wake.cancel();
}

HttpServer::Impl::Impl(asio::any_io_executor executor_, Handler handler_, Limits limits_,
                       async::TaskGroup::OnBug on_bug_)
    : executor(executor_),
      handler(std::move(handler_)),
      limits(limits_),
      on_bug(on_bug_),
      clients(times_of(limits_)),
      wake(executor_),
      tasks(executor_, std::move(on_bug_)) {}

bool HttpServer::Impl::evict_one() {
  auto* victim = clients.evictable();
  if (victim == nullptr) return false;
  ++stats.evicted;
  close(*static_cast<ServerClient*>(victim));
  return true;
}

void HttpServer::Impl::move(ServerClient& client, ClientPhase to) {
  clients.move(client, to, SystemClock().steady());
  const auto next = clients.next_deadline();
  if (next < wake.expiry()) wake.cancel();
}

void HttpServer::Impl::begin_upload(ServerClient& client, std::size_t bytes) {
  client.upload_bytes = bytes;
  // Smaller bodies cannot exceed the limit, even on all connections.
  if (bytes * limits.max_connections <= limits.max_upload_bytes) return;
  std::size_t total = bytes;
  std::vector<ServerClient*> too_many;
  for (auto* entry : clients.all(ClientPhase::request) | std::views::reverse) {
    auto* const other = static_cast<ServerClient*>(entry);
    if (other == &client || other->upload_bytes == 0) continue;
    total += other->upload_bytes;
    if (total > limits.max_upload_bytes) too_many.push_back(other);
  }
  stats.evicted += too_many.size();
  for (auto* other : too_many) close(*other);
}

void HttpServer::Impl::begin_reply(ServerClient& client, const ServerReply& reply) {
  client.reply_began = SystemClock().steady();
  client.body = reply.body.get();
  move(client, ClientPhase::writing);
  if (client.body != nullptr && client.body->size() > kReplySlice) limit_slow_readers(client.reply_began);
}

bool HttpServer::Impl::note_progress(ServerClient& client) {
  if (client.gone()) return false;
  if (SystemClock().steady() - client.reply_began < limits.reply_timeout) {
    move(client, ClientPhase::writing);
    return true;
  }
  ++stats.timeouts;
  close(client);
  return false;
}

/// Each slow reader keeps its body in memory. Those that made progress last may go on.
void HttpServer::Impl::limit_slow_readers(SteadyTime now) {
  std::set<const std::string*> bodies;
  std::size_t all_bytes = 0, slow_bytes = 0;
  std::vector<ServerClient*> too_many;
  const auto& writing = clients.all(ClientPhase::writing);
  for (auto at = writing.rbegin(); at != writing.rend(); ++at) {
    auto& client = *static_cast<ServerClient*>(*at);
    if (client.body == nullptr || bodies.contains(client.body)) continue;
    const auto size = client.body->size();
    const bool is_slow = now - client.reply_began >= limits.write_timeout;
    if ((is_slow && slow_bytes > 0 && slow_bytes + size > limits.max_slow_bytes) ||
        (size > kReplySlice && all_bytes > 0 && all_bytes + size > limits.max_reply_bytes)) {
      too_many.push_back(&client);
      continue;
    }
    bodies.insert(client.body);
    all_bytes += size;
    if (is_slow) slow_bytes += size;
  }
  stats.timeouts += too_many.size();
  for (auto* client : too_many) close(*client);
}

void HttpServer::Impl::close(ServerClient& client) {
  clients.move(client, ClientPhase::gone, SystemClock().steady());
  error_code ignored;
  client.socket.close(ignored);
  if (client.stream) client.stream->close();
}

void HttpServer::Impl::close_all(std::initializer_list<ClientPhase> phases) {
  for (const auto phase : phases) {
    while (auto* client = clients.front(phase)) close(*static_cast<ServerClient*>(client));
  }
}

void HttpServer::Impl::begin_stop() {
  stopping = true;
  error_code ignored;
  for (auto& acceptor : acceptors) acceptor.close(ignored);
  close_all({ClientPhase::fresh, ClientPhase::kept, ClientPhase::request, ClientPhase::streaming});
  wake.cancel();
}

HttpServer::HttpServer(asio::any_io_executor executor, Handler handler, Limits limits,
                       async::TaskGroup::OnBug on_bug)
    : impl_(std::make_shared<Impl>(std::move(executor), std::move(handler), limits, std::move(on_bug))) {}

HttpServer::~HttpServer() {
  impl_->begin_stop();
  impl_->close_all({ClientPhase::handling, ClientPhase::writing, ClientPhase::closing});
}

Result<void> HttpServer::set_tls(const Tls& tls) {
  auto context = make_server_context(tls);
  if (!context) return std::unexpected(context.error().within("tls_server_config"));
  impl_->tls = std::move(*context);
  return {};
}

Result<HostPort> HttpServer::listen(const HostPort& address) {
  const auto port = start_listener(impl_, address);
  if (!port) return std::unexpected(port.error());
  if (!std::exchange(impl_->watching, true)) impl_->tasks.spawn("http deadlines", enforce_deadlines(impl_));
  return HostPort{.host = address.host, .port = *port};
}

Task<void> HttpServer::stop(SteadyTime deadline) {
  auto server = impl_;
  server->begin_stop();
  auto joined = co_await async::with_deadline(join(server), deadline);
  if (joined) co_return;
  server->close_all({ClientPhase::handling, ClientPhase::writing, ClientPhase::closing});
  server->tasks.cancel();
  co_await server->tasks.join();
}

HttpServer::Stats HttpServer::stats() const {
  auto stats = impl_->stats;
  stats.connections = impl_->clients.size();
  return stats;
}

}  // namespace qw::net
