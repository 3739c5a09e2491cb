import type { Dashboard } from "@grafana/grafana-foundation-sdk/dashboard";
import { pagesFirst } from "../alerts";
import type { Board } from "../board";
import { type Destination, destinations } from "../coverage";
import { linesWithThresholds } from "../judged";
import { lines, states } from "../panels";
import { least, of, worst } from "../query";
import type { Find } from "../rules";
import { currentIncidents, summary } from "../summary";

/** Every dashboard with details, and the panels of single systems that their titles do not suggest. */
function everyDestination(details: Map<string, Dashboard>): Destination[] {
  return [
    { title: "Kafka brokers", board: details.get("consumer-lag")!, panel: "Brokers" },
    { title: "Partitions and shards", board: details.get("consumer-lag")!, panel: "Unhealthy partitions" },
    { title: "Alarms", board: details.get("leader-elections")!, panel: "etcd alarms" },
    ...[...details.values()].map((board) => ({ title: board.title!.replace("quorumwatch / ", ""), board })),
  ];
}

export const cluster = (rule: Find, details: Map<string, Dashboard>): Board => ({
  name: "cluster",
  title: "Cluster",
  question: "Is this cluster healthy, and which member is at fault?",
  oneTarget: true,
  universal: true,
  rows: [
    { title: "$system $target", panels: [...summary(rule, false), currentIncidents(rule, false), destinations(5, everyDestination(details))] },
    {
      title: "Members",
      panels: [
        states(
          {
            title: "Members", width: 8,
            is: "Whether each member responds to every daemon.",
            absent: "the daemon is not scraped.",
            runbooks: [rule("MemberUnanswered"), rule("TargetDown")],
          },
          [[0, "DOWN", "red"], [1, "up", "green"]],
          [least(of("quorumwatch_member_up"), "member"), "{{member}}"],
        ),
        states(
          {
            title: "Leadership claims", width: 8, more: "leader-elections", changes: true,
            is: "Whether each member reports that it is the leader.",
            absent: "the target has no elections, or the member is unreachable.",
          },
          [[0, "no", "text"], [1, "leader", "green"]],
          [worst(of("quorumwatch_leader_claim"), "member"), "{{scope}} {{member}}"],
        ),
        states(
          {
            title: "Read and write checks", width: 8,
            is: "Whether each member completes reads and writes.",
            absent: "the operation is not verified on this member, or the member is unreachable.",
            runbooks: [rule("WritesFailing"), rule("ReadsFailing")],
          },
          [[0, "FAILING", "red"], [1, "ok", "green"]],
          [least(of("quorumwatch_service_up"), "member", "operation"), "{{member}} {{operation}}"],
        ),
      ],
    },
    {
      title: "Lag and limits",
      panels: [
        linesWithThresholds(
          {
            title: "Replication lag", unit: "s", width: 8, more: "replication-lag", paired: true,
            is: "Time since the leader passed the position of each replica.",
            absent: "the target has no replicas, or no leader has been probed yet.",
            judges: [rule("ReplicationLag"), rule("ReplicationLagLong")],
          },
          ["member"], "{{scope}} {{member}}",
        ),
        linesWithThresholds(
          {
            title: "Consumer lag", unit: "s", width: 8, more: "consumer-lag",
            is: "Age of the oldest unconsumed message of each consumer group or queue.",
            absent: "the target has no consumers, or is unreachable.",
            judges: [rule("ConsumerLagging"), rule("ConsumerLagLong")],
            rankedBy: pagesFirst(of("quorumwatch_consumer_lag_seconds"), "consumer_group", "topic"),
          },
          ["consumer_group", "topic"], "{{consumer_group}} {{topic}}",
        ),
        lines(
          {
            title: "Headroom", unit: "percentunit", width: 8,
            is: "The unused share of each resource with a hard limit.",
            absent: "the target reports no limit.",
            alerts: [rule("HeadroomLow")],
          },
          [least(of("quorumwatch_headroom_ratio"), "member", "resource"), "{{member}} {{resource}}"],
        ),
      ],
    },
  ],
});
