#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "daemon/core/model/fault.hpp"
#include "daemon/core/model/signal_values.hpp"

/// The table of all built-in alerts. The timers of the verdict's alerts belong to their problems, and are in
/// daemon/alerting/health/codes.cpp.
namespace qw::health {

/// In ascending order of harm.
enum class Impact : std::uint8_t { degraded, blind, outage, data };

enum class Topic : std::uint8_t { other, split_brain, clock, latency };

/// The faults whose alerts share a page. fault_label.cpp has their words and conditions.
enum class FaultId : std::uint8_t {
  own,  ///< named after the alert
  split_brain_of_redis,
  split_brain,
  lost_data,
  diverged_member,
  no_failover_of_redis,
  outage,
  partial_outage,
  stopped_group_of_kafka,
  replication_lag,
  own_of_target,
  clock,
  unreachable,
  network,
  own_of_daemons,
  heartbeat,
};

/// Which causes the annotation `cause` lists.
enum class CauseOf : std::uint8_t {
  nothing,
  target,  ///< all that affect the target, except wrong clocks
  damage,  ///< those that have hit a leader or the quorum
  host,    ///< those on the host that the alert's label names
  member,  ///< those on the host of the alert's member
  lag,     ///< offline partitions, and the rebalances of the consumer group
};

/// One alert, or one level of an alert of the verdict.
struct BuiltInAlert {
  std::string_view name;
  /// Without overrides. For a plain alert, it is the highest that its rules have.
  journal::Severity severity = journal::Severity::warning;
  /// The first whose condition the alert's labels meet applies. The levels of an alert share those of the
  /// first.
  std::array<FaultId, 3> faults = {};
  Topic topic = Topic::other;
  bool reports_lost_data = false;  ///< a past loss, which a repair does not undo

  // Only for the alerts of plain rules.
  Impact impact = Impact::degraded;     ///< while it is critical
  std::optional<SignalId> signal = {};  ///< its cell on the overview
  std::string_view title = {};          ///< in that cell

  // Only for the alerts of the verdict.
  std::string_view summary = {};
  /// The labels that tell its problems apart, besides those of the target and the daemon.
  std::string_view subject = {};
  bool is_per_daemon = false;   ///< it keeps `instance`, because each daemon has its own view
  bool names_observer = false;  ///< the description ends with the name of the daemon
  bool text_has_scope = false;  ///< the text names the scope, so the description does not start with it
  CauseOf cause = CauseOf::nothing;
  /// Its further annotations, of `members`, `sides`, `host` and `effects`.
  std::string_view details = {};
};

std::span<const BuiltInAlert> built_in_alerts();
/// The first level of an alert. For any other name, it is a row with the defaults and no name.
const BuiltInAlert& find_alert(std::string_view name);
/// One level of an alert, or the row with the defaults.
const BuiltInAlert& find_alert(std::string_view name, journal::Severity severity);

/// The prefix is reserved for the shipped rules.
inline bool is_built_in(std::string_view alert) {
  return alert.starts_with("Quorumwatch");
}
inline Topic topic_of_alert(std::string_view alert) {
  return find_alert(alert).topic;
}
inline bool reports_lost_data(std::string_view alert) {
  return find_alert(alert).reports_lost_data;
}

}  // namespace qw::health
