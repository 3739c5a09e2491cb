#!/usr/bin/env tests/python
"""Replays faults that a daemon must find without the write check, and the nearest routine work. Needs no server.

The recordings in evidence/ are from tests/integration/*/evidence_test.py and tests/deep/broker_faults, run with QW_RECORD_TRACES=DIR."""

import json
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.paths import DAEMON

RECORDINGS = Path(__file__).resolve().parent / "evidence"
# For each recording, all alerts that fire: the name, the severity and a part of the description.
EXPECTED = {
    "cassandra-frozen-disk": [("WritesFailing", "critical", "writes wait in MutationStage")],
    "cassandra-lost-range": [("QuorumLost", "critical", "some data has fewer available replicas than its quorum")],
    "cassandra-wiped": [("ClusterReset", "critical", "a different cluster identity")],
    "kafka-lost-quorum": [
        ("PartitionsUnderMinIsr", "critical", "broker 1"),
        ("WritesFailing", "critical", "no active KRaft controller"),
    ],
    "mysql-backup-lock": [("WritesFailing", "critical", "writers wait for a lock on the whole server")],
    "mongodb-majority-times-out": [("WritesFailing", "critical", "request a majority time out")],
    "mongodb-majority-waits": [("WritesFailing", "critical", "wait for the majority")],
    "mongodb-hung-lock": [("CommitsHang", "critical", "fsyncLock")],
    "mongodb-short-lock": [],
    "mongodb-rollback": [("DivergedWrites", "critical", "acknowledged writes")],
    "mongodb-rollback-after-crash": [("DivergedWrites", "critical", "acknowledged writes")],
    "mongodb-harmless-rollback": [],
    "mongodb-write-block": [("WritesFailing", "critical", "setUserWriteBlockMode")],
    "mongodb-migration": [],
    "nats-blocked-port": [("ReadsFailing", "critical", "client port 4222")],
    "nats-port-closed-to-the-daemon": [],
    "nats-lost-volume": [("ClusterReset", "critical", "orders")],
    "opensearch-circuit-breaker": [("WritesFailing", "critical", "circuit breaker")],
    "opensearch-indexing-pressure": [("WritesFailing", "critical", "indexing pressure")],
    "opensearch-routine": [],
    "postgres-rollbacks": [],
    "postgres-pool-at-its-limit": [],
    # The first two minutes of campaign seed 8001, whose disk freezes for 10 to 14 s at a time.
    "postgres-short-freezes": [("WritesFailing", "critical", "wait for a WAL write")],
    "rabbitmq-frozen-disk": [("WritesFailing", "critical", "publishers wait for confirmations")],
    "rabbitmq-frozen-logs": [("WritesFailing", "critical", "entries of quorum queues wait")],
    "rabbitmq-full-queue": [
        ("QueueUnattended", "warning", "orders/new"),
        ("WritesFailing", "warning", "orders/new; also, new connections of the user guest fail"),
    ],
    "rabbitmq-two-frozen-nodes": [("QuorumLost", "critical", "1 of 3")],
    "redis-hung-pause": [("WritesFailing", "critical", "CLIENT PAUSE")],
    "redis-short-pause": [],
    "redis-blocking-workers": [],
    "redis-empty-shard": [("ClusterReset", "critical", "0-5460")],
    "redis-seed-is-down": [],
    "redis-cache-restarts-empty": [],
    "zookeeper-frozen-disk": [("WritesFailing", "critical", "wait for the transaction log")],
}


class Evidence(unittest.TestCase):
    def test_each_recording_has_an_expectation(self):
        self.assertEqual({path.name.removesuffix(".rec.gz") for path in RECORDINGS.iterdir()}, set(EXPECTED))

    def test_alerts(self):
        for name, expected in EXPECTED.items():
            with self.subTest(name):
                output = subprocess.check_output([DAEMON, "replay", RECORDINGS / f"{name}.rec.gz", "--json"])
                alerts = sorted(map(json.loads, output.splitlines()), key=lambda alert: alert["alert"])
                self.assertEqual(
                    [(alert["alert"], alert["severity"]) for alert in alerts],
                    [("Quorumwatch" + alert, severity) for alert, severity, _ in expected],
                )
                for alert, (_, _, text) in zip(alerts, expected, strict=True):
                    self.assertIn(text, alert["description"])

    def test_a_rule_that_fails_is_not_taken_for_a_quiet_one(self):
        rule = {"alert": "Ambiguous", "expr": "quorumwatch_member_up + on () quorumwatch_member_up"}
        with tempfile.NamedTemporaryFile("w", suffix=".yml") as rules:
            json.dump({"groups": [{"name": "team", "rules": [rule]}]}, rules)
            rules.flush()
            command = [DAEMON, "replay", RECORDINGS / "postgres-short-freezes.rec.gz", f"--rules={rules.name}"]
            done = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 1)
        self.assertIn("the rule Ambiguous failed: found duplicate series", done.stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
