#!/usr/bin/env tests/python
"""The configuration and the storage directory of each release still open. See tests/e2e/compat/README.md.

QW_BUILD_DIR=build/release tests/e2e/compatibility_test.py
"""

import datetime
import gzip
import json
import re
import shutil
import subprocess
import sys
import time
import unittest

from e2e.compat.installation import (
    ALERTMANAGER,
    DAEMON,
    HERE,
    STORED_EVENTS,
    Installation,
    enter_own_network,
    request,
    total,
)

MOST_DOWNTIME = 3600  # seconds; kMostDowntime in daemon/alerting/rules/state_file.hpp
HISTORY_SLOT = 300  # seconds; Week::kSlot in daemon/history/week/week.hpp
SLACK = 2  # seconds between the save of the state and the modification time of its file
WAITING_CONSUMER = r'(?m)^quorumwatch_problem{code="consumer_lagging",.*topic="jobs".*} 1$'


def seconds(text):
    return datetime.datetime.fromisoformat(text).timestamp()


def is_update(event):
    """The API leaves out the records that update an earlier event. The report applies them."""
    return "update" in dict(event.get("evidence", []))


class Release:
    """The checks for every release. A subclass names the directory in tests/e2e/compat, and the version that the release reported."""

    name = version = ""
    targets = 3
    # The least that alerts.json must list, so that no check passes because nothing was stored.
    alerts = frozenset(
        {("TargetDown", "down", "firing"), ("TargetDown", "shared", "firing"), ("TargetDownForLong", "down", "pending")}
    )

    def setUp(self):
        self.site = self.enterContext(Installation(self.name))
        self.stored = json.loads((self.site.folder / "alerts.json").read_text())
        # These pending warnings continue as waiting problems of the lag warning.
        self.waiting = [
            alert
            for alert in self.stored["alerts"]
            if alert["state"] == "pending" and alert["labels"]["alertname"].startswith("QuorumwatchConsumer")
        ]
        self.stored["alerts"] = [alert for alert in self.stored["alerts"] if alert not in self.waiting]

    def start(self, events=()):
        self.site.start_redis()
        self.site.add_events(events)
        self.site.start()

    def settle(self):
        """Waits until the new daemon's own measurements confirm every stored alert. Until then a restored alert is only held, as unknown."""

        def unconfirmed():
            confirmed = [alert["labels"] for alert in self.site.alerts() if not alert.get("unknown")]
            return [alert["labels"] for alert in self.stored["alerts"] if alert["labels"] not in confirmed]

        self.site.wait_for(lambda: self.site.rounds() >= 3, "rounds")
        self.site.wait_for(lambda: not unconfirmed(), lambda: f"the confirmation of {unconfirmed()}")

    def current_alerts(self):
        """Those of the stored rules. A later release may add rules."""
        names = {alert["labels"]["alertname"] for alert in self.stored["alerts"]}
        return [alert for alert in self.site.alerts() if alert["labels"]["alertname"] in names]

    def stored_events(self):
        return [
            json.loads(line)
            for file in (HERE / self.name / "storage/journal").iterdir()
            for line in file.read_text().splitlines()
        ]

    def history(self, *command):
        """The output of a command that reads the storage directory back to before the release wrote it."""
        days = int(max(time.time() - self.stored["saved_at"], 0) / 86400) + 2
        done = self.site.command(*command, "--storage.path=storage", f"--since={days}d")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        return done.stdout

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
        self.assertLessEqual(
            self.alerts,
            {
                (alert["labels"]["alertname"], alert["labels"].get("target"), alert["state"])
                for alert in self.stored["alerts"] + self.waiting
            },
        )
        earliest = time.time()
        self.start()
        self.site.wait_for(lambda: len(self.current_alerts()) == len(self.stored["alerts"]), "the alerts")
        latest = time.time()
        self.settle()
        alerts = self.current_alerts()
        self.assertCountEqual(
            [(alert["labels"], alert["state"]) for alert in alerts],
            [(alert["labels"], alert["state"]) for alert in self.stored["alerts"]],
        )
        for stored in self.stored["alerts"]:
            with self.subTest(labels=stored["labels"]):
                start = next(seconds(alert["activeAt"]) for alert in alerts if alert["labels"] == stored["labels"])
                refresh = 5 if stored["state"] == "pending" else 0  # kStateRefresh
                self.assertLess(start, earliest, "the alert started again")
                self.assertGreater(start, self.expected_start(stored, earliest) - refresh - SLACK)
                self.assertLess(start, self.expected_start(stored, latest) + SLACK)
        if self.waiting:
            self.assertRegex(self.site.get("/metrics"), WAITING_CONSUMER)
        self.assertEqual(self.site.metric("quorumwatch_alert_state_corrupt_total"), 0)
        self.assertEqual(self.site.stop(), 0, self.site.log())

    def test_alertmanager_gets_every_firing_alert_and_no_resolved_one(self):
        firing = [alert["labels"] for alert in self.stored["alerts"] if alert["state"] == "firing"]
        self.site.start_alertmanager()
        self.start()
        self.settle()

        def missing():
            active = [alert["labels"] for alert in json.loads(request(f"http://{ALERTMANAGER}/api/v2/alerts"))]
            # The daemon adds these two labels when it sends an alert.
            stored = [{name: sent[name] for name in sent.keys() - {"fault", "daemon"}} for sent in active]
            return [labels for labels in firing if labels not in stored]

        self.site.wait_for(lambda: not missing(), "the alerts to reach Alertmanager")
        self.assertEqual(self.site.stop(), 0, self.site.log())
        self.assertEqual(missing(), [])
        self.assertEqual(
            total(
                request(f"http://{ALERTMANAGER}/metrics"),
                'alertmanager_alerts_received_total{status="resolved",version="v2"}',
            ),
            0,
        )

    def test_the_report_covers_the_time_before_the_upgrade(self):
        self.start()
        self.settle()
        rows = self.history("report").partition("## Alerts and delivery")[2].splitlines()
        events = [event for event in self.stored_events() if not is_update(event)]
        fired = [event for event in events if event["what"] == "firing" and "target" in event]
        self.assertTrue(fired)
        for event in fired:
            since = event["at"][:19].replace("T", " ")
            row = rf"\| \*\*{event['system']} {event['target']}\*\* {event['subject']} \| {since} \|.*still firing"
            self.assertTrue(
                any(re.match(row, candidate) for candidate in rows), f"no row matches {row}:\n" + "\n".join(rows)
            )

    def test_every_journal_event_is_read(self):
        stored = [event for event in self.stored_events() if not is_update(event)]
        self.assertLessEqual({"started", "firing", "pending"}, {event["what"] for event in stored})
        self.start()
        served = json.loads(self.site.get("/api/v1/journal?since=2020-01-01T00:00:00Z&limit=1000"))["data"]["events"]
        self.assertEqual([event for event in stored if not any(event.items() <= entry.items() for entry in served)], [])


