#pragma once
#include <array>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <list>
#include <memory>
#include <string>

#include "daemon/core/net/http_server.hpp"
#include "daemon/core/net/http_server_queue.hpp"

/// The state that the HTTP server's listeners and sessions share.
namespace qw::net {

/// How much of a reply is passed to the kernel in one turn of the event loop.
inline constexpr std::size_t kReplySlice = 128 << 10;

/// Spare descriptors, so that a scrape (which also reads /proc) succeeds when all others are in use.
class DescriptorReserve {
 public:
  DescriptorReserve() { refill(); }
  ~DescriptorReserve();
  DescriptorReserve(const DescriptorReserve&) = delete;
  DescriptorReserve& operator=(const DescriptorReserve&) = delete;

  /// False if none is left.
  bool release();
  void refill();

 private:
  std::array<int, 4> descriptors_{};
  std::size_t held_ = 0;
};

/// One connection. It is in the queues from its construction until it is closed.
struct ServerClient : ClientQueues::Client {
  ServerClient(std::shared_ptr<HttpServer::Impl> server_, asio::ip::tcp::socket socket_);
  ~ServerClient();
  bool gone() const { return phase() == ClientPhase::gone; }

  std::shared_ptr<HttpServer::Impl> server;
  asio::ip::tcp::socket socket;
  std::string ip;
  bool on_loopback_listener = false;
  std::shared_ptr<ServerStream> stream;  ///< null unless a stream is being sent
  std::size_t upload_bytes = 0;          ///< 0 unless a request body is being received
  SteadyTime reply_began;
  const std::string* body = nullptr;  ///< null unless a body is being sent
};

/// Shared by the server and its tasks, because a task may outlive the server when the loop is destroyed.
struct HttpServer::Impl : std::enable_shared_from_this<HttpServer::Impl> {
  Impl(asio::any_io_executor executor_, Handler handler_, Limits limits_, async::TaskGroup::OnBug on_bug_);

  /// Closes the client that is needed least. False if handlers are running for all of them.
  bool evict_one();
  void move(ServerClient& client, ClientPhase to);
  /// Closes the oldest uploads if all together exceed `max_upload_bytes`.
  void begin_upload(ServerClient& client, std::size_t bytes);
  void begin_reply(ServerClient& client, const ServerReply& reply);
  /// Restarts the write timeout. False if the client is gone or has exceeded the reply timeout.
  bool note_progress(ServerClient& client);
  void limit_slow_readers(SteadyTime now);
  void close(ServerClient& client);
  void close_all(std::initializer_list<ClientPhase> phases);
  void begin_stop();

  asio::any_io_executor executor;
  Handler handler;
  Limits limits;
  async::TaskGroup::OnBug on_bug;
  ClientQueues clients;
  Stats stats;
  DescriptorReserve reserve;
  std::list<asio::ip::tcp::acceptor> acceptors;
  std::shared_ptr<asio::ssl::context> tls;  ///< null: plain HTTP
  asio::steady_timer wake;                  ///< for the task that enforces the deadlines
  bool watching = false;
  bool stopping = false;
  async::TaskGroup tasks;
};

/// Opens a socket and starts to accept clients. Returns the bound port (http_server_listener.cpp).
Result<std::uint16_t> start_listener(const std::shared_ptr<HttpServer::Impl>& server,
                                     const HostPort& address);

/// Serves requests until the connection ends. `tls` is null for plain HTTP (http_server_session.cpp).
Task<void> serve_client(std::unique_ptr<ServerClient> client, std::shared_ptr<asio::ssl::context> tls);

}  // namespace qw::net
