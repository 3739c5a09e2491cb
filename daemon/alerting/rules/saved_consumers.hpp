#pragma once
#include <map>

#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/rules/state_file.hpp"

namespace qw::rules {

/// Its annotation has a line of numbers for each consumer. A later release may append further numbers.
inline constexpr std::string_view kHistoryRecord = "consumer_history";

/// Adds one record for each target.
void pack_consumers(const std::map<TargetId, health::ConsumerHistories>& histories, Millis now,
                    SavedRule& into);
void unpack_consumers(const SavedRule& saved, health::Verdict& into);

}  // namespace qw::rules
