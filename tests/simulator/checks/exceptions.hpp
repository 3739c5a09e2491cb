#pragma once
#include <array>
#include <bitset>
#include <cstdint>
#include <string_view>
#include <utility>

namespace qw::sim {

/// A deviation from the documented properties that a check lets pass. A sentence in the manual about the
/// deviation does not make it a promise.
enum class Exception : std::uint8_t {
  warning_waits_for_cause,
  repeated_isolation,
  slow_path_needs_history,
  outage_joins_timeouts,
  split_brain_joins_isolation,
  silence_outlasts_page,
  cause_pages_after_repair,
  lag_includes_outage,
  single_round_is_no_recovery,
  full_disk_outlasts_server,
  intermittent_fault_pages_twice,
  unshared_views_differ,
  lag_ends_in_split_brain,
  masked_outage_ends,
  orphaned_copy_expires,
  new_probes_warm_up,
  wider_harm_prolongs_page,
  cause_ends_late,
  status_precedes_page,
};

struct ExceptionEntry {
  Exception id;
  std::string_view name, reason;
};

#define QW_EXCEPTION(id, reason) \
  ExceptionEntry {               \
    Exception::id, #id, reason   \
  }
// clang-format off
inline constexpr std::array kExceptions{
  // An alert comes late, or not at all.
  QW_EXCEPTION(warning_waits_for_cause, "A warning may wait 5.5 minutes for the alert of a cause."),
  QW_EXCEPTION(repeated_isolation, "If all clusters vanish together again and again, a page may come five minutes later."),
  QW_EXCEPTION(slow_path_needs_history, "A slow path is reported only if the daemon has measured it while it was fast."),
  // Worse harm does not ring the pager.
  QW_EXCEPTION(outage_joins_timeouts, "An outage may join a page that began while any probe of the daemon timed out."),
  QW_EXCEPTION(split_brain_joins_isolation, "A split brain of Redis may join the page about its isolated primary."),
  QW_EXCEPTION(silence_outlasts_page, "The silence of a page that has ended may mute a later page about worse harm."),
  // An alert comes early, or after the recovery.
  QW_EXCEPTION(cause_pages_after_repair, "A cause may page up to 75 s after its fault has ended."),
  QW_EXCEPTION(lag_includes_outage, "The lag of a disconnected replica may include an outage in which nothing was written."),
  QW_EXCEPTION(single_round_is_no_recovery, "One healthy round between two failures counts towards the wait of a warning."),
  QW_EXCEPTION(full_disk_outlasts_server, "A disk counts as full while a server that was lost during that fault stays down."),
  // One fault notifies several times.
  QW_EXCEPTION(intermittent_fault_pages_twice, "The first page may end before anything shows that its fault is intermittent."),
  QW_EXCEPTION(unshared_views_differ, "Daemons that do not share observations may each report one network fault."),
  // An alert ends early.
  QW_EXCEPTION(lag_ends_in_split_brain, "Each side of a split brain measures its replicas against its own leader."),
  QW_EXCEPTION(masked_outage_ends, "An outage may end as recovered if only a write would show it, or if a replaced primary returns."),
  // An alert ends late.
  QW_EXCEPTION(orphaned_copy_expires, "A daemon that stops while its target moves leaves its copy of an alert to expire."),
  QW_EXCEPTION(new_probes_warm_up, "After a start, a reload or a handover, a page may stay for two minutes and the time to its threshold."),
  QW_EXCEPTION(wider_harm_prolongs_page, "A page may stay during an outage or a split brain, although its own harm has ended."),
  QW_EXCEPTION(cause_ends_late, "The page of a cause may stay after a recovery until all faults have ended."),
  // A view disagrees with the alerts.
  QW_EXCEPTION(status_precedes_page, "The status may be critical without a page while a member does not respond."),
};
// clang-format on
#undef QW_EXCEPTION

/// The exceptions that a check allows.
class Exceptions {
 public:
  static Exceptions all() {
    Exceptions out;
    out.allowed_.set();
    return out;
  }
  static Exceptions none() { return {}; }

  bool has(Exception exception) const { return allowed_.test(std::to_underlying(exception)); }
  Exceptions without(Exception exception) const {
    auto out = *this;
    out.allowed_.reset(std::to_underlying(exception));
    return out;
  }

 private:
  std::bitset<kExceptions.size()> allowed_;
};

}  // namespace qw::sim
