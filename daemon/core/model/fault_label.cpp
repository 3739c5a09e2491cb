#include "daemon/core/model/fault_label.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/alert_table.hpp"

namespace qw::faults {
namespace {

using health::FaultId;

constexpr std::string_view kBuiltInPrefix = "Quorumwatch";

/// What the alerts of one fault have in common, besides their kind.
enum class FaultExtent : std::uint8_t { site, daemons, host, target, target_and_host };
enum class FaultCondition : std::uint8_t { always, redis, kafka, whole_cluster };

/// The labels of built-in alerts that name a subject, and those that only describe its state.
constexpr std::string_view kSubjectLabels =
    "alertmanager backend consumer_group group host map member name peer rule_group scope slot topic";
constexpr std::string_view kSymptomLabels =
    "alarm alertname cause direction impact kind method operation part reason signal state status";

struct FaultKind {
  FaultId id = FaultId::own;
  std::string_view harm = {};  ///< if empty, the words of the alert's name
  FaultCondition condition = FaultCondition::always;
  FaultExtent extent = FaultExtent::target;
  std::string_view summary = {};
  std::string_view severity = "critical";  ///< any other severity becomes a part of the value
  std::string_view subjects = kSubjectLabels;
};

constexpr std::string_view kSplitBrainSummary = "The cluster has a split brain, or is at risk of one.";
constexpr std::string_view kLostDataSummary =
    "The cluster has lost data, or its members hold different data.";

/// A pager does not ring again for an acknowledged group, so different kinds of harm
/// stay apart: a split brain that follows an outage must page again.
constexpr std::array kFaultKinds{
    FaultKind{.id = FaultId::own, .extent = FaultExtent::target_and_host},
    // Sentinel replaces an isolated primary, so for Redis that is the start of a split brain.
    FaultKind{.id = FaultId::split_brain_of_redis,
              .harm = "split brain",
              .condition = FaultCondition::redis,
              .summary = kSplitBrainSummary,
              .subjects = "scope"},
    FaultKind{.id = FaultId::split_brain,
              .harm = "split brain",
              .summary = kSplitBrainSummary,
              .subjects = "scope"},
    FaultKind{.id = FaultId::lost_data,
              .harm = "lost or inconsistent data",
              .summary = kLostDataSummary,
              .subjects = "scope"},
    FaultKind{
        .id = FaultId::diverged_member, .harm = "lost or inconsistent data", .summary = kLostDataSummary},
    // Redis serves its clients without the Sentinels' quorum, so this is not an outage.
    FaultKind{.id = FaultId::no_failover_of_redis,
              .harm = "no failover",
              .condition = FaultCondition::redis,
              .summary = "Redis Sentinel cannot perform a failover.",
              .subjects = "scope"},
    // Each daemon can observe a different symptom.
    FaultKind{.id = FaultId::outage,
              .harm = "outage",
              .condition = FaultCondition::whole_cluster,
              .summary = "The cluster fails to serve requests, or quorumwatch cannot probe it.",
              .subjects = ""},
    FaultKind{.id = FaultId::partial_outage,
              .harm = "partial outage",
              .summary = "Some shards, partitions or locks of the cluster are unavailable.",
              .subjects = "scope"},
    // The members of a Kafka group leave all its topics at once, but a quiet topic gets its backlog later.
    FaultKind{.id = FaultId::stopped_group_of_kafka,
              .condition = FaultCondition::kafka,
              .extent = FaultExtent::target_and_host,
              .subjects = "consumer_group"},
    // Replicas on different hosts share a page.
    FaultKind{.id = FaultId::replication_lag, .harm = "replication lag"},
    FaultKind{.id = FaultId::own_of_target},
    // A failed time server affects every cluster of a site.
    FaultKind{.id = FaultId::clock,
              .harm = "clock fault",
              .extent = FaultExtent::site,
              .summary = "The clocks of some hosts are wrong or cannot be verified.",
              .subjects = ""},
    FaultKind{.id = FaultId::unreachable,
              .harm = "unreachable",
              .extent = FaultExtent::host,
              .severity = "warning",
              .subjects = ""},
    FaultKind{.id = FaultId::network,
              .harm = "network fault",
              .extent = FaultExtent::host,
              .summary = "A host is cut off from other hosts, or a network path is faulty.",
              .subjects = ""},
    // A pause of a daemon affects all its targets.
    FaultKind{.id = FaultId::own_of_daemons, .extent = FaultExtent::daemons},
    FaultKind{
        .id = FaultId::heartbeat, .harm = "heartbeat", .extent = FaultExtent::daemons, .severity = "none"},
};
static_assert(std::ranges::all_of(kFaultKinds, [](const FaultKind& kind) {
  return &kind == &kFaultKinds[std::to_underlying(kind.id)];
}));

bool is_listed(std::string_view names, std::string_view name) {
  return std::ranges::count(split(names, ' '), name) > 0;
}

bool is_met(FaultCondition condition, const Labels& labels) {
  if (condition == FaultCondition::redis) return labels.get("system") == "redis";
  if (condition == FaultCondition::kafka) return labels.get("system") == "kafka";
  return condition == FaultCondition::always || labels.get("scope").empty();
}

const FaultKind& fault_kind_of(const Labels& labels) {
  for (const auto id : health::find_alert(labels.get("alertname")).faults) {
    const auto& kind = kFaultKinds.at(std::to_underlying(id));
    if (is_met(kind.condition, labels)) return kind;
  }
  return kFaultKinds.front();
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
  const auto& kind = fault_kind_of(labels);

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

FaultPart part_of_fault(const Labels& labels) {
  const auto alert = labels.get("alertname");
  // Any label of a user's rule may name its subject.
  if (!alert.starts_with(kBuiltInPrefix)) return {.subject = labels, .team = {}};
  const auto& kind = fault_kind_of(labels);
  FaultPart out;
  for (const auto& [name, value] : labels) {
    if (value.empty()) continue;
    if (is_listed(kind.subjects, name)) out.subject.set(name, value);
    if (!is_listed(kSubjectLabels, name) && !is_listed(kSymptomLabels, name)) out.team.set(name, value);
  }
  return out;
}

}  // namespace qw::faults
