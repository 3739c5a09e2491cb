#!/usr/bin/env -S PYTHONPATH=tests /usr/bin/python3 -B
"""The repair drill for a full etcd. It runs only with QW_DEEP=1."""

import os
import subprocess
import unittest

from support import drills, watching


def etcdctl(server, *words):
    command = ["etcdctl", f"--endpoints={server}:2379", "--command-timeout=60s", *words]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout


@unittest.skipUnless(os.environ.get("QW_DEEP"), "set QW_DEEP=1")
class Etcd(drills.Drill):
    system, title, port, has_links = "etcd", "etcd", 2379, False

    def insert(self, server, number):
        etcdctl(server, "put", f"orders/{number}", str(number))

    def rows(self, server):
        return set(map(int, etcdctl(server, "get", "--prefix", "--print-value-only", "orders/").split()))

    def fill(self, server):
        for _ in range(100):
            self.write(server)
            etcdctl(server, "put", "filler", "x" * 100_000)

    def test_history_fills_the_quota(self):
        first, *others = servers = self.up("etcd", "--flag=--quota-backend-bytes=1500000")
        self.watch(servers)
        etcdctl(first, "put", "filler", "only in the history")
        self.open_runbook("AlarmActive")
        self.expect_refusal("AlarmActive", "discard", "no NOSPACE alarm")
        self.assertRaisesRegex(AssertionError, "space exceeded", self.fill, first)
        self.daemon.expect_alert("AlarmActive")

        self.expect_refusal("AlarmActive", "discard", "no intact snapshot")
        self.take("AlarmActive", "copy")
        copy = self.work / "etcd-history.db"
        complete = copy.read_bytes()
        self.assertIn(b"only in the history", complete)
        copy.write_bytes(complete[:-100])
        self.expect_refusal("AlarmActive", "discard", "no intact snapshot")
        copy.write_bytes(complete)
        self.take("AlarmActive", "discard")
        self.assert_repaired(first, others)


if __name__ == "__main__":
    watching.main()
