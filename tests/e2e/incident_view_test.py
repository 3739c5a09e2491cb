#!/usr/bin/env tests/python
"""A Redis primary freezes twice, and the daemon restarts in between. Both episodes are one incident, which stays readable.

QW_BUILD_DIR=build/release tests/e2e/incident_view_test.py
"""

import json
import pathlib
import re
import signal
import subprocess
import tempfile
import time
import unittest
import urllib.request
from typing import Any

from support.paths import DAEMON
from support.ports import free_port
from support.waiting import eventually, until

# A shorter gap continues the episode.
SHORTEST_GAP = 10


class IncidentView(unittest.TestCase):
    def spawn(self, *command: str) -> subprocess.Popen[bytes]:
        process = subprocess.Popen(command, cwd=self.directory, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def get(self, path: str) -> str:
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{self.port}{path}", timeout=20) as response:
                return str(response.read().decode())
        except OSError:
            return ""

    def start_daemon(self) -> subprocess.Popen[bytes]:
        daemon = self.spawn(
            str(DAEMON),
            "run",
            "--config.file=q.yml",
            "--storage.path=state",
            f"--web.listen-address=127.0.0.1:{self.port}",
        )
        until(lambda: self.get("/-/ready"), 60, "the daemon to be ready")
        return daemon

    def incidents(self) -> Any:
        return [
            incident for incident in json.loads(self.get("/api/v1/incidents"))["data"]["incidents"] if incident["cause"]
        ]

    def causes(self) -> Any:
        return json.loads(self.get("/api/v1/causes"))["data"]["causes"]

    def test_an_incident_outlasts_its_fault_and_the_daemon(self) -> None:
        self.directory = self.enterContext(tempfile.TemporaryDirectory(prefix="qw-incident-view-"))
        self.port, first, second = free_port(), free_port(), free_port()
        server = ("redis-server", "--save", "", "--repl-diskless-sync-delay", "0", "--protected-mode", "no")
        primary = self.spawn(*server, "--bind", "127.0.0.2", "--port", str(first))
        self.spawn(
            *server,
            "--bind",
            "127.0.0.3",
            "--port",
            str(first),
            "--replica-announce-ip",
            "127.0.0.3",
            "--replicaof",
            "127.0.0.2",
            str(first),
        )
        # This server shows that the primary's host is up.
        self.spawn(*server, "--bind", "127.0.0.2", "--port", str(second))
        members = [f"127.0.0.2:{first}", f"127.0.0.3:{first}"]
        configuration = {
            # A loopback address is no host unless it is given a name.
            "hosts": {"db-1": ["127.0.0.2"], "db-2": ["127.0.0.3"]},
            "defaults": {"interval": "1s", "timeout": "800ms"},
            "targets": [
                {"system": "redis", "name": "cache", "members": members},
                {"system": "redis", "name": "other", "members": [f"127.0.0.2:{second}"]},
            ],
        }
        pathlib.Path(self.directory, "q.yml").write_text(json.dumps(configuration))
        daemon = self.start_daemon()
        until(lambda: re.search(r'data-n="replication lag"><b>', self.get("/")), 60, "the replica to connect")

        primary.send_signal(signal.SIGSTOP)
        until(self.incidents, 60, "an incident")
        incident = until(lambda: self.causes()[0]["incident"], 60, "the cause's incident", ignoring=LookupError)
        eventually(lambda: self.assertIn(f'href="incident/{incident}"', self.get("/")))
        until(
            lambda: "Follow the runbook for QuorumwatchNoLeader" in self.get(f"/incident/{incident}"), 120, "an alert"
        )

        daemon.terminate()
        daemon.wait()
        daemon = self.start_daemon()
        until(self.causes, 60, "the cause to be found again")
        self.assertEqual([(cause["incident"], cause["episodes"]) for cause in self.causes()], [(incident, 1)])

        primary.send_signal(signal.SIGCONT)
        until(lambda: self.incidents()[0]["ended"], 60, "the end of the episode")
        ended = time.monotonic()
        until(lambda: time.monotonic() - ended > SHORTEST_GAP, 60, "the gap between the episodes")
        primary.send_signal(signal.SIGSTOP)
        until(lambda: self.incidents()[0]["episodes"] == 2, 60, lambda: f"the second episode: {self.incidents()}")
        primary.send_signal(signal.SIGCONT)
        until(lambda: self.incidents()[0]["ended"], 60, "the end of the incident")

        daemon.terminate()
        daemon.wait()
        self.start_daemon()
        self.assertEqual(
            [(candidate["id"], candidate["cause"], candidate["episodes"]) for candidate in self.incidents()],
            [(incident, "process_unresponsive", 2)],
        )
        page = self.get(f"/incident/{incident}")
        for text in (members[0], "2 episodes", "Evidence", "QuorumwatchNoLeader"):
            self.assertIn(text, page)


if __name__ == "__main__":
    unittest.main()
