import { type Board, choice } from "../board";
import { type Word, bars, lines, stat, states, table, verdict } from "../panels";
import { SITE, daemons, happened, increments, least, of, worst } from "../query";
import type { Find } from "../rules";

const LOADED: Word[] = [[0, "NOT LOADED", "orange"], [1, "loaded", "green"]];
const ANSWERS: Word[] = [[0, "DOWN", "red"], [1, "up", "green"]];
const DAEMON = "{{instance}}";
const NO_DAEMON = "the daemon is not scraped.";

/** What each daemon says of itself. */
const each = (expression: string, ...by: string[]) => `max by (${["instance", ...by].join(", ")}) (${expression})`;
const counted = (family: string, ...by: string[]) => each(increments(daemons(family)), ...by);
const quantile = (family: string) => `histogram_quantile(0.99, sum by (instance, le) (rate(${daemons(`${family}_bucket`)}[$__rate_interval])))`;

export const self = (rule: Find): Board => ({
  name: "self",
  title: "Self-monitoring",
  question: "Does the daemon probe every target on time, and are its alerts delivered?",
  universal: true,
  variables: [choice("instance", "Daemon", `quorumwatch_build_info{${SITE}}`)],
  rows: [
    {
      title: "Current state",
      panels: [
        verdict(
          {
            title: "Configuration", width: 6,
            is: "Whether the last configuration reload succeeded. If not, the previous configuration is still active, and a restart will fail.",
            absent: NO_DAEMON,
            alerts: [rule("ConfigNotLoaded")],
          },
          LOADED,
          [`min by (instance) (${daemons("quorumwatch_config_last_reload_successful")})`, DAEMON],
        ),
        stat(
          {
            title: "Event loop lag (p99)", unit: "s", width: 6,
            is: "How late the event loop ran its timers. Measurements are delayed by the same amount. The design goal is 5 ms.",
            absent: NO_DAEMON,
            alerts: [rule("LoopLag")],
          },
          [quantile("quorumwatch_event_loop_lag_seconds"), DAEMON],
        ),
        stat(
          {
            title: "Queued notifications", unit: "short", width: 6,
            is: "Firing or resolved alerts that an Alertmanager has not yet acknowledged.",
            absent: "no Alertmanager is configured.",
            runbooks: [rule("NotificationsFail")],
          },
          [each(daemons("quorumwatch_notifications_queue_length"), "alertmanager"), "{{instance}} {{alertmanager}}"],
        ),
        stat(
          {
            title: "Failed tasks", unit: "short", decimals: 0, width: 6,
            is: "Tasks that ended with an unhandled exception, over the dashboard's time range. Each one is a bug.",
            absent: NO_DAEMON,
            alerts: [rule("TaskFailed")],
          },
          [each(`increase(${daemons("quorumwatch_coroutine_failures_total")}[$__range])`), DAEMON],
        ),
      ],
    },
    {
      title: "Probes",
      panels: [
        states(
          {
            title: "Targets",
            is: "Whether any member of the target responded in the last probe round. An unreachable target has no series other than those of the Members panel.",
            absent: NO_DAEMON,
            alerts: [rule("TargetDown")],
          },
          ANSWERS,
          [least(of("quorumwatch_probe_success")), "{{system}} {{target}}"],
        ),
        states(
          {
            title: "Members",
            is: "Whether each member answered the last probe.",
            absent: NO_DAEMON,
            runbooks: [rule("MemberUnanswered")],
          },
          ANSWERS,
          [least(of("quorumwatch_member_up"), "member"), "{{system}} {{target}} {{member}}"],
        ),
        states(
          {
            title: "Monitoring coverage",
            is: "Configured parts of each target that cannot be monitored, with the reason. Alerts about these parts may not fire.",
            absent: "the target is unreachable, or the daemon is not scraped.",
            alerts: [rule("MonitoringIncomplete")],
          },
          [[0, "complete", "green"], [1, "INCOMPLETE", "orange"]],
          [
            `${worst(of("quorumwatch_target_incomplete"), "part", "reason")} or on (system, target) 0 * ${worst(of("quorumwatch_target_warnings"))}`,
            "{{system}} {{target}} {{part}} {{reason}}",
          ],
        ),
        bars(
          {
            title: "Failed member probes", unit: "short",
            is: "Failed probes of each target's members, by reason. The alert uses the rate over 5 minutes.",
            absent: "no probe has ever failed.",
            runbooks: [rule("MemberUnanswered")],
          },
          [happened("quorumwatch_probe_members_unanswered_total", "", "reason"), "{{system}} {{target}} {{reason}}"],
        ).noValue("none"),
        lines(
          {
            title: "Probe round duration", unit: "s",
            is: "How long the last probe round of each target took. If it exceeds the interval, probe rounds are skipped.",
            absent: NO_DAEMON,
          },
          [worst(of("quorumwatch_probe_duration_seconds")), "{{system}} {{target}}"],
        ),
        bars(
          {
            title: "Skipped probe rounds", unit: "short",
            is: "Probe rounds that were skipped because the previous one was still running. The alert counts them over 15 minutes.",
            absent: NO_DAEMON,
            runbooks: [rule("RoundsMissed")],
          },
          [happened("quorumwatch_probe_rounds_missed_total", ""), "{{system}} {{target}}"],
        ),
      ],
    },
    {
      title: "Placement and service discovery",
      collapsed: true,
      panels: [
        lines(
          {
            title: "Daemons probing the target", unit: "short", decimals: 0,
            is: "Applies to targets with placement: one_node. Normally 1, or 2 while the target moves or the daemons are partitioned. 0 for more than a few seconds is a fault.",
            absent: "no target uses placement, or the daemons are not scraped.",
            runbooks: [rule("PeersSilent")],
          },
          [`sum by (system, target) (max by (instance, system, target) (${of("quorumwatch_placement_here")}))`, "{{system}} {{target}}"],
        ),
        lines(
          {
            title: "Unreachable peers", unit: "short", decimals: 0,
            is: "Daemons that take precedence over the one probing the target, but do not respond to it. They are either down, or partitioned and probing the target too.",
            absent: "no target uses placement, or the daemons are not scraped.",
            alerts: [rule("PeersSilent")],
          },
          [worst(of("quorumwatch_placement_silent_peers"), "instance"), "{{instance}} {{system}} {{target}}"],
        ),
        bars(
          {
            title: "Target takeovers", unit: "short",
            is: "How often a daemon started probing a shared target. Frequent takeovers indicate unreliable connectivity between the daemons.",
            absent: "no target uses placement, or the daemons are not scraped.",
            runbooks: [rule("PeersSilent")],
          },
          [happened("quorumwatch_placement_taken_total", "", "instance"), "{{instance}} {{system}} {{target}}"],
        ),
        lines(
          {
            title: "Discovered members", unit: "short", decimals: 0,
            is: "Addresses discovered from files, DNS and Kubernetes, and whether discovery is failing. After a failure, the last known members are kept.",
            absent: "all members are listed in the configuration.",
            runbooks: [rule("MembersNotFound")],
          },
          [least(of("quorumwatch_members_found"), "instance"), "{{instance}} {{system}} {{target}}"],
          [worst(of("quorumwatch_members_discovery_failed"), "instance"), "{{instance}} {{system}} {{target}} failed"],
        ),
      ],
    },
    {
      title: "Timing and resource use",
      panels: [
        lines(
          {
            title: "Scheduling delay (p99)", unit: "s",
            is: "How late the event loop ran its timers, and how late probe rounds started.",
            absent: NO_DAEMON,
            alerts: [rule("LoopLag")],
          },
          [quantile("quorumwatch_event_loop_lag_seconds"), "{{instance}} loop"],
          [quantile("quorumwatch_probe_start_lateness_seconds"), "{{instance}} probe rounds"],
        ),
        lines(
          {
            title: "CPU", unit: "percentunit",
            is: "CPU time used by the daemon. 100% is one core.",
            absent: NO_DAEMON,
          },
          [each(`rate(${daemons("process_cpu_seconds_total")}[$__rate_interval])`), DAEMON],
        ),
        lines(
          {
            title: "Memory", unit: "bytes",
            is: "Resident memory of the daemon. If its cgroup has a limit, also that limit and the memory that counts towards it.",
            absent: NO_DAEMON,
            runbooks: [rule("MemoryNearLimit")],
          },
          [each(daemons("process_resident_memory_bytes")), DAEMON],
          [each(daemons("quorumwatch_memory_used_bytes")), `${DAEMON} cgroup`],
          [each(daemons("quorumwatch_memory_limit_bytes")), `${DAEMON} limit`],
        ),
        lines(
          {
            title: "Series", unit: "short",
            is: "Total number of time series of all targets, and samples dropped because the series limit was reached.",
            absent: NO_DAEMON,
            runbooks: [rule("SeriesDropped")],
          },
          [each(daemons("quorumwatch_series")), `${DAEMON} series`],
          [counted("quorumwatch_series_dropped_total"), `${DAEMON} dropped`],
        ),
      ],
    },
    {
      title: "Capacity",
      collapsed: true,
      panels: [
        lines(
          {
            title: "File descriptors", unit: "percentunit",
            is: "Open file descriptors as a share of the limit. Each connection to a member or from a client uses one.",
            absent: NO_DAEMON,
          },
          [each(`${daemons("process_open_fds")} / ${daemons("process_max_fds")}`), DAEMON],
        ),
        lines(
          {
            title: "HTTP clients", unit: "short",
            is: "Connected clients, clients that were evicted or refused because of the limit on connections or on request bodies, and clients that were disconnected for sending or reading too slowly.",
            absent: NO_DAEMON,
          },
          [each(daemons("quorumwatch_http_connections")), "{{instance}} connected"],
          [counted("quorumwatch_http_evicted_total"), "{{instance}} evicted"],
          [counted("quorumwatch_http_timeouts_total"), "{{instance}} too slow"],
        ),
        bars(
          {
            title: "Dropped journal events", unit: "short",
            is: "Events that were not written because the queue was full or too many arrived at once, and failed writes that are retried. Unwritten events are missing from the timeline and the incident report.",
            absent: "the daemon has no journal, or is not scraped.",
          },
          [counted("quorumwatch_journal_events_dropped_total"), "{{instance}} dropped"],
          [counted("quorumwatch_journal_events_left_out_total"), "{{instance}} too many"],
          [counted("quorumwatch_journal_write_errors_total"), "{{instance}} failed writes"],
        ),
        lines(
          {
            title: "Reflector packets", unit: "pps",
            is: "Packets from other nodes that the reflector answered, and those that it refused, by reason. The sender counts refused packets as lost.",
            absent: "the daemon has no reflector, or is not scraped.",
            runbooks: [rule("PacketLoss")],
          },
          [each(`rate(${daemons("quorumwatch_reflector_reflected_total")}[$__rate_interval])`), "{{instance}} answered"],
          [each(`rate(${daemons("quorumwatch_reflector_refused_total")}[$__rate_interval])`, "reason"), "{{instance}} {{reason}}"],
        ),
      ],
    },
    {
      title: "Alert delivery",
      panels: [
        bars(
          {
            title: "Notifications", unit: "short",
            is: "Alerts that each Alertmanager acknowledged (including repeats), failed requests that are retried, and alerts that were dropped.",
            absent: "no Alertmanager is configured.",
            runbooks: [rule("NotificationsFail")],
          },
          [counted("quorumwatch_notifications_sent_total", "alertmanager"), "{{instance}} {{alertmanager}} acknowledged"],
          [counted("quorumwatch_notifications_errors_total", "alertmanager"), "{{instance}} {{alertmanager}} failed"],
          [counted("quorumwatch_notifications_dropped_total", "alertmanager"), "{{instance}} {{alertmanager}} dropped"],
        ),
        lines(
          {
            title: "Alerts by state", unit: "short",
            is: "The daemon's own alerts. Unknown alerts are also pending or firing, and keep that state until their data returns.",
            absent: NO_DAEMON,
          },
          [each(daemons("quorumwatch_alerts"), "state"), "{{instance}} {{state}}"],
        ),
        bars(
          {
            title: "Rule and alert state errors", unit: "short",
            is: "Rule evaluations that failed or were a whole interval late, template expansion failures, failed saves of the alert state, and unreadable state files.",
            absent: "the daemon has no rules.",
            runbooks: [rule("RuleFails"), rule("AlertStateNotSaved")],
          },
          [counted("quorumwatch_rule_evaluation_failures_total", "rule_group"), "{{instance}} {{rule_group}}"],
          [counted("quorumwatch_rule_group_iterations_missed_total", "rule_group"), "{{instance}} {{rule_group}} late"],
          [counted("quorumwatch_template_text_expansion_failures_total"), "{{instance}} template"],
          [counted("quorumwatch_alert_state_save_errors_total"), "{{instance}} save"],
          [counted("quorumwatch_alert_state_corrupt_total"), "{{instance}} unreadable state"],
        ),
        table(
          {
            title: "Version", unit: "none",
            is: "Version, revision and compiler of each daemon.",
            absent: NO_DAEMON,
          },
          ["instance", "version", "revision", "compiler"],
          each(daemons("quorumwatch_build_info"), "version", "revision", "compiler"),
        ),
      ],
    },
  ],
});
