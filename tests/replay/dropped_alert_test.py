#!/usr/bin/env tests/python
"""Checks that an alert that `alerting.relabel` drops hides nothing in `replay --sends`, as in the daemon."""

import gzip
import json
import tempfile
import unittest
from pathlib import Path

from replay.every_alert_test import continued, path
from support.conformance import replaying

TARGET = {
    "system": "kafka",
    "name": "lab",
    "bootstrap": ["127.0.0.1:9092"],
    "consumers": [{"match": "dead", "consumer_window": "1m"}],
}


def sent_alerts(relabel):
    """The names of the alerts that are sent in 16 minutes about a group that has stopped."""
    recording = continued(gzip.decompress(path("ConsumerStopped").read_bytes()).decode(), 960)
    with tempfile.TemporaryDirectory() as directory:
        config, file = Path(directory, "quorumwatch.yml"), Path(directory, "recording")
        config.write_text(json.dumps({"targets": [TARGET], "alerting": {"relabel": relabel}}), encoding="utf-8")
        file.write_text(recording, encoding="utf-8")
        lines = replaying.replay(f"--config.file={config}", "--sends", "--output=json", file).splitlines()
    labels = [alert["labels"] for line in lines for alert in json.loads(line)["alerts"]]
    return {one["alertname"] for one in labels if one.get("consumer_group") == "dead"}


class DroppedAlert(unittest.TestCase):
    def test_the_warning_is_sent_instead_of_a_dropped_page(self):
        drop = {"source_labels": ["alertname"], "regex": "QuorumwatchConsumerStopped", "action": "drop"}
        self.assertEqual(sent_alerts([]), {"QuorumwatchConsumerStopped"})
        self.assertEqual(sent_alerts([drop]), {"QuorumwatchConsumerLagging"})


if __name__ == "__main__":
    unittest.main()
