#pragma once
#include <optional>
#include <set>
#include <string_view>
#include <vector>
#include "probes/network/nodes/peers.hpp"
#include "probes/peer_api.hpp"

namespace qw::probes {

/// The daemons in `placement.peers`, as DNS lists them at one moment.
struct PeerDirectory {
  /// Empty if `api` is null.
  static Task<PeerDirectory> find(net::Net* net, PeerApiPtr api, SteadyTime deadline);

  /// The HTTP address of a listed daemon.
  net::HostPort address_of(const Peer& peer) const;
  /// The HTTP address of the daemon on a mesh member; nothing if it must not be contacted. With TLS, an
  /// unlisted daemon needs `member` as the name to verify.
  std::optional<net::HostPort> daemon_at(const asio::ip::address& address, std::string_view member) const;
  /// All other daemons in the order of their addresses, beginning after this daemon. `self` is
  /// `placement.self`, and `own` has the addresses of this host.
  std::vector<net::HostPort> ring(std::string_view self, const std::set<asio::ip::address>& own) const;

  PeerApiPtr api;
  std::vector<Peer> peers;
};

}  // namespace qw::probes
