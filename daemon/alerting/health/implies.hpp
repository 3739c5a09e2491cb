#pragma once
#include "daemon/alerting/health/problem.hpp"

namespace qw::health {

/// Whether the alert for `reported` also tells a person about `other`. Both must concern the same target,
/// and `reported` the same scope or the whole cluster.
bool implies(const Code& reported, const Code& other);

/// Whether the alert of `reported` would report `other` too. A part never stands for the whole.
bool stands_for(const Problem& reported, const Problem& other);

}  // namespace qw::health
