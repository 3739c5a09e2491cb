#include "probes/systems/nats/nats_client_port.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/net/starttls.hpp"

namespace qw::probes {
namespace {

/// A server with `handshake_first: true` sends no greeting, and waits 2 s for the handshake.
constexpr Nanoseconds kNatsGreetingWait = std::chrono::milliseconds(700);

Task<Result<void>> complete_nats_handshake(std::shared_ptr<net::TlsContext> tls, net::Stream* stream,
                                           std::string host, SteadyTime deadline) {
  std::string input;
  const auto greeting = co_await open_nats_session(*stream, input, std::move(tls), std::move(host), deadline);
  co_return greeting ? Result<void>() : std::unexpected(greeting.error());
}

/// The ID of the newest client on another host. The server's own total also counts local clients, which pass
/// a firewall, and the port checks of other daemons.
Task<std::optional<std::uint64_t>> find_newest_nats_client(HttpMember* server, std::string path,
                                                           SteadyTime deadline) {
  constexpr std::uint64_t kNewest = 64;
  // The list is sorted by ID, and includes closed connections.
  const auto page = [&path](std::uint64_t offset) {
    return fmt::format("{}/connz?state=any&limit={}&offset={}", path, 2 * kNewest, offset);
  };
  auto reply = co_await server->get(page(0), &wire::parse_nats_connz, deadline);
  if (reply && reply->value.total > 2 * kNewest)
    reply = co_await server->get(page(reply->value.total - kNewest), &wire::parse_nats_connz, deadline);
  if (!reply) co_return std::nullopt;

  std::uint64_t newest = 0;
  for (const auto& [id, ip] : reply->value.clients) {
    const bool is_local = ip.starts_with("127.") || ip == "::1" || ip == host_of(server->name());
    if (!is_local) newest = std::max(newest, id);
  }
  co_return newest;
}

}  // namespace

Task<Result<wire::NatsOperation>> receive_nats_operation(net::Stream& stream, std::string& input,
                                                         SteadyTime deadline) {
  std::array<char, 1024> block{};
  while (true) {
    auto operation = wire::read_nats_operation(input);
    if (!operation) co_return std::unexpected(operation.error());
    if (auto& complete = *operation) {
      input.erase(0, complete->bytes);
      co_return std::move(*complete);
    }
    const auto count = co_await stream.read_some(block, deadline);
    if (!count) co_return std::unexpected(count.error());
    input.append(block.data(), *count);
  }
}

Task<Result<wire::NatsOperation>> open_nats_session(net::Stream& stream, std::string& input,
                                                    std::shared_ptr<net::TlsContext> tls, std::string host,
                                                    SteadyTime deadline) {
  input.clear();
  // A read would close the connection at its deadline, so the socket is polled.
  const SteadyTime until = std::chrono::steady_clock::now() + kNatsGreetingWait;
  while (tls && stream.quiet() && std::chrono::steady_clock::now() < until) {
    const bool slept =
        co_await async::sleep_until(std::chrono::steady_clock::now() + std::chrono::milliseconds(10));
    if (!slept) co_return fail(ErrorKind::canceled, "canceled");
  }
  Result<wire::NatsOperation> greeting = wire::NatsOperation();
  if (!tls || !stream.quiet()) greeting = co_await receive_nats_operation(stream, input, deadline);
  if (!tls || !greeting || greeting->kind == wire::NatsOperation::Kind::error) co_return greeting;

  // Nothing that arrived in plain text may count as a reply.
  input.clear();
  const auto secured = co_await net::start_tls(stream, std::move(tls), std::move(host), deadline);
  if (!secured) co_return std::unexpected(secured.error());
  co_return greeting;
}

Task<void> NatsClientPorts::count_clients(HttpMember* server, std::string path, SteadyTime deadline) {
  if (!check_.needs_accepted(server->name())) co_return;
  const auto newest = co_await find_newest_nats_client(server, std::move(path), deadline);
  check_.set_accepted(server->name(), newest);
}

void NatsClientPorts::observe(const std::string& member, const wire::NatsVarz& server) {
  if (server.requires_tls && !tls_) {
    // Nothing is sent or read after the handshake, so the server's identity does not matter.
    net::TlsFiles unverified;
    unverified.enabled = unverified.insecure_skip_verify = true;
    tls_ = net::TlsContext::make(unverified).value_or(nullptr);
  }
  const bool can_connect = !server.requires_certificate && (!server.requires_tls || tls_);
  ClientPortCheck::Handshake handshake;
  if (server.requires_tls) handshake = std::bind_front(&complete_nats_handshake, tls_);
  check_.set_ports(
      member,
      {.client = can_connect ? server.client_port : 0, .http = server.http_port, .https = server.https_port},
      std::move(handshake));
}

}  // namespace qw::probes
