#include "probes/network/nodes/reflector_checks.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <vector>

namespace qw::probes {
namespace {

/// Enough for a TLS handshake between continents, and leaves the round time for extra packets.
constexpr Nanoseconds kReflectorChecksWithin = std::chrono::milliseconds(1500);

Task<bool> add_large_packet_check(LargePackets* packets, std::uint16_t tcp_port, Facts* into,
                                  SteadyTime deadline) {
  auto observation = co_await packets->check(deadline, tcp_port);
  if (observation) into->observations.push_back(std::move(*observation));
  co_return false;
}

}  // namespace

ReflectorChecks::ReflectorChecks(const ProbeContext& context, bool fetches_observations,
                                 std::optional<std::uint16_t> tcp_port)
    : net_(&context.net),
      clock_(&context.clock),
      api_(fetches_observations ? context.peer_api : nullptr),
      tcp_port_(tcp_port) {}

Task<std::size_t> ReflectorChecks::run(std::vector<NodeWay> reflectors, Facts* into, SteadyTime deadline) {
  const auto start = clock_->steady();
  deadline = std::min(deadline, start + kReflectorChecksWithin);
  const auto api = api_ && !reflectors.empty() ? api_() : nullptr;
  const auto is_new = [this](const NodeWay& one) { return !peers_.contains({one.member, one.to}); };
  if (api != directory_.api || std::ranges::any_of(reflectors, is_new) || start >= directory_expires_) {
    directory_ = co_await PeerDirectory::find(net_, api, start + (deadline - start) / 4);
    directory_expires_ = start + list_lifetime(directory_.peers.size());
  }

  auto before = std::exchange(peers_, {});
  std::set<std::string_view> fetched;
  std::vector<Task<bool>> tasks;
  for (const auto& reflector : reflectors) {
    const std::pair key(reflector.member, reflector.to);
    if (auto known = before.extract(key)) peers_.insert(std::move(known));
    auto& checked =
        peers_.try_emplace(key, LargePackets(net_->executor(), reflector.member, reflector.to)).first->second;
    const auto daemon = directory_.daemon_at(reflector.to.address(), reflector.member);
    const auto tcp_port = tcp_port_.value_or(daemon ? daemon->port : 0);
    tasks.push_back(add_large_packet_check(&checked.large, tcp_port, into, deadline));

    if (!daemon || !fetched.insert(reflector.member).second) continue;
    if (!checked.daemon || !checked.daemon->client().is_for(api, *daemon))
      checked.daemon = std::make_unique<PeerDaemon>(*net_, *clock_, reflector.member, *daemon, api);
    tasks.push_back(checked.daemon->fetch(into, deadline));
  }
  const auto results = co_await async::all(std::move(tasks));
  co_return static_cast<std::size_t>(std::ranges::count(results, true));
}

}  // namespace qw::probes
