#include "probes/network/nodes/daemon_addresses.hpp"

#include <utility>
#include <vector>

#include "daemon/core/model/fact_members.hpp"
#include "probes/network/nodes/peers.hpp"

namespace qw::probes {

Task<ListedDaemons> find_listed_daemons(net::Net* net, PeerApiPtr api, SteadyTime deadline) {
  std::vector<PeerEntry> entries;
  for (const auto& text : api->peers) {
    if (auto entry = PeerEntry::parse(text)) entries.push_back(std::move(*entry));
  }
  const auto peers = co_await find_peers(*net, std::move(entries), deadline);
  ListedDaemons listed;
  for (const auto& peer : peers) {
    for (const auto& address : peer.addresses) {
      // A certificate is issued for a name.
      auto host = api->tls ? std::string(host_of(peer.name)) : address.to_string();
      listed.emplace(address,
                     net::HostPort{.host = std::move(host), .port = peer.port != 0 ? peer.port : api->port});
    }
  }
  co_return listed;
}

std::optional<net::HostPort> daemon_at(const asio::ip::address& address, std::string_view member,
                                       const PeerApi& api, const ListedDaemons& listed) {
  // The daemon on localhost is this one.
  if (address == asio::ip::address_v4::loopback() || address == asio::ip::address_v6::loopback())
    return std::nullopt;
  if (const auto found = listed.find(address); found != listed.end()) return found->second;
  // A mesh may include routers and other people's machines, which must not receive the login.
  if (!api.headers.empty() || address.is_loopback()) return std::nullopt;
  return net::HostPort{.host = api.tls ? std::string(host_of(member)) : address.to_string(),
                       .port = api.port};
}

}  // namespace qw::probes
