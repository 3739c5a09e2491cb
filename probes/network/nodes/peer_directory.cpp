#include "probes/network/nodes/peer_directory.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include "daemon/core/model/fact_members.hpp"

namespace qw::probes {

Task<PeerDirectory> PeerDirectory::find(net::Net* net, PeerApiPtr api, SteadyTime deadline) {
  PeerDirectory out{.api = std::move(api), .peers = {}};
  if (!out.api || out.api->peers.empty()) co_return out;

  std::vector<PeerEntry> entries;
  for (const auto& text : out.api->peers) {
    if (auto entry = PeerEntry::parse(text)) entries.push_back(std::move(*entry));
  }
  out.peers = co_await find_peers(*net, std::move(entries), deadline);
  co_return out;
}

net::HostPort PeerDirectory::address_of(const Peer& peer) const {
  // A certificate is issued for a name.
  const bool by_name = api->tls || peer.addresses.empty();
  return {.host = by_name ? std::string(host_of(peer.name)) : peer.addresses.front().to_string(),
          .port = peer.port != 0 ? peer.port : api->port};
}

std::optional<net::HostPort> PeerDirectory::daemon_at(const asio::ip::address& address,
                                                      std::string_view member) const {
  // The daemon on localhost is this daemon.
  if (!api || address == asio::ip::address_v4::loopback() || address == asio::ip::address_v6::loopback())
    return std::nullopt;

  for (const auto& peer : peers) {
    if (std::ranges::find(peer.addresses, address) != peer.addresses.end())
      return address_of({.name = peer.name, .port = peer.port, .addresses = {address}});
  }

  // A mesh may include routers and other people's machines, which must not receive the login.
  if (!api->headers.empty() || address.is_loopback() || (api->tls && member.empty())) return std::nullopt;
  return address_of({.name = std::string(member), .addresses = {address}});
}

std::vector<net::HostPort> PeerDirectory::ring(std::string_view self,
                                               const std::set<asio::ip::address>& own) const {
  std::map<std::pair<asio::ip::address, std::uint16_t>, const Peer*> sorted;
  for (const auto& peer : peers) {
    if (!peer.addresses.empty()) sorted.try_emplace({peer.addresses.front(), address_of(peer).port}, &peer);
  }
  if (sorted.empty()) return {};

  // A dual-stack daemon may be listed twice. IPv4 addresses sort first.
  const auto lowest = sorted.begin()->first.first;
  std::erase_if(sorted, [&](const auto& entry) { return entry.first.first.is_v4() != lowest.is_v4(); });

  // Only the listed address counts: bridges and tunnels give all hosts addresses that sort to the same place.
  auto place = std::ranges::find_if(sorted, [&](const auto& entry) { return entry.second->name == self; });
  if (place == sorted.end())
    place = std::ranges::find_if(sorted, [&](const auto& entry) { return is_own(*entry.second, own); });
  // A new Pod is not in DNS yet, and takes the place of its address within the listed range.
  if (const auto unlisted = own.lower_bound(lowest); place == sorted.end() && unlisted != own.end())
    place = sorted.lower_bound({*unlisted, 0});

  std::vector<net::HostPort> out;
  for (std::size_t i = 0; i < sorted.size(); ++i, ++place) {
    if (place == sorted.end()) place = sorted.begin();
    const auto& peer = *place->second;
    if (peer.name != self && !is_own(peer, own)) out.push_back(address_of(peer));
  }
  return out;
}

}  // namespace qw::probes
