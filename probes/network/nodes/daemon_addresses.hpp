#pragma once
#include <map>
#include <optional>
#include <string_view>

#include "daemon/core/net/stream.hpp"
#include "probes/peer_api.hpp"

namespace qw::probes {

/// The daemons in `placement.peers`, by address.
using ListedDaemons = std::map<asio::ip::address, net::HostPort>;
Task<ListedDaemons> find_listed_daemons(net::Net* net, PeerApiPtr api, SteadyTime deadline);

/// The HTTP address of the daemon on a mesh member; nothing if it must not be contacted.
std::optional<net::HostPort> daemon_at(const asio::ip::address& address, std::string_view member,
                                       const PeerApi& api, const ListedDaemons& listed);

}  // namespace qw::probes
