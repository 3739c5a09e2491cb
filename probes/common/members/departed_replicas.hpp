#pragma once
#include <memory>

#include "probes/probe.hpp"

namespace qw::probes {

/// Adds a gap when a replica that the target does not list stops streaming, because it may have been
/// promoted. The daemon does not probe such a replica, which would send it the login. The replicas are kept
/// in bookmarks.
std::unique_ptr<Probe> with_departed_replicas(std::unique_ptr<Probe> probe, const ProbeContext& context);

}  // namespace qw::probes
