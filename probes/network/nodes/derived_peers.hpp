#pragma once
#include <set>
#include <span>
#include <string>
#include <vector>

#include "daemon/core/model/round.hpp"
#include "probes/network/nodes/peers.hpp"

namespace qw::probes {

/// The hosts of the members in `rounds` and those in `configured`, with one name for each machine.
std::vector<PeerEntry> hosts_of_targets(std::span<const RoundPtr> rounds,
                                        std::span<const PeerEntry> configured);

/// The user has not listed a derived peer, so its firewall may have always dropped the probes. Such a peer is
/// judged only after its first reply.
class DerivedPeers {
 public:
  /// Removes the peers that have never replied from one round, and returns their names.
  std::vector<std::string> leave_out_unknown(Facts& facts, std::span<const Peer> peers);

 private:
  std::set<std::string> replied_;
};

}  // namespace qw::probes
