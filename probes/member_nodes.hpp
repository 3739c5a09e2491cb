#pragma once
#include <memory>

#include "probes/probe.hpp"

namespace qw::probes {

/// With `placement.node_daemons`, adds to a mesh's rounds the observations of the daemons on the hosts that
/// run members of the other targets. In a large mesh, those are rarely among the probed peers.
std::unique_ptr<Probe> with_member_nodes(std::unique_ptr<Probe> mesh, const ProbeContext& context);

}  // namespace qw::probes
