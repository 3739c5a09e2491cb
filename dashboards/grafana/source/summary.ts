// The first screen of the overview and of the dashboard for one cluster.
import { PROBLEMS, type Severity, TARGET, UNLISTED_DAEMONS, UNLISTED_TARGETS, UNLISTED_TEXT, WITH_DAEMONS, alerts, otherAlerts, problems } from "./alerts";
import { CONSUMER_ALERTS, judgedSignal, skewedClockColours } from "./judged";
import { NOT_MONITORED, NO_YES, type Panel, type Word, asSignal, clusterLink, link, ranking, stat, verdict } from "./panels";
import { CHOSEN, labelled, of, provedOffset, worst } from "./query";
import type { Find } from "./rules";

export const STATES: Word[] = [
  [0, "healthy", "green"], [1, "unconfirmed", "yellow"], [2, "warning", "orange"], [3, "cause", "blue"], [3.5, "PROBLEM", "purple"],
  [4, "CRITICAL", "red"], [5, "CRITICAL", "red"],
];

/** Problems of unknown severity. Each may be a page, so they rank above the warnings. */
const unlisted = (chosen: string): string =>
  `group by (${TARGET}) (${UNLISTED_TARGETS}${chosen === WITH_DAEMONS ? ` or ${UNLISTED_DAEMONS}` : ""})`;

/** One series for each text. */
const reasons = (chosen: string, severity: Severity): string =>
  `group by (${TARGET}, text) (${problems(chosen, severity)} or ${otherAlerts(chosen, severity, problems("", severity))})`;

const LEVELS = `${of("quorumwatch_health")} or 1 - ${of("quorumwatch_probe_success")}`;

/** The place in STATES of each target. A target has no alert of its own if a cause explains its problems. */
export const states = (chosen: string): string =>
  [
    `4 * group by (${TARGET}) (${problems(chosen, "critical")} or ${alerts(chosen, "critical")})`,
    `3.5 * ${unlisted(chosen)}`,
    `2 * group by (${TARGET}) (${problems(chosen, "warning")} or ${alerts(chosen, "warning")} or ${of("quorumwatch_cause_info")})`,
    `max by (${TARGET}) (${LEVELS})`,
  ].join(" or ");

/** Targets whose data is at risk come first. */
const PAGE_RANKS =
  `5 * group by (${TARGET}) (quorumwatch_health{impact="data"} == 2) or 4 * group by (${TARGET}) (quorumwatch_problem_info or ALERTS)`;

const incidents = (chosen: string): string =>
  [
    `${reasons(chosen, "critical")} * on (${TARGET}) group_left () (${PAGE_RANKS})`,
    `3.5 * ${labelled(`${unlisted(chosen)} unless on (${TARGET}) ${problems("", "critical")}`, "text", UNLISTED_TEXT)}`,
    `3 * group by (cluster, text) (label_join(${of("quorumwatch_cause_info")}, "text", "", "reason"))`,
    `2 * ${reasons(chosen, "warning")}`,
    `2 * group by (${TARGET}, text) ${PROBLEMS}`,
    `on () ${labelled(`max(${LEVELS})`, "text", "No current alert.")}`,
  ].join(" or ");

/** Only in a mesh is the time from the daemon to a member a path between members. The fastest method includes the least processing. */
export const ROUND_TRIPS =
  `${of("quorumwatch_member_rtt_seconds")} or min by (${TARGET}, instance, member) (${of("quorumwatch_rtt_seconds", 'system=~"nodes"')})`;

export const SPLIT = `${of("quorumwatch_split_brain", 'kind=~"unfenced|identity"')} or 0.5 * ${of("quorumwatch_split_brain_unchecked")}`;
export const SPLIT_WORDS: Word[] = [...NO_YES, [0.5, "unknown", "orange"]];
export const CLOCK_OFFSETS = provedOffset(of("quorumwatch_clock_offset_seconds", 'source="all"'), of("quorumwatch_clock_bound_seconds", 'source="all"'));

const UNREAD = `${of("quorumwatch_consumer_status", 'status=~"parked|unsubscribed"')} == 1`;
/** A topic that its group is not expected to read counts as 0. */
export const CONSUMER_LAG =
  `${of("quorumwatch_consumer_lag_seconds")} unless on (job, ${TARGET}, consumer_group, topic) (${UNREAD}) or 0 * ${of("quorumwatch_consumer_lag_seconds")}`;

