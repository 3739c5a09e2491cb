import type { Board } from "../board";
import { bars, lines } from "../panels";
import { happened, of, worst } from "../query";
import type { Find } from "../rules";

export const queues = (rule: Find): Board => ({
  name: "queues",
  title: "Queues",
  question: "Which messages fail, and do events arrive exactly once and in order?",
  variables: [],
  rows: [
    {
      title: "Queues",
      panels: [
        lines(
          {
            title: "Unacknowledged messages", unit: "short",
            is: "Messages delivered to consumers but not yet acknowledged. Lag and status are on the consumer lag dashboard.",
            absent: "no queue is monitored, or its system does not report this.",
            runbooks: [rule("ConsumerStalled"), rule("MessagesAbandoned")],
          },
          [worst(of("quorumwatch_consumer_unacknowledged_messages"), "consumer_group", "topic"), "{{target}} {{consumer_group}} {{topic}}"],
        ),
        bars(
          {
            title: "Redeliveries", unit: "short",
            is: "Repeated deliveries. A rate that never drops indicates a poison message.",
            absent: "no queue is monitored, or its system does not report this.",
            runbooks: [rule("ConsumerPoisoned")],
          },
          [happened("quorumwatch_consumer_redelivered_total", "", "consumer_group", "topic"), "{{target}} {{consumer_group}} {{topic}}"],
        ),
        lines(
          {
            title: "Dead letters", unit: "short",
            is: "Messages in a dead-letter queue (parked), and dead letters that no queue accepts (undeliverable).",
            absent: "no queue is monitored, or its system does not report this.",
            runbooks: [rule("DeadLettersPileUp"), rule("DeadLettersStuck")],
          },
          [worst(of("quorumwatch_consumer_dead_letters"), "topic", "state"), "{{target}} {{topic}} {{state}}"],
        ),
        bars(
          {
            title: "Dropped messages", unit: "short",
            is: "Lower bound on the messages that consumers rejected and the queue deleted.",
            absent: "no message was dropped.",
            runbooks: [rule("ConsumerFailing")],
          },
          [happened("quorumwatch_consumer_dropped_messages_total", "", "topic"), "{{target}} {{topic}}"],
        ),
        lines(
          {
            title: "Queues that are down or unattended", unit: "short",
            is: "1 for each queue that cannot deliver messages (leaderless), or that has a backlog, no consumer and an uncertain purpose (unattended).",
            absent: "no queue is down or unattended.",
            runbooks: [rule("QueueUnavailable"), rule("QueueUnattended")],
          },
          [worst(of("quorumwatch_consumer_status", 'system!="kafka", status=~"leaderless|unattended"'), "consumer_group", "topic", "status") + " == 1",
           "{{target}} {{consumer_group}} {{topic}} {{status}}"],
        ).noValue("none, or no data"),
      ],
    },
    {
      title: "Events",
      collapsed: true,
      panels: [
        bars(
          {
            title: "Event errors", unit: "short",
            is: "Missing, out-of-order and duplicated events, and ID collisions. The status page shows the first offset of each type.",
            absent: "no target has events configured.",
            runbooks: [rule("EventsMissing"), rule("EventsOutOfOrder"), rule("EventIdCollisions")],
          },
          [happened("quorumwatch_events_missing_total", "", "topic"), "{{target}} {{topic}} missing"],
          [happened("quorumwatch_events_out_of_order_total", "", "topic"), "{{target}} {{topic}} out of order"],
          [happened("quorumwatch_events_duplicated_total", "", "topic"), "{{target}} {{topic}} duplicated"],
          [happened("quorumwatch_events_id_collisions_total", "", "topic"), "{{target}} {{topic}} ID collisions"],
        ),
        bars(
          {
            title: "Events checked", unit: "short",
            is: "Events that were read, and how many of them lack a field that a configured pointer refers to (unreadable).",
            absent: "no target has events configured.",
          },
          [happened("quorumwatch_events_read_total", "", "topic"), "{{target}} {{topic}} read"],
          [happened("quorumwatch_events_unreadable_total", "", "topic"), "{{target}} {{topic}} unreadable"],
        ),
        lines(
          {
            title: "Event check lag", unit: "s",
            is: "Time since the check last reached the end of the topic. If it falls behind by a whole window, it skips ahead.",
            absent: "no target has events configured.",
          },
          [worst(of("quorumwatch_events_behind_seconds"), "topic"), "{{target}} {{topic}}"],
        ),
      ],
    },
  ],
});
