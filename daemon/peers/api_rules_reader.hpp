#pragma once
#include <string_view>

#include "daemon/alerting/rules/state_file.hpp"
#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"

namespace qw::exporting {

/// The pending and firing alerts in another daemon's /api/v1/rules, as a state that was saved at `now`.
Result<rules::SavedState> read_alerts_of_rules(std::string_view body, WallTime now);

/// Keeps the alerts that this daemon raises or waits for too, but for a shorter time. It would at once
/// resolve any other.
rules::SavedState only_older_than(const rules::SavedState& own, rules::SavedState others);

}  // namespace qw::exporting
