#!/usr/bin/env tests/python
"""Replays faults that a daemon must find without the write check, and the nearest routine work. Needs no server.

The recordings in evidence/ are from tests/integration/*/evidence_test.py and tests/deep/broker_faults, run with QW_RECORD_TRACES=DIR."""

import json
import subprocess
import unittest
from pathlib import Path

from support.paths import DAEMON

RECORDINGS = Path(__file__).resolve().parent / "evidence"
# For each recording, all alerts that fire: the name, the severity and a part of the description.
EXPECTED = {
    "kafka-lost-quorum": [
        ("PartitionsUnderMinIsr", "critical", "broker 1"),
        ("WritesFailing", "critical", "no active KRaft controller"),
    ],
    "mysql-backup-lock": [("WritesFailing", "critical", "inserts wait")],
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
    "postgres-rollbacks": [],
    "rabbitmq-frozen-disk": [("WritesFailing", "critical", "publishers wait for confirmations")],
    "rabbitmq-two-frozen-nodes": [("QuorumLost", "critical", "1 of 3")],
    "redis-hung-pause": [("WritesFailing", "critical", "CLIENT PAUSE")],
    "redis-short-pause": [],
    "redis-blocking-workers": [],
    "redis-empty-shard": [("ClusterReset", "critical", "0-5460")],
    "redis-seed-is-down": [],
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


if __name__ == "__main__":
    unittest.main(verbosity=2)
