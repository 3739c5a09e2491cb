#pragma once
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "daemon/core/model/alert.hpp"

namespace qw::notify {

/// The alert that always fires while the daemon lives: whoever misses it knows that the way to them is
/// broken.
inline constexpr std::string_view kWatchdog = "QuorumwatchWatchdog";

/// An HTTP date has whole seconds.
inline constexpr Nanoseconds kDateResolution = std::chrono::seconds(1);
/// Alertmanager takes an alert whose end lies in its future for a firing one, even by a millisecond. An end
/// therefore stays this far behind its estimated clock.
inline constexpr Nanoseconds kClockMargin = 2 * kDateResolution;

/// The body of POST /api/v2/alerts, as Prometheus writes it.
///
/// `their_now` estimates Alertmanager's clock, and limits the times of the alerts. `fires_until` is the end
/// of the firing alerts by that clock. Without it they have no end, since one by our clock could resolve
/// them. `heartbeat_until` replaces it for alerts that always fire.
std::string alerts_body(std::span<const Alert* const> alerts, std::optional<WallTime> their_now,
                        std::optional<WallTime> fires_until = std::nullopt,
                        std::optional<WallTime> heartbeat_until = std::nullopt);

}  // namespace qw::notify
