#!/usr/bin/env tests/python
"""A producer writes 100,000 events with known faults to Kafka and to a Redis stream: exactly these are counted."""

import json
import random
import subprocess

import confluent_kafka
import confluent_kafka.admin

from support.pasting import printed
from support.waiting import eventually
from support.watching import Watching, main

FAULTS = {"out_of_order": 1234, "missing": 23, "duplicated": 847, "id_collisions": 12}
STREAMS, LENGTH = 100, 1000


def faulty_events():
    """Stream, number and id. Each fault has four numbers of a stream to itself."""
    fours = [
        [(f"v{stream}", number, f"secret-{stream}-{number}") for number in range(first, first + 4)]
        for first in range(0, LENGTH, 4)
        for stream in range(STREAMS)
    ]
    kinds = [kind for kind, count in FAULTS.items() for _ in range(count)]
    for kind, four in zip(kinds, random.Random(1).sample(fours, len(kinds)), strict=True):
        a, b, c, d = four
        four[:] = {
            "out_of_order": [a, c, b, d],
            "missing": [a, c, d],
            "duplicated": [a, b, c, b, d],
            "id_collisions": [a, (*b[:2], a[2]), c, d],
        }[kind]
    return [event for four in fours for event in four]


class Events(Watching):
    def to_kafka(self, events, settings=None, end=None):
        producer = confluent_kafka.Producer(
            {"bootstrap.servers": self.broker, "enable.idempotence": True, **(settings or {})}
        )
        if end:
            producer.init_transactions(60)
            producer.begin_transaction()
        for stream, number, name in events:
            value = json.dumps({"videoId": stream, "seq": number, "eventId": name}).encode()
            schema_id = b"\0\0\0\0\7" if number % 2 else b""
            producer.produce("video.events", schema_id + value, stream, headers={"trace": None, "ce_id": name})
        self.assertEqual(producer.flush(60), 0)
        if end:
            getattr(producer, end)(60)

    def to_redis(self, events):
        lines = "".join(
            f"XADD videos * video {stream} body '{json.dumps({'seq': number, 'id': name})}'\r\n"
            for stream, number, name in events
        )
        subprocess.run(
            ["redis-cli", "-h", self.redis, "--pipe"], input=lines, text=True, check=True, capture_output=True
        )

    def test_counts(self):
        (self.broker,) = self.servers("kafka", "--nodes", "1")
        (self.redis,) = self.servers("redis", "--replicas", "0", "--sentinels", "0")
        self.variables = {"REDIS_NODES": f"{self.redis}:6379"}
        self.paste("redis")
        self.paste("redis-streams")
        # The documented target also names this stream, and a missing stream raises an alert.
        subprocess.run(
            ["redis-cli", "-h", self.redis, "XADD", "jobs", "*", "job", "1"], check=True, capture_output=True
        )
        admin = confluent_kafka.admin.AdminClient({"bootstrap.servers": self.broker})
        admin.create_topics([confluent_kafka.admin.NewTopic("video.events", 3, 1)])["video.events"].result(60)
        for send in (self.to_kafka, self.to_redis):
            send([("before", 1, "twice")] * 2)
        targets = (printed("kafka-events", [self.broker]) + printed("redis-streams", [self.redis])).replace(
            "}]", ", missing_after: 15s}]"
        )
        daemon = self.watch(targets)
        daemon.rounds(2)
        daemon.expect_values("q_events_behind_seconds", 0, 0)
        daemon.expect_quiet()

        events = faulty_events()
        self.to_redis(events)
        for part, codec in enumerate(("none", "gzip", "snappy", "lz4", "zstd")):
            self.to_kafka([event for event in events if int(event[0][1:]) % 5 == part], {"compression.codec": codec})
        daemon.expect_values("q_events_read_total", len(events), len(events))
        for kind, count in FAULTS.items():
            daemon.expect_values(f"q_events_{kind}_total", count, count)
        daemon.expect_text(r"1234 out of order so far, first at offset \d+ of partition \d")
        for alert in ("EventsMissing", "EventsOutOfOrder", "EventIdCollisions"):
            daemon.expect_alert(alert)
        eventually(lambda: self.assertIn("first at entry", daemon.get("/api/v1/journal")))
        self.assertNotIn("secret-", "".join(map(daemon.get, ("/", "/api/v1/journal", "/api/v1/targets"))))
        self.assert_metrics_are_sound(daemon)

        # It goes on where it was, reads nothing that was aborted, and can use the key and a header.
        self.lab("kill", "daemon")
        later = [("later", number, f"later-{number}") for number in (1, 3, 2)]
        for end in ("abort_transaction", "commit_transaction"):
            self.to_kafka(later, {"transactional.id": "uploads"}, end)
        self.to_redis(later)
        daemon = self.watch(
            targets.replace("stream: /videoId", "stream: key").replace("id: /eventId", "id: 'header:ce_id'")
        )
        daemon.expect_values("q_events_read_total", 3, 3)
        daemon.expect_values("q_events_out_of_order_total", 1, 1)

        self.lab("kill", "daemon")
        for send in (self.to_kafka, self.to_redis):
            send([(f"many-{number % 9}", number // 9, f"many-{number}") for number in range(20000)])
        daemon = self.watch(
            targets.replace("missing_after: 15s", "missing_after: 0s, window: 5s, max_bytes_per_second: 100")
        )
        daemon.expect_text("skipped because the check was (behind for a whole window|a full window behind)")
        daemon.expect_values("q_events_skips_total", 1, 1)
        daemon.expect_values("q_events_missing_total", 0, 0)


if __name__ == "__main__":
    main()
