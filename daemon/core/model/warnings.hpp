#pragma once
#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "daemon/core/model/facts.hpp"

/// Every warning is either a gap or a hint. A gap means that something configured is not being monitored, and
/// raises QuorumwatchMonitoringIncomplete. A hint hides nothing, and raises no alert.
namespace qw {

/// The `part` label of quorumwatch_target_incomplete. The alert's runbook lists the values.
enum class GapPart : std::uint8_t {
  alarms,
  backends,
  certificates,
  clocks,
  connections,
  consumer_groups,
  events,
  leadership,
  lock_canary,
  locks,
  membership,
  partitions,
  queues,
  replication,
  round_trips,
  scopes,
  staleness,
  topic_settings,
  workflows,
  write_check,
};
std::string_view name(GapPart part);

/// In the order of GapReason.
inline constexpr std::array<std::string_view, 8> kGapReasonNames{
    "none", "permission", "timeout", "limit", "missing", "unreadable", "unavailable", "unsupported"};
std::string_view name(GapReason reason);

/// The reason for a gap that a failed request leaves.
GapReason gap_reason(const Error& error);

/// `member` is empty if the warning is about the whole target.
Warning gap(GapPart part, GapReason reason, std::string text, std::string member = {});
Warning hint(std::string text, std::string member = {});

/// The Warning::part of a hint that is also a blind spot.
inline constexpr std::string_view kMissingPermission = "permission";
/// The hint for an optional request that the server has denied. `what` completes "the request for ...".
Warning missing_permission(std::string_view what, std::string_view permission, std::string member);

}  // namespace qw
