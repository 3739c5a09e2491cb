#pragma once
#include "daemon/alerting/causes/target_state.hpp"

namespace qw::causes {

/// Reads what the members report about their leader and their peers. Their failures must have been read.
void update_member_links(TargetState& target, const Round& round);

/// The member that this one replicates from, or should. Null if that is unknown.
const MemberState* find_upstream(const TargetState& target, const MemberState& member);

}  // namespace qw::causes
