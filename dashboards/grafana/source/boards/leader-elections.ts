import { type Board, choice } from "../board";
import { judged } from "../judged";
import { SPARE_VOTERS, type Word, bars, lines, stat, states, table } from "../panels";
import { NEW_ELECTIONS, happened, happenedInAll, least, of, worst } from "../query";
import type { Find } from "../rules";

const CLAIMS: Word[] = [[0, "no", "text"], [1, "leader", "green"]];
const TARGET = "{{system}} {{target}} {{scope}}";

export const leaderElections = (rule: Find): Board => ({
  name: "leader-elections",
  title: "Leader elections",
  question: "How often does leadership change, and was it planned?",
  variables: [choice("member", "Member", of("quorumwatch_leader_claim"))],
  rows: [
    {
      title: "Current state",
      panels: [
        judged(
          {
            title: "Leaders", unit: "short", width: 12,
            is: "Members of each target that are confirmed to be leader at the same instant. A healthy target has 1.",
            absent: "it is unknown whether there is a leader.",
            judges: [rule("NoLeader"), rule("SplitBrain"), rule("StaleLeader")],
            rankedBy: worst(`abs(${of("quorumwatch_leaders")} - 1)`),
          },
          ["system", "target", "scope"],
          [worst(of("quorumwatch_leaders")), TARGET],
        ),
        judged(
          {
            title: "Time without a leader", unit: "s", width: 12,
            is: "Time since a leader was last known, from its own claim or from a majority following it.",
            absent: "the target is unreachable.",
            judges: [rule("NoLeader")], runbooks: [rule("SlotsUnserved"), rule("ShardWithoutReplica")],
          },
          ["system", "target", "scope"],
          [worst(of("quorumwatch_leader_absent_seconds")), TARGET],
        ),
        stat(
          {
            title: "Failures tolerated", unit: "short", width: 12,
            is: "How many more voters can fail before quorum is lost. Below 0, quorum is already lost. Clusters of one or two voters tolerate no failure.",
            absent: "the system has no quorum, or its voters are unknown.",
            alerts: [rule("QuorumLost")], runbooks: [rule("QuorumAtRisk"), rule("NoFailOver"), rule("AlarmActive")],
          },
          [least(of("quorumwatch_quorum_failures_tolerated")), TARGET],
        ).thresholds(SPARE_VOTERS),
        stat(
          {
            title: "Elections in time range", unit: "short", decimals: 0, width: 12,
            is: "Elections by cause, over the dashboard's time range.",
            absent: "the target has no elections, or the daemon was not scraped.",
          },
          [`sum by (cause) (${happenedInAll("quorumwatch_leader_elections_total", "", "cause")})`, "{{cause}}"],
        ),
      ],
    },
    {
      title: "Leaders and elections",
      panels: [
        states(
          {
            title: "Leadership claims", height: 9, changes: true,
            is: "Whether each member reports that it is the leader. Two simultaneous claims also occur during a leadership transfer. The split brain dashboard shows confirmed overlaps.",
            absent: "the member is unreachable or does not report its role.",
            runbooks: [rule("NoLeader")], more: "split-brain",
          },
          CLAIMS,
          [worst(of("quorumwatch_leader_claim", 'member=~"$member"'), "member"), "{{target}} {{scope}} {{member}}"],
        ),
        bars(
          {
            title: "Elections", unit: "short", height: 9,
            is: "Elections by cause: planned (leadership transfer, switchover), unplanned, or failed (an epoch in which no leader was observed). Counted from epoch differences.",
            absent: "the target has no elections, or is unreachable.",
            runbooks: [rule("UnplannedElections"), rule("ElectionStorm")],
          },
          [NEW_ELECTIONS, `${TARGET} {{cause}}`],
        ),
        lines(
          {
            title: "Elections per minute", unit: "short",
            is: "Elections in the last minute that produced a leader.",
            absent: "the target has no elections, or is unreachable.",
            alerts: [rule("ElectionStorm")],
          },
          [worst(of("quorumwatch_leader_elections_recent", 'window="1m"')), TARGET],
        ),
        lines(
          {
            title: "Epoch", unit: "none", changes: true,
            is: "The latest epoch (term, timeline, config epoch) known to have had a leader. It should only increase.",
            absent: "no member reports an epoch.",
            runbooks: [rule("EpochRegression")],
          },
          [worst(of("quorumwatch_leader_epoch")), TARGET],
        ),
      ],
    },
    {
      title: "Agreement and quorum",
      collapsed: true,
      panels: [
        lines(
          {
            title: "Distinct leaders reported", unit: "short",
            is: "How many different leaders the members report in the latest epoch. 1 means that they agree, and 0 that they report no leader.",
            absent: "no member reports a leader.",
            alerts: [rule("LeaderViewsDisagree")],
          },
          [worst(of("quorumwatch_leader_views")), TARGET],
        ),
        lines(
          {
            title: "Failures tolerated", unit: "short", signed: true, paired: true,
            is: "How many more voters can fail before quorum is lost, and the total number of voters.",
            absent: "the system has no quorum, or its voters are unknown.",
            alerts: [rule("QuorumLost")], runbooks: [rule("QuorumAtRisk")],
          },
          [least(of("quorumwatch_quorum_failures_tolerated")), `${TARGET} tolerates`],
          [least(of("quorumwatch_quorum_members")), `${TARGET} voters`],
        ),
        bars(
          {
            title: "Epoch regressions", unit: "short",
            is: "Each regression indicates a restored backup, a wiped disk or a different cluster under the same name.",
            absent: "the target has no elections, or is unreachable.",
            alerts: [rule("EpochRegression")],
          },
          [happened("quorumwatch_leader_epoch_regressions_total", ""), TARGET],
        ),
        lines(
          {
            title: "Election timeout margin", unit: "none", logarithmic: true,
            is: "The election timeout divided by 10 round trips from each member to its leader or to the nearest majority. Below 1, expect elections even when nothing has failed.",
            absent: "the timeout or the round-trip time between members is unknown.",
            alerts: [rule("ElectionMarginLow")], more: "round-trip",
          },
          [least(of("quorumwatch_election_timeout_margin_ratio", 'member=~"$member"'), "member"), "{{target}} {{member}}"],
        ),
      ],
    },
    {
      title: "Sentinel, etcd and timeouts",
      collapsed: true,
      panels: [
        states(
          {
            title: "Sentinel failover readiness",
            is: "Whether each Sentinel can reach enough others to agree on a failure and authorise a failover (CKQUORUM). In TILT mode, after a clock step or a pause, a Sentinel monitors but takes no action.",
            absent: "no Redis target has Sentinels, or the Sentinel is unreachable.",
            runbooks: [rule("NoLeader"), rule("QuorumAtRisk")],
          },
          [[0, "NO QUORUM", "red"], [1, "ready", "green"], [2, "TILT", "orange"]],
          [
            worst(`2 * (${of("quorumwatch_sentinel_tilt")} == 1) or ${of("quorumwatch_sentinel_quorum_reachable")}`, "member"),
            "{{target}} {{member}}",
          ],
        ),
        states(
          {
            title: "Primary state by Sentinel",
            is: "Each Sentinel's view of the primary: up, subjectively down (SDOWN), or objectively down (ODOWN). ODOWN means that a quorum agrees, and triggers a failover.",
            absent: "no Redis target has Sentinels, or the Sentinel is unreachable.",
            runbooks: [rule("NoLeader")],
          },
          [[0, "up", "green"], [1, "SDOWN", "orange"], [2, "ODOWN", "red"]],
          [
            worst(
              `2 * ${of("quorumwatch_sentinel_master_down", 'kind="objective"')} or ${of("quorumwatch_sentinel_master_down", 'kind="subjective"')}`,
              "member",
            ),
            "{{target}} {{member}}",
          ],
        ),
        lines(
          {
            title: "Election timeout and heartbeat interval", unit: "s",
            is: "How long members wait for a leader before they start an election, and how often the leader sends heartbeats. The values come from the target or the configuration.",
            absent: "the target has no elections, or the values are neither reported nor configured.",
            runbooks: [rule("ElectionMarginLow"), rule("HeartbeatMarginLow")],
          },
          [least(of("quorumwatch_election_timeout_seconds")), `{{system}} {{target}} timeout`],
          [worst(of("quorumwatch_heartbeat_interval_seconds")), `{{system}} {{target}} heartbeat`],
        ),
        table(
          {
            title: "etcd alarms", unit: "none",
            is: "Active etcd alarms. NOSPACE: the quota is reached, and only reads and deletes are accepted. CORRUPT: the members' data differs. Alarms stay active until they are disarmed.",
            absent: "no alarm is active, or etcd is unreachable.",
          },
          ["target", "member", "alarm"],
          `${worst(of("quorumwatch_alarm_active"), "member", "alarm")} == 1`,
        ).noValue("no alarm"),
      ],
    },
  ],
});
