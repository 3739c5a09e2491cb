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
     "the system itself has raised this alarm"},
    {metric::kGossipDisputedMembers, "", Wrong::when_not_zero, Kind::quorum, Severity::warning,
     "gossip_differs", "its gossip has lost nodes that another server sees alive"},
    {metric::kLockCanaryUp, "", Wrong::when_zero, Kind::target, Severity::warning, "lock_canary_fails",
     "the canary could not take and give back its lock in time"},
    {metric::kSlotsUnserved, "", Wrong::when_not_zero, Kind::election, Severity::critical, "slots_unserved",
     "slots that nobody can write or read: no living master serves them"},
    {metric::kKafkaPartitionsLeaderless, "", Wrong::when_not_zero, Kind::election, Severity::critical,
     "partitions_leaderless", "partitions that nobody can write or read: no living broker leads them"},
    {metric::kKafkaPartitionsUnderMinIsr, "", Wrong::when_not_zero, Kind::replication, Severity::critical,
     "under_min_isr",
     "partitions refuse writes with acks=all: fewer replicas are in sync than min.insync.replicas"},
    {metric::kKafkaPartitionsUnderReplicated, "", Wrong::when_not_zero, Kind::replication, Severity::warning,
     "under_replicated", "partitions have fewer replicas in sync than they should have"},
    {metric::kKafkaCanaryLostTotal, "", Wrong::when_it_rises, Kind::consumer, Severity::critical,
     "canary_lost", "messages of the canary were acknowledged and never consumed"},
    {metric::kPostgresCommitsHanging, "", Wrong::when_not_zero, Kind::replication, Severity::critical,
     "commits_hang", "commits wait for synchronous standbys in vain"},
    {metric::kPostgresSlotLost, "slot", Wrong::when_not_zero, Kind::replication, Severity::critical,
     "slot_lost", "log that the replication slot needs is gone"},
    {metric::kPostgresReplayPaused, "", Wrong::when_not_zero, Kind::replication, Severity::info,
     "replay_paused", "its replay was paused by somebody"},
    {metric::kSentinelQuorumReachable, "", Wrong::when_zero, Kind::quorum, Severity::warning,
     "sentinels_unreachable", "it reaches too few other Sentinels to authorize a fail-over"},
    {metric::kSentinelTilt, "", Wrong::when_not_zero, Kind::quorum, Severity::warning, "tilt",
     "it is in tilt mode, in which it watches but does not act"},
    {metric::kMembersDown, "", Wrong::when_not_zero, Kind::quorum, Severity::warning, "sees_dead",
     "it takes nodes of the cluster for dead"},
    {metric::kMembersUnseen, "", Wrong::when_not_zero, Kind::quorum, Severity::warning, "cut_off",
     "it is cut off from nodes that live"},
    {metric::kMemberServing, "", Wrong::when_zero, Kind::quorum, Severity::warning, "not_serving",
     "it answers, and is not serving"},
    {metric::kRabbitmqMetadataSplit, "", Wrong::when_not_zero, Kind::split_brain, Severity::critical,
     "metadata", "it runs apart from other nodes, and each side keeps queues and bindings of its own"},
    {metric::kEventsOutOfOrderTotal, "topic", Wrong::when_it_rises, Kind::consumer, Severity::warning,
     "events_out_of_order", "events came after later ones of their stream"},
    {metric::kEventsMissingTotal, "topic", Wrong::when_it_rises, Kind::consumer, Severity::warning,
     "events_missing", "events never came"},
    {metric::kEventsDuplicatedTotal, "topic", Wrong::when_it_rises, Kind::consumer, Severity::info,
     "events_duplicated", "duplicates of events came"},
    {metric::kEventsIdCollisionsTotal, "topic", Wrong::when_it_rises, Kind::consumer, Severity::warning,
     "event_ids_collide", "different events came with one id"},
    {metric::kSplitBrainDivergedTransactions, "", Wrong::when_not_zero, Kind::replication, Severity::warning,
     "errant", "it has transactions of its own"},
    {metric::kMysqlReplicationStopped, "", Wrong::when_not_zero, Kind::replication, Severity::warning,
     "thread_stopped", "a thread of its replication does not run"},
    {metric::kMysqlPrimaryComponents, "", Wrong::when_not_one, Kind::quorum, Severity::critical, "components",
     "no part of the cluster has a majority, or several say so", true},
    {metric::kCassandraSchemaOdd, "", Wrong::when_not_zero, Kind::replication, Severity::warning,
     "odd_schema", "its schema is not that of most others"},
    {metric::kCassandraFailedReplacements, "", Wrong::when_not_zero, Kind::replication, Severity::warning,
     "replacement_failed", "it knows of a node that began to replace another and fell silent"},
    {metric::kCockroachdbUnavailableRanges, "", Wrong::when_not_zero, Kind::quorum, Severity::critical,
     "ranges_unavailable", "it has ranges without a quorum or a leaseholder"},
    {metric::kPacemakerQuorate, "", Wrong::when_zero, Kind::quorum, Severity::warning, "inquorate",
     "its part of the cluster has no quorum"},
    {metric::kPacemakerUncleanNodes, "", Wrong::when_not_zero, Kind::quorum, Severity::warning, "unclean",
     "it waits for lost nodes to be fenced"},
    {metric::kPacemakerStandbyNodes, "", Wrong::when_not_zero, Kind::quorum, Severity::info, "standby",
     "it has nodes in standby"},
    {metric::kPacemakerMaintenanceNodes, "", Wrong::when_not_zero, Kind::target, Severity::info,
     "maintenance", "nothing is monitored on nodes in maintenance"},
    {metric::kPacemakerFencingReady, "", Wrong::when_zero, Kind::quorum, Severity::warning, "no_fencing",
     "fencing cannot stop a lost node"},
    {metric::kPacemakerFencedTotal, "", Wrong::when_it_rises, Kind::quorum, Severity::warning, "fenced_node",
     "a node was fenced"},
    {metric::kPacemakerUnfencedTakeover, "scope", Wrong::when_not_zero, Kind::split_brain, Severity::critical,
     "takeover", "it has started what a lost node may still run"},
    {metric::kDnsBehindSeconds, "name", Wrong::when_not_zero, Kind::replication, Severity::warning,
     "name_behind", "the name is behind"},
    {metric::kDnsStaleAnswersTotal, "name", Wrong::when_it_rises, Kind::replication, Severity::warning,
     "stale_answer", "it gave an old answer whose time had run out"},
    {metric::kCertificateRefusedSeconds, "reason", Wrong::when_not_zero, Kind::clock, Severity::critical,
     "refuses_certificate", "it will refuse a certificate at the next handshake"},
    {metric::kCertificateFileNewer, "", Wrong::when_not_zero, Kind::target, Severity::warning,
     "certificate_not_loaded", "it needs a reload or restart to serve the newer certificate"},
    {metric::kMultipathIoWaits, "map", Wrong::when_not_zero, Kind::target, Severity::critical, "io_waits",
     "it has no path left, and I/O hangs"},
    {metric::kMultipathLeftover, "map", Wrong::when_not_zero, Kind::target, Severity::info, "leftover",
     "it has no path and no user: a new volume may land on it; multipath -f removes it"},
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
