#include "probes/common/service/client_port_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace qw::probes {
namespace {

/// A block is invisible until a connection has succeeded, so the first attempt does not wait for its turn.
constexpr ConnectionCheck::Pace kClientPortPace{
    .pause = std::chrono::seconds(30), .rounds = 6, .starts_early = true};
constexpr Nanoseconds kClientPortsKept = std::chrono::minutes(10);
/// A firewall may log each attempt to reach a port that is closed on purpose.
constexpr Nanoseconds kClosedPortRetry = std::chrono::minutes(10);

}  // namespace

ClientPortCheck::ClientPortCheck(const ProbeContext& context, const Access& access)
    : net_(&context.net),
      clock_(&context.clock),
      members_(context.memory.keep_each<Member>(access.member_names())),
      check_(context, kClientPortPace) {
  for (const auto& address : access.members) addresses_.emplace(address.print(), address);
}

void ClientPortCheck::set_ports(const std::string& member, const Ports& ports, Handshake handshake) {
  const auto& address = addresses_.at(member);
  // If a proxy or a container maps the monitoring port, the client port's number may belong to another
  // server.
  const bool is_direct = address.port == ports.http || address.port == ports.https;
  const net::HostPort client{.host = address.host,
                             .port = static_cast<std::uint16_t>(
                                 is_direct && std::in_range<std::uint16_t>(ports.client) ? ports.client : 0)};

  auto& known = *members_.at(member);
  if (known.client != client) known = Member();
  known.client = client;
  known.handshake = std::move(handshake);
  known.ports_expire = clock_->steady() + kClientPortsKept;
}

bool ClientPortCheck::needs_ports(const std::string& member) const {
  return clock_->steady() >= members_.at(member)->ports_expire;
}

Task<void> ClientPortCheck::run(Facts& into, SteadyTime deadline) {
  const ConnectionCheck::Prepare prepare = [this](const std::string& member) -> ConnectionCheck::Attempt {
    const auto found = members_.find(member);
    if (found == members_.end()) return {};
    return std::bind_front(&ClientPortCheck::attempt, net_, clock_, found->second);
  };
  const auto earlier = std::ssize(into.service);
  co_await check_.run(prepare, into, deadline);

  // A server closes its client port during a planned shutdown, and its clients move to the other members.
  if (2 * (std::ssize(into.service) - earlier) > std::ssize(members_)) co_return;
  const auto is_closed = [this](const ServiceResult& result) {
    return members_.at(result.member)->failure == ErrorKind::refused;
  };
  into.service.erase(std::remove_if(into.service.begin() + earlier, into.service.end(), is_closed),
                     into.service.end());
}

Task<Result<void>> ClientPortCheck::attempt(net::Net* net, const Clock* clock, std::shared_ptr<Member> member,
                                            SteadyTime deadline) {
  const auto address = member->client;
  if (address.port == 0 || (!member->has_connected && clock->steady() < member->next_attempt))
    co_return Result<void>();
  member->next_attempt = clock->steady() + kClosedPortRetry;

  const auto stream = co_await net::Stream::connect(*net, address, nullptr, deadline);
  Result<void> completed;
  if (const auto handshake = member->handshake; stream && handshake)
    completed = co_await handshake(stream->get(), address.host, deadline);
  if (member->client != address) co_return Result<void>();

  if (stream || !member->has_connected) {
    member->has_connected = member->has_connected || (stream && completed);
    member->failure.reset();
    co_return Result<void>();
  }
  if (!std::exchange(member->failure, stream.error().kind())) member->ports_expire = {};
  co_return std::unexpected(stream.error().within(fmt::format("client port {}", address.port)));
}

}  // namespace qw::probes
