import { type Board, choice } from "../board";
import { judged, linesWithThresholds } from "../judged";
import { type Word, lines, stat, states } from "../panels";
import { least, of, worst } from "../query";
import type { Find } from "../rules";

const LINK: Word[] = [[0, "DOWN", "red"], [1, "up", "green"]];
const HERE = 'member=~"$member"';
const MEMBER = "{{target}} {{scope}} {{member}}";
const SERVER = "{{target}} {{member}}";

export const replicationLag = (rule: Find): Board => ({
  name: "replication-lag",
  title: "Replication lag",
  question: "How far behind is each replica, in bytes and in seconds?",
  variables: [choice("member", "Member", of("quorumwatch_replication_lag_seconds"))],
  rows: [
    {
      title: "Current state",
      panels: [
        judged(
          {
            title: "Max replication lag", unit: "s", width: 8,
            is: "Time since the leader passed the position of each target's slowest replica. 0 while nothing is written.",
            absent: "the target has no replicas, or its leader has not been probed yet.",
            judges: [rule("ReplicationLag"), rule("ReplicationLagLong")], matchers: HERE,
          },
          ["system", "target", "scope"],
          [worst(of("quorumwatch_replication_lag_seconds", HERE)), "{{system}} {{target}} {{scope}}"],
        ),
        stat(
          {
            title: "Links down", unit: "short", width: 8,
            is: "Replicas of each target that receive nothing from their leader.",
            absent: "no member reports the link state.",
            counts: rule("ReplicationLinkDown"),
          },
          [`sum by (system, target) (${worst(`${of("quorumwatch_replication_link_up", HERE)} == bool 0`, "member")})`, "{{system}} {{target}}"],
        ),
        stat(
          {
            title: "Lag known only as a lower bound", unit: "short", width: 8,
            is: "Replicas that were already behind at the first probe. Their real lag may be higher than shown.",
            absent: "the target has no replicas.",
          },
          [`sum by (system, target) (${worst(of("quorumwatch_replication_lag_is_lower_bound", HERE), "member")})`, "{{system}} {{target}}"],
        ),
      ],
    },
    {
      title: "Lag by replica",
      panels: [
        linesWithThresholds(
          {
            title: "Lag in seconds", unit: "s", height: 9, paired: true,
            is: "Time since the leader passed the replica's position, from the daemon's own history of positions. It uses no remote clock, and keeps growing while the replica is disconnected or the leader is unreachable.",
            absent: "the member is not a replica, or its leader has not been probed yet.",
            judges: [rule("ReplicationLag"), rule("ReplicationLagLong")], matchers: HERE,
          },
          ["member"], MEMBER,
        ),
        states(
          {
            title: "Replication link", height: 9,
            is: "Whether the replica is receiving data from its leader.",
            absent: "no member reports the link state.",
            alerts: [rule("ReplicationLinkDown")], runbooks: [rule("CommitsHang")],
          },
          LINK,
          [least(of("quorumwatch_replication_link_up", HERE), "member"), MEMBER],
        ),
        lines(
          {
            title: "Lag in bytes", unit: "bytes",
            is: "Bytes that the leader has written and the replica does not have.",
            absent: "the leader is unreachable, or the system counts entries.",
          },
          [worst(of("quorumwatch_replication_lag_bytes", HERE), "member"), MEMBER],
        ),
        lines(
          {
            title: "Lag in log entries", unit: "short",
            is: "Log entries that the leader has and the replica does not have.",
            absent: "the leader is unreachable, or the system counts bytes.",
          },
          [worst(of("quorumwatch_replication_lag_entries", HERE), "member"), MEMBER],
        ),
      ],
    },
    {
      title: "PostgreSQL",
      collapsed: true,
      panels: [
        linesWithThresholds(
          {
            title: "WAL retained by replication slots", unit: "bytes", paired: true,
            is: "WAL that the server retains for each slot. The alert covers inactive slots, which retain WAL until the disk is full.",
            absent: "there are no slots, or the monitoring role cannot see them.",
            judges: [rule("SlotHoldsLog")], matchers: HERE, runbooks: [rule("SlotLost")],
          },
          ["member", "slot"], `${SERVER} {{slot}}`,
        ),
        states(
          {
            title: "Replication slots",
            is: "active: a consumer is using the slot. inactive: the slot has no consumer, and its retained WAL grows. LOST: the server has invalidated the slot, and no consumer can use it.",
            absent: "there are no slots, or the monitoring role cannot see them.",
            runbooks: [rule("SlotLost"), rule("SlotHoldsLog")],
          },
          [[0, "inactive", "orange"], [1, "active", "green"], [2, "LOST", "red"]],
          [
            worst(`2 * (${of("quorumwatch_postgres_slot_lost", HERE)} == 1) or ${of("quorumwatch_postgres_slot_active", HERE)}`, "member", "slot"),
            `${SERVER} {{slot}}`,
          ],
        ),
        lines(
          {
            title: "Synchronous commits", unit: "short", decimals: 0,
            is: "Streaming standbys that count as synchronous, and commits on the primary that are blocked waiting for them. For MongoDB, 1 while majority writes are blocked.",
            absent: "no synchronous standby is configured.",
            alerts: [rule("CommitsHang")], runbooks: [rule("MonitoringIncomplete"), rule("SemiSyncFallback")],
          },
          [least(of("quorumwatch_postgres_synchronous_standbys", HERE), "member"), `${SERVER} standbys`],
          [worst(of("quorumwatch_postgres_commits_hanging", HERE), "member"), `${SERVER} blocked commits`],
          [worst(of("quorumwatch_commits_hanging", HERE), "member"), `${SERVER} majority writes blocked`],
        ).noValue("not configured"),
        states(
          {
            title: "WAL replay",
            is: "Whether replay is paused on a standby. A paused standby receives WAL but does not apply it, so its readers get stale data.",
            absent: "the member is not a standby, or is unreachable.",
          },
          [[0, "running", "green"], [1, "paused", "orange"]],
          [worst(of("quorumwatch_postgres_replay_paused", HERE), "member"), SERVER],
        ),
      ],
    },
  ],
});
