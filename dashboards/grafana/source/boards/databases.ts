import type { Board } from "../board";
import { linesWithThresholds } from "../judged";
import { lines, states } from "../panels";
import { least, of, worst } from "../query";
import type { Find } from "../rules";

export const databases = (rule: Find): Board => ({
  name: "databases",
  title: "Databases",
  question: "Can the nodes reach each other, are they serving clients, and is their data consistent?",
  variables: [],
  rows: [
    {
      title: "Membership",
      panels: [
        lines(
          {
            title: "Partitioned nodes", unit: "short",
            is: "Running nodes that this member reports as down.",
            absent: "no target's members report this.",
            alerts: [rule("ViewsDiffer")],
            runbooks: [rule("SplitBrain")],
          },
          [worst(of("quorumwatch_members_unseen"), "member"), "{{target}} {{member}}"],
        ),
        lines(
          {
            title: "Nodes down", unit: "short",
            is: "Nodes that this member reports as down and that are also unreachable from the daemon.",
            absent: "no target's members report this.",
            alerts: [rule("MemberDown")],
            runbooks: [rule("ReplacementFailed")],
          },
          [worst(of("quorumwatch_members_down"), "member"), "{{target}} {{member}}"],
        ),
        states(
          {
            title: "Serving",
            is: "Whether each reachable member serves clients.",
            absent: "no target's members report this.",
            alerts: [rule("MemberNotServing")],
          },
          [[0, "NOT SERVING", "red"], [1, "serving", "green"]],
          [least(of("quorumwatch_member_serving"), "member"), "{{target}} {{member}}"],
        ),
      ],
    },
    {
      title: "MySQL, MariaDB and Galera",
      collapsed: true,
      panels: [
        lines(
          {
            title: "Errant transactions", unit: "short",
            is: "Transactions that this member wrote and the primary does not have.",
            absent: "there is no such target, or it uses a different replication mode.",
            alerts: [rule("ErrantTransactions")],
          },
          [worst(of("quorumwatch_split_brain_diverged_transactions"), "member"), "{{target}} {{member}}"],
        ),
        lines(
          {
            title: "Flow control", unit: "percentunit",
            is: "Share of time that writes are paused for a slow node.",
            absent: "there is no such target, or it uses a different replication mode.",
            alerts: [rule("FlowControl")],
          },
          [worst(`rate(${of("quorumwatch_galera_flow_control_paused_seconds_total")}[$__rate_interval])`, "member"), "{{target}} {{member}}"],
        ),
        lines(
          {
            title: "Receive queue", unit: "short",
            is: "Length of each node's receive queue. The node with the longest queue slows down the others.",
            absent: "there is no such target, or it uses a different replication mode.",
            runbooks: [rule("FlowControl")],
          },
          [worst(of("quorumwatch_galera_receive_queue_length"), "member"), "{{target}} {{member}}"],
        ),
      ],
    },
    {
      title: "Cassandra",
      collapsed: true,
      panels: [
        states(
          {
            title: "Schema disagreement",
            is: "Whether the node's schema version differs from that of most other nodes.",
            absent: "there is no Cassandra target.",
            alerts: [rule("SchemaDisagreement")],
          },
          [[0, "agrees", "green"], [1, "differs", "orange"]],
          [worst(of("quorumwatch_cassandra_schema_odd"), "member"), "{{target}} {{member}}"],
        ),
        linesWithThresholds(
          {
            title: "Stale reads at ONE", unit: "s", paired: true,
            is: "Age of the oldest write that a read through this node does not return.",
            absent: "there is no Cassandra target, or staleness is not configured.",
            judges: [rule("StaleReads")],
          },
          ["member"], "{{target}} {{member}}",
        ),
      ],
    },
    {
      title: "CockroachDB",
      collapsed: true,
      panels: [
        lines(
          {
            title: "Unavailable ranges", unit: "short",
            is: "Ranges without a quorum or a leaseholder, and replicas with a tripped circuit breaker, as counted by each node.",
            absent: "there is no such target.",
            alerts: [rule("RangesUnavailable")],
            runbooks: [rule("CircuitBreakerTripped")],
          },
          [worst(of("quorumwatch_cockroachdb_unavailable_ranges"), "member"), "{{target}} {{member}}"],
          [worst(of("quorumwatch_cockroachdb_tripped_replicas"), "member"), "{{target}} {{member}} tripped"],
        ),
        lines(
          {
            title: "Clock offset relative to max-offset", unit: "percentunit",
            is: "The node's clock offset as a share of the maximum. A node shuts down at 80%.",
            absent: "there is no such target.",
            alerts: [rule("ClockNearMaxOffset")],
          },
          [worst(of("quorumwatch_cockroachdb_clock_offset_ratio"), "member"), "{{target}} {{member}}"],
        ),
      ],
    },
  ],
});
