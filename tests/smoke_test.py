#!/usr/bin/env tests/python
"""Breaks and repairs real etcd, Redis and PostgreSQL clusters. A real Alertmanager must page for each, with the shipped rules and routes.

The servers run on loopback, so the test needs no privileges."""

import json
import subprocess
import unittest

from support.daemon import Daemon
from support.pager import Pager
from support.pasting import Pasting
from support.waiting import PATIENCE, until

PAGES = {"etcd": "QuorumwatchQuorumLost", "redis": "QuorumwatchSplitBrain", "postgres": "QuorumwatchNoLeader"}


class Smoke(Pasting):
    def setUp(self):
        super().setUp()
        monitor = self.lab("--loopback", "host", "monitor")["address"]
        self.addCleanup(self.lab, "down")
        ports = self.lab("show")["ports"]
        alertmanager = f"{monitor}:{ports['9093']}"
        # A long election timeout keeps a busy machine from causing elections.
        self.members = {
            "etcd": self.servers("etcd", "--pre-vote", "--election-timeout", "3000"),
            "redis": self.servers("redis", "--replicas", "1", "--sentinels", "0"),
            "postgres": self.servers("postgres", "--standbys", "1"),
        }
        self.pager = self.enterContext(Pager())
        self.write("alertmanager.yml", self.pager.routes())
        self.lab(
            "run",
            "--at",
            "monitor",
            "alertmanager",
            "--",
            "prometheus-alertmanager",
            "--config.file=" + self.path("alertmanager.yml"),
            "--web.listen-address=" + alertmanager,
            "--cluster.listen-address=",
            "--storage.path=" + self.path("alertmanager"),
        )
        targets = [
            {"system": system, "name": system, "members": members}
            | ({"username": "monitor"} if system == "postgres" else {})
            for system, members in self.members.items()
        ]
        self.write(
            "quorumwatch.yml",
            json.dumps(
                {
                    "defaults": {"interval": "2s"},
                    "targets": targets,
                    "alertmanagers": [{"url": f"http://{alertmanager}"}],
                }
            ),
        )
        self.lab(
            "run",
            "--at",
            "monitor",
            "daemon",
            "--",
            self.daemon,
            "run",
            "--config.file=" + self.path("quorumwatch.yml"),
            f"--web.listen-address={monitor}:{ports['10979']}",
            "--storage.path=" + self.path("state"),
        )
        self.watcher = Daemon(monitor, ports["10979"])

    def servers(self, system, *options):
        """Starts a cluster and returns HOST:PORT of each member."""
        names = self.lab("up", system, *options)["started"]
        nodes = self.lab("show")["nodes"]
        return ["{address}:{port}".format(**nodes[name]) for name in names]

    def redis(self, index, *command):
        subprocess.run(
            ["redis-cli", "-e", "-u", "redis://" + self.members["redis"][index], *command],
            check=True,
            stdout=subprocess.DEVNULL,
        )

    def test_each_outage_pages_and_resolves(self):
        self.watcher.expect_values("q_leaders", 1, 1, 1)
        self.pager.notified("dead-mans-switch", alertname="QuorumwatchWatchdog")
        self.assertEqual(self.pager.alerts("pager"), [])

        self.lab("kill", "etcd-1", "etcd-2", "postgres-1")
        self.redis(1, "replicaof", "no", "one")

        def split_brain_pages():
            for index in (0, 1):
                self.redis(index, "incr", "counter")
            return self.pager.alerts("pager", alertname=PAGES["redis"])

        until(split_brain_pages, PATIENCE, lambda: f"no page for the split brain: {self.pager.received}", pause=0.5)
        for system, alert in PAGES.items():
            self.pager.notified("pager", alertname=alert, system=system)

        self.lab("start", "etcd-1", "etcd-2", "postgres-1")
        self.redis(1, "replicaof", *self.members["redis"][0].split(":"))
        for system in ("etcd", "postgres"):
            self.pager.notified("pager", "resolved", alertname=PAGES[system], system=system)
        # The drills wait for the two minutes after which this page resolves.
        until(lambda: not self.watcher.current("SplitBrain"), PATIENCE, "the split brain to be over")
        self.watcher.expect_values("q_leaders", 1, 1, 1)


if __name__ == "__main__":
    unittest.main(verbosity=2)
