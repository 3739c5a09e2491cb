#include "probes/common/service/client_port_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/core/base/percent.hpp"
#include "probes/common/service/stored_history.hpp"

namespace qw::probes {
namespace {

/// A block is invisible until a connection has succeeded, so the first attempt does not wait for its turn.
constexpr ConnectionCheck::Pace kClientPortPace{
    .pause = std::chrono::seconds(30), .rounds = 6, .starts_early = true};
constexpr Nanoseconds kClientPortsKept = std::chrono::minutes(10);
/// A firewall may log each attempt to reach a port that is closed on purpose.
constexpr Nanoseconds kClosedPortRetry = std::chrono::minutes(10);
/// A port that has been closed for this long when the daemon starts is taken to be closed on purpose.
constexpr Nanoseconds kOpenPortKept = std::chrono::hours(24);
constexpr Nanoseconds kOpenPortRefresh = std::chrono::hours(1);
/// Statistics can be late, and a job on the server's own host passes a firewall. So the port counts as open
/// to other clients only if the server's count rises this often within the window.
constexpr std::size_t kRisesOfOpenPort = 3;
constexpr Nanoseconds kRisesWindow = std::chrono::minutes(1);
/// The first rise must be known before the failure pages.
constexpr Nanoseconds kFirstCountPause = std::chrono::seconds(3), kLaterCountPause = std::chrono::seconds(15);

}  // namespace

ClientPortCheck::ClientPortCheck(const ProbeContext& context, const Access& access)
    : net_(&context.net),
      clock_(&context.clock),
      members_(context.memory.keep_each<Member>(access.member_names())),
      check_(context, kClientPortPace),
      bookmarks_(context, "client ports") {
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

bool ClientPortCheck::needs_accepted(const std::string& member) const {
  const auto& failure = members_.at(member)->failure;
  return failure && clock_->steady() >= failure->next_count;
}

void ClientPortCheck::set_accepted(const std::string& member, std::optional<std::uint64_t> accepted) {
  auto& known = *members_.at(member);
  if (!known.failure) return;
  auto& failure = *known.failure;
  const auto now = clock_->steady();
  failure.next_count = now + (now - failure.since < kRisesWindow ? kFirstCountPause : kLaterCountPause);
  if (!accepted) return;

  if (failure.accepted && accepted > failure.accepted) failure.rises.push_back(now);
  failure.accepted = accepted;
  std::erase_if(failure.rises, [now](SteadyTime rise) { return now - rise > kRisesWindow; });
  if (failure.rises.size() < kRisesOfOpenPort) return;
  known.has_connected = false;
  known.failure.reset();
  bookmarks_.values().erase(percent_encode(member));
}

/// One rise postpones a new failure until the window shows whether more follow.
bool ClientPortCheck::may_be_open_to_others(const Member& member) const {
  if (!member.has_connected) return true;
  return member.failure && !member.failure->rises.empty() &&
         clock_->steady() - member.failure->since < kRisesWindow;
}

void ClientPortCheck::update_bookmarks() {
  const auto now = clock_->wall();
  auto& values = bookmarks_.values();
  std::erase_if(values, [this](const auto& entry) {
    return !members_.contains(percent_decode_leniently(entry.first));
  });
  for (const auto& [name, member] : members_) {
    if (member->client.port == 0) continue;
    const auto key = percent_encode(name);
    const auto found = values.find(key);
    const auto stored = found == values.end() ? std::nullopt : StoredHistory::parse(found->second);
    const auto port = std::to_string(member->client.port);
    const auto age =
        stored && stored->identity == port ? std::chrono::abs(now - stored->at) : Nanoseconds::max();
    if (age < kOpenPortKept) member->has_connected = true;
    if (age > kOpenPortRefresh && member->has_connected && !member->failure && check_.has_connected(name))
      values[key] = StoredHistory{.identity = port, .position = std::nullopt, .at = now}.print();
  }
}

Task<void> ClientPortCheck::run(Facts& into, SteadyTime deadline) {
  co_await bookmarks_.load();
  const ConnectionCheck::Prepare prepare = [this](const std::string& member) -> ConnectionCheck::Attempt {
    const auto found = members_.find(member);
    if (found == members_.end()) return {};
    return std::bind_front(&ClientPortCheck::attempt, net_, clock_, found->second);
  };
  const auto earlier = std::ssize(into.service);
  co_await check_.run(prepare, into, deadline);
  if (bookmarks_.is_loaded()) update_bookmarks();
  bookmarks_.save(into);

  const auto remove_results = [&](auto is_removed) {
    const auto is_of_member = [&](const ServiceResult& result) {
      return is_removed(*members_.at(result.member));
    };
    into.service.erase(std::remove_if(into.service.begin() + earlier, into.service.end(), is_of_member),
                       into.service.end());
  };
  remove_results([this](const Member& member) { return may_be_open_to_others(member); });
  // A server closes its client port during a planned shutdown, and its clients move to the other members.
  if (2 * (std::ssize(into.service) - earlier) > std::ssize(members_)) co_return;
  remove_results(
      [](const Member& member) { return member.failure && member.failure->kind == ErrorKind::refused; });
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
  if (!member->failure) {
    member->failure = Failure{.since = clock->steady()};
    member->ports_expire = {};
  }
  member->failure->kind = stream.error().kind();
  co_return std::unexpected(stream.error().within(fmt::format("client port {}", address.port)));
}

}  // namespace qw::probes
