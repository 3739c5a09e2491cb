#pragma once
#include <optional>
#include <span>
#include <string_view>

#include "daemon/alerting/causes/target_state.hpp"

namespace qw::causes {

/// The offset in seconds that most members of the target share, if that offset counts as skew.
std::optional<double> offset_of_majority(const TargetState& target);

/// Whether the clock against which the daemon measures every offset is wrong. One target is not enough to
/// show that, because most of its members may follow the same wrong time source. A majority of the hosts of
/// all targets therefore overrules it.
bool is_own_clock_wrong(std::span<const TargetState* const> targets, std::string_view own_host);

}  // namespace qw::causes
