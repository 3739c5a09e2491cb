import type { Board } from "../board";
import { lines } from "../panels";
import { least, of, worst } from "../query";
import type { Find } from "./index";

export const databases = (rule: Find): Board => ({
  name: "databases",
  title: "Databases",
  question: "Do the nodes see each other, serve, and hold the same?",
  variables: [],
  rows: [
    {
      title: "Views",
      panels: [
        lines(
          {
            title: "Cut off from", unit: "short",
            is: "Living nodes that a member takes for dead.",
            absent: "no target is a cluster whose members tell this.",
            alerts: [rule("ViewsDiffer")],
            runbooks: [rule("MetadataSplit")],
          },
          [worst(of("quorumwatch_members_unseen"), "member"), "{{target}} {{member}}"],
        ),
        lines(
          {
            title: "Dead nodes", unit: "short",
            is: "Nodes of the cluster that a member takes for dead, and that do not answer us.",
            absent: "no target is a cluster whose members tell this.",
            alerts: [rule("MemberDown")],
            runbooks: [rule("ReplacementFailed")],
          },
          [worst(of("quorumwatch_members_down"), "member"), "{{target}} {{member}}"],
        ),
        lines(
          {
            title: "Serving", unit: "short",
            is: "0 for a member that answers and serves no clients.",
            absent: "no target is a cluster whose members tell this.",
            alerts: [rule("MemberNotServing")],
          },
          [least(of("quorumwatch_member_serving"), "member"), "{{target}} {{member}}"],
        ),
      ],
    },
    {
      title: "MySQL, MariaDB and Galera",
      panels: [
        lines(
          {
            title: "Transactions of its own", unit: "short",
            is: "What a member wrote and the leader lacks.",
            absent: "there is no such target, or it replicates in another way.",
            alerts: [rule("ErrantTransactions")],
          },
          [worst(of("quorumwatch_split_brain_diverged_transactions"), "member"), "{{target}} {{member}}"],
        ),
        lines(
          {
            title: "Parts with a majority", unit: "short",
            is: "One is right.",
            absent: "there is no such target, or it replicates in another way.",
            runbooks: [rule("NoMajority"), rule("GroupSplit")],
          },
          [worst(of("quorumwatch_mysql_primary_components")), "{{target}}"],
        ),
        lines(
          {
            title: "Flow control", unit: "percentunit",
            is: "The part of the time in which writes wait for a slow node.",
            absent: "there is no such target, or it replicates in another way.",
            alerts: [rule("FlowControl")],
          },
          [worst(`rate(${of("quorumwatch_galera_flow_control_paused_seconds_total")}[$__rate_interval])`, "member"), "{{target}} {{member}}"],
        ),
        lines(
          {
            title: "Receive queue", unit: "short",
            is: "The node with the longest holds the others back.",
            absent: "there is no such target, or it replicates in another way.",
            runbooks: [rule("FlowControl")],
          },
          [worst(of("quorumwatch_galera_receive_queue_length"), "member"), "{{target}} {{member}}"],
        ),
      ],
    },
    {
      title: "Cassandra",
      panels: [
        lines(
          {
            title: "Odd schema", unit: "short",
            is: "1 for a node whose schema is not that of most others.",
            absent: "there is no such target, or it has no staleness.",
            alerts: [rule("SchemaDisagreement")],
          },
          [worst(of("quorumwatch_cassandra_schema_odd"), "member"), "{{target}} {{member}}"],
        ),
        lines(
          {
            title: "Old reads at ONE", unit: "s",
            is: "The age of the oldest write that a read through the node does not see.",
            absent: "there is no such target, or it has no staleness.",
            alerts: [rule("StaleReads")],
          },
          [worst(of("quorumwatch_cassandra_stale_seconds"), "member"), "{{target}} {{member}}"],
        ),
      ],
    },
    {
      title: "CockroachDB",
      panels: [
        lines(
          {
            title: "Ranges not served", unit: "short",
            is: "Ranges without a quorum or a leaseholder, as each node counts them.",
            absent: "there is no such target.",
            alerts: [rule("RangesUnavailable")],
          },
          [worst(of("quorumwatch_cockroachdb_unavailable_ranges"), "member"), "{{target}} {{member}}"],
        ),
        lines(
          {
            title: "Clock offset to the maximum", unit: "percentunit",
            is: "A node stops itself at 80 %.",
            absent: "there is no such target.",
            alerts: [rule("ClockNearMaxOffset")],
          },
          [worst(of("quorumwatch_cockroachdb_clock_offset_ratio"), "member"), "{{target}} {{member}}"],
        ),
      ],
    },
  ],
});
