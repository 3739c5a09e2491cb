#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "config/fields.hpp"
#include "probes/network/nodes/mesh.hpp"
#include "probes/network/nodes/nodes_orders.hpp"
#include "probes/network/nodes/peers.hpp"

namespace qw::probes {

/// What a `nodes` target is configured to do.
struct NodesOptions {
  /// With `from_targets`, the hosts of the targets that another daemon may probe instead of this one.
  std::vector<PeerEntry> members;
  bool from_targets = false;
  std::map<std::string, std::string> zones;  ///< by member
  std::vector<std::string> methods;          ///< "stamp", "icmp", "tcp", each once, as configured
  std::string self;
  std::uint16_t port = 0;
  NodesPace pace;
  std::optional<std::uint16_t> tcp_port;
  bool tcp_reset = false;
  bool peer_observations = true;
  MeshOptions mesh;
  std::string clock_profile = "default";
};

/// Declares the keys and reads them; what is wrong with them is reported to `fields`.
NodesOptions read_nodes_options(config::Fields& fields);

}  // namespace qw::probes
