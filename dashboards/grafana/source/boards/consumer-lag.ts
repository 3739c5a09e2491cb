import { pagesFirst } from "../alerts";
import { type Board, choice } from "../board";
import { CONSUMER_ALERTS, judged, linesWithThresholds } from "../judged";
import { type Word, bars, lines, stat, states } from "../panels";
import { happened, happenedInAll, least, of, stateOf, worst } from "../query";
import type { Find } from "../rules";

const HERE = 'consumer_group=~"$consumer_group"';
const BY = ["consumer_group", "topic"];
const GROUP = "{{target}} {{consumer_group}} {{topic}}";
const LAG = of("quorumwatch_consumer_lag_seconds", HERE);
const LATEST = pagesFirst(LAG, ...BY);
/** From the best to the worst, as the daemon ranks them. */
const STATUSES: [string, string][] = [
  ["ok", "green"], ["parked", "text"], ["unsubscribed", "text"], ["recreated", "blue"], ["uncommitted", "text"], ["unknown", "text"], ["leaderless", "orange"], ["slow", "orange"],
  ["rewound", "blue"], ["rebalancing", "blue"], ["blocked", "orange"], ["abandoned", "orange"], ["unattended", "orange"], ["stalled", "orange"],
  ["failing", "orange"], ["poison", "orange"], ["forgotten", "orange"], ["stopped", "orange"], ["lossy", "red"], ["truncated", "red"],
];
const STATUS_WORDS = STATUSES.map(([name, colour], index): Word => [index, name, colour]);

