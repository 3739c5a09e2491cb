#pragma once
#include <set>
#include <span>
#include <string>
#include <utility>

#include "daemon/alerting/causes/target_state.hpp"
#include "daemon/core/model/observation.hpp"

namespace qw::causes {

/// By target and name.
using ReachedMembers = std::set<std::pair<TargetId, std::string>>;

/// The members that this daemon cannot reach, and that another daemon still probes successfully for the same
/// target. This needs no diagnosis of the path, which can take longer than a page waits.
ReachedMembers find_reached_by_peers(std::span<const TargetState* const> targets, const Observations& shared,
                                     SteadyTime now);

}  // namespace qw::causes
