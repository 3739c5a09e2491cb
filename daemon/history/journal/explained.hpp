#pragma once
#include "daemon/alerting/causes/cause.hpp"
#include "daemon/history/journal/event.hpp"

namespace qw::journal {

/// The first cause of which the condition is a mere symptom, or null. Damage, such as a split brain or a
/// missing leader, is never a mere symptom, unless the monitor itself is isolated and cannot know.
const causes::Cause* explained_by(const causes::Causes& all, const Condition& condition);

}  // namespace qw::journal
