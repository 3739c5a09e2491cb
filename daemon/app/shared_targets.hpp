#pragma once
#include "daemon/app/configuration.hpp"
#include "daemon/peers/peer_daemons.hpp"

namespace qw {

/// Logs a warning every hour while many daemons in `placement.peers` probe the same clusters.
Task<void> warn_of_shared_targets(const Clock& clock, const Configuration& configuration, PeerDaemons& peers);

}  // namespace qw
