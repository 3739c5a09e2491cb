#pragma once
#include <string_view>

#include "daemon/alerting/rules/state_file.hpp"
#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"

namespace qw::exporting {

/// The pending and firing alerts in another daemon's /api/v1/rules, as a state that was saved at `now`.
Result<rules::SavedState> read_alerts_of_rules(std::string_view body, WallTime now);

}  // namespace qw::exporting
