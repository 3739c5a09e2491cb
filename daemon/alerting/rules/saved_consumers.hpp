#pragma once
#include <map>

#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/rules/state_file.hpp"

namespace qw::rules {

/// Adds one record for each target. Earlier releases skip it, because its name is no problem code.
void pack_consumers(const std::map<TargetId, health::ConsumerHistories>& histories, Millis now,
                    SavedRule& into);
void unpack_consumers(const SavedRule& saved, health::Verdict& into);

/// A consumer whose page about lost messages was saved counts as in use, so that the page stays. Up to 0.6.0,
/// no history was saved with it.
void keep_pages_of_lost_messages(const SavedState& state, health::Verdict& into);

}  // namespace qw::rules
