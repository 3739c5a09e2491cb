#!/usr/bin/env tests/python
"""Replays the untidy installation: healthy consumers with irregular habits never page, and broken ones page on time.

To record it again after a change to support/untidy/habits.py:

    tests/deep/busy_hour untidy --keep /tmp/run
    zcat /tmp/run/untidy/untidy.rec.gz | xz -9e >tests/replay/untidy.rec.xz"""

import collections
import json
import lzma
import math
import re
import tempfile
import unittest
from datetime import datetime
from pathlib import Path

from support.conformance import replaying
from support.untidy import verdict
from support.untidy.configuration import configuration
from support.untidy.habits import DAEMON_RESTART, END

RECORDING = Path(__file__).with_name("untidy.rec.xz")


def replay(recording):
    """Returns the alerts, and the minutes at which a daemon started."""
    starts = [int(began) / 1e9 for began in re.findall(rb"(?m)^run began=(\d+)", recording)]

    def minute(text):
        return (datetime.fromisoformat(text).timestamp() - starts[0]) / 60 if text else math.inf

    # A replay matches the targets by name, so their addresses do not matter.
    settings = configuration(collections.defaultdict(lambda: "192.0.2.1")) | {"rules": replaying.rule_settings({})}
    with tempfile.TemporaryDirectory() as directory:
        config, file = Path(directory, "quorumwatch.yml"), Path(directory, "recording")
        config.write_text(json.dumps(settings), encoding="utf-8")
        Path(directory, "rabbitmq.password").write_text("guest", encoding="utf-8")
        file.write_bytes(recording)
        lines = replaying.replay(f"--config.file={config}", "--output=json", file).splitlines()
    alerts = [
        verdict.Fired(alert["labels"], alert["description"], minute(alert["from"]), minute(alert["to"]))
        for alert in map(json.loads, lines)
    ]
    return alerts, sorted({(start - starts[0]) / 60 for start in starts})


class UntidyInstallation(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.recording = lzma.decompress(RECORDING.read_bytes())
        cls.alerts, cls.starts = replay(cls.recording)
        cls.warnings = verdict.warnings_of_healthy_parts(cls.alerts)

    def test_the_recording_covers_the_whole_run_and_the_restart(self):
        self.assertEqual([round(start) for start in self.starts], [0, DAEMON_RESTART])
        rounds = [int(at) for at in re.findall(rb"(?m)^round .* at=(\d+)", self.recording)]
        self.assertEqual(round((rounds[-1] - rounds[0]) / 60e9), END)

    def test_nothing_healthy_pages(self):
        self.assertEqual(verdict.false_pages(self.alerts), [])

    def test_each_broken_consumer_pages_on_time(self):
        self.assertEqual(verdict.wrong_pages_of_broken_consumers(self.alerts), [])

    def test_only_leftovers_and_undeclared_rare_jobs_warn(self):
        leftovers = [f"{target}/leftover" for target in ("jobs", "kafka", "nats", "rabbitmq", "streams")]
        late = sorted([*leftovers, "kafka/rare-job", "rabbitmq/rare-job"])
        self.assertEqual(self.warnings, {"ConsumerLagging": late})

    def test_a_leftover_warns_once_and_a_job_on_its_first_two_runs(self):
        starts = collections.Counter(alert.subject for alert in self.alerts if not alert.pages)
        self.assertEqual({count for (_, habit), count in starts.items() if habit == "leftover"}, {1})
        self.assertEqual({count for (_, habit), count in starts.items() if habit == "rare-job"}, {2})

    def test_each_broken_consumer_pages_once(self):
        pages = collections.Counter(alert.subject for alert in self.alerts if alert.pages)
        self.assertEqual(list(pages.values()), [1] * 21)


if __name__ == "__main__":
    unittest.main()
