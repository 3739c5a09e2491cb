#!/usr/bin/env tests/python
"""Tests the example of probes/README.md, built as printed: toy_system.py PROGRAM UNIT_TEST"""
import http.server
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import unittest

from support import blocks
from support.daemon import LocalDaemon
from support.paths import ROOT
from support.waiting import PATIENCE, until

UNIT_TEST = sys.argv.pop()
PROGRAM = sys.argv.pop()


class Member(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = json.dumps(self.server.status).encode()
        self.send_response(200 if self.path == "/status" else 404)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


def run(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


class ToySystem(unittest.TestCase):
    def test_its_unit_test_passes(self):
        self.assertIn("PASSED", run(UNIT_TEST))

    def test_it_is_documented_by_the_binary(self):
        self.assertIn("toy", run(PROGRAM, "probes"))
        self.assertIn("system: toy", run(PROGRAM, "reference"))


class ThreeMembers(unittest.TestCase):
    def setUp(self):
        self.members = [self.start_member(role) for role in ("leader", "follower", "follower")]
        self.addresses = [f"127.0.0.1:{member.server_address[1]}" for member in self.members]
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        self.config = pathlib.Path(self.folder, "toy.yml")
        self.config.write_text(f"rules: {{interval: 1s}}\ntargets: [{{system: toy, name: first, interval: 1s, thresholds: {{replication_lag: 2s}}, members: {self.addresses}}}]\n")

    def start_member(self, role):
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Member))
        server.status = {"role": role, "term": 7, "applied": 1200}
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(server.shutdown)
        return server

    def test_once_shows_the_leader(self):
        shown = run(PROGRAM, "once", f"--config.file={self.config}", "--fail-on=warning")
        self.assertIn(f"leader: {self.addresses[0]}, epoch 7", shown)

    def test_a_healthy_cluster_raises_nothing_and_faults_raise_their_alerts(self):
        daemon = LocalDaemon(self.folder, self.config, program=[PROGRAM])
        self.addCleanup(daemon.stop)
        daemon.expect_values("q_leader_claim", 1, 0, 0)
        daemon.expect_quiet()
        daemon.expect_values("q_problem_info")

        self.members[0].status["applied"] = self.members[1].status["applied"] = 1300
        daemon.expect_alert("ReplicationLag", self.addresses[2])

        self.members[1].status["role"] = "leader"
        until(lambda: "SplitBrain" in daemon.fired(), PATIENCE, lambda: f"a page for the split brain: {daemon.alerts()}")
        self.assertEqual([alert["labels"]["severity"] for alert in daemon.alerts("SplitBrain")], ["critical"])


class RemainingSteps(unittest.TestCase):
    def setUp(self):
        """Copies what the steps change, and the scripts, which find the checkout by their own path."""
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in ("docs", "probes", "dashboards/runbooks", "tests/e2e/docs", "tests/integration/conformance", "tests/lint", "tests/support"):
            shutil.copytree(pathlib.Path(ROOT, name), self.root / name)
        shutil.copy(pathlib.Path(ROOT, "README.md"), self.root)
        for parent in ("", "dashboards", "tests"):
            for entry in pathlib.Path(ROOT, parent).iterdir():
                if not (self.root / parent / entry.name).exists():
                    (self.root / parent / entry.name).symlink_to(entry)

    def script(self, path, *arguments):
        return subprocess.run([self.root / path, *arguments], cwd=self.root, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)

    def replace(self, path, old, new):
        (self.root / path).write_text((self.root / path).read_text().replace(old, new, 1))

    def test_the_manual_is_generated_and_the_lints_pass(self):
        printed = {block.info.split()[-1]: block.text for block in blocks.of(self.root / "probes/README.md")}
        (self.root / "probes/systems/toy").mkdir()
        for path in (path for path in printed if path.startswith("probes/systems/toy/")):
            (self.root / path).write_text(printed[path])
        columns = "tests/support/conformance/columns/__init__.py"
        self.replace(columns, "ABSENT = {\n", "ABSENT = {\n" + printed[columns])
        for alert in re.findall(r"(?m)^(\w+): .* no section '### Toy'", self.script("tests/lint/runbooks").stdout):
            self.replace(f"dashboards/runbooks/{alert}.md", "## Likely causes", printed["dashboards/runbooks"] + "\n## Likely causes")
        (self.root / "toy-build").mkdir()
        (self.root / "toy-build/quorumwatch").symlink_to(pathlib.Path(PROGRAM).resolve())

        for command in (["tests/e2e/docs/generate", "toy-build"], ["tests/lint/runbooks"], ["tests/lint/conformance"]):
            done = self.script(*command)
            self.assertEqual(done.returncode, 0, done.stdout)
        self.assertIn("[QuorumwatchReplicationLag]", (self.root / "docs/systems/toy.md").read_text())


if __name__ == "__main__":
    unittest.main(verbosity=2)