class SinceRecordings(Release):
    """The checks for 9b079fd and later, which also store a recording and bookmarks."""

    def check_replay(self):
        text = "".join(
            gzip.decompress(file.read_bytes()).decode() for file in (self.site.storage / "recording").iterdir()
        )
        rounds = len(re.findall(r"^round ", text, re.M))
        replayed = self.history("replay", "--config.file=quorumwatch.yml")
        self.assertIn("The recording reaches back only", replayed)
        self.assertIn(f"{rounds} probe rounds of {self.targets} targets", replayed)
        self.assertRegex(replayed, r"\bTargetDown\b.*redis down")
        self.assertRegex(replayed, r"\bTargetDown\b.*etcd shared")
        return rounds

    def test_every_recorded_round_is_replayed_before_and_after_the_upgrade(self):
        before = self.check_replay()
        self.start()
        self.site.wait_for(self.site.rounds, "a round")
        self.assertEqual(self.site.stop(), 0, self.site.log())
        self.assertGreater(self.check_replay(), before)

    def test_a_stream_is_read_from_its_bookmark(self):
        # Without the bookmark the daemon would start at the end of the stream and read nothing.
        self.start(events=range(1, STORED_EVENTS + 5))
        self.assertEqual(
            self.site.wait_for(lambda: self.site.metric("quorumwatch_events_read_total"), "the new entries"), 4
        )


