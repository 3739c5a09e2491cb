import { ALERT_LABELS, FIRING, FIRING_COUNT, TARGET } from "../alerts";
import type { Board } from "../board";
import { judged } from "../judged";
import { NO_YES, type Word, bars, grid, lines, link, matrix, ranking, stat, states, table, verdict } from "../panels";
import { CHOSEN, NEW_ELECTIONS, happened, least, of, worst } from "../query";
import type { Find } from "../rules";
import { signalTable } from "../signals";
import { CLOCK_OFFSETS, currentIncidents, summary } from "../summary";
import { worstOfEachSignal } from "../worst";

const MEMBERS_UP = `min by (host, system, target) (${of("quorumwatch_member_up", 'host!=""')})`;

const withColumn = (expression: string): string => `label_join(${expression}, "column", " ", "system", "target")`;

const hostsWith = (cause: string): string => of("quorumwatch_cause_info", `cause="${cause}"`);

const LINKS = hostsWith("link_fault");

/** `value` in each cell of these hosts. */
const cellsOf = (hosts: string, value: number): string => `(${value} * (${MEMBERS_UP} == 1) and on (host) ${hosts})`;

/** A cell shows the first state that applies. */
const HOST_STATES = [
  cellsOf(hostsWith("host_partitioned"), 2),
  cellsOf(hostsWith("disk_fault"), 4),
  cellsOf(hostsWith("clock_skewed"), 3),
  cellsOf(`(${LINKS} or label_join(count by (peer) (${LINKS}), "host", "", "peer"))`, 5),
  MEMBERS_UP,
];

/** A target whose probe fails exports no risk, so the answer for its hosts is unknown. */
const STOP_RISK =
  `max by (host) (${of("quorumwatch_stop_risk")} or (${of("quorumwatch_member_up", 'host!=""')} * 0 + 1 ` +
  `and on (instance, system, target) ${of("quorumwatch_probe_success")} == 0))`;

const SCOPE = `${TARGET}, scope`;
const CLAIMS = `group by (${SCOPE}, member) (${of("quorumwatch_leader_claim")} == 1)`;
const LEADERLESS = `group by (${SCOPE}) (${of("quorumwatch_leaders")} == 0 or ${of("quorumwatch_leader_absent_seconds")} > 0)`;
const LEADER_WORDS: Word[] = [
  [0, "leader", "green"], [1, "unknown", "transparent"], [2, "several", "yellow"], [3, "no leader", "yellow"], [4, "NO LEADER", "red"], [5, "SPLIT BRAIN", "red"],
];

/** A row shows the first state that applies. An unreachable target is listed because it may have elections. */
const LEADERS = [
  `(5 * ${CLAIMS} and on (${SCOPE}) ${of("quorumwatch_split_brain", 'kind=~"unfenced|identity"')} == 1)`,
  `(2 * ${CLAIMS} and on (${SCOPE}) count by (${SCOPE}) (${CLAIMS}) > 1)`,
  `0 * ${CLAIMS}`,
  `on (${SCOPE}) (4 * ${LEADERLESS} and on (${TARGET}) ${of("quorumwatch_health", 'impact="outage"')} == 2)`,
  `on (${SCOPE}) 3 * ${LEADERLESS}`,
  `on (${SCOPE}) group by (${SCOPE}) (${of("quorumwatch_leader_claim")} or ${of("quorumwatch_leaders")} or ${of("quorumwatch_leader_absent_seconds")})`,
  `on (${TARGET}) 1 + (max by (${TARGET}) (${of("quorumwatch_probe_success")}) == 0)`,
];

