#pragma once
#include <functional>
#include <span>
#include <vector>

#include "daemon/alerting/causes/diagnose.hpp"

namespace qw::causes {

/// Most hosts of a mesh up to this size may really be down. Its daemons believe the members that they reach.
inline constexpr std::size_t kSmallMesh = 5;

/// The peers of a mesh round, and this daemon.
std::size_t probed_mesh_size(const Round& round);
/// Whether a mesh round shows this daemon in a minority of the peers that it probes. Peers from DNS count at
/// once, although the probe reports them as unreachable only later.
bool has_lost_most_peers(const Round& round);

/// Makes one finding of the hosts that were lost together. On the smaller side of a partition, that finding
/// is the daemon's own isolation.
void join_lost_hosts(std::vector<Finding>& findings, std::span<const Observation* const> observations,
                     const Site& site, const Causes& before);

/// A lost group alerts once for each of its hosts that this daemon probes, so that silences for those hosts
/// apply. Each part has its host in both `host` and `hosts`. Any other cause is its own only part.
Causes split_by_host(const Cause& cause, const std::function<const Tuning*(const TargetId&)>& tuning_of);

}  // namespace qw::causes
