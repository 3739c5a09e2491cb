#!/usr/bin/env tests/python
"""Runs the demo without privileges: as an ordinary user, and as root in an ordinary container."""

import contextlib
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.daemon import Daemon
from support.paths import DAEMON, ROOT
from support.waiting import PATIENCE, until

IS_ROOT = os.geteuid() == 0
AS_USER = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"] if IS_ROOT else []
AS_CONTAINER_ROOT = ["setpriv", "--bounding-set=-sys_admin,-net_admin"] if IS_ROOT else []
STANDARD_PORTS = {2379, 2380, 5432, 6379, 26379, 9090, 9093, 10979}
# The longest delay of an alert below: a threshold of 30 s, and `for: 1m`.
ALERT_DELAY = 90
# Without the sbin directories, as an ordinary user has it.
PATH = "PATH=/usr/local/bin:/usr/bin:/bin"


class LoopbackDemo(unittest.TestCase):
    def copy(self):
        """The tests run a copy of the demo, because the checkout may be private to root."""
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-loopback demo-")))
        self.root.chmod(0o755)
        for directory in ("deploy", "dashboards/alerts", "tests/support/lab"):
            shutil.copytree(Path(ROOT, directory), self.root / directory, symlinks=True)
        (self.root / "build/dev").mkdir(parents=True)
        (self.root / "build").chmod(0o1777)
        shutil.copy(DAEMON, self.root / "build/dev")

    def start(self, prefix, *options):
        self.copy()
        # The demo must ignore the settings for the user's own servers.
        self.prefix = [*prefix, "env", "-iC", str(self.root), PATH, "PGSERVICE=mine", "ETCD_NAME=mine"]
        self.log = self.root / "output"
        with self.log.open("w") as log:
            command = [*self.prefix, "deploy/demo/run", "--no-build", *options]
            self.demo = subprocess.Popen(command, stdout=log, stderr=log)
        self.addCleanup(self.demo.wait, PATIENCE)
        self.addCleanup(self.demo.terminate)
        self.prints("Ctrl-C removes all of it")
        self.shown = json.loads(self.shell("tests/support/lab/lab --dir build/demo show"))
        self.daemon = Daemon(*re.search(r"http://(\S+):(\d+)/ +status page", self.log.read_text()).groups())
        self.expect_healthy()

    def shell(self, command, code=0):
        done = subprocess.run([*self.prefix, "sh", "-ec", command], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, f"{command}: {done.stdout}{done.stderr}")
        return done.stdout + done.stderr

    def prints(self, pattern):
        def printed():
            self.assertIsNone(self.demo.poll(), self.log.read_text())
            return re.search(pattern, self.log.read_text())

        until(printed, ALERT_DELAY + PATIENCE, lambda: f"{pattern} is not in:\n{self.log.read_text()}", pause=0.5)

    def expect_healthy(self):
        self.daemon.expect_values("q_leaders", 1, 1, 1, 1)
        self.daemon.expect_values('q_replication_link_up{system=~"redis|postgres"}', 1, 1, 1)
        self.daemon.expect_values('q_consumer_status{status="ok"}', 1)

    def expect_notification_and_recovery(self, faults):
        for fault, alert in faults.items():
            self.assertNotIn(alert, self.log.read_text())
            self.shell(f"deploy/demo/break {fault}")
        for alert in faults.values():
            self.prints(f"page: .* FIRING .* {alert}")
        self.shell("deploy/demo/heal")
        for alert in faults.values():
            self.prints(f"page: .* RESOLVED .* {alert}")
        self.expect_healthy()
        self.assertEqual(self.shell("deploy/demo/heal"), "nothing was broken\n")

    def processes(self):
        """Every process of the demo has its working directory in the copy."""
        found = self.shell(f"cd /; find /proc/[0-9]*/cwd -lname '{self.root}*' 2>/dev/null || true")
        return set(re.findall(r"\d+", found))

    @contextlib.contextmanager
    def leaving_nothing(self):
        def segments():
            header, *rows = map(str.split, Path("/proc/sysvipc/shm").read_text().splitlines())
            return {row[1]: dict(zip(header, row, strict=True)) for row in rows}

        pids = self.processes() | {str(node["pid"]) for node in self.shown["nodes"].values()}
        self.assertIn(str(self.shown["keeper"]), pids)
        # A segment that no process has attached was left by an earlier process with the same ID.
        own = {name for name, segment in segments().items() if segment["cpid"] in pids and segment["nattch"] != "0"}
        self.assertTrue(own)
        yield
        until(lambda: not self.processes(), PATIENCE, lambda: f"still running: {self.processes()}")
        self.assertEqual(os.listdir(self.root / "build"), ["dev"])
        self.assertEqual(own & segments().keys(), set())
        self.assertNotIn(self.shown["id"], self.shell("tests/support/lab/lab list"))

    def check_listeners(self):
        pids = self.processes()
        listeners = [
            line.split()[4].rsplit(":", 1)
            for line in self.shell("ss -Hlntup").splitlines()
            if pids.intersection(re.findall(r"pid=(\d+)", line))
        ]
        self.assertEqual(len(listeners), 19, listeners)
        for host, port in listeners:
            self.assertRegex(host, r"^127\.[1-9]")
            self.assertNotIn(int(port), STANDARD_PORTS)

    def check_commands(self):
        names = {line.split()[0] for line in self.shell("deploy/demo/break --list").splitlines()}
        for text in (self.shell("deploy/demo/tour"), self.log.read_text().partition("all the faults")[2]):
            offered = re.findall(r"deploy/demo/break (\S+)", text)
            left_out = re.findall(r"[\w-]+", text.partition("are left out")[2].split("\n\n")[1])
            self.assertCountEqual(offered + left_out, names)
            self.assertIn("redis-split", offered)
            self.assertIn("etcd-partition", left_out)
        for command in ("break etcd-partition", "break link-loss", "run --no-build --consul", "incident --no-build"):
            self.assertIn("needs network namespaces", self.shell(f"deploy/demo/{command}", code=1))
        self.shell("""unset PGSERVICE; eval "$(deploy/demo/env)"
            quorumwatch ok-to-stop etcd-1 --wait=2m
            quorumwatch status --fail-on=warning
            quorumwatch check "$QUORUMWATCH_CONFIG"
            curl -fsS "$QUORUMWATCH_URL/-/ready" "$ALERTMANAGER_URL/-/ready" "$ETCD_MEMBER/version" --fail-early
            psql -X "$PG_PRIMARY" -c 'select count(*) from lab'
            redis-cli -e -u "redis://$REDIS_MEMBER" ping""")

    def test_an_ordinary_user_is_notified_and_a_killed_demo_leaves_nothing(self):
        self.start(AS_USER)
        self.check_listeners()
        self.check_commands()
        self.expect_notification_and_recovery(
            {
                "postgres-lag": "QuorumwatchReplicationLag: postgres",
                "stream-dead-worker": "QuorumwatchConsumerLagLong: redis",
                "redis-split": "QuorumwatchSplitBrain: redis",
                "etcd-flap": "QuorumwatchElectionStorm: etcd",
            }
        )
        with self.leaving_nothing():
            self.demo.kill()

    def test_root_in_a_container_is_notified_and_ctrl_c_leaves_nothing(self):
        self.start(AS_CONTAINER_ROOT)
        self.prints("runs on loopback")
        self.expect_notification_and_recovery({"postgres-split": "QuorumwatchSplitBrain: postgres"})
        with self.leaving_nothing():
            self.demo.send_signal(signal.SIGINT)
            self.assertEqual(self.demo.wait(PATIENCE), 0)

    def test_ctrl_c_during_the_installation_prints_no_traceback(self):
        self.copy()
        # Stands for a user who presses Ctrl-C while the packages are installed. A terminal signals the whole process group.
        installer = self.root / "tests/packages"
        installer.write_text("#!/bin/sh\nkill -INT 0\nexec sleep infinity\n")
        installer.chmod(0o755)
        # A shell that starts the tests in the background makes them ignore SIGINT.
        command = [*AS_USER, "env", "--default-signal=INT", "-iC", str(self.root), PATH, "deploy/demo/run"]
        stopped = subprocess.run(
            command, capture_output=True, text=True, timeout=PATIENCE, check=False, process_group=0
        )
        self.assertIn("removing everything", stopped.stdout)
        self.assertEqual((stopped.returncode, stopped.stderr), (0, ""))

    def test_the_status_page_on_a_chosen_address(self):
        with socket.create_server(("127.0.109.79", 0)) as unused:
            host, port = unused.getsockname()
        self.start(AS_USER, f"--listen={host}:{port}")
        self.assertIn("control-plane", Daemon(host, port).get("/"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
