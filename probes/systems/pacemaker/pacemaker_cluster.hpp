#pragma once
#include "probes/common/members/member_probe.hpp"
#include "probes/systems/pacemaker/wire/pacemaker_status.hpp"

namespace qw::probes {

std::span<const MetricFamily* const> pacemaker_families();

/// Converts the status of each node to facts. Members have the names of their nodes. A node claims only its
/// own resources, because during a partition it shows those of a lost node until that node is fenced.
Facts pacemaker_facts(std::span<const Answer<wire::PacemakerStatus>> answers);

}  // namespace qw::probes
