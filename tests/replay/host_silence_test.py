#!/usr/bin/env tests/python
"""A silence for `host=NAME` covers everything that follows from that host being down, except an outage."""

import json
import tempfile
import unittest
from datetime import datetime
from pathlib import Path

import every_alert_test as recorded

from support.conformance import replaying
from support.multi_host import recordings
from support.multi_host.estate import configuration, write_configuration

# node-1, which runs the only PostgreSQL primary, has been down for 5 minutes.
STILL_DOWN_NS = datetime.fromisoformat("2026-12-26T11:14:00Z").timestamp() * 10**9


def unsilenced_alerts():
    """Keeps the host down for another 30 minutes, which is longer than any wait that applies to it."""
    rounds = list(recorded.rounds(recordings.load("power-loss", "monitor").decode()))
    recording = "quorumwatch-recording 1\n" + rounds[0][0]
    recording += "".join(text for _, head, text in rounds if int(head[4]) < STILL_DOWN_NS)
    settings = {"rules": replaying.rule_settings({}) | {"interval": "15s"}}
    with tempfile.TemporaryDirectory() as directory:
        config, file = Path(directory, "quorumwatch.yml"), Path(directory, "recording")
        write_configuration(config, configuration(recordings.ADDRESS, "monitor") | settings)
        file.write_text(recorded.continued(recording, 30 * 60), encoding="utf-8")
        alerts = map(json.loads, replaying.replay(f"--config.file={config}", "--output=json", file).splitlines())
    return [(alert["alert"], alert["target"]) for alert in alerts if alert["labels"].get("host") != "node-1"]


class HostSilence(unittest.TestCase):
    def test_only_the_outage_escapes_the_silence(self):
        self.assertEqual(unsilenced_alerts(), [("QuorumwatchNoLeader", "orders")])


if __name__ == "__main__":
    unittest.main(verbosity=2)