export const overview = (rule: Find): Board => ({
  name: "overview",
  title: "Overview",
  question: "Is anything wrong, and which dashboard has the details?",
  universal: true,
  rows: [
    { title: "Summary", panels: [...summary(rule, true), signalTable(), currentIncidents(rule, true)] },
    { title: "The worst five of each signal", id: 109, panels: worstOfEachSignal(rule) },
    {
      title: "Impacts and hosts",
      collapsed: true,
      panels: [
        grid(
          {
            title: "Verdict", width: 24, height: 9,
            is: "The daemon's verdict on each target (row) for each impact (column): an outage, a risk to data, a blind monitor or a degradation. A waiting problem has not alerted yet. The shipped threshold alerts count if the daemon evaluates them.",
            absent: "the target cannot be probed, so this impact is unknown.",
            runbooks: ["TargetDown", "NoLeader", "SplitBrain"].map(rule),
          },
          [[0, "none", "green"], [1, "waiting", "orange"], [2, "CONFIRMED", "red"]],
          { row: "row", column: "impact", header: "target", columns: ["outage", "data", "blind", "degraded"] },
          `label_join(${worst(of("quorumwatch_health"), "impact")}, "row", " ", "system", "target")`,
        ),
        grid(
          {
            title: "Hosts by target", width: 24, height: 13,
            is: "Whether the members of each target (column) on each host (row) respond to every daemon. A red row is a host that is unreachable or partitioned, or that has a faulty disk or a skewed clock. An orange row is a host at either end of a faulty network path. A red column is a target that is down.",
            absent: "the target has no member on this host.",
            runbooks: [rule("HostUnreachable"), rule("HostPartitioned"), rule("DiskFault"), rule("HostClockSkewed"), rule("LinkFault")],
            rankedBy: withColumn(`group by (host, system, target) (${of("quorumwatch_cause_info", 'host!=""')}) or 1 - ${MEMBERS_UP}`),
          },
          [[0, "NO REPLY", "red"], [1, "ok", "green"], [2, "PARTITIONED", "red"], [3, "CLOCK SKEWED", "red"], [4, "DISK FAULT", "red"], [5, "LINK FAULT", "orange"]],
          { row: "host", column: "column", columns: 10 },
          withColumn(HOST_STATES.join(" or ")),
        ),
        grid(
          {
            title: "Hosts that can be stopped",
            is: "Whether the selected clusters would keep serving without each host. Each answer is for one host alone. Before you stop a host, run `quorumwatch ok-to-stop`, which checks all clusters and gives the reasons.",
            absent: "no selected target has a member on a known host.",
            runbooks: [rule("SinglePointOfFailure")],
          },
          [[0, "yes", "green"], [1, "unknown", "yellow"], [2, "no", "orange"]],
          { row: "host", column: "column", columns: ["for the selected targets"] },
          `label_replace(${STOP_RISK}, "column", "for the selected targets", "", "")`,
        ),
        lines(
          {
            title: "Headroom", unit: "percentunit",
            is: "The unused share of each resource with a hard limit, such as disk space or connections, on the member that has the least.",
            absent: "no selected target reports a limit.",
            alerts: [rule("HeadroomLow")],
          },
          [least(of("quorumwatch_headroom_ratio"), "resource"), "{{system}} {{target}} {{resource}}"],
        ),
      ],
    },
    {
      title: "Totals",
      collapsed: true,
      panels: [
        judged(
          {
            title: "Longest without a leader", unit: "s",
            is: "The longest time that any target has currently been without a leader. 0 while all targets have one.",
            absent: "no selected target has elections, or none is reachable.",
            width: 8, judges: [rule("NoLeader")], more: "leader-elections",
          },
          [],
          [`max(${of("quorumwatch_leader_absent_seconds")})`, "without a leader"],
        ),
        stat(
          {
            title: "Unreachable targets", unit: "short", decimals: 0,
            is: "Targets with no reachable member in the last probe round. The other panels have no data for these targets.",
            absent: "the daemon is not scraped.",
            width: 8, counts: rule("TargetDown"), more: "self",
          },
          [`sum(${worst(`${of("quorumwatch_probe_success")} == bool 0`)})`, "unreachable"],
        ),
        stat(
          {
            title: "Firing alerts", unit: "short", decimals: 0,
            is: "Shipped alerts that are firing in the daemon or in Prometheus. An alert that fires in both counts once. If Prometheus lacks the ALERTS series, this is an estimate from the daemons' own counts, which include all of their targets and rules.",
            absent: "the daemon is not scraped.",
            width: 8,
          },
          [FIRING_COUNT, "firing"],
        ),
      ],
    },
    {
      title: "Alerts and leaders",
      collapsed: true,
      panels: [
        table(
          {
            title: "Firing alerts", unit: "none", width: 24, height: 9,
            is: "Each firing alert with its labels, up to 30 of each severity. The alert name links to its runbook. If Prometheus lacks the ALERTS series, the table lists the problems that the daemon reports instead, and says that it may be incomplete.",
            absent: "no alert is firing, or the daemon is not scraped. The Firing alerts count above shows which.",
          },
          ALERT_LABELS, `topk by (severity) (30, ${FIRING})`,
        )
          .noValue("no alerts firing, or no data")
          .overrideByName("severity", [{ id: "custom.width", value: 90 }])
          .overrideByName("system", [{ id: "custom.width", value: 115 }])
          .overrideByName("scope", [{ id: "custom.width", value: 210 }])
          .overrideByName("alertname", [
            { id: "custom.width", value: 300 },
            { id: "links", value: [link("Runbook", "${status_url:raw}/runbooks/${__value.raw}", "").targetBlank(true).build()] },
          ]),
        ranking(
          {
            title: "Leaders", width: 24, height: 9,
            is: "The members that report that they are the leader, and the targets that have none, with the worst first. A missing leader is red once the target has a confirmed outage. Several claims also occur during a leadership transfer, and are red if a split brain is confirmed. The target name links to its status page.",
            absent: "the target has no elections, or the daemon is not scraped.",
          },
          LEADER_WORDS, ["cluster", "system", "target", "scope", "member"], LEADERS.join(" or "),
        ).overrideByName("target", [
          { id: "links", value: [link("Status page", "${status_url:raw}/target/${__data.fields.system:percentencode}/${__data.fields.target:percentencode}", "").targetBlank(true).build()] },
        ]),
      ],
    },
    {
      title: "Reads, writes and data",
      collapsed: true,
      panels: [
        states(
          {
            title: "Read and write checks", width: 18,
            is: "Whether each member completes reads and writes. A member is failing if a check fails, or if the server reports that it refuses or stalls requests. The table below shows the reason.",
            absent: "the operation is not verified on this member, or the member is unreachable. Writes are verified only with write_check.",
            runbooks: [rule("WritesFailing"), rule("ReadsFailing")],
          },
          [[0, "FAILING", "red"], [1, "ok", "green"]],
          [least(of("quorumwatch_service_up"), "member", "operation"), "{{system}} {{target}} {{member}} {{operation}}"],
        ),
        verdict(
          {
            title: "Cluster reset", width: 3, height: 9,
            is: "Whether any target returned with a new identity, or lost more than half of its log, in the last 30 minutes. Not every system can be checked for this.",
            absent: "no selected target is reachable.",
            alerts: [rule("ClusterReset")],
          },
          [[0, "not detected", "text"], [1, "YES", "red"]],
          [`max(${of("quorumwatch_cluster_reset")} or 0 * (${of("quorumwatch_probe_success")} == 1))`, "reset"],
        ),
        verdict(
          {
            title: "Diverged member", width: 3, height: 9,
            is: "Whether any member holds different data than most of its peers at the same log position.",
            absent: "no selected target has members that can be compared. Only etcd allows this.",
            alerts: [rule("MemberDiverged")],
          },
          NO_YES,
          [`max(${of("quorumwatch_member_diverged")})`, "diverged"],
        ),
        table(
          {
            title: "Failing checks", unit: "none", width: 24, height: 5,
            is: "Each read or write check that currently fails, with the server's explanation.",
            absent: "no check fails, or the daemon is not scraped. The timeline above shows which.",
            runbooks: [rule("WritesFailing"), rule("ReadsFailing")],
          },
          ["system", "target", "member", "operation", "reason"],
          worst(of("quorumwatch_service_failure_info"), "member", "operation", "reason"),
        ).noValue("no failing checks").overrideByName("reason", [{ id: "custom.width", value: 600 }]),
        lines(
          {
            title: "Check duration", unit: "s",
            is: "Duration of the last successful read or write check, on the slowest member of each target.",
            absent: "the operation is not verified, or no check succeeds.",
            runbooks: [rule("ServiceSlow")],
          },
          [worst(of("quorumwatch_service_duration_seconds"), "operation"), "{{system}} {{target}} {{operation}}"],
        ),
        bars(
          {
            title: "Restarts", unit: "short",
            is: "Restarts of each member's server process. Several restarts between two probes count as one.",
            absent: "the server reports neither a start time nor an uptime.",
            runbooks: [rule("MemberRestarting")],
          },
          [happened("quorumwatch_member_restarts_total", "", "member"), "{{system}} {{target}} {{member}}"],
        ),
      ],
    },
    {
      title: "Elections and lag",
      collapsed: true,
      panels: [
        bars(
          {
            title: "Elections", unit: "short",
            is: "Elections of each target by cause: planned (leadership transfer, switchover), unplanned, or failed (an epoch in which no leader was observed).",
            absent: "the target has no elections, or is unreachable.",
            more: "leader-elections",
          },
          [NEW_ELECTIONS, "{{system}} {{target}} {{scope}} {{cause}}"],
        ),
        lines(
          {
            title: "Max lag by target", unit: "s",
            is: "Lag of the slowest replica and the slowest consumer group of each target.",
            absent: "the target has neither replicas nor consumers, or its leader is unreachable.",
            more: "replication-lag",
          },
          [worst(of("quorumwatch_replication_lag_seconds")), "{{system}} {{target}} {{scope}} replica"],
          [worst(of("quorumwatch_consumer_lag_seconds")), "{{system}} {{target}} consumers"],
        ),
      ],
    },
    {
      title: "Latency and clocks",
      collapsed: true,
      panels: [
        matrix(
          {
            title: "Response time (p99)", unit: "s", height: 10,
            is: "99th percentile response time over the last 5 minutes, from each daemon (column) to each member (row), by the fastest method. A slow row or column indicates a host, and a single slow cell indicates a network path.",
            absent: "that daemon does not measure this member.",
            more: "round-trip",
          },
          { row: "member", column: "instance", columns: 4 },
          `min by (instance, member) (quorumwatch_rtt_p99_seconds{${CHOSEN}})`,
        ),
        lines(
          {
            title: "Minimum clock offset", unit: "s", height: 10,
            is: "Lower bound of each clock's offset from the quorumwatch host: the absolute offset minus its error bound. At 0, the clock may be correct.",
            absent: "the member does not report its time or is unreachable.",
            more: "clock-skew",
          },
          [worst(CLOCK_OFFSETS, "member"), "{{system}} {{target}} {{member}}"],
        ),
      ],
    },
  ],
});
