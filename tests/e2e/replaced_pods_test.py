#!/usr/bin/env tests/python
"""Daemons that live like the Pods of a DaemonSet: each start has a new address and empty storage, and only DNS lists the others."""

import collections
import http.server
import json
import os
import shutil
import signal
import subprocess
import threading
import urllib.error
import urllib.request
from pathlib import Path

from support.daemon import Daemon, LocalDaemon
from support.waiting import PATIENCE, until
from support.watching import Watching, main

# An alert that fires in the new Pod keeps its new start, so `for` must outlast the 5 s between attempts to fetch the state.
RULES = """\
groups:
  - name: test
    rules:
      - {alert: QuorumwatchOfNode, expr: 'quorumwatch_probe_success{system="host"}', for: 20s, labels: {severity: warning}}
      - {alert: QuorumwatchOfDaemon, expr: quorumwatch_config_last_reload_successful, for: 1h, labels: {severity: warning}}
      - {alert: QuorumwatchLinked, expr: quorumwatch_config_last_reload_successful, labels: {severity: warning}}
"""
CONFIG = """\
defaults: {interval: 1s, timeout: 900ms}
reflector: {listen: ["0.0.0.0"]}
placement: {peers: [pods.example]}
rules: {files: [test.rules.yml], builtin: true, interval: 1s, external_url: "http://service.example"}
targets:
  - {system: host, name: host}
  - {system: nodes, name: mesh, members: [pods.example], packets: 20}
"""


