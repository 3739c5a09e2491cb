#!/usr/bin/env -S PYTHONPATH=tests /usr/bin/python3 -B
"""A person silences a page with its link, and the harm then grows: real Redis, the daemon, and Alertmanager with the shipped files."""

import json
import subprocess
import tempfile
import unittest
import urllib.request
from pathlib import Path

import yaml

from support.daemon import LocalDaemon
from support.measured import Program
from support.paths import ROOT
from support.ports import free_port
from support.receivers import Receivers
from support.silences import create_silence
from support.waiting import PATIENCE, until


class WorseHarm(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-worse-harm-")))
        self.receivers = self.enterContext(Receivers())
        config = yaml.safe_load(Path(ROOT, "deploy/alertmanager.yml").read_text(encoding="utf-8"))
        config["templates"] = [f"{ROOT}/deploy/quorumwatch.tmpl"]
        slack = {"api_url": f"http://{self.receivers.http}/pager", "text": '{{ template "quorumwatch.text" . }}'}
        config["receivers"] = [
            {"name": receiver["name"], "slack_configs": [slack] if receiver["name"] == "pager" else []}
            for receiver in config["receivers"]
        ]
        (self.folder / "alertmanager.yml").write_text(json.dumps(config))
        address = f"127.0.0.1:{free_port()}"
        self.alertmanager = f"http://{address}"
        flags = [f"--config.file={self.folder}/alertmanager.yml", f"--storage.path={self.folder}/alertmanager"]
        self.start("prometheus-alertmanager", *flags, "--cluster.listen-address=", f"--web.listen-address={address}")
        until(lambda: self.get("/-/ready"), PATIENCE, "Alertmanager", ignoring=OSError)

    def start(self, *command):
        program = Program(command, self.folder / "servers.log")
        self.addCleanup(program.stop)
        return program

    def get(self, path):
        with urllib.request.urlopen(self.alertmanager + path, timeout=PATIENCE) as reply:
            return reply.read()

    def pages(self):
        return [message["attachments"][0]["text"] for message in self.receivers.messages("pager")]

    def test_a_dead_server_pages_with_its_own_text_after_the_page_for_the_login_was_silenced(self):
        port = str(free_port())
        server = self.start("redis-server", "--port", port, "--bind", "127.0.0.1", "--save", "", "--requirepass", "new")
        ping = ["redis-cli", "-p", port, "ping"]
        until(lambda: b"NOAUTH" in subprocess.run(ping, capture_output=True, check=False).stdout, PATIENCE, "Redis")
        (self.folder / "password").write_text("old")
        target = {"system": "redis", "name": "sessions", "members": [f"127.0.0.1:{port}"], "password_file": "password"}
        config = {
            "targets": [target | {"interval": "1s"}],
            "alertmanagers": [self.alertmanager],
            # Problems that begin within 15 s are one fault.
            "rules": {"overrides": {"QuorumwatchTargetDown": {"for": "20s"}}},
        }
        (self.folder / "quorumwatch.yml").write_text(json.dumps(config))
        self.addCleanup(LocalDaemon(self.folder, self.folder / "quorumwatch.yml").stop)

        first, *_ = until(self.pages, PATIENCE, "the page for the login")
        self.assertIn("WRONGPASS", first)
        create_silence(self.alertmanager, first)
        server.stop()
        second, *_ = until(lambda: self.pages()[1:], PATIENCE, "the page for the dead server")

        self.assertNotIn("WRONGPASS", second)
        self.assertIn("connection refused", second)
        self.assertNotEqual(first.splitlines()[1], second.splitlines()[1], "the first step")
        states = {
            alert["labels"].get("worsened"): alert["status"]["state"]
            for alert in json.loads(self.get("/api/v2/alerts?filter=alertname=QuorumwatchTargetDown"))
        }
        self.assertEqual(states, {None: "suppressed", "outage": "active"})


if __name__ == "__main__":
    unittest.main()
