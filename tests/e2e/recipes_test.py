#!/usr/bin/env tests/python
"""The examples in the README.md of probes/systems/kubernetes and probes/systems/application.

Kubernetes and client-go are the real ones. answers/ was recorded from Patroni 4.1.5, Vault 2.0.1 and MirrorMaker 3.9.2 (tests/deep/recipes). The answers of Spring Cloud Kubernetes
and Camunda 8 are written here, with the fields of Spring's LeaderInfoContributor and of published answers of /actuator/partitions.
"""

import http.server
import json
import os
import pathlib
import re
import shutil
import sys
import threading
import unittest

from support.pasting import BLOCKS, Pasting

HERE = pathlib.Path(__file__).resolve().parent


def recorded(name, **changes):
    return json.loads((HERE / "answers" / f"{name}.json").read_text(encoding="utf-8")) | changes


class Instance(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        answer = self.server.answers.get(self.path, {"errors": []})
        self.send_response(503 if isinstance(answer, dict) and "errors" in answer else 200)
        self.end_headers()
        self.wfile.write(answer if isinstance(answer, bytes) else json.dumps(answer).encode())

    def log_message(self, *_):
        pass


class Recipes(Pasting):
    def ask(self, recipe, path, *answers):
        """One round of the recipe, whose members give these answers."""
        addresses = {}
        for printed, answer in zip(re.findall(r"10\.0\.8\.\d:\d+", BLOCKS[f"yaml {recipe}"]), answers, strict=True):
            server = http.server.HTTPServer(("127.0.0.1", 0), Instance)
            server.answers = {path: answer}
            threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
            self.addCleanup(server.server_close)
            self.addCleanup(server.shutdown)
            addresses[printed] = f"127.0.0.1:{server.server_port}"
        self.configure(recipe, addresses)
        result = self.once()
        self.assertEqual(result.clocks(), {}, "a Date would leave each clock unproved for ever")
        return result

    def test_spring(self):
        leader, other = (
            {"leaderElection": {"leaderId": "billing-1", "role": "leader", "isLeader": leads}}
            for leads in (True, False)
        )
        self.assertEqual(sorted(self.ask("spring", "/actuator/info", leader, other).values("leader_claim")), [0, 1])
        self.assertEqual(
            self.ask("spring", "/actuator/info", {"leaderElection": {"leaderId": "Unknown"}}, other).values("leaders"),
            [0],
        )
        leaderless = self.ask("spring", "/actuator/info", *[{"leaderElection": {"leaderId": "Unknown"}}] * 2)
        self.assertEqual((leaderless.values("leaders"), leaderless.warned("")), ([0], set()))

    def test_camunda(self):
        leader, follower = {"role": "LEADER", "exportedPosition": 52}, {"role": "FOLLOWER", "exportedPosition": None}
        result = self.ask(
            "camunda",
            "/actuator/partitions",
            {"1": leader, "2": follower, "3": follower},
            {"1": follower, "2": follower, "3": leader},
        )
        self.assertEqual([result.values("leaders", scope=scope) for scope in "123"], [[1], [0], [1]])

    def test_mirror_maker(self):
        def probe(state):
            page = (HERE / "answers" / f"mirror-maker-{state}.txt").read_bytes()
            for metric in re.findall(r"name: (\w+)", BLOCKS["conf mirror-maker jmx.yml"]):
                self.assertIn(f"\n{metric}{{", page.decode(), "the rules have changed since the page was recorded")
            result = self.ask("mirror-maker", "/metrics", page)
            self.assertEqual(result.warned(""), set())
            return result, page.decode()

        healthy, _ = probe("healthy")
        self.assertEqual(healthy.values("member_serving"), [1])
        self.assertEqual(healthy.values("consumer_lag_messages", topic="MirrorSourceConnector"), [0, 0])
        self.assertEqual(healthy.labels("replication_lag_seconds", "scope"), {"main.orders"})

        stalled, page = probe("stalled")
        held = [float(count) for count in re.findall(r'MirrorSourceConnector",kind="active-count".* (\S+)', page)]
        self.assertEqual(len(held), 2)
        self.assertGreater(sum(held), 0)
        self.assertEqual(sorted(stalled.values("consumer_lag_messages")), sorted(held))

        late, page = probe("late")
        latencies = [float(latency) for latency in re.findall(r'topic="main.orders"} (\d\S+)', page)]
        self.assertGreater(len(set(latencies)), 1)
        self.assertAlmostEqual(*late.values("replication_lag_seconds"), max(latencies) / 1000, places=3)

        failed, _ = probe("failed")
        self.assertEqual((failed.values("member_serving"), failed.values("consumer_lag_messages")), ([0], []))

    def test_patroni(self):
        replica = recorded("patroni-replica")
        for role in ("primary", "master", "standby_leader"):
            self.assertEqual(
                self.ask("patroni", "/patroni", recorded("patroni-primary", role=role), replica).values("leaders"),
                [1],
                role,
            )
        promoted = recorded("patroni-replica", role="primary", timeline=2)
        self.assertEqual(self.ask("patroni", "/patroni", recorded("patroni-primary"), promoted).values("leaders"), [2])
        used_up = self.ask("patroni", "/patroni", recorded("patroni-primary", state="unknown"), replica)
        self.assertEqual((used_up.values("leaders"), used_up.values("leader_absent_seconds")), ([], [0]))
        self.assertEqual(
            self.ask("patroni", "/patroni", recorded("patroni-primary", role="replica"), replica).values("leaders"), [0]
        )
        failed = recorded("patroni-replica", state="start failed", replication_state=None)
        self.assertEqual(
            sorted(self.ask("patroni", "/patroni", recorded("patroni-primary"), failed).values("member_serving")),
            [0, 1],
        )
        self.assertEqual(
            self.ask("patroni", "/patroni", failed | recorded("patroni-primary", state="start failed"), failed).values(
                "leaders"
            ),
            [0],
        )

    def test_vault(self):
        def probe(*states):
            result = self.ask("vault", "/v1/sys/health", *(recorded(f"vault-{state}") for state in states))
            return result.values("leaders"), sorted(result.values("member_serving"))

        self.assertEqual(probe("active", "standby"), ([1], [1, 1]))
        self.assertEqual(probe("standalone", "sealed"), ([1], [0, 1]))
        self.assertEqual(probe("sealed", "sealed"), ([0], [0, 0]))

    def test_kubernetes_and_client_go(self):
        nodes = self.up("kubernetes", "--schedulers", "1", "--kubeadm", skip="Kubernetes cannot be had here")
        api = nodes["apiserver-1"]
        shutil.copy(self.path("lab/certs/ca.crt"), self.folder)
        self.variables = {
            "KUBECONFIG": api["kubeconfig"],
            "HOME": self.folder,
            "PATH": os.path.dirname(api["kubectl"]) + ":" + os.environ["PATH"],
        }
        self.paste("client-go")
        schedulers = "10.0.8.1:10259, 10.0.8.2:10259, 10.0.8.3:10259"
        self.configure("client-go", {schedulers: nodes["scheduler-1"]["address"] + ":10259"})
        self.until(lambda result: result.values("leaders") == [1], "the scheduler to lead")

        self.paste("kubernetes")
        self.configure(
            "kubernetes",
            {"10.0.7.1:6443": api["address"]},
            lambda text: text.replace("leases: [", "leases: [kube-system/other, "),
        )
        result = self.until(lambda result: result.values("lock_held") == [1], "the Lease")
        self.assertTrue(result.warned("kube-system/other: the account lacks a Role"))

        self.lab("kill", "scheduler-1")
        self.shell(
            "kubectl -n kube-system patch lease kube-scheduler -p "
            """'{"spec": {"renewTime": "'"$(date -ud '30 days ago' +%FT%T.000000Z)"'"}}'"""
        )
        self.write(
            "quorumwatch.yml", "targets: [{system: kubernetes, name: own, leases: [kube-system/kube-scheduler]}]"
        )
        account = "/var/run/secrets/kubernetes.io/serviceaccount"
        in_a_pod = [
            "env",
            f"KUBERNETES_SERVICE_HOST={api['address']}",
            f"KUBERNETES_SERVICE_PORT={api['port']}",
            "unshare",
            "-m",
            "sh",
            "-ec",
            f'mount -t tmpfs none /var/run; mkdir -p {account}; cp ca.crt {account}; cp kubernetes.token {account}/token; exec "$@"',
            "sh",
        ]
        removed = self.until(lambda result: result.values("lock_in_use") == [0], "the Lease to be out of use", in_a_pod)
        self.assertEqual(removed.values("leader_absent_seconds"), [])


if __name__ == "__main__":
    if os.geteuid() != 0:
        print("NOT TESTED: needs root, to start servers in network namespaces")
        sys.exit(1 if os.environ.get("CI") else 77)
    unittest.main(verbosity=2)
