#!/usr/bin/env tests/python
"""`status` and `explain` show why the consumer groups of a real Redis stream are quiet."""

import json
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.daemon import LocalDaemon
from support.measured import Program
from support.paths import DAEMON
from support.ports import free_port
from support.waiting import PATIENCE, until

ENTRIES = [
    {"match": "warehouse", "consumer_window": "25m"},
    {"match": "shipping", "purpose": "work"},
    {"match": "fraud", "thresholds": {"consumer_lag": "1s", "consumer_lag_critical": "2h"}},
]


class ConsumerCommands(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-consumers-")))
        self.port, log = str(free_port()), self.folder / "redis.log"
        server = ["redis-server", "--bind", "127.0.0.1", "--port", self.port, "--save", "", "--dir", str(self.folder)]
        self.addCleanup(Program(server, log).stop)
        until(lambda: b"Ready to accept" in log.read_bytes(), PATIENCE, "Redis to start")

    def start(self, groups, **top):
        """Every group has read the first message, and only `shipping` has read the second."""
        commands = ["XADD orders * n 1"]
        for group in groups:
            commands += [f"XGROUP CREATE orders {group} 0", f"XREADGROUP GROUP {group} w NOACK STREAMS orders >"]
        commands += ["XADD orders * n 2", "XREADGROUP GROUP shipping w NOACK STREAMS orders >"]
        subprocess.run(
            ["redis-cli", "-p", self.port], input="\n".join(commands).encode(), check=True, capture_output=True
        )

        target = {"system": "redis", "name": "jobs", "members": [f"127.0.0.1:{self.port}"], "interval": "1s"}
        self.config = self.folder / "q.yml"
        self.config.write_text(json.dumps({"targets": [target | {"streams": ["orders"], "consumers": ENTRIES}], **top}))
        self.daemon = LocalDaemon(self.folder, self.config)
        self.addCleanup(self.daemon.stop)
        self.daemon.expect_values("count(q_consumer_lag_messages)", len(groups))

    def command(self, *words, code=0):
        env = {"QUORUMWATCH_URL": self.daemon.url}
        done = subprocess.run([DAEMON, *words], env=env, capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_status_of_a_target_has_the_table_of_once(self):
        self.start(["shipping", *(f"worker-{number}" for number in range(22))])
        for text in (self.command("status", "jobs"), self.command("once", self.config)):
            self.assertRegex(text, r"GROUP +TOPIC +LAG +BEHIND +STATUS +REASON\n")
            self.assertEqual(len(re.findall(r"(?m)^  worker-\d+ +orders +1 ", text)), 20, text)
            self.assertIn("  and 3 more\n", text)
        self.assertNotIn("GROUP", self.command("status"))

    def test_explain_states_the_rule_for_each_kind_of_consumer(self):
        self.start(["shipping", "warehouse", "fraud", "leftover"])

        service = self.command("explain", "shipping")
        self.assertIn('redis jobs: the group "shipping" on "orders"', service)
        self.assertRegex(service, r"Lag: +0s, with a backlog of 0\n")
        self.assertRegex(service, r"Expected to run: +yes, because its entry declares it")
        self.assertIn("ConsumerStopped pages if it has a backlog, no members and no progress for 5m.", service)
        self.assertIn("ConsumerLagLong pages if its lag exceeds 15m for 30s, unless the lag or the backlog is", service)

        job = self.command("explain", "jobs", "warehouse")
        self.assertIn("consumer_window is 25m (set in consumers[0])", job)
        self.assertIn("consumer_lag is 10m (built-in default)", job)
        self.assertIn("ConsumerLagging warns if its lag exceeds 25m for 5m.", job)
        self.assertIn("ConsumerStalled pages if a backlog makes no progress for 25m.", job)

        leftover = self.command("explain", "leftover")
        self.assertRegex(leftover, r"Expected to run: +no")
        self.assertNotIn(" pages if ", leftover)
        self.assertNotIn("fraud", leftover)

        self.daemon.expect_alert("ConsumerLagging", "fraud")
        objective = self.command("explain", "fraud")
        self.assertIn("consumer_lag_critical is 2h (set in consumers[2])", objective)
        self.assertIn("QuorumwatchConsumerLagging: waiting", objective)

        # The state of an alert is that of the requested consumer, although another one has the problem.
        for words in (["warehouse"], ["redis/jobs", "warehouse"]):
            of_alert = self.command("explain", "ConsumerLagging", *words)
            self.assertIn('the group "warehouse"', of_alert)
            self.assertIn("QuorumwatchConsumerLagging is not firing", of_alert)
            self.assertNotIn("fraud", of_alert)

        self.assertIn("a backlog and no members for at least 5m", self.command("explain", "ConsumerStopped", "jobs"))

        for words in (["warehose"], ["jobs", "warehose"], ["ConsumerStopped", "warehose"]):
            self.assertIn("did you mean 'warehouse'?", self.command("explain", *words, code=1))
        self.assertIn("did you mean 'jobs'?", self.command("explain", "jobz", "warehouse", code=1))
        self.assertIn("'jobs' is a target", self.command("explain", "jobs", code=1))

    def test_explain_follows_the_overrides(self):
        overrides = {
            "ConsumerStopped": {"enabled": False},
            "ConsumerLagging": {"labels": {"severity": "critical"}, "for": "7m"},
        }
        self.start(["shipping"], rules={"overrides": overrides})
        text = self.command("explain", "shipping")
        self.assertIn("QuorumwatchConsumerStopped is disabled", text)
        self.assertIn("ConsumerLagging pages if its lag exceeds 10m for 7m.", text)


if __name__ == "__main__":
    unittest.main(verbosity=2)
