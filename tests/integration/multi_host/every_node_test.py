#!/usr/bin/env tests/python
"""A daemon runs on every node, and the primary's node is cut off. No daemon reaches both sides, but Prometheus does."""

import json
import subprocess
import urllib.request

from support import dashboards
from support.lab.qwlab import ask
from support.paths import ROOT
from support.waiting import PATIENCE, until
from support.watching import Watching, main

PROMETHEUS = """
global: {{scrape_interval: 1s, evaluation_interval: 1s}}
rule_files: ["{root}/dashboards/alerts/leadership.rules.yml"]
scrape_configs: [{{job_name: quorumwatch, static_configs: [{{targets: {daemons}}}]}}]
"""


class EveryNode(Watching):
    def start_prometheus(self, daemons):
        """Returns a function that gives the descriptions of an alert, pending or firing."""
        self.write(
            "prometheus.yml",
            PROMETHEUS.format(
                root=ROOT, daemons=json.dumps([daemon.url.removeprefix("http://") for daemon in daemons])
            ),
        )
        started = self.lab(
            "run",
            "prometheus",
            "--",
            "prometheus",
            "--config.file=" + self.path("prometheus.yml"),
            "--storage.tsdb.path=" + self.path("prometheus"),
            "--web.listen-address=0.0.0.0:9090",
        )

        def descriptions(name):
            try:
                with urllib.request.urlopen(f"http://{started['address']}:9090/api/v1/alerts", timeout=30) as reply:
                    alerts = json.load(reply)["data"]["alerts"]
            except OSError:
                return []
            return [
                alert["annotations"]["description"]
                for alert in alerts
                if alert["labels"]["alertname"] == "Quorumwatch" + name
            ]

        return descriptions

    def test_redis(self):
        hosts = self.servers("redis", "--replicas", "2", "--sentinels", "3", "--fast")[:3]
        members, sentinels = ([f"{host}:{port}" for host in hosts] for port in (6379, 26379))
        target = f"  - {{system: redis, name: sessions, members: {json.dumps(members)}, sentinels: {json.dumps(sentinels)}}}\n"
        daemons = [self.watch(target, name=f"daemon-{i}", at=f"redis-{i}") for i in (1, 2, 3)]
        isolated, *others = daemons
        in_prometheus = self.start_prometheus(daemons)
        for daemon in daemons:
            daemon.expect_values('q_split_brain{kind="unfenced"}', 0)

        self.lab("cut", "redis-1")
        with ask.Redis(hosts[0], 6379, timeout=30) as redis:
            redis.ask("SET", "doomed", "write")
        isolated.expect_alert("IsolatedLeader", members[0])
        isolated.expect_alert("QuorumLost", "observed from ")
        isolated.expect_text("accepts writes while cut off from the majority")
        panels = [
            query.filled({"__range": "1m", "__interval": "1s"})
            for query in dashboards.queries("split-brain", dashboards.load()["split-brain"])
            if "_leader_isolated{" in query.expression or "_leader_unfenced{" in query.expression
        ]
        self.assertEqual(len(panels), 2)
        for query in panels:
            isolated.expect_values(query, 1)
        (joined,) = until(lambda: in_prometheus("SplitBrainAcrossDaemons"), PATIENCE, "Prometheus to find two leaders")
        self.assertIn(f"{members[0]} is the leader as seen from {hosts[0]}.", joined)
        for daemon in daemons:
            self.assertEqual(daemon.values("q_split_brain"), [], "no daemon can rule a split brain out")
            self.assertEqual(daemon.alerts("SplitBrainAcrossDaemons"), [])
        self.assertEqual([daemon.alerts("IsolatedLeader") for daemon in others], [[], []])
        once = subprocess.run(
            [
                "nsenter",
                "--net=/proc/%d/ns/net" % self.lab("show")["nodes"]["redis-1"]["pid"],
                self.daemon,
                "once",
                "--config.file=" + self.path("quorumwatch.yml"),
            ],
            capture_output=True,
            text=True,
            check=False,
        )
        self.assertIn("split brain cannot be ruled out", once.stdout, once.stderr)

        self.lab("heal")
        until(
            lambda: not isolated.alerts("IsolatedLeader") and not in_prometheus("SplitBrainAcrossDaemons"),
            PATIENCE,
            "both alerts to resolve",
        )
        isolated.expect_values('q_split_brain{kind="unfenced"}', 0)

    def test_postgres_has_no_voters(self):
        hosts = self.servers("postgres", "--standbys", "2")
        target = f"  - {{system: postgres, name: orders, members: {json.dumps([f'{host}:5432' for host in hosts])}, username: monitor}}\n"
        outside = self.watch(target)
        isolated = self.watch(target, name="daemon-1", at="postgres-1")
        for daemon in (outside, isolated):
            daemon.expect_values("q_replication_link_up", 1, 1)

        # Only the monitor loses the standbys, and the primary still hears from them.
        for standby in ("postgres-2", "postgres-3"):
            self.lab("cut", standby, "--from", "daemon")
        outside.expect_values("q_split_brain_unchecked", 1, 1)
        outside.rounds(3)
        self.assertNotIn("IsolatedLeader", outside.fired())
        self.lab("heal")
        outside.expect_values("q_split_brain_unchecked")

        self.lab("cut", "postgres-1")
        isolated.expect_alert("IsolatedLeader", f"{hosts[0]}:5432")
        self.assertEqual(outside.alerts("IsolatedLeader"), [], "this daemon sees that no standby was promoted")
        self.lab("heal")
        until(lambda: not isolated.alerts("IsolatedLeader"), PATIENCE, "the alert to resolve")


if __name__ == "__main__":
    main()
