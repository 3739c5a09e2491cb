#!/usr/bin/python3
"""The configuration and the storage directory of each earlier release still open. See tests/compat/README.md.

    QW_BUILD_DIR=build/release tests/e2e/compatibility_test.py
"""
import datetime
import gzip
import json
import os
import re
import shutil
import sys
import time
import unittest

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "compat"))
from installation import HERE, STORED_EVENTS, Installation  # noqa: E402

MOST_DOWNTIME = 3600  # seconds; kMostDowntime in daemon/rules/state_file.hpp
SLACK = 2  # seconds between the save of the state and the modification time of its file


def seconds(text):
    return datetime.datetime.fromisoformat(text).timestamp()


class Release:
    """The checks for every release. A subclass names the directory in tests/compat."""

    name = ""

    def setUp(self):
        self.site = self.enterContext(Installation(self.name))
        self.stored = json.loads((self.site.folder / "alerts.json").read_text())

    def start(self, events=()):
        self.site.start_redis()
        self.site.add_events(events)
        self.site.start()

    def check(self, configuration):
        done = self.site.command("check", "--config.file=" + configuration, "--web.config.file=web.yml")
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stderr

    def expected_start(self, alert, restarted):
        """After a reboot, at most MOST_DOWNTIME counts towards the age of a firing alert. No downtime counts for a pending one."""
        downtime = restarted - self.stored["saved_at"]
        counted = min(max(downtime, 0), MOST_DOWNTIME) if alert["state"] == "firing" else 0
        return seconds(alert["activeAt"]) + downtime - counted

    def test_configurations_are_valid(self):
        self.check("quorumwatch.yml")
        self.check("systems.yml")

    def test_alerts_keep_their_state_and_start_time(self):
        self.assertEqual({(one["labels"]["target"], one["state"]) for one in self.stored["alerts"]},
                         {("down", "firing"), ("shared", "firing"), ("down", "pending")})
        earliest = time.time()
        self.start()
        self.site.wait_for(lambda: len(self.site.alerts()) == len(self.stored["alerts"]), "the alerts")
        latest = time.time()
        self.site.wait_for(lambda: (self.site.metric("quorumwatch_probe_rounds_total") or 0) >= 9, "rounds")
        evaluated = self.site.metric("quorumwatch_rule_group_iterations_total")
        self.site.wait_for(lambda: self.site.metric("quorumwatch_rule_group_iterations_total") > evaluated, "an evaluation")
        alerts = self.site.alerts()
        self.assertCountEqual([(one["labels"], one["state"]) for one in alerts], [(one["labels"], one["state"]) for one in self.stored["alerts"]])
        for stored in self.stored["alerts"]:
            with self.subTest(labels=stored["labels"]):
                start = next(seconds(one["activeAt"]) for one in alerts if one["labels"] == stored["labels"])
                refresh = 5 if stored["state"] == "pending" else 0  # kStateRefresh
                self.assertLess(start, earliest, "the alert started again")
                self.assertGreater(start, self.expected_start(stored, earliest) - refresh - SLACK)
                self.assertLess(start, self.expected_start(stored, latest) + SLACK)
        self.assertEqual(self.site.metric("quorumwatch_alert_state_corrupt_total"), 0)
        self.assertEqual(self.site.stop(), 0, self.site.log())

    def test_every_journal_event_is_read(self):
        stored = [json.loads(line) for file in (self.site.storage / "journal").iterdir() for line in file.read_text().splitlines()]
        self.assertLessEqual({"started", "firing", "pending"}, {event["what"] for event in stored})
        self.start()
        served = json.loads(self.site.get("/api/v1/journal?since=2020-01-01T00:00:00Z&limit=1000"))["data"]["events"]
        self.assertEqual([event for event in stored if not any(event.items() <= one.items() for one in served)], [])


class SinceRecordings(Release):
    """The checks for 9b079fd and later, which also store a recording and bookmarks."""

    def test_every_recorded_round_is_replayed(self):
        text = "".join(gzip.decompress(file.read_bytes()).decode() for file in (self.site.storage / "recording").iterdir())
        rounds = len(re.findall(r"^round ", text, re.M))
        days = int(max(time.time() - self.stored["saved_at"], 0) / 86400) + 2
        done = self.site.command("replay", "--config.file=quorumwatch.yml", "--storage.path=storage", f"--since={days}d")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertIn(f"{rounds} probe rounds of 3 targets", done.stdout)
        self.assertRegex(done.stdout, r"TargetDown\b.*redis down")
        self.assertRegex(done.stdout, r"TargetDown\b.*etcd shared")

    def test_a_stream_is_read_from_its_bookmark(self):
        # Without the bookmark the daemon would start at the end of the stream and read nothing.
        self.start(events=range(1, STORED_EVENTS + 5))
        self.assertEqual(self.site.wait_for(lambda: self.site.metric("quorumwatch_events_read_total"), "the new entries"), 4)


class Release955eb63(Release, unittest.TestCase):
    name = "955eb63"

    def test_allowed_names_with_an_optional_certificate_cause_a_warning(self):
        self.assertRegex(self.check("quorumwatch.yml"), "warning: client_allowed_sans .*RequireAndVerifyClientCert")
        self.start()
        self.site.wait_for(lambda: "client_allowed_sans" in self.site.log(), "the warning")


class Release9b079fd(SinceRecordings, unittest.TestCase):
    name = "9b079fd"


class Fixtures(unittest.TestCase):
    def test_every_release_is_tested(self):
        tested = [one.name for one in globals().values() if isinstance(one, type) and issubclass(one, Release) and one.name]
        self.assertCountEqual([file.parent.name for file in HERE.glob("*/quorumwatch.yml")], tested)


if __name__ == "__main__":
    if missing := [tool for tool in ("redis-server", "redis-cli", "openssl") if not shutil.which(tool)]:
        print("needs " + ", ".join(missing))
        sys.exit(77)
    unittest.main(verbosity=2)
