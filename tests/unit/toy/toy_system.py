#!/usr/bin/env -S PYTHONPATH=tests /usr/bin/python3 -B
"""Tests the example of probes/README.md, built as printed: toy_system.py PROGRAM UNIT_TEST"""
import pathlib
import socketserver
import subprocess
import sys
import tempfile
import threading
import unittest

from support.daemon import LocalDaemon
from support.waiting import PATIENCE, until

UNIT_TEST = sys.argv.pop()
PROGRAM = sys.argv.pop()


class Member(socketserver.StreamRequestHandler):
    def handle(self):
        self.rfile.readline()
        self.wfile.write(f"{self.server.role} 7\n".encode())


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
        self.config.write_text(f"rules: {{interval: 1s}}\ntargets: [{{system: toy, name: first, interval: 1s, members: {self.addresses}}}]\n")

    def start_member(self, role):
        server = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), Member))
        server.role = role
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(server.shutdown)
        return server

    def test_once_shows_the_leader(self):
        shown = run(PROGRAM, "once", f"--config.file={self.config}", "--fail-on=warning")
        self.assertIn(f"leader: {self.addresses[0]}, epoch 7", shown)

    def test_a_healthy_cluster_raises_nothing_and_a_split_brain_pages(self):
        daemon = LocalDaemon(self.folder, self.config, program=[PROGRAM])
        self.addCleanup(daemon.stop)
        daemon.expect_values("q_leader_claim", 1, 0, 0)
        daemon.expect_quiet()
        daemon.expect_values("q_problem_info")

        self.members[1].role = "leader"
        until(lambda: "SplitBrain" in daemon.fired(), PATIENCE, lambda: f"a page for the split brain: {daemon.alerts()}")
        self.assertEqual([alert["labels"]["severity"] for alert in daemon.alerts("SplitBrain")], ["critical"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