class ReplacedPods(Watching):
    def setUp(self):
        super().setUp()
        self.write("test.rules.yml", RULES)
        self.write("quorumwatch.yml", CONFIG)
        self.write("hosts", "")
        self.dns = self.lab(
            "run",
            "dns",
            "--",
            "dnsmasq",
            "--no-daemon",
            "--conf-file=/dev/null",
            "--no-resolv",
            "--no-hosts",
            "--local=/#/",
            "--local-ttl=1",
            "--addn-hosts=" + self.path("hosts"),
        )
        until(
            lambda: "dnsmasq: read" in Path(self.lab("show")["nodes"]["dns"]["log"]).read_text(encoding="utf-8"),
            PATIENCE,
            "dnsmasq",
        )
        self.write("resolv.conf", f"nameserver {self.dns['address']}\n")
        self.pods, self.started = {}, 0

    def start(self, *nodes, state=None, has_bridge=False):
        """A new Pod on each of these nodes."""
        for node in nodes:
            self.started += 1
            name = f"pod-{self.started}"
            os.mkdir(self.path(name))
            if state:
                shutil.copy(state, self.path(name))
            self.pods[node] = self.lab(
                "run",
                name,
                "--",
                "env",
                f"QUORUMWATCH_NODE={node}",
                "unshare",
                "--mount",
                "sh",
                "-c",
                'mount --bind "$0" /etc/resolv.conf && exec "$@"',
                self.path("resolv.conf"),
                self.daemon,
                "run",
                "--config.file=" + self.path("quorumwatch.yml"),
                "--web.listen-address=0.0.0.0:10979",
                "--storage.path=" + self.path(name),
            ) | {"name": name}
            if has_bridge:
                # As with hostNetwork: an unlisted address that sorts before all listed addresses.
                ip = ["ip", "-n", self.lab("show")["hosts"][name]["namespace"]]
                subprocess.run([*ip, "link", "add", "cni0", "type", "bridge"], check=True)
                subprocess.run([*ip, "address", "add", f"10.0.0.{self.started}/32", "dev", "cni0"], check=True)
        self.write("hosts", "".join(f"{pod['address']} pods.example\n" for pod in self.pods.values()))
        os.kill(self.dns["pid"], signal.SIGHUP)

    def on(self, node):
        return Daemon(self.pods[node]["address"])

    def stop(self, node):
        self.lab("kill", self.pods[node]["name"], "--in-order")

    def since(self, node, name):
        """The seconds since the epoch at which the node's alert became active."""
        return self.on(node).values(f'ALERTS_FOR_STATE{{alertname="Quorumwatch{name}",host="{node}"}}')

    def inherited_start(self, node, name):
        """Waits until the alert is older than the Pod. The series shows that only in the evaluation after the state has arrived."""
        # The series is rounded down, so an alert of this Pod can appear to be up to a second older than the Pod.
        return until(
            lambda: [since for since in self.since(node, name) if since < self.began(node) - 1],
            PATIENCE,
            lambda: f"{name} on {node}: {self.since(node, name)}\n{self.log(node)}",
        )[0]

    def test_names_alerts_and_links_outlive_the_pods(self):
        nodes = ("node1", "node2", "node3")
        self.start(*nodes)
        for node in nodes:
            self.on(node).expect_values('count by (host) (q_member_up{system="nodes",host=~"node[123]"} == 1)', 1, 1, 1)
            self.on(node).expect_values(
                f'ALERTS{{alertname="QuorumwatchOfNode",alertstate="firing",host="{node}",member=""}}', 1
            )
        before = {node: self.since(node, "OfNode")[0] for node in nodes}

        (incident,) = (
            incident
            for incident in json.loads(self.on("node1").get("/api/v1/incidents"))["data"]["incidents"]
            if "Linked" in incident["subject"]
        )
        self.assertIn("QuorumwatchLinked host=node1", self.on("node2").get("/incident/" + incident["id"]))
        with self.assertRaisesRegex(urllib.error.HTTPError, "404"):
            self.on("node2").get("/incident/1-0")

        for node in nodes:
            keeper = next(other for other in nodes if other != node)
            until(
                lambda keeper=keeper, node=node: b"OfDaemon" in self.copy(keeper, node),
                PATIENCE,
                f"a copy of {node}'s state",
            )
            self.stop(node)
            self.start(node)
            self.assertAlmostEqual(self.inherited_start(node, "OfNode"), before[node], delta=2)
            # The time without a daemon does not count towards `for`, so the start of a pending alert moves by that much.
            self.inherited_start(node, "OfDaemon")
            until(lambda node=node: "took over" in self.log(node), PATIENCE, lambda node=node: self.log(node))
        for node in nodes:
            self.on(node).expect_values('count by (host) (q_member_up{system="nodes",host=~"node[123]"} == 1)', 1, 1, 1)

    def test_a_pod_on_a_new_node_joins_an_alert_that_it_raises_too(self):
        self.write("quorumwatch.yml", CONFIG + '  - {system: redis, name: dead, members: ["127.0.0.1:1"]}\n')
        self.write(
            "test.rules.yml",
            RULES
            + """      - {alert: QuorumwatchShared, expr: 'quorumwatch_probe_success{target="dead"} == 0', for: 1h}\n""",
        )
        since = 'ALERTS_FOR_STATE{alertname="QuorumwatchShared"}'
        self.start("node1")
        first = until(lambda: self.on("node1").values(since), PATIENCE, "a pending alert")[0]
        until(
            lambda: self.on("node1").values(f"time() - {since} > 10"),
            PATIENCE,
            "the alert to be older than the next Pod",
        )
        self.start("node2")
        until(
            lambda: [value for value in self.on("node2").values(since) if value < first + 5],
            60 + PATIENCE,
            lambda: self.log("node2"),
        )
        self.assertEqual(self.on("node1").values(since), [first])

    def test_the_other_node_of_two_fails(self):
        self.start("node1", "node2")
        daemon = self.on("node1")
        daemon.expect_values('q_mesh_reflector_up{member="node2"}', 1)
        self.stop("node2")
        daemon.expect_alert("PeersSilent", "node2")
        self.lab("cut", self.pods["node2"]["name"], "--from", self.pods["node1"]["name"])
        daemon.expect_values('q_member_up{member="node2",host="node2"}', 0)
        daemon.expect_alert("MemberUnanswered", "node2")
        self.assertEqual(daemon.values('min_over_time(q_probe_success{system="nodes"}[10s])'), [1])

    def test_hosts_with_a_second_interface_have_three_copies_each(self):
        self.write("quorumwatch.yml", CONFIG.replace("builtin: true", "builtin: false").split("  - {system: nodes")[0])
        # A daemon without a stored state serves none for a minute.
        self.start("first")
        state = Path(self.path(self.pods["first"]["name"]), "alerts.state")
        until(state.exists, PATIENCE, "a stored state")
        self.stop("first")
        self.pods.clear()

        nodes = [f"node{number}" for number in range(6)]
        self.start(*nodes, state=state, has_bridge=True)
        for node in nodes:
            self.on(node).expect_values("q_config_last_reload_successful", 1)

        def copies():
            return [sum(bool(self.copy(keeper, node)) for keeper in nodes) for node in nodes]

        until(lambda: copies() == [3] * len(nodes), PATIENCE, lambda: f"three copies each, not {copies()}")

    def test_a_daemon_without_state_repeats_its_query_only_to_its_neighbours(self):
        queried = []

        class PeerWithoutCopy(http.server.BaseHTTPRequestHandler):
            """A daemon does not count its requests."""

            def do_GET(self):
                self.send_response(200)
                self.end_headers()

            def log_message(self, *_):
                if "?node=" in self.path:
                    queried.append(self.server.server_port)

        servers = [http.server.HTTPServer(("127.0.0.1", 0), PeerWithoutCopy) for _ in range(8)]
        for server in servers:
            threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
            self.addCleanup(server.server_close)
            self.addCleanup(server.shutdown)
        ports = sorted(server.server_port for server in servers)
        peers = [f"127.0.0.1:{port}" for port in ports]
        config = {"placement": {"peers": peers, "self": peers[3]}, "targets": [{"system": "host", "name": "host"}]}
        self.write("quorumwatch.yml", json.dumps(config))
        daemon = LocalDaemon(
            self.path(""), self.path("quorumwatch.yml"), env=os.environ | {"QUORUMWATCH_NODE": "node1"}
        )
        self.addCleanup(daemon.stop)

        until(lambda: queried.count(ports[0]) >= 3, PATIENCE, "three attempts")
        self.assertCountEqual(queried[:3], ports[:3])
        counts = collections.Counter(queried)
        self.assertEqual([counts[port] for port in ports[3:]], [0, 1, 1, 1, 1])

    def copy(self, keeper, node):
        with urllib.request.urlopen(f"{self.on(keeper).url}/api/v1/state?node={node}", timeout=30) as reply:
            return reply.read()

    def began(self, node):
        return self.on(node).metric("process_start_time_seconds")

    def log(self, node):
        return Path(self.lab("show")["nodes"][self.pods[node]["name"]]["log"]).read_text(encoding="utf-8")


if __name__ == "__main__":
    main()
