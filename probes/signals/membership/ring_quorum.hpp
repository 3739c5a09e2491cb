#pragma once
#include "probes/signals/membership/liveness.hpp"
#include "probes/signals/membership/sides.hpp"

namespace qw::signals {

/// The quorum of a cluster whose nodes each hold a part of the data. `missed`: one for each view.
///
/// Once half of the nodes are gone, some data has lost its quorum, whatever the replication factor. Fewer may
/// be enough, so a larger ring has no result until its quorum is known to be lost.
std::optional<ViewQuorum> find_ring_quorum(std::span<const ClusterView> views, std::span<const Missed> missed,
                                           std::size_t unreachable);

}  // namespace qw::signals
