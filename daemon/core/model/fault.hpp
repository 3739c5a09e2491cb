#pragma once
#include <cstddef>
#include <cstdint>
#include <string_view>

/// How a metric family describes its own journal events.
namespace qw::journal {

/// What an event is about: the heading it stands under, on the status page and in a report.
enum class Kind : std::uint8_t {
  daemon,       ///< this process: started, stopped, reloaded its configuration
  target,       ///< a target, or a member of one, stopped or began to answer
  election,     ///< leadership changed hands, or there is no leader
  split_brain,  ///< two leaders at one instant
  quorum,       ///< voters that may still fail
  replication,  ///< a replica's link or lag
  consumer,     ///< the status of a consumer group on a topic
  round_trip,   ///< packets lost, a wire or a peer slow
  clock,        ///< a clock proved skewed, set, or out of step with a majority
  alert,        ///< an alert is pending, firing, resolved or in an unknown state
  delivery,     ///< an Alertmanager accepted an alert, or is failing
  /// A cause (daemon/alerting/causes) was found or has ended. The event has no target. `what` is the name of
  /// the cause
  /// ("host_unreachable"), `subject` its member or else its host, and `text` its summary. The evidence has
  /// "since" (RFC 3339), "host" if there is one, "targets" ("etcd/control, redis/sessions") and "observed"
  /// for each observation.
  cause,
};
inline constexpr std::size_t kKinds = 12;

enum class Severity : std::uint8_t { info, warning, critical };

enum class FaultWhen : std::uint8_t { never, zero, not_zero, rises, not_one };

/// The values of a metric that are a fault, and the event that the journal writes for them.
struct Fault {
  FaultWhen when = FaultWhen::never;
  Kind kind = Kind::target;
  Severity severity = Severity::info;
  /// The built-in alert for this fault, if there is one. A test checks that it reads the metric and has the
  /// same severity.
  std::string_view alert = {};
  std::string_view what = {};   ///< Event::what; stored in journals, so it never changes
  std::string_view label = {};  ///< distinguishes the series of one member
  std::string_view text = {};
  bool flickers = false;  ///< the value occurs briefly during routine changes
  /// The alert needs the fault on every member that reports the metric. Until then it is a warning.
  bool needs_all = false;
};

}  // namespace qw::journal
