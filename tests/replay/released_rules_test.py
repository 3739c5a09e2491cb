#!/usr/bin/env -S PYTHONPATH=tests /usr/bin/python3 -B
"""The rule files of earlier releases must keep working with this daemon, because users have copies of them.

To add a release:
git archive COMMIT:dashboards/alerts ':(glob)*.rules.yml' | xz >tests/replay/released_rules/VERSION.tar.xz
"""

import gzip
import json
import subprocess
import tarfile
import tempfile
import unittest
from pathlib import Path

import every_alert_test as recorded
import yaml

from support.conformance import replaying
from support.multi_host import recordings
from support.multi_host.estate import configuration, write_configuration
from support.paths import DAEMON


def groups_in(path):
    with tarfile.open(path) as archive:
        return [group for file in archive for group in yaml.load(archive.extractfile(file), yaml.CSafeLoader)["groups"]]


RELEASES = {
    path.name.removesuffix(".tar.xz"): groups_in(path) for path in sorted(recorded.HERE.glob("released_rules/*.tar.xz"))
}
# These recordings need configurable thresholds or a MySQL metric, which the first two releases lacked.
NOT_COVERED = {
    (release, name)
    for release in ("0.1.0", "9b079fd")
    for name in ("CommitsHang", "ConsumerLagging", "LeaderStalled", "ReplicationLagLong", "SlotHoldsLog")
}


class ReleasedRules(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.assertGreaterEqual(len(RELEASES), 4)

    def write_rules(self, groups):
        file = self.directory / "rules.yml"
        file.write_text(json.dumps({"groups": groups}), encoding="utf-8")
        return str(file)

    def fired(self, groups, settings, recording, overrides=None):
        config, file = self.directory / "quorumwatch.yml", self.directory / "recording"
        rules = {"files": [self.write_rules(groups)], "overrides": overrides or {}}
        write_configuration(config, settings | {"rules": rules})
        file.write_bytes(recording)
        return list(map(json.loads, replaying.replay(f"--config.file={config}", "--output=json", file).splitlines()))

    def test_every_metric_and_label_still_exists(self):
        for release, groups in RELEASES.items():
            with self.subTest(release=release):
                command = [DAEMON, "check-rules", "--lint=fatal", self.write_rules(groups)]
                done = subprocess.run(command, capture_output=True, text=True, check=False)
                self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_each_alert_fires_on_its_recording(self):
        """One replay evaluates the versions of all releases, which a label distinguishes."""
        rules = [(release, rule) for release, groups in RELEASES.items() for group in groups for rule in group["rules"]]
        recording_rules = list({rule["record"]: rule for _, rule in rules if "record" in rule}.values())
        settings = {"defaults": {"thresholds": recorded.SETTINGS["thresholds"]}, "targets": []}
        for name in recorded.ALERTS:
            # Unlike a rule's own `for`, an override also replaces the wait of the verdict.
            overrides = {"Quorumwatch" + name: {"for": "0s"}} if name in recorded.SETTINGS["without_for"] else {}
            versions = [
                rule | {"labels": rule["labels"] | {"release": release}}
                for release, rule in rules
                if rule.get("alert") == "Quorumwatch" + name and (release, name) not in NOT_COVERED
            ]
            if not versions or not recorded.path(name).exists():
                continue
            with self.subTest(alert=name):
                recording = gzip.decompress(recorded.path(name).read_bytes()).decode()
                recording = recorded.continued(recording, recorded.for_seconds(name) + 300)
                alerts = self.fired(
                    [{"name": "all", "rules": recording_rules + versions}], settings, recording.encode(), overrides
                )
                self.assertEqual(
                    {alert["labels"]["release"] for alert in alerts}, {rule["labels"]["release"] for rule in versions}
                )
                self.assertNotRegex(json.dumps(alerts), "error expanding|no value>")

    def test_a_dead_host_pages_and_its_symptoms_are_folded(self):
        for release in ("0.2.0", "0.3.0"):
            with self.subTest(release=release):
                settings = configuration(recordings.ADDRESS, "monitor")
                alerts = self.fired(RELEASES[release], settings, recordings.load("power-loss", "monitor"))
                self.assertCountEqual(
                    [alert["alert"] for alert in alerts], ["QuorumwatchNoLeader", "QuorumwatchHostUnreachable"]
                )


if __name__ == "__main__":
    unittest.main(verbosity=2)
