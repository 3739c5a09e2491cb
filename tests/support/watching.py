"""What the set-ups share: a lab, the documented accounts, and a daemon with the shipped rules."""

import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import unittest
from pathlib import Path

from support import dashboards
from support.daemon import Daemon
from support.pasting import Pasting
from support.paths import ROOT
from support.waiting import PATIENCE, until


class Watching(Pasting):
    def setUp(self):
        super().setUp()
        self.paste("passwords")
        self.lab("host", "daemon")
        self.addCleanup(self.lab, "down")

    def servers(self, system, *options):
        """Starts them; their addresses."""
        names = self.lab("up", system, *options, skip=f"{system} cannot be had here")["started"]
        nodes = self.lab("show")["nodes"]
        return [nodes[name]["address"] for name in names]

    def node(self, name):
        """As of the lab's last change, so `state` may be outdated."""
        return json.loads(Path(self.path("lab/state.json")).read_text(encoding="utf-8"))["nodes"][name]

    def in_network_of(self, name, *command):
        pid = self.node(name)["pid"]
        return subprocess.run(
            ["nsenter", f"--target={pid}", "--net", *command], capture_output=True, text=True, check=True
        ).stdout

    def watch(self, targets, name="daemon", at=None, prefix=(), interval="2s"):
        self.shell(f"cp {ROOT}/dashboards/alerts/*.rules.yml .; mkdir -p -m 777 {name}-state")
        self.write(
            "quorumwatch.yml",
            f"defaults: {{interval: {interval}}}\nrules: {{builtin: false, files: ['*.rules.yml'], interval: 1s}}\ntargets:\n{targets}",
        )
        self.shell("./quorumwatch check --config.file=quorumwatch.yml")
        started = self.lab(
            "run",
            "--at",
            at or name,
            name,
            "--",
            *prefix,
            self.daemon,
            "run",
            "--config.file=" + self.path("quorumwatch.yml"),
            "--web.listen-address=0.0.0.0:10979",
            "--storage.path=" + self.path(name + "-state"),
        )
        if directory := os.environ.get("QW_RECORD_TRACES"):
            self.addCleanup(self.keep_recording, name, started["pid"], directory)
        return Daemon(started["address"])

    def restart_daemon(self):
        self.lab("kill", "--in-order", "daemon")
        self.lab("start", "daemon")
        return Daemon(self.lab("show")["nodes"]["daemon"]["address"])

    def keep_recording(self, name, pid, directory):
        """For tests/replay/every_alert_test.py --add. The daemon writes its last rounds when it stops."""
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGTERM)
        until(lambda: not os.path.exists(f"/proc/{pid}/exe"), PATIENCE, "the daemon to stop")
        packed = subprocess.check_output([self.daemon, "record", "--storage.path=" + self.path(name + "-state")])
        Path(directory, f"{self._testMethodName}-{name}.rec.gz").write_bytes(packed)

    def assert_metrics_are_sound(self, daemon):
        """No clock is held to more than a Date can prove, promtool takes the metrics, and each panel that is about them, and shows not only faults, has data."""
        daemon.expect_values(
            'q_clock_state{state="cannot_prove"} == 1 and ignoring (state, source) q_clock_bound_seconds{source="http_date"}'
        )
        names = set(re.findall(r"(?m)^quorumwatch_\w+", daemon.get("/metrics")))
        boards = dashboards.load()
        for board in ("queues", "databases", "infrastructure"):
            for query in dashboards.queries(board, boards[board]):
                text = query.filled({"__rate_interval": "1m", "__interval": "1s"})
                if set() < set(re.findall(r"quorumwatch_\w+", text)) <= names and not re.search("[<>]|==", text):
                    # A graph ends at its last whole step, so a new series appears with the next one.
                    until(lambda text=text: daemon.values(text), PATIENCE, f"{query} to show data: {text}")
        done = subprocess.run(
            ["promtool", "check", "metrics"], input=daemon.get("/metrics"), capture_output=True, text=True, check=False
        )
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


def main():
    if os.geteuid() != 0:
        print("NOT TESTED: needs root, to start servers in network namespaces")
        sys.exit(1 if os.environ.get("CI") else 77)
    unittest.main(verbosity=2)
