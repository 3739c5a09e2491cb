#pragma once
#include <memory>
#include <vector>

#include "probes/probe.hpp"

namespace qw::probes {

/// The times that one round of a `nodes` target has for the hosts of the members that responded in `cluster`.
/// It uses this daemon's own paths, and those that other daemons have shared.
std::vector<MemberRoundTrip> mesh_round_trips(const Round& mesh, const Facts& cluster, SteadyTime now);

/// Adds those times to the facts of a cluster, so that a recording of the cluster alone has them too.
std::unique_ptr<Probe> with_mesh_round_trips(std::unique_ptr<Probe> probe, const ProbeContext& context);

}  // namespace qw::probes
