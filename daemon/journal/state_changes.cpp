#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "daemon/journal/details.hpp"
#include "daemon/journal/finders.hpp"
#include "daemon/model/metric_names.hpp"

namespace qw::journal {
namespace {

enum class Wrong : std::uint8_t { when_zero, when_not_zero, when_it_rises, when_not_one };

/// A number that one system says of itself, which no signal judges, and what is wrong about it: as the
/// shipped rules have it (dashboards/alerts), or the system itself.
struct State {
  std::string_view family;
  std::string_view label;  ///< besides member, which tells several apart; empty: none
  Wrong wrong;
  Kind kind;
  Severity severity;
  std::string_view what;
  std::string_view text;
  bool flickers = false;  ///< it is so for a moment at each ordinary change
};
constexpr State kStates[] = {
    {metric::kAlarmActive, "alarm", Wrong::when_not_zero, Kind::target, Severity::critical, "alarm",
     "the cluster has raised this alarm"},
    {metric::kGossipDisputedMembers, "", Wrong::when_not_zero, Kind::quorum, Severity::warning,
     "gossip_differs", "server's gossip pool has lost nodes that another server reports as alive"},
    {metric::kLockCanaryUp, "", Wrong::when_zero, Kind::target, Severity::warning, "lock_canary_fails",
     "canary could not acquire and release its lock in time"},
    {metric::kSlotsUnserved, "", Wrong::when_not_zero, Kind::election, Severity::critical, "slots_unserved",
     "hash slots are unavailable because no live master serves them"},
    {metric::kKafkaPartitionsLeaderless, "", Wrong::when_not_zero, Kind::election, Severity::critical,
     "partitions_leaderless", "partitions are offline because they have no live leader"},
    {metric::kKafkaPartitionsUnderMinIsr, "", Wrong::when_not_zero, Kind::replication, Severity::critical,
     "under_min_isr", "partitions reject acks=all writes because the ISR is below min.insync.replicas"},
    {metric::kKafkaPartitionsUnderReplicated, "", Wrong::when_not_zero, Kind::replication, Severity::warning,
     "under_replicated", "partitions are under-replicated"},
    {metric::kKafkaCanaryLostTotal, "", Wrong::when_it_rises, Kind::consumer, Severity::critical,
     "canary_lost", "canary messages were acknowledged but never consumed"},
    {metric::kPostgresCommitsHanging, "", Wrong::when_not_zero, Kind::replication, Severity::critical,
     "commits_hang", "commits are blocked waiting for synchronous standbys"},
    {metric::kMysqlCommitsHanging, "", Wrong::when_not_zero, Kind::replication, Severity::critical,
     "commits_hang", "commits are blocked"},
    {metric::kPostgresSlotLost, "slot", Wrong::when_not_zero, Kind::replication, Severity::critical,
     "slot_lost", "WAL required by the replication slot has been removed"},
    {metric::kPostgresReplayPaused, "", Wrong::when_not_zero, Kind::replication, Severity::info,
     "replay_paused", "WAL replay is paused"},
    {metric::kSentinelQuorumReachable, "", Wrong::when_zero, Kind::quorum, Severity::warning,
     "sentinels_unreachable", "Sentinel reaches too few other Sentinels to authorize a failover"},
    {metric::kSentinelTilt, "", Wrong::when_not_zero, Kind::quorum, Severity::warning, "tilt",
     "Sentinel is in TILT mode and will not start a failover"},
    {metric::kMembersDown, "", Wrong::when_not_zero, Kind::quorum, Severity::warning, "sees_dead",
     "node reports other nodes as down"},
    {metric::kMembersUnseen, "", Wrong::when_not_zero, Kind::quorum, Severity::warning, "cut_off",
     "node cannot reach other running nodes (possible network partition)"},
    {metric::kMemberServing, "", Wrong::when_zero, Kind::quorum, Severity::warning, "not_serving",
     "member responds but is not serving clients"},
    {metric::kRabbitmqMetadataSplit, "", Wrong::when_not_zero, Kind::split_brain, Severity::critical,
     "metadata", "node is partitioned from other nodes, and each side has its own queues and bindings"},
    {metric::kEventsOutOfOrderTotal, "topic", Wrong::when_it_rises, Kind::consumer, Severity::warning,
     "events_out_of_order", "events arrived out of order"},
    {metric::kEventsMissingTotal, "topic", Wrong::when_it_rises, Kind::consumer, Severity::warning,
     "events_missing", "events are missing"},
    {metric::kEventsDuplicatedTotal, "topic", Wrong::when_it_rises, Kind::consumer, Severity::info,
     "events_duplicated", "duplicate events arrived"},
    {metric::kEventsIdCollisionsTotal, "topic", Wrong::when_it_rises, Kind::consumer, Severity::warning,
     "event_ids_collide", "different events have the same ID"},
    {metric::kSplitBrainDivergedTransactions, "", Wrong::when_not_zero, Kind::replication, Severity::warning,
     "errant", "server has errant transactions"},
    {metric::kMysqlReplicationStopped, "", Wrong::when_not_zero, Kind::replication, Severity::warning,
     "thread_stopped", "a replication thread is stopped"},
    {metric::kMysqlPrimaryComponents, "", Wrong::when_not_one, Kind::quorum, Severity::critical, "components",
     "the cluster has no primary component, or more than one", true},
    {metric::kCassandraSchemaOdd, "", Wrong::when_not_zero, Kind::replication, Severity::warning,
     "odd_schema", "node's schema version differs from the majority"},
    {metric::kCassandraFailedReplacements, "", Wrong::when_not_zero, Kind::replication, Severity::warning,
     "replacement_failed", "node reports a replacement node that went down before it finished joining"},
    {metric::kCockroachdbUnavailableRanges, "", Wrong::when_not_zero, Kind::quorum, Severity::critical,
     "ranges_unavailable", "node has ranges without a quorum or a leaseholder"},
    {metric::kPacemakerQuorate, "", Wrong::when_zero, Kind::quorum, Severity::warning, "inquorate",
     "node is in a partition without quorum"},
    {metric::kPacemakerUncleanNodes, "", Wrong::when_not_zero, Kind::quorum, Severity::warning, "unclean",
     "node is waiting for unclean nodes to be fenced"},
    {metric::kPacemakerStandbyNodes, "", Wrong::when_not_zero, Kind::quorum, Severity::info, "standby",
     "nodes are in standby"},
    {metric::kPacemakerMaintenanceNodes, "", Wrong::when_not_zero, Kind::target, Severity::info,
     "maintenance", "resources on nodes in maintenance mode are not monitored"},
    {metric::kPacemakerFencingReady, "", Wrong::when_zero, Kind::quorum, Severity::warning, "no_fencing",
     "fencing cannot stop a lost node"},
    {metric::kPacemakerFencedTotal, "", Wrong::when_it_rises, Kind::quorum, Severity::warning, "fenced_node",
     "a node was fenced"},
    {metric::kPacemakerUnfencedTakeover, "scope", Wrong::when_not_zero, Kind::split_brain, Severity::critical,
     "takeover", "node started a resource that may still be running on an unfenced node"},
    {metric::kDnsBehindSeconds, "name", Wrong::when_not_zero, Kind::replication, Severity::warning,
     "name_behind", "DNS record is out of date"},
    {metric::kDnsStaleAnswersTotal, "name", Wrong::when_it_rises, Kind::replication, Severity::warning,
     "stale_answer", "DNS server returned a stale answer after its TTL expired"},
    {metric::kCertificateRefusedSeconds, "reason", Wrong::when_not_zero, Kind::clock, Severity::critical,
     "refuses_certificate", "member will reject a certificate at the next TLS handshake"},
    {metric::kCertificateFileNewer, "", Wrong::when_not_zero, Kind::target, Severity::warning,
     "certificate_not_loaded", "server needs a reload or restart to serve the newer certificate"},
    {metric::kMultipathIoWaits, "map", Wrong::when_not_zero, Kind::target, Severity::critical, "io_waits",
     "multipath device has no paths left, and I/O is blocked"},
    {metric::kMultipathLeftover, "map", Wrong::when_not_zero, Kind::target, Severity::info, "leftover",
     "unused multipath map has no paths and may capture a new volume; remove it with multipath -f"},
};

using Details = std::map<std::pair<const MetricFamily*, std::string>, std::string_view>;

/// The values of its labels, the member first.
std::string subject_in(const Reading& reading) {
  std::string out;
  for (const auto& [name, value] : reading.labels) out.insert(name == "member" ? 0 : out.size(), value + " ");
  if (!out.empty()) out.pop_back();
  return out;
}

}  // namespace

bool is_state_family(std::string_view family) {
  return std::ranges::find(kStates, family, &State::family) != std::end(kStates);
}

std::vector<Detail> details_of(const Round& round) {
  std::vector<Detail> out;
  for (const auto& reading : round.facts.readings) {
    if (reading.detail.empty()) continue;
    const auto* const state = std::ranges::find(kStates, reading.family->name, &State::family);
    if (state == std::end(kStates) || state->wrong == Wrong::when_it_rises)
      out.push_back({subject_of(subject_in(reading)), reading.detail});
  }
  return out;
}

void find_states(const Round& round, const Picked& samples, Memory& memory, Findings& out) {
  Details details;
  for (const auto& reading : round.facts.readings) {
    if (!reading.detail.empty()) details[{reading.family, subject_in(reading)}] = reading.detail;
  }
  for (const auto& sample : samples.states) {
    const auto& state = *std::ranges::find(kStates, sample.series->family->name, &State::family);
    const auto& labels = sample.series->labels;
    std::string subject(labels.get("member"));
    if (!state.label.empty())
      subject += fmt::format("{}{}", subject.empty() ? "" : " ", labels.get(state.label));
    const auto detail = details.find({sample.series->family, subject});
    Findings::Finding finding{.kind = state.kind,
                              .severity = state.severity,
                              .what = std::string(state.what),
                              .subject = subject_of(subject),
                              .text = detail == details.end()
                                          ? std::string(state.text)
                                          : fmt::format("{}: {}", state.text, detail->second),
                              .evidence = {{std::string(state.family), print_number(sample.value)}},
                              .flickers = state.flickers};
    if (state.wrong == Wrong::when_it_rises) {
      if (memory.counters.rise(sample) > 0) out.happened(std::move(finding));
      continue;
    }
    const bool wrong = state.wrong == Wrong::when_not_one
                           ? sample.value != 1
                           : (sample.value == 0) == (state.wrong == Wrong::when_zero);
    out.judge(wrong ? 1.0 : 0.0, std::move(finding));
  }
}

}  // namespace qw::journal
