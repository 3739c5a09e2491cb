#!/usr/bin/env tests/python
"""Every view shows what a setting does: `check`, the log, `once`, the target's page, `explain` and `status`."""

import json
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.daemon import LocalDaemon
from support.measured import Program
from support.paths import DAEMON
from support.ports import free_port
from support.waiting import PATIENCE, until


class Settings(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-settings-")))
        self.config = self.folder / "q.yml"
        self.port = free_port()
        log = self.folder / "redis.log"
        options = ["--bind", "127.0.0.1", "--port", str(self.port), "--save", "", "--dir", str(self.folder)]
        self.addCleanup(Program(["redis-server", *options], log).stop)
        until(lambda: b"Ready to accept" in log.read_bytes(), PATIENCE, "Redis to start")
        self.member = f"127.0.0.1:{self.port}"
        self.daemon = None

    def redis(self, *words):
        subprocess.run(["redis-cli", "-e", "-p", str(self.port), *words], check=True, capture_output=True)

    def configure(self, target, **top):
        whole = {"system": "redis", "name": "jobs", "members": [self.member], "interval": "2s", **target}
        self.config.write_text(json.dumps({"targets": [whole], **top}), encoding="utf-8")

    def start(self):
        self.daemon = LocalDaemon(self.folder, self.config)
        self.addCleanup(self.daemon.stop)

    def command(self, *words, code=0):
        env = {"QUORUMWATCH_URL": self.daemon.url} if self.daemon else {}
        done = subprocess.run([DAEMON, *words], env=env, capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def expect(self, read, text):
        until(lambda: text in read(), PATIENCE, read, pause=0.5)

    def logged(self):
        return (self.folder / "quorumwatch.log").read_text(encoding="utf-8")

    def test_thresholds_and_entries_without_effect(self):
        self.redis("XADD", "orders", "1-1", "item", "a")
        for group in ("pay-fraud", "nightly-report"):
            self.redis("XGROUP", "CREATE", "orders", group, "0")
            self.redis("XREADGROUP", "GROUP", group, "worker", "NOACK", "STREAMS", "orders", ">")
        consumers = [
            {"match": "pay-.*", "thresholds": {"consumer_lag": "5m"}},
            {"match": "pay-fraud", "thresholds": {"consumer_lag": "20s"}},
            {"match": "nightly-*", "thresholds": {"consumer_lag": "6h", "consumer_lag_critical": "never"}},
        ]
        thresholds = {"consumer_lag": "30s", "consumer_lag_critical": "1m"}
        self.configure({"streams": ["orders"], "thresholds": thresholds, "consumers": consumers})
        checked = self.command("check", self.config)
        once = self.command("once", self.config)
        self.start()

        until(lambda: self.daemon.get("/target/redis/jobs"), PATIENCE, "the first probe", ignoring=OSError)
        for warning in ("only the first matching entry applies", "looks like a glob"):
            self.assertIn(warning, checked)
            self.expect(self.logged, warning)
        for text in (
            "twice the consumer_lag set in consumers[0]",
            "it matches pay-fraud on orders, but consumers[0] comes first",
            "it matches no consumer group or queue",
        ):
            self.assertIn(text, once)
            self.expect(lambda: self.daemon.get("/target/redis/jobs"), text)
        self.assertRegex(once, r"consumer_lag +30s +set for the target +nightly-report on orders")

        self.expect(
            lambda: self.command("explain", "ConsumerLagging", "jobs").splitlines()[0],
            "the threshold is 30s (consumer_lag, set for the target), and the alert is waiting for the value",
        )
        self.assertIn("did you mean 'jobs'?", self.command("explain", "ConsumerLagging", "jobz", code=1))

    def test_a_members_file_that_gains_a_second_cluster(self):
        members = self.folder / "members.json"
        groups = [{"targets": [self.member], "labels": {"cluster": "a"}}]
        members.write_text(json.dumps(groups), encoding="utf-8")
        self.configure({"members": {"files": ["members.json"]}})
        warning = "the label 'cluster' differs"
        self.assertNotIn(warning, self.command("check", self.config))
        self.start()

        groups.append({"targets": [f"127.0.0.1:{free_port()}"], "labels": {"cluster": "b"}})
        members.write_text(json.dumps(groups), encoding="utf-8")
        self.assertIn(warning, self.command("check", self.config))
        self.assertIn(warning, self.command("once", self.config))
        self.expect(self.logged, warning)
        self.daemon.get("/-/reload", method="POST")
        self.assertEqual(self.logged().count(warning), 1)

    def test_a_disabled_alert_is_called_disabled_until_it_is_enabled(self):
        target = {"members": [self.member, f"127.0.0.1:{free_port()}"]}
        self.configure(target, rules={"overrides": {"MemberUnanswered": {"enabled": False}}})
        self.start()
        self.expect(lambda: self.command("status"), "(the alert QuorumwatchMemberUnanswered is disabled)")
        self.expect(self.daemon.page, "has not alerted: QuorumwatchMemberUnanswered is disabled")

        self.configure(target, rules={"overrides": {"MemberUnanswered": {"for": "1h"}}})
        self.daemon.get("/-/reload", method="POST")
        self.expect(lambda: self.command("status"), "(no alert yet)")
        self.expect(
            lambda: self.command("explain", "MemberUnanswered", "redis/jobs").splitlines()[0],
            "the threshold is 1h (`for`, set in rules.overrides), and the alert is waiting for the problem",
        )


if __name__ == "__main__":
    unittest.main(verbosity=2)
