#pragma once
#include <optional>

#include "daemon/alerting/rules/rule_group.hpp"

/// When a group is evaluated between its intervals. The daemon and `replay` share this, so that both raise
/// the same alerts.
namespace qw::rules {

/// A probe round that reports a change triggers an evaluation, but no sooner than this after the last one.
inline constexpr Millis kLeastGapMillis = 300;

/// The time until the next `for` or `keep_firing_for` of an alert ends, if that is within the interval.
std::optional<Millis> next_time_up(const ActiveGroup& group, Millis now);

}  // namespace qw::rules
