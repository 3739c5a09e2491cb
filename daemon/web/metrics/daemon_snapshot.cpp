#include "daemon/web/metrics/daemon_snapshot.hpp"

#include <array>
#include <set>
#include "daemon/core/model/metric_names.hpp"

namespace qw::exporting {
namespace {

using enum MetricType;

constexpr MetricFamily kDnsCacheAge{
    "quorumwatch_dns_cache_age_seconds", gauge,
    "Age of the oldest DNS answer that is still in use. Absent if none is in use.", ""};
constexpr MetricFamily kDnsInFlight{"quorumwatch_dns_in_flight", gauge, "DNS lookups in progress.", ""};
constexpr MetricFamily kLiveCoroutines{
    "quorumwatch_live_coroutines", gauge,
    "Number of running tasks: one per connection, one per probe round, and the daemon's background tasks.",
    ""};
constexpr MetricFamily kHttpAcceptFailures{
    "quorumwatch_http_accept_failures_total", counter,
    "HTTP connections not accepted because no file descriptors were available.", ""};
constexpr MetricFamily kHttpConnections{"quorumwatch_http_connections", gauge,
                                        "Number of open HTTP client connections.", ""};
constexpr MetricFamily kHttpEvicted{
    "quorumwatch_http_evicted_total", counter,
    "HTTP connections closed or refused because of the limit on connections or on request bodies.", ""};
constexpr MetricFamily kHttpTimeouts{"quorumwatch_http_timeouts_total", counter,
                                     "HTTP connections closed because the client sent or read too slowly.",
                                     ""};
constexpr MetricFamily kLogDropped{"quorumwatch_log_dropped_total", counter,
                                   "Log lines dropped because the log reader was too slow.", ""};
constexpr MetricFamily kInFlight{"quorumwatch_probes_in_flight", gauge, "Probe rounds in progress.", ""};
constexpr MetricFamily kSeries{"quorumwatch_series", gauge, "Number of time series across all targets.", ""};
constexpr MetricFamily kSeriesDropped{"quorumwatch_series_dropped_total", counter,
                                      "Samples dropped because the series limit was reached.", ""};
constexpr MetricFamily kTargets{"quorumwatch_targets", gauge, "Number of monitored targets.", ""};
constexpr MetricFamily kRecordingDropped{
    "quorumwatch_recording_rounds_dropped_total", counter,
    "Probe rounds not recorded because the queue was full, or the write failed or timed out.", ""};
constexpr MetricFamily kRecordingPeriod{"quorumwatch_recording_period_seconds", gauge,
                                        "Age of the oldest recorded probe round, which is how far back a "
                                        "replay reaches. Absent without a recording.",
                                        ""};
constexpr MetricFamily kOldestJob{"quorumwatch_worker_oldest_job_seconds", gauge,
                                  "Age of the oldest queued or running job of a worker pool (disk, rules, "
                                  "probes or http). 0 if the pool is idle.",
                                  "kind"};

constexpr MetricFamily kAfterFailure{"quorumwatch_started_after_failure", gauge,
                                     "1 if the previous process crashed or was killed. Absent if "
                                     "--storage.path is unset or the host has restarted.",
                                     ""};

constexpr MetricFamily kJournalBytes{"quorumwatch_journal_bytes", gauge,
                                     "Size of the journal files in bytes.", ""};
constexpr MetricFamily kJournalDropped{"quorumwatch_journal_events_dropped_total", counter,
                                       "Journal events dropped because they could not be written or queued.",
                                       ""};
constexpr MetricFamily kJournalLeftOut{
    "quorumwatch_journal_events_left_out_total", counter,
    "Changes omitted from the journal because they exceeded the limit per probe round or repeated too often.",
    ""};
constexpr MetricFamily kJournalWritten{"quorumwatch_journal_events_written_total", counter,
                                       "Events written to the journal on disk.", ""};
constexpr MetricFamily kJournalSkipped{"quorumwatch_journal_lines_skipped_total", counter,
                                       "Truncated or corrupt journal lines skipped at startup.", ""};
constexpr MetricFamily kJournalErrors{"quorumwatch_journal_write_errors_total", counter,
                                      "Failed journal writes. They are retried.", ""};

constexpr MetricFamily kMembersFailed{
    "quorumwatch_members_discovery_failed", gauge,
    "1 if service discovery for the target is failing. The last discovered members stay in use.",
    "system target"};
constexpr MetricFamily kMembersFound{"quorumwatch_members_found", gauge,
                                     "Number of member addresses of a target that uses service discovery.",
                                     "system target"};
constexpr MetricFamily kMembersDiscoveryError{
    "quorumwatch_members_discovery_error", gauge,
    "1 for each reason why service discovery for the target is failing: file, dns, config, or for the "
    "Kubernetes API unavailable, tls, authentication, permission, unreadable, limit or no_pods.",
    "system target reason"};

constexpr MetricFamily kNotifyDiscovered{"quorumwatch_notifications_alertmanagers_discovered", gauge,
                                         "Number of Alertmanagers that alerts are sent to.", ""};
constexpr MetricFamily kNotifyDropped{
    "quorumwatch_notifications_dropped_total", counter,
    "Alerts dropped because the Alertmanager rejected them permanently or the queue was full.",
    "alertmanager"};
constexpr MetricFamily kNotifyErrors{metric::kNotificationsErrorsTotal, counter,
                                     "Failed requests to the Alertmanager. Their alerts are resent.",
                                     "alertmanager"};
constexpr MetricFamily kNotifyLastSuccess{
    "quorumwatch_notifications_last_success_timestamp_seconds", gauge,
    "Unix time of the last successful delivery to the Alertmanager. Absent before the first one.",
    "alertmanager"};
constexpr MetricFamily kNotifyLatency{"quorumwatch_notifications_latency_seconds", gauge,
                                      "Duration of the last successful request to the Alertmanager.",
                                      "alertmanager"};
constexpr MetricFamily kNotifyQueue{
    metric::kNotificationsQueueLength, gauge,
    "Firing or resolved alerts that the Alertmanager has not yet acknowledged.", "alertmanager"};
constexpr MetricFamily kNotifySent{metric::kNotificationsSentTotal, counter,
                                   "Alerts acknowledged by the Alertmanager, including resends.",
                                   "alertmanager"};
constexpr MetricFamily kNotifySilent{
    "quorumwatch_notifications_silent", gauge,
    "1 if the daemon is not sending alerts because Prometheus evaluates the same rules (shadow mode).", ""};

constexpr MetricFamily kPlacementHere{
    "quorumwatch_placement_here", gauge,
    "1 if this daemon probes the target, for targets probed by one daemon at a "
    "time. The sum over all daemons is 1, or 2 during a handover or network "
    "partition. A sum of 0 for more than a few seconds is a fault.",
    "system target"};
constexpr MetricFamily kPlacementAskers{
    "quorumwatch_placement_askers", gauge,
    "Number of daemons known to probe the target: 2 if both this daemon and "
    "another do. Absent until the peers have been polled.",
    "system target"};
constexpr MetricFamily kPlacementSilent{
    "quorumwatch_placement_silent_peers", gauge,
    "Unreachable daemons that rank ahead of the one probing the target. They are "
    "either down, or partitioned and also probing it.",
    "system target"};
constexpr MetricFamily kPlacementTaken{"quorumwatch_placement_taken_total", counter,
                                       "Number of times this daemon has started probing the target.",
                                       "system target"};

constexpr MetricFamily kReflectorReflected{"quorumwatch_reflector_reflected_total", counter,
                                           "Packets from other nodes that the reflector replied to.", ""};
constexpr MetricFamily kReflectorRefused{
    "quorumwatch_reflector_refused_total", counter,
    "Packets that the reflector did not reply to, by reason: malformed, already "
    "a reply (reflected), rate-limited, or the send failed.",
    "reason"};
constexpr MetricFamily kReflectorSessions{"quorumwatch_reflector_sessions", gauge,
                                          "Number of senders tracked by the reflector.", ""};

constexpr MetricFamily kRuleAlerts{
    "quorumwatch_alerts", gauge,
    "Number of alerts by state. Unknown alerts are also counted as pending or firing.", "state"};
constexpr MetricFamily kStateCorrupt{"quorumwatch_alert_state_corrupt_total", counter,
                                     "Unreadable alert state files that were moved aside.", ""};
constexpr MetricFamily kStateSaveDuration{"quorumwatch_alert_state_save_duration_seconds", gauge,
                                          "Duration of the last save of the alert state.", ""};
constexpr MetricFamily kStateSaveErrors{"quorumwatch_alert_state_save_errors_total", counter,
                                        "Failed saves of the alert state.", ""};
constexpr MetricFamily kStateSaved{
    "quorumwatch_alert_state_last_save_timestamp_seconds", gauge,
    "Unix time of the last save of the alert state, or 0 before the first one.", ""};
constexpr MetricFamily kRuleFailures{"quorumwatch_rule_evaluation_failures_total", counter,
                                     "Failed rule evaluations.", "rule_group"};
constexpr MetricFamily kRuleEvaluations{"quorumwatch_rule_evaluations_total", counter,
                                        "Total rule evaluations.", "rule_group"};
constexpr MetricFamily kGroupInterval{"quorumwatch_rule_group_interval_seconds", gauge,
                                      "Maximum interval between evaluations of the rule group.",
                                      "rule_group"};
constexpr MetricFamily kGroupMissed{"quorumwatch_rule_group_iterations_missed_total", counter,
                                    "Rule group evaluations that were at least one interval late.",
                                    "rule_group"};
constexpr MetricFamily kGroupIterations{"quorumwatch_rule_group_iterations_total", counter,
                                        "Total evaluations of the rule group.", "rule_group"};
constexpr MetricFamily kGroupDuration{"quorumwatch_rule_group_last_duration_seconds", gauge,
                                      "Duration of the last evaluation of the rule group.", "rule_group"};
constexpr MetricFamily kGroupLast{"quorumwatch_rule_group_last_evaluation_timestamp_seconds", gauge,
                                  "Unix time of the last evaluation of the rule group.", "rule_group"};
constexpr MetricFamily kGroupRules{"quorumwatch_rule_group_rules", gauge, "Number of rules in the group.",
                                   "rule_group"};
constexpr MetricFamily kRuleTemplates{"quorumwatch_template_text_expansion_failures_total", counter,
                                      "Labels and annotations whose template could not be expanded.", ""};

constexpr std::array kSnapshotFamilies{// Listed for the metric reference.
                                       kDnsCacheAge,        kDnsInFlight,
                                       kLiveCoroutines,     kHttpAcceptFailures,
                                       kHttpConnections,    kHttpEvicted,
                                       kHttpTimeouts,       kLogDropped,
                                       kInFlight,           kSeries,
                                       kSeriesDropped,      kTargets,
                                       kRecordingDropped,   kOldestJob,
                                       kAfterFailure,       kJournalBytes,
                                       kJournalDropped,     kJournalLeftOut,
                                       kJournalWritten,     kJournalSkipped,
                                       kJournalErrors,      kMembersFailed,
                                       kMembersFound,       kMembersDiscoveryError,
                                       kNotifyDiscovered,   kNotifyDropped,
                                       kNotifyErrors,       kNotifyLastSuccess,
                                       kNotifyLatency,      kNotifyQueue,
                                       kNotifySent,         kNotifySilent,
                                       kPlacementHere,      kPlacementAskers,
                                       kPlacementSilent,    kPlacementTaken,
                                       kReflectorReflected, kReflectorRefused,
                                       kReflectorSessions,  kRuleAlerts,
                                       kStateCorrupt,       kStateSaveDuration,
                                       kStateSaveErrors,    kStateSaved,
                                       kRuleFailures,       kRuleEvaluations,
                                       kGroupInterval,      kGroupMissed,
                                       kGroupIterations,    kGroupDuration,
                                       kGroupLast,          kGroupRules,
                                       kRuleTemplates,      kRecordingPeriod};

void collect_resources(const DaemonSnapshot& daemon, FamilyList& out) {
  out.add(kTargets, daemon.targets);
  out.add(kInFlight, daemon.rounds_in_flight);
  out.add(kSeries, daemon.series);
  out.add(kSeriesDropped, daemon.series_dropped);
  out.add(kDnsInFlight, daemon.dns_in_flight);
  out.add(kDnsCacheAge, daemon.dns_cache_age);
  out.add(kLiveCoroutines, daemon.live_coroutines);
  out.add(kLogDropped, daemon.log_dropped);
  out.add(kRecordingDropped, daemon.recording_dropped);
  out.add(kRecordingPeriod, daemon.recording_period);
  out.add(kAfterFailure, daemon.started_after_failure);
  for (const auto& [pool, age] : daemon.oldest_jobs) out.add(kOldestJob, age, {{"kind", std::string(pool)}});

  out.add(kHttpConnections, daemon.http.connections);
  out.add(kHttpEvicted, daemon.http.evicted);
  out.add(kHttpAcceptFailures, daemon.http.accept_failures);
  out.add(kHttpTimeouts, daemon.http.timeouts);

  out.add(kJournalBytes, daemon.journal.bytes);
  out.add(kJournalDropped, daemon.journal.dropped);
  out.add(kJournalLeftOut, daemon.journal_left_out);
  out.add(kJournalWritten, daemon.journal.written);
  out.add(kJournalSkipped, daemon.journal.skipped);
  out.add(kJournalErrors, daemon.journal.errors);
}

void collect_discovery(std::span<const members::Standing> targets, FamilyList& out) {
  // An entry with `group_by` may have the name of a target.
  std::map<TargetId, const members::Standing*> by_id;
  for (const auto& target : targets) by_id[target.id] = &target;

  for (const auto& [id, target] : by_id) {
    const FamilyList::LabelList labels{{"system", id.system}, {"target", id.name}};
    out.add(kMembersFailed, target->failed, labels);
    out.add(kMembersFound, target->found, labels);
    for (const auto reason : target->reasons)
      out.add(kMembersDiscoveryError, 1, {labels[0], labels[1], {"reason", std::string(reason)}});
  }
}

void collect_notifications(const DaemonSnapshot& daemon, FamilyList& out) {
  out.add(kNotifyDiscovered, daemon.deliveries.size());
  out.add(kNotifySilent, daemon.is_shadowing);

  std::set<std::string_view> seen;
  for (const auto& delivery : daemon.deliveries) {
    if (!seen.insert(delivery.alertmanager).second) continue;
    const FamilyList::LabelList labels{{"alertmanager", delivery.alertmanager}};
    out.add(kNotifySent, delivery.sent, labels);
    out.add(kNotifyErrors, delivery.errors, labels);
    out.add(kNotifyDropped, delivery.dropped, labels);
    out.add(kNotifyQueue, delivery.waiting, labels);
    out.add(kNotifyLatency, delivery.latency, labels);
    out.add(kNotifyLastSuccess, delivery.last_success, labels);
  }
}

void collect_placement(const placement::Standings& standings, FamilyList& out) {
  for (const auto& [id, standing] : standings) {
    const FamilyList::LabelList labels{{"system", id.system}, {"target", id.name}};
    out.add(kPlacementHere, standing.here, labels);
    out.add(kPlacementSilent, standing.silent.size(), labels);
    out.add(kPlacementTaken, standing.taken, labels);
    if (standing.decided)
      out.add(kPlacementAskers, (standing.here ? 1 : 0) + (standing.asker.empty() ? 0 : 1), labels);
  }
}

void collect_reflector(const probes::Reflector::Stats& stats, FamilyList& out) {
  out.add(kReflectorReflected, stats.reflected);
  out.add(kReflectorSessions, stats.sessions);
  for (std::size_t i = 0; i < stats.refused.size(); ++i) {
    const std::string reason(probes::name(static_cast<probes::Refusal>(i)));
    out.add(kReflectorRefused, stats.refused.at(i), {{"reason", reason}});
  }
}

void collect_rules(const RuleMetrics& rules, FamilyList& out) {
  out.add(kRuleAlerts, rules.pending, {{"state", "pending"}});
  out.add(kRuleAlerts, rules.firing, {{"state", "firing"}});
  out.add(kRuleAlerts, rules.unknown, {{"state", "unknown"}});
  out.add(kRuleTemplates, rules.template_failures);

  out.add(kStateCorrupt, rules.corrupt_states);
  out.add(kStateSaveDuration, rules.save_duration);
  out.add(kStateSaveErrors, rules.save_errors);
  out.add(kStateSaved, rules.saved_at);

  for (const auto& [group_name, group] : rules.groups) {
    const FamilyList::LabelList labels{{"rule_group", group_name}};
    out.add(kGroupRules, group.rules, labels);
    out.add(kGroupInterval, group.interval, labels);
    out.add(kGroupIterations, group.iterations, labels);
    out.add(kGroupMissed, group.missed, labels);
    out.add(kRuleEvaluations, group.evaluations, labels);
    out.add(kRuleFailures, group.failures, labels);
    out.add(kGroupDuration, group.last_duration, labels);
    out.add(kGroupLast, group.last_evaluation, labels);
  }
}

}  // namespace

void collect_snapshot(const DaemonSnapshot& daemon, FamilyList& out) {
  collect_resources(daemon, out);
  collect_discovery(daemon.discovery, out);
  collect_notifications(daemon, out);
  collect_placement(daemon.placement, out);
  if (daemon.reflector) collect_reflector(*daemon.reflector, out);
  collect_rules(daemon.rules, out);
}

std::span<const MetricFamily> snapshot_families() {
  return kSnapshotFamilies;
}

}  // namespace qw::exporting
