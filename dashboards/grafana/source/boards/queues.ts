import type { Board } from "../board";
import { lines } from "../panels";
import { happened, of, worst } from "../query";
import type { Find } from "./index";

export const queues = (rule: Find): Board => ({
  name: "queues",
  title: "Queues",
  question: "Which messages fail, and do events arrive once and in order?",
  variables: [],
  rows: [
    {
      title: "Queues",
      panels: [
        lines(
          {
            title: "Unacknowledged", unit: "short",
            is: "Messages that consumers have taken and not finished. Lag and status are on the dashboard of consumers.",
            absent: "no queue is watched, or its system does not tell.",
            runbooks: [rule("ConsumerStalled")],
          },
          [worst(of("quorumwatch_consumer_unacknowledged_messages"), "consumer_group", "topic"), "{{target}} {{consumer_group}} {{topic}}"],
        ),
        lines(
          {
            title: "Handed out again", unit: "short",
            is: "Repeated deliveries. A line that never falls is a poison message.",
            absent: "no queue is watched, or its system does not tell.",
            runbooks: [rule("ConsumerPoisoned")],
          },
          [happened("quorumwatch_consumer_redelivered_total", "", "consumer_group", "topic"), "{{target}} {{consumer_group}} {{topic}}"],
        ),
        lines(
          {
            title: "Dead letters", unit: "short",
            is: "Those in a dead-letter queue (parked), and those that no queue takes (undeliverable).",
            absent: "no queue is watched, or its system does not tell.",
            runbooks: [rule("DeadLettersPileUp"), rule("DeadLettersStuck")],
          },
          [worst(of("quorumwatch_consumer_dead_letters"), "topic", "state"), "{{target}} {{topic}} {{state}}"],
        ),
      ],
    },
    {
      title: "Events",
      panels: [
        lines(
          {
            title: "Events that went wrong", unit: "short",
            is: "The status page has the first offset of each kind.",
            absent: "no target has events.",
            runbooks: [rule("EventsMissing"), rule("EventsOutOfOrder"), rule("EventIdCollisions")],
          },
          [happened("quorumwatch_events_missing_total", "", "topic"), "{{target}} {{topic}} missing"],
          [happened("quorumwatch_events_out_of_order_total", "", "topic"), "{{target}} {{topic}} out of order"],
          [happened("quorumwatch_events_duplicated_total", "", "topic"), "{{target}} {{topic}} twice"],
          [happened("quorumwatch_events_id_collisions_total", "", "topic"), "{{target}} {{topic}} ids collide"],
        ),
        lines(
          {
            title: "Events checked", unit: "short",
            is: "Those that were read, and those of them that lack what a pointer names.",
            absent: "no target has events.",
          },
          [happened("quorumwatch_events_read_total", "", "topic"), "{{target}} {{topic}} read"],
          [happened("quorumwatch_events_unreadable_total", "", "topic"), "{{target}} {{topic}} unreadable"],
        ),
        lines(
          {
            title: "The check is behind", unit: "s",
            is: "How long ago it last reached the end; after a window it skips.",
            absent: "no target has events.",
          },
          [worst(of("quorumwatch_events_behind_seconds"), "topic"), "{{target}} {{topic}}"],
        ),
      ],
    },
  ],
});
