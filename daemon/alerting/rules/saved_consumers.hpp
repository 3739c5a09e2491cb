#pragma once
#include <map>

#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/rules/state_file.hpp"

namespace qw::rules {

/// Adds one record for each target. Earlier releases skip it, because its name is no problem code.
void pack_consumers(const std::map<TargetId, health::ConsumerHistories>& histories, Millis now,
                    SavedRule& into);
void unpack_consumers(const SavedRule& saved, health::Verdict& into);

}  // namespace qw::rules
