#pragma once
#include "daemon/alerting/health/problem.hpp"

namespace qw::health {

/// Whether the alert for `reported` also tells a person about `other`. Both must concern the same target,
/// and `reported` the same scope or the whole cluster.
bool implies(const Code& reported, const Code& other);

/// Whether the alert of `reported` would report `other` too. A part never stands for the whole.
bool stands_for(const Problem& reported, const Problem& other);

/// Whether `worse` is what the reported `warning` has turned into. The warning has then not recovered.
bool is_worse_form(const Problem& worse, const Problem& warning);
bool has_worse_forms(const Code& code);

}  // namespace qw::health
