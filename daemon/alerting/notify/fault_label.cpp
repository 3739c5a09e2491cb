#include "daemon/alerting/notify/fault_label.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>

#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::notify {
namespace {

constexpr std::string_view kBuiltInPrefix = "Quorumwatch";

/// What the alerts of one fault have in common, besides their kind.
enum class FaultExtent : std::uint8_t { site, daemons, host, target, target_and_host };
enum class FaultCondition : std::uint8_t { always, redis, whole_cluster };

struct FaultKind {
  std::string_view harm = {};  ///< if empty, the words of the alert's name
  std::string_view alerts = {};
  FaultCondition condition = FaultCondition::always;
  FaultExtent extent = FaultExtent::target;
  std::string_view summary = {};
  std::string_view severity = "critical";  ///< any other severity becomes a part of the value
};

constexpr std::string_view kSplitBrainSummary = "The cluster has a split brain, or is at risk of one.";

/// The first match counts. A pager does not ring again for an acknowledged group, so different kinds of harm
/// stay apart: a split brain that follows an outage must page again.
constexpr std::array kFaultKinds{
    // Sentinel replaces an isolated primary, so for Redis that is the start of a split brain.
    FaultKind{.harm = "split brain",
              .alerts = "IsolatedLeader",
              .condition = FaultCondition::redis,
              .summary = kSplitBrainSummary},
    FaultKind{.harm = "split brain",
              .alerts = "SplitBrain SplitBrainAcrossDaemons UnfencedTakeover DivergedWrites",
              .summary = kSplitBrainSummary},
    FaultKind{.harm = "lost or inconsistent data",
              .alerts = "ClusterReset ClusterIdentitySplit EpochRegression MemberDiverged",
              .summary = "The cluster has lost data, or its members hold different data."},
    // Redis serves its clients without the Sentinels' quorum, so this is not an outage.
    FaultKind{.harm = "no failover",
              .alerts = "QuorumLost NoFailOver",
              .condition = FaultCondition::redis,
              .summary = "Redis Sentinel cannot perform a failover."},
    // Each daemon can observe a different symptom.
    FaultKind{.harm = "outage",
              .alerts = "QuorumLost NoLeader IsolatedLeader TargetDown WritesFailing ReadsFailing "
                        "CommitsHang AlarmActive LocksUnavailable",
              .condition = FaultCondition::whole_cluster,
              .summary = "The cluster fails to serve requests, or quorumwatch cannot probe it."},
    FaultKind{.harm = "partial outage",
              .alerts = "QuorumLost NoLeader IsolatedLeader CommitsHang SlotsUnserved RangesUnavailable "
                        "PartitionsLeaderless PartitionsUnderMinIsr",
              .summary = "Some shards, partitions or locks of the cluster are unavailable."},
    // The replicas of a target share a page, which rings again when their number has doubled.
    FaultKind{.harm = "replication lag", .alerts = "ReplicationLagLong"},
    FaultKind{.alerts = "ReplicationLag"},
    // A failed time server affects every cluster of a site.
    FaultKind{.harm = "clock fault",
              .alerts = "HostClockSkewed ClockSkewed ClocksApart ClockOutlier OwnClockOutlier ClockStepped "
                        "ClockUnproved ClockUnsynchronised ClockNearMaxOffset WallClockJumped",
              .extent = FaultExtent::site,
              .summary = "The clocks of some hosts are wrong or cannot be verified."},
    FaultKind{.harm = "unreachable",
              .alerts = "HostUnreachable",
              .extent = FaultExtent::host,
              .severity = "warning"},
    FaultKind{.harm = "network fault",
              .alerts = "HostPartitioned MonitorIsolated LinkFault",
              .extent = FaultExtent::host,
              .summary = "A host is cut off from other hosts, or a network path is faulty."},
    // A pause of a daemon affects all its targets.
    FaultKind{.alerts = "RoundsMissed", .extent = FaultExtent::daemons},
    FaultKind{.harm = "heartbeat", .alerts = "Watchdog", .extent = FaultExtent::daemons, .severity = "none"},
};

bool is_met(FaultCondition condition, const Labels& labels) {
  if (condition == FaultCondition::redis) return labels.get("system") == "redis";
  return condition == FaultCondition::always || labels.get("scope").empty();
}

FaultKind fault_kind_of(std::string_view stem, const Labels& labels) {
  for (const auto& kind : kFaultKinds) {
    if (std::ranges::count(split(kind.alerts, ' '), stem) > 0 && is_met(kind.condition, labels)) return kind;
  }
  return {.extent = FaultExtent::target_and_host};
}

/// "DnsNameMissing" becomes "dns name missing".
std::string words_of_name(std::string_view stem) {
  std::string out;
  for (const char c : stem) {
    if (c >= 'A' && c <= 'Z' && !out.empty()) out += ' ';
    out += c;
  }
  return lower_case(out);
}

std::string fault_subject(FaultExtent extent, const Labels& labels, bool is_built_in) {
  if (extent == FaultExtent::site) return "";
  if (extent == FaultExtent::daemons) return "quorumwatch: ";
  // A lost rack, or a fault between two sites.
  if (extent == FaultExtent::host && !labels.get("kind").empty()) return "several hosts: ";
  if (const auto target = labels.get("target"); !target.empty()) {
    const auto system = labels.get("system");
    return fmt::format("{}{}{}: ", system, system.empty() ? "" : " ", target);
  }
  if (const auto host = labels.get("host"); !host.empty()) return fmt::format("host {}: ", host);
  return is_built_in ? "quorumwatch: " : "";
}

}  // namespace

Fault fault_of(const Labels& labels) {
  const auto alert = labels.get("alertname");
  const auto severity = labels.get("severity");
  const bool is_built_in = alert.starts_with(kBuiltInPrefix);
  const bool is_warning = severity == "warning" || severity == "info";
  const bool has_target = !labels.get("target").empty();
  const auto stem = is_built_in ? alert.substr(kBuiltInPrefix.size()) : std::string_view();
  const auto kind = fault_kind_of(stem, labels);

  Fault out;
  out.subject = fault_subject(kind.extent, labels, is_built_in);
  // A test alert stays apart, so that it is delivered at once.
  const bool is_of_target = kind.extent == FaultExtent::target || kind.extent == FaultExtent::target_and_host;
  if (is_warning && is_built_in && has_target && is_of_target && stem != "TestAlert") {
    out.harm = "warnings";
  } else {
    out.harm = is_built_in ? std::string(kind.harm) : std::string(alert);
    if (out.harm.empty()) out.harm = words_of_name(stem);
    if (const auto host = labels.get("host");
        kind.extent == FaultExtent::target_and_host && has_target && !host.empty())
      out.harm += fmt::format(" on {}", host);
    if (!severity.empty() && severity != kind.severity) out.qualifiers = fmt::format(" ({})", severity);
    if (!is_warning) out.summary = kind.summary;
  }
  if (const auto worsened = labels.get("worsened"); !worsened.empty())
    out.qualifiers += fmt::format(" (worsened: {})", worsened);
  return out;
}

}  // namespace qw::notify
