#!/usr/bin/env tests/python
"""With a real broker: the owners of late partitions, the message counter of each topic, and dead letters."""

import json
import subprocess
from pathlib import Path

import confluent_kafka

from support.paths import ROOT
from support.waiting import eventually
from support.watching import Watching, main


class Topics(Watching):
    def run_client(self, command):
        subprocess.run([*self.client, *command.split()], check=True, capture_output=True)

    def produce(self, topic, each):
        # The producer ends with this call, so that it does not reconnect after the lab has gone.
        producer = confluent_kafka.Producer({"bootstrap.servers": self.client[-1]})
        for partition in range(6):
            for _ in range(each):
                producer.produce(topic, b"x", partition=partition)
        self.assertEqual(producer.flush(60), 0)

    def test_owners_counters_and_dead_letters(self):
        (broker,) = self.servers("kafka", "--nodes", "1")
        self.client = [f"{ROOT}/tests/support/lab/kafka-client", "--bootstrap", f"{broker}:9092"]
        self.run_client("topic create orders unread orders.dlq --partitions 6 --copies 1")
        self.produce("orders", 1)
        self.produce("unread", 2)
        self.produce("orders.dlq", 3)

        self.run_client("commit --group redrive orders.dlq/0=1")
        stall = Path(self.path("stall"))
        for name in ("billing-a", "billing-b"):
            consume = ["consume", "orders", "--group", "billing", "--stall-while", str(stall)]
            self.lab("run", name, "--", *self.client, "-X", f"client.id={name}", *consume)

        target = {
            "system": "kafka",
            "name": "events",
            "bootstrap": [f"{broker}:9092"],
            "consumer_window": "12s",
            "worst_partitions": 1,
            "consumers": [
                {"topic": r"orders\.dlq", "purpose": "dead_letters"},
                {"match": "billing", "thresholds": {"consumer_lag": "3s", "consumer_lag_critical": "5s"}},
            ],
        }
        daemon = self.watch(f"- {json.dumps(target)}\n")
        daemon.expect_values('q_topic_messages_total{topic=~"orders|unread"}', 6, 12)
        daemon.expect_values('q_consumer_dead_letters{topic="orders.dlq"}', 18)
        daemon.expect_values('q_consumer_status{consumer_group="redrive",status="parked"}', 1)
        self.produce("unread", 1)
        self.produce("orders.dlq", 1)
        daemon.expect_values('q_topic_messages_total{topic="unread"}', 18)
        daemon.expect_alert("DeadLettersPileUp", "orders.dlq")

        daemon.expect_values('q_consumer_members{consumer_group="billing"}', 2)
        daemon.expect_values('q_consumer_lag_messages{consumer_group="billing"}', 0)
        stall.touch()
        daemon.rounds(1)
        self.produce("orders", 20)
        for words in (
            "The threshold is 5 seconds. This affects all 6 partitions",
            'assigned to "billing-a" on ',
            ' and "billing-b" on ',
            'Its status is "stalled"',
        ):
            daemon.expect_page("ConsumerLagLong", words)
        daemon.expect_values('count(q_consumer_partition_owner_info{client_id=~"billing-.",client_host!=""})', 1)
        daemon.expect_text(r"stalled on all 6 partitions: partitions 0, 1, 2 owned by billing-.*; partitions 3, 4, 5")
        eventually(lambda: self.assertIn('"affected_partitions":6', daemon.get("/api/v1/targets")))
        self.assertEqual(
            [alert for alert in daemon.current() if alert["labels"].get("consumer_group") == "redrive"], []
        )
        self.assert_metrics_are_sound(daemon)


if __name__ == "__main__":
    main()
