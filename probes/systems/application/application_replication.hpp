#pragma once
#include "probes/common/members/member_probe.hpp"
#include "probes/systems/application/instance_state.hpp"

namespace qw::probes {

/// Adds the positions and lags that `replication` selects. The roles come from the claims in `into`.
void add_positions(const ApplicationOptions& options, std::span<const Answer<InstanceState>* const> answers,
                   Facts& into);

}  // namespace qw::probes
