#pragma once
#include <array>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <functional>
#include <list>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "tests/unit/systems/redis/redis_fixture.hpp"

namespace qw::probes {

/// Probes of one target, and servers of a binary protocol whose requests each fit in one read.
class ReplyFixture : public RedisFixture {
 protected:
  /// Called until the fixture is torn down, so it must not refer to a test's local variables.
  using Responder = std::function<std::string(std::string_view request)>;

  /// Returns the server's address.
  std::string start_server(Responder responder, std::string first_bytes = {}) {
    auto& server = servers_.emplace_back(
        Server{asio::ip::tcp::acceptor(io_, any_port()), std::move(responder), std::move(first_bytes)});
    tasks_.spawn("accept", accept_all(server));
    return address_of(server.acceptor.local_endpoint());
  }
  std::string closed_port() const { return address_of(not_listening_.local_endpoint()); }

  std::unique_ptr<Probe> create(const ProbeKind& kind, GivenFields::Values values) {
    GivenFields fields(std::move(values));
    const ProbeMaker maker = kind.read(fields);
    EXPECT_EQ(fields.problems, std::vector<std::string>{});
    return maker({.net = net_, .clock = clock_, .memory = memory_}).value();
  }
  /// The error of the target's only member.
  Error failure_of(const ProbeKind& kind, GivenFields::Values values) {
    const Facts facts = ask(*create(kind, std::move(values)));
    EXPECT_TRUE(facts.responded.empty());
    return facts.unanswered.at(0).error;
  }

 private:
  struct Server {
    asio::ip::tcp::acceptor acceptor;
    Responder responder;
    std::string first_bytes;
  };

  static asio::ip::tcp::endpoint any_port() { return {asio::ip::address_v4::loopback(), 0}; }
  static std::string address_of(const asio::ip::tcp::endpoint& endpoint) {
    return "127.0.0.1:" + std::to_string(endpoint.port());
  }

  Task<void> accept_all(Server& server) {
    while (true) {
      auto accepted = co_await server.acceptor.async_accept(asio::as_tuple(asio::use_awaitable));
      if (std::get<0>(accepted)) co_return;
      tasks_.spawn("serve", serve_connection(server, std::move(std::get<1>(accepted))));
    }
  }
  static Task<void> serve_connection(const Server& server, asio::ip::tcp::socket socket) {
    constexpr auto kToken = asio::as_tuple(asio::use_awaitable);
    std::array<char, 4096> request{};
    std::string reply = server.first_bytes;
    while (true) {
      const auto written = co_await asio::async_write(socket, asio::buffer(reply), kToken);
      if (std::get<0>(written)) co_return;
      const auto received = co_await socket.async_read_some(asio::buffer(request), kToken);
      if (std::get<0>(received) || !server.responder) co_return;
      reply = server.responder(std::string_view(request.data(), std::get<1>(received)));
    }
  }

  ProbeMemory memory_ = ProbeMemory::for_new_target();
  std::list<Server> servers_;
  asio::ip::tcp::socket not_listening_{io_, any_port()};
};

}  // namespace qw::probes
