#pragma once
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "probes/network/nodes/large_packets.hpp"
#include "probes/network/nodes/nodes_orders.hpp"
#include "probes/network/nodes/peer_daemon.hpp"
#include "probes/network/nodes/peer_directory.hpp"
#include "probes/probe.hpp"

namespace qw::probes {

/// What the mesh does with each peer that runs a STAMP reflector, beside its packet trains: it sends large
/// packets, and fetches the observations of the peer's daemon.
class ReflectorChecks {
 public:
  /// `tcp_port` shows the MSS of a path. By default, it is the port of the peer's daemon.
  ReflectorChecks(const ProbeContext& context, bool fetches_observations,
                  std::optional<std::uint16_t> tcp_port = std::nullopt);

  /// Returns the number of peers whose observations were added.
  Task<std::size_t> run(std::vector<NodeWay> reflectors, Facts* into, SteadyTime deadline);

 private:
  struct Checked {
    LargePackets large;
    std::unique_ptr<PeerDaemon> daemon = nullptr;
  };

  net::Net* net_;
  const Clock* clock_;
  std::function<PeerApiPtr()> api_;  ///< empty: observations are not fetched
  std::optional<std::uint16_t> tcp_port_;
  std::map<std::pair<std::string, net::Endpoint>, Checked> peers_;
  PeerDirectory directory_;
  SteadyTime directory_expires_;
};

}  // namespace qw::probes