export const consumerLag = (rule: Find): Board => ({
  name: "consumer-lag",
  title: "Consumer lag",
  question: "How far behind is each consumer group, in messages and in seconds, and why?",
  variables: [choice("consumer_group", "Group", of("quorumwatch_consumer_members"))],
  rows: [
    {
      title: "Current state",
      panels: [
        judged(
          {
            title: "Oldest unconsumed message", unit: "s", width: 12,
            is: "Age of the group's oldest unconsumed message, across all topics and partitions. If the age is unknown, this is a lower bound.",
            absent: "the group has not committed anything yet.",
            judges: CONSUMER_ALERTS.map(rule), matchers: HERE, rankedBy: pagesFirst(LAG, "consumer_group"),
          },
          ["system", "target", "consumer_group"],
          [worst(LAG, "consumer_group"), "{{target}} {{consumer_group}}"],
        ),
        stat(
          {
            title: "Backlog", unit: "short", width: 12,
            is: "Unconsumed messages of the group, across all topics and partitions. A large number alone is not a fault, so check the status.",
            absent: "the group has not committed anything yet.",
          },
          [`sum by (system, target, consumer_group) (${worst(of("quorumwatch_consumer_lag_messages", HERE), ...BY)})`, "{{target}} {{consumer_group}}"],
        ),
        judged(
          {
            title: "Retention headroom", unit: "s", width: 12,
            is: "Time until retention may delete messages that the group has not consumed.",
            absent: "retention will never delete them, or the size limit is not close.",
            judges: [rule("RetentionOvertakes")], matchers: HERE,
          },
          ["system", "target", "consumer_group"],
          [least(of("quorumwatch_consumer_retention_seconds", HERE), "consumer_group"), "{{target}} {{consumer_group}}"],
        ).noValue("never"),
        stat(
          {
            title: "Lost messages (at least)", unit: "short", decimals: 0, width: 12,
            is: "Messages that were deleted before the group consumed them, over the dashboard's time range.",
            absent: "the daemon was not scraped, or there are no groups.",
            counts: rule("MessagesLost"),
          },
          [happenedInAll("quorumwatch_consumer_lost_messages_total", HERE, ...BY), GROUP],
        ),
      ],
    },
    {
      title: "Lag and status",
      panels: [
        states(
          {
            title: "Status", height: 9,
            is: "The group's status on each topic, evaluated over a time window. Idle groups are ok. blocked: an open transaction blocks the remaining messages. stalled: members are active but commit nothing. stopped: there are no members. forgotten: the committed offsets are gone. unsubscribed: the members no longer consume the topic. truncated: the committed offset is beyond the end of the log.",
            absent: "the target is unreachable. For a target with very many groups, the series also ends after 1 hour of status ok.",
            runbooks: [rule("ConsumerStopped"), rule("ConsumerForgotten"), rule("ConsumerStalled"), rule("ConsumerBlocked"), rule("ConsumerSlow"), rule("TopicTruncated")],
          },
          STATUS_WORDS,
          [stateOf("quorumwatch_consumer_status", "status", STATUSES.map(([name]) => name), HERE, ...BY), GROUP],
        ),
        linesWithThresholds(
          {
            title: "Lag in seconds", unit: "s", height: 9, rankedBy: LATEST,
            is: "Age of the oldest unconsumed message in the worst partition. The lag keeps growing while the partition leader is unreachable. If the age is unknown, this is a lower bound.",
            absent: "the group has not committed anything yet.",
            judges: [rule("ConsumerLagging"), rule("ConsumerLagLong")], matchers: HERE,
          },
          BY, GROUP,
        ),
        lines(
          {
            title: "Lag in messages", unit: "short",
            is: "Unconsumed messages of the group, and how many of them are blocked by an open transaction.",
            absent: "the group has not committed anything yet.",
            runbooks: [rule("ConsumerBlocked")],
          },
          [worst(of("quorumwatch_consumer_lag_messages", HERE), ...BY), GROUP],
          [`${worst(of("quorumwatch_consumer_lag_blocked_messages", HERE), ...BY)} > 0`, `${GROUP} blocked`],
        ),
        lines(
          {
            title: "Produce and consume rates", unit: "cps", rankedBy: pagesFirst(of("quorumwatch_consumer_lag_messages", HERE), ...BY),
            is: "Messages per second produced to the topic (in) and consumed by the group (out).",
            absent: "the daemon has not yet observed a full window.",
            runbooks: [rule("ConsumerSlow")],
          },
          [worst(of("quorumwatch_consumer_messages_per_second", HERE), ...BY, "direction"), `${GROUP} {{direction}}`],
        ),
        lines(
          {
            title: "Worst partitions", unit: "s",
            is: "Age of the oldest unconsumed message in individual partitions: the worst few per group and topic, and all unhealthy ones. A single lagging partition indicates a poison message or a hot key.",
            absent: "the partition is healthy and not among the worst few.",
            runbooks: [rule("ConsumerLagging")],
          },
          [worst(of("quorumwatch_consumer_partition_lag_seconds", HERE), ...BY, "partition"), `${GROUP} {{partition}}`],
        ),
        lines(
          {
            title: "Time spent rebalancing", unit: "percentunit",
            is: "Observed share of time that the group spent rebalancing. Consumption stops during that time.",
            absent: "the group's coordinator is unreachable.",
            runbooks: [rule("RebalanceStorm")],
          },
          [worst(`rate(${of("quorumwatch_consumer_rebalance_seconds_total", HERE)}[$__rate_interval])`, "consumer_group"), "{{target}} {{consumer_group}}"],
        ),
      ],
    },
    {
      title: "Forecast and membership",
      collapsed: true,
      panels: [
        lines(
          {
            title: "Time to catch up", unit: "s",
            is: "Time until the group has consumed its backlog at the current rate.",
            absent: "the group will never catch up at this rate, or has no backlog.",
          },
          [worst(of("quorumwatch_consumer_catch_up_seconds", HERE), ...BY), GROUP],
        ),
        linesWithThresholds(
          {
            title: "Retention headroom by topic", unit: "s", paired: true,
            is: "Time until retention may delete messages that the group has not consumed. The alert fires only while there is a backlog.",
            absent: "retention will never delete them, or the size limit is not close.",
            judges: [rule("RetentionOvertakes")], matchers: HERE,
          },
          BY, GROUP,
        ),
        bars(
          {
            title: "Rebalances", unit: "short",
            is: "Rebalances of the group, including those between two probes. Consumption stops during a rebalance unless the group rebalances incrementally.",
            absent: "the group's coordinator is unreachable.",
            runbooks: [rule("RebalanceStorm")],
          },
          [happened("quorumwatch_consumer_rebalances_total", HERE, "consumer_group"), "{{target}} {{consumer_group}}"],
        ),
        lines(
          {
            title: "Members", unit: "short",
            is: "Active members of the group, as reported by its coordinator.",
            absent: "the group's coordinator is unreachable.",
            runbooks: [rule("ConsumerStopped")],
          },
          [least(of("quorumwatch_consumer_members", HERE), "consumer_group"), "{{target}} {{consumer_group}}"],
        ),
      ],
    },
    {
      title: "Kafka brokers",
      collapsed: true,
      panels: [
        lines(
          {
            title: "Unhealthy partitions", unit: "short",
            is: "Partitions that have no live leader, that reject writes with acks=all, or that are under-replicated, and shards without a primary.",
            absent: "the target is neither Kafka nor Elasticsearch, or is unreachable.",
            runbooks: [rule("PartitionsLeaderless"), rule("PartitionsUnderMinIsr"), rule("PartitionsUnderReplicated")],
          },
          [worst(of("quorumwatch_kafka_partitions_leaderless")), "{{target}} leaderless"],
          [worst(of("quorumwatch_shards_leaderless")), "{{target}} shards without a primary"],
          [worst(of("quorumwatch_kafka_partitions_under_min_isr")), "{{target}} under min ISR"],
          [worst(of("quorumwatch_kafka_partitions_under_replicated")), "{{target}} under-replicated"],
        ),
        states(
          {
            title: "Brokers",
            is: "Whether the broker responds. A broker that is missing from the cluster is shown as down.",
            absent: "the target is not Kafka, or is unreachable.",
            runbooks: [rule("CanaryLost"), rule("CanaryFails")],
          },
          [[0, "DOWN", "red"], [1, "up", "green"]],
          [least(of("quorumwatch_kafka_broker_up"), "member"), "{{target}} {{member}}"],
        ),
        lines(
          {
            title: "Partition leaders per broker", unit: "short",
            is: "How leadership is distributed. After an outage, a broker leads few partitions until a preferred leader election. The line 'not preferred' counts the displaced leaders.",
            absent: "the target is not Kafka, or is unreachable.",
          },
          [worst(of("quorumwatch_kafka_broker_partitions_led"), "member"), "{{target}} {{member}}"],
          [worst(of("quorumwatch_kafka_partitions_not_preferred")), "{{target}} not preferred"],
        ),
        lines(
          {
            title: "Visible brokers and partitions", unit: "short",
            is: "Live brokers, and partitions of all topics that the daemon's user can see. Kafka hides topics that the user may not describe, so 0 partitions can indicate a missing permission.",
            absent: "the target is not Kafka, or is unreachable.",
          },
          [least(of("quorumwatch_kafka_brokers")), "{{target}} brokers"],
          [least(of("quorumwatch_kafka_partitions")), "{{target}} partitions"],
        ),
      ],
    },
    {
      title: "Kafka canary",
      collapsed: true,
      panels: [
        states(
          {
            title: "Canary",
            is: "Whether the canary can produce and consume, with no error since its last message. The daemon's log shows the error.",
            absent: "the target has no canary configured, or is not Kafka.",
            runbooks: [rule("CanaryLost"), rule("CanaryFails")],
          },
          [[0, "FAILING", "red"], [1, "ok", "green"]],
          [least(of("quorumwatch_kafka_canary_up")), "{{target}}"],
        ),
        lines(
          {
            title: "Canary end-to-end latency", unit: "s",
            is: "Time from producing to consuming a message that all in-sync replicas must acknowledge: the latest value, and the maximum over the last minute.",
            absent: "the target has no canary, or no canary message was consumed recently.",
          },
          [worst(of("quorumwatch_kafka_canary_latency_seconds")), "{{target}} last"],
          [worst(of("quorumwatch_kafka_canary_latency_max_seconds")), "{{target}} max over 1 minute"],
        ),
        bars(
          {
            title: "Canary errors", unit: "short",
            is: "lost: acknowledged but not consumed in time. late: counted as lost but consumed later. failed: rejected or not acknowledged, which loses no data. duplicated: consumed twice. reordered: consumed after a newer message. The alert counts lost messages over 15 minutes.",
            absent: "the target has no canary.",
            alerts: [rule("CanaryLost")],
          },
          [happened("quorumwatch_kafka_canary_lost_total", ""), "{{target}} lost"],
          [happened("quorumwatch_kafka_canary_late_total", ""), "{{target}} late"],
          [happened("quorumwatch_kafka_canary_failed_total", ""), "{{target}} failed"],
          [happened("quorumwatch_kafka_canary_duplicated_total", ""), "{{target}} duplicated"],
          [happened("quorumwatch_kafka_canary_reordered_total", ""), "{{target}} reordered"],
        ),
        lines(
          {
            title: "Canary throughput", unit: "cps",
            is: "Canary messages per second. If fewer are received than sent, the rest are delayed, failed or lost.",
            absent: "the target has no canary.",
            runbooks: [rule("CanaryLost"), rule("CanaryFails")],
          },
          [worst(`rate(${of("quorumwatch_kafka_canary_sent_total")}[$__rate_interval])`), "{{target}} sent"],
          [worst(`rate(${of("quorumwatch_kafka_canary_received_total")}[$__rate_interval])`), "{{target}} received"],
        ),
      ],
    },
  ],
});