class SinceDiscovery(SinceRecordings):
    """The checks for ddee9e3 and later, which also store Pods, and bookmarks of locks and lists. No API server runs, so `cache` is a target only through pods.state."""

    targets = 6
    alerts = Release.alerts | {
        ("QuorumwatchTargetDown", "cache", "firing"),
        ("QuorumwatchTargetDown", "catalog", "firing"),
        ("QuorumwatchHostUnreachable", None, "firing"),
        ("QuorumwatchConsumerStalled", "up", "pending"),
    }

    def measured(self, series):
        self.site.wait_for(lambda: self.site.metric(series) is not None, series)
        return self.site.metric(series)

    def test_a_pod_is_probed_without_the_api_server(self):
        self.start()
        self.assertEqual(self.measured('quorumwatch_member_up{[^}]*member="cache-0:6379"[^}]*}'), 0)

    def test_a_lock_that_was_held_is_still_in_use(self):
        self.site.start_redis()
        self.site.redis("DEL", "leader")
        self.site.start()
        self.assertEqual((self.measured("quorumwatch_lock_held"), self.measured("quorumwatch_lock_in_use")), (0, 1))

    def test_a_stalled_list_keeps_its_age(self):
        started = time.time()
        self.start()
        self.assertGreater(self.measured("quorumwatch_consumer_lag_seconds"), started - self.stored["saved_at"] + 5)

    def test_the_report_names_the_stored_cause(self):
        self.assertIn("| Host db-1 is unreachable. |", self.history("report"))


class SinceHistory(SinceDiscovery):
    """The checks for 309cf4c2 and later, which also store a week of history, and which clusters had data. Both expire, so the tests move the times in their copy."""

    def test_the_history_of_each_target_is_kept(self):
        file = self.site.storage / "history"
        slots = int(time.time() - self.stored["saved_at"] - 86400) // HISTORY_SLOT
        moved = re.sub(r"^run\t(\d+)", lambda run: f"run\t{int(run[1]) + slots}", file.read_text(), flags=re.M)
        file.write_text(
            re.sub(r"^until\t(\d+)", lambda until: f"until\t{int(until[1]) + slots * HISTORY_SLOT}", moved, flags=re.M)
        )
        stored, written = re.findall(r"^target\t.*\n(?:(?:leader|run)\t.*\n)+", moved, re.M), file.stat().st_mtime_ns
        self.assertEqual(len(stored), self.targets)
        self.start()
        # The daemon saves the history only after its first sample, which takes up to 5 s (History::kSampleEvery).
        self.site.wait_for(lambda: self.site.rounds() >= 8, "the first sample")
        self.assertEqual(self.site.stop(), 0, self.site.log())
        self.assertGreater(file.stat().st_mtime_ns, written, "the daemon did not save the history")
        for target in stored:
            self.assertIn(target, file.read_text())

    def test_the_report_has_the_updated_diagnosis(self):
        updates = [event for event in self.stored_events() if event["kind"] == "cause" and is_update(event)]
        self.assertIn(f"| {updates[-1]['text']} |", self.history("report"))

    def test_a_master_that_lost_its_data_during_the_upgrade_is_reported(self):
        for file in (self.site.storage / "bookmarks").iterdir():
            file.write_text(re.sub(r"^(current.*,)\d+$", rf"\g<1>{int(time.time())}", file.read_text(), flags=re.M))
        self.site.start_redis()
        self.site.redis("FLUSHALL")
        self.site.start()
        self.assertEqual(self.measured("quorumwatch_cluster_reset"), 1)


