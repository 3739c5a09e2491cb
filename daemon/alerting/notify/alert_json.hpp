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

/// The body of POST /api/v2/alerts (Alertmanager's API v2), as Prometheus writes it. `their_now`: what
/// Alertmanager's clock says, where ours is ahead of it; a time of ours that lies beyond it would be refused
/// (400) or would keep a resolved alert firing, so it is cut there. `fires_until`: the endsAt of firing
/// alerts, by Alertmanager's clock. Nothing: they have none, as one by our clock may lie in their past, and
/// the alert would be taken for resolved. `heartbeat_until` replaces it for alerts that always fire.
std::string alerts_body(std::span<const Alert* const> alerts, std::optional<WallTime> their_now,
                        std::optional<WallTime> fires_until = std::nullopt,
                        std::optional<WallTime> heartbeat_until = std::nullopt);

}  // namespace qw::notify