/** `withDaemons` includes the alerts about hosts and daemons, which have no target. */
export function summary(rule: Find, withDaemons: boolean): Panel[] {
  const chosen = withDaemons ? WITH_DAEMONS : CHOSEN;
  return [
    verdict(
      {
        title: "Health", width: 3,
        is: "The worst state of the selection. An unconfirmed problem has not alerted yet. PROBLEM means that the severity is unknown, because Prometheus lacks the ALERTS series.",
        absent: "the daemon is not scraped.",
        runbooks: [rule("DaemonNotScraped")],
      },
      STATES,
      [`max(${states(chosen)})`, "health"],
    ).noValue("unknown"),
    asSignal(stat(
      {
        title: "Split brain",
        is: "Whether any target has two confirmed simultaneous leaders that both accept writes, or members from different clusters. Two leadership claims alone do not count. Unknown while a member that may be a leader does not respond.",
        absent: "no selected target has elections, or none is reachable.",
        width: 3, alerts: [rule("SplitBrain")], runbooks: [rule("ClusterIdentitySplit"), rule("MembersOfAnotherCluster")], more: "split-brain",
      },
      [`max(${SPLIT}) or ${NOT_MONITORED}`, "split brain"],
    ), SPLIT_WORDS),
    judgedSignal(
      {
        title: "Unplanned elections", unit: "short", decimals: 0,
        is: "Unplanned and failed elections of the worst target in the last 15 minutes. Counted from epoch differences, so none are missed between probes.",
        absent: "no selected target has elections, or the daemon has just started.",
        width: 4, judges: [rule("UnplannedElections"), rule("ElectionStorm")], more: "leader-elections",
      },
      [`max(sum by (instance, system, target, scope) (increase(${of("quorumwatch_leader_elections_total", 'cause=~"unplanned|failed"')}[15m])))`, "elections"],
    ),
    judgedSignal(
      {
        title: "Max replication lag", unit: "s",
        is: "Time since the leader passed the position of its slowest replica.",
        absent: "no selected target has replicas, or no leader has been probed yet.",
        width: 4, judges: [rule("ReplicationLag"), rule("ReplicationLagLong")], more: "replication-lag",
      },
      [`max(${of("quorumwatch_replication_lag_seconds")})`, "lag"],
    ),
    judgedSignal(
      {
        title: "Max consumer lag", unit: "s",
        is: "Age of the oldest unconsumed message of any consumer group.",
        absent: "no selected target has consumers, or none has committed anything yet.",
        width: 3, judges: CONSUMER_ALERTS.map(rule), more: "consumer-lag",
      },
      [`max(${of("quorumwatch_consumer_lag_seconds")})`, "lag"],
    ),
    judgedSignal(
      {
        title: "Skewed clocks", unit: "short", decimals: 0,
        is: "Members whose clock offset is confirmed to exceed their system's tolerance. Unverified clocks are not included. The count is orange if the offsets are too small to page.",
        absent: "no selected target reports its time.",
        width: 3, ...skewedClockColours(rule), judges: [rule("ClockSkewed"), rule("ClocksApart")], more: "clock-skew",
      },
      [`sum(${worst(of("quorumwatch_clock_state", 'state="proved_skewed"'), "member")})`, "clocks"],
    ),
    judgedSignal(
      {
        title: "Max round-trip time", unit: "s",
        is: "Round-trip time of the slowest path between two members, as the servers or a mesh measure it. It is not the response time that the daemon observes.",
        absent: "no selected target reports it, and no mesh covers the hosts of its members.",
        width: 4, judges: [rule("RoundTripSlow")], more: "round-trip",
      },
      [`max(${ROUND_TRIPS})`, "round trip"],
    ),
  ];
}

/** The dashboard for one cluster needs no columns for its name. */
export function currentIncidents(rule: Find, withDaemons: boolean): Panel {
  const panel = ranking(
    {
      title: "Current incidents", width: withDaemons ? 24 : 19, height: withDaemons ? 9 : 8,
      is: "Each reported problem, each other alert and each known cause, with the worst first. The state links to the daemon's list of incidents.",
      absent: "the daemon is not scraped.",
      runbooks: ["HostUnreachable", "HostPartitioned", "LinkFault", "DiskFault", "HostClockSkewed", "MonitorIsolated", "ProbingBlocked"].map(rule),
    },
    STATES, ["cluster", "system", "target", "text"], incidents(withDaemons ? WITH_DAEMONS : CHOSEN),
  ).overrideByName("state", [{ id: "links", value: [link("Incidents", "${status_url:raw}/incident/", "").targetBlank(true).build()] }]);
  if (withDaemons) return panel.overrideByName("target", [{ id: "links", value: [clusterLink("__data.fields").build()] }]);
  return panel.withTransformation({ id: "organize", options: { excludeByName: { system: true, target: true } } });
}