class SinceVerdict(SinceHistory):
    """The checks for a2f415b1 and later, which also store problems and incidents, and record a mesh in separate files."""

    targets = 7
    incident_key = "incident"  # in the evidence of a cause

    def test_the_mesh_is_replayed_from_its_own_files(self):
        self.assertTrue(list((self.site.storage / "recording").glob("*.mesh.rec.gz")))
        self.check_replay()

    def test_the_link_of_every_stored_incident_opens(self):
        ids = {dict(event.get("evidence", [])).get(self.incident_key) for event in self.stored_events()} - {None}
        self.assertTrue(ids)
        self.start()
        for incident in ids:
            page = self.site.get(f"/incident/{incident}")
            self.assertRegex(page, r"Host db-1 is unreachable|is not running|refuses connections")


class Release955eb63(Release, unittest.TestCase):
    name, version = "955eb63", "0.1.0"


class Release9b079fd(SinceRecordings, unittest.TestCase):
    name, version = "9b079fd", "0.1.0"


class ReleaseDdee9e3(SinceDiscovery, unittest.TestCase):
    name, version = "ddee9e3", "0.1.0"


class Release020(SinceDiscovery, unittest.TestCase):
    name, version = "0.2.0", "0.2.0"


class Release309cf4c2(SinceHistory, unittest.TestCase):
    name, version = "309cf4c2", "0.2.0"


class Release030(SinceHistory, unittest.TestCase):
    name, version = "0.3.0", "0.3.0"


class ReleaseA2f415b1(SinceVerdict, unittest.TestCase):
    name, version = "a2f415b1", "0.3.0"


class Release040(SinceVerdict, unittest.TestCase):
    name, version = "0.4.0", "0.4.0"


class Release050(SinceVerdict, unittest.TestCase):
    name, version = "0.5.0", "0.5.0"


class SinceWaitingProblems(SinceVerdict):
    """The checks for 0.6.0 and later."""

    # A consumer that is still within its wait is stored as a problem, and has no pending alert.
    alerts = SinceVerdict.alerts - {("QuorumwatchConsumerStalled", "up", "pending")}

    def test_a_waiting_problem_continues_without_a_probe(self):
        # Redis is not started, so only the stored state can know about the list.
        self.site.start()
        self.site.wait_for(lambda: re.search(WAITING_CONSUMER, self.site.get("/metrics")), "the stored problem")


class Release060(SinceWaitingProblems, unittest.TestCase):
    name, version = "0.6.0", "0.6.0"


class SinceConsumerHistory(SinceWaitingProblems):
    """The checks for 0.7.0 and later."""

    def consumer_history(self):
        """The key, the position and the pause in seconds of the only consumer."""
        state = (self.site.storage / "alerts.state").read_bytes()
        (history,) = re.findall(rb"(\d+) \d+ (\d+) (\d+)(?: \d+){7,}\n", state)
        return [int(number) for number in history]

    def test_the_pause_of_a_consumer_continues(self):
        *place, pause = self.consumer_history()
        self.start()
        self.settle()
        self.assertEqual(self.site.stop(), 0, self.site.log())
        *new_place, new_pause = self.consumer_history()
        self.assertEqual(new_place, place)
        self.assertGreater(new_pause, pause)


class Release070(SinceConsumerHistory, unittest.TestCase):
    name, version = "0.7.0", "0.7.0"


class Release080(SinceConsumerHistory, unittest.TestCase):
    name, version = "0.8.0", "0.8.0"
    incident_key = "fault"


class Fixtures(unittest.TestCase):
    releases = [
        value for value in globals().values() if isinstance(value, type) and issubclass(value, Release) and value.name
    ]

    def test_every_release_is_tested(self):
        self.assertCountEqual(
            [file.parent.name for file in HERE.glob("*/quorumwatch.yml")], [release.name for release in self.releases]
        )

    def test_this_version_has_files(self):
        version = subprocess.run([DAEMON, "--version"], capture_output=True, text=True, check=True).stdout.split()[1]
        self.assertIn(
            version,
            [release.version for release in self.releases],
            "see 'Adding a release' in tests/e2e/compat/README.md",
        )


if __name__ == "__main__":
    if missing := [
        tool
        for tool in ("redis-server", "redis-cli", "openssl", "prometheus-alertmanager", "unshare", "ip")
        if not shutil.which(tool)
    ]:
        print("needs " + ", ".join(missing))
        sys.exit(77)
    enter_own_network()
    unittest.main(verbosity=2)
