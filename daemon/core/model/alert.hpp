#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "daemon/core/base/time.hpp"
#include "daemon/core/model/labels.hpp"

namespace qw {

/// Alertmanager expires a firing alert this long after it was last sent. A page thus outlasts a reboot of its
/// daemon's host, and with a `group_interval` of 1m, that of a dead daemon ends within ten minutes.
inline constexpr Nanoseconds kAlertLifetime = std::chrono::minutes(9);

/// One alert as it goes to Alertmanager: made by daemon/alerting/rules, sent by daemon/alerting/notify, which
/// know nothing of each other.
struct Alert {
  Labels labels;  ///< alertname among them; external labels not yet
  Labels annotations;
  WallTime starts_at;
  /// When it ended; nothing: it fires. A firing alert is sent without an endsAt of ours.
  std::optional<WallTime> ends_at;
  std::string generator_url;
  /// Another daemon asks the target now, and tells of the alert: from here nothing more is said of it, not
  /// even that it ended.
  bool handed_over = false;
  bool operator==(const Alert&) const = default;
};
/// All alerts that fire now and those that ended lately, as of one evaluation.
using AlertPtr = std::shared_ptr<const Alert>;
using AlertsPtr = std::shared_ptr<const std::vector<AlertPtr>>;

/// What one Alertmanager was sent so far, in totals.
struct Delivery {
  std::string alertmanager;   ///< its URL
  std::uint64_t sent = 0;     ///< alerts that it acknowledged, repetitions among them
  std::uint64_t errors = 0;   ///< requests that failed
  std::uint64_t dropped = 0;  ///< alerts that it refused for good, or that there was no room for
  std::size_t waiting = 0;    ///< alerts with something that it did not acknowledge yet
  std::optional<WallTime> last_success;
  Nanoseconds latency{};  ///< of the last request that succeeded
};

}  // namespace qw
