#!/usr/bin/env tests/python
"""The recipes of docs/discovery.md on a real API server, with the chart's Role and Pod objects that point at real PostgreSQL servers.

There is no kubelet: the test writes each Pod's status, and a Pod that is deleted in order stays terminating. QW_DEEP=1 adds 5,000 Pods.
"""

import http.client
import json
import os
import re
import shutil
import signal
import ssl
import subprocess
import time
import unittest

import yaml

from support import blocks
from support.daemon import Daemon
from support.lab.qwlab import kubernetes
from support.packaging import rendering
from support.paths import ROOT
from support.waiting import PATIENCE, until
from support.watching import Watching, main

RECIPES = {
    block.info.split()[-1]: block.text
    for block in blocks.of(os.path.join(ROOT, "docs/discovery.md"), "docs/discovery.md")
}
PODS = "/api/v1/namespaces/shop/pods"
ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount"


class Api:
    """The lab's API server, as its administrator."""

    def __init__(self, address, ca_file):
        self.connection = http.client.HTTPSConnection(
            address, kubernetes.PORT, context=ssl.create_default_context(cafile=ca_file), timeout=PATIENCE
        )

    def call(self, method, path, body=None):
        headers = {
            "Authorization": f"Bearer {kubernetes.TOKEN}",
            "Content-Type": "application/" + ("merge-patch+json" if method == "PATCH" else "json"),
        }
        self.connection.request(method, path, body and json.dumps(body), headers)
        reply = self.connection.getresponse()
        text = reply.read().decode()
        if reply.status >= 300:
            raise AssertionError(f"{method} {path}: {reply.status} {text}")
        return text

    def create(self, name, labels, address=None, node="node-a", annotations=None):
        self.call(
            "POST",
            PODS,
            {
                "metadata": {"name": name, "labels": labels, "annotations": annotations},
                "spec": {"nodeName": node, "containers": [{"name": "server", "image": "server"}]},
            },
        )
        if address:
            self.call(
                "PATCH",
                f"{PODS}/{name}/status",
                {"status": {"phase": "Running", "podIP": address, "podIPs": [{"ip": address}]}},
            )

    def delete(self, name, grace=0):
        self.call("DELETE", f"{PODS}/{name}?gracePeriodSeconds={grace}")

    def lists(self):
        """The number of requests for lists of a namespace's Pods."""
        self.connection.close()  # the server may have closed it as idle
        return sum(
            int(count)
            for labels, count in re.findall(r"(?m)^apiserver_request_total{(.*)} (\d+)$", self.call("GET", "/metrics"))
            if all(label in labels for label in ('resource="pods"', 'scope="namespace"', 'verb="LIST"'))
        )


def instance(cluster):
    return {"cnpg.io/cluster": cluster, "cnpg.io/podRole": "instance"}


class PodDiscovery(Watching):
    def setUp(self):
        super().setUp()
        (self.api_address,) = self.servers("kubernetes")
        self.api = Api(self.api_address, self.path("lab/certs/ca.crt"))
        self.addCleanup(self.api.connection.close)
        for namespace in ("shop", rendering.NAMESPACE):
            self.api.call("POST", "/api/v1/namespaces", {"metadata": {"name": namespace}})
        self.api.call("POST", "/api/v1/namespaces/shop/serviceaccounts", {"metadata": {"name": "default"}})
        accounts = f"/api/v1/namespaces/{rendering.NAMESPACE}/serviceaccounts"
        self.api.call("POST", accounts, {"metadata": {"name": rendering.RELEASE}})
        self.token = json.loads(self.api.call("POST", f"{accounts}/{rendering.RELEASE}/token", {"spec": {}}))["status"][
            "token"
        ]
        self.write("token", self.token)
        self.in_a_pod = [
            "env",
            f"KUBERNETES_SERVICE_HOST={self.api_address}",
            f"KUBERNETES_SERVICE_PORT={kubernetes.PORT}",
            "unshare",
            "-m",
            "sh",
            "-ec",
            f'mount -t tmpfs none /var/run; mkdir -p {ACCOUNT}; cp {self.path("lab/certs/ca.crt")} {self.path("token")} {ACCOUNT}; exec "$@"',
            "sh",
        ]

    def recipe(self, name):
        """With the lab's paths, and the name in the lab's certificates."""
        return (
            RECIPES[name].replace("/etc/quorumwatch/secrets", self.path("secrets")).replace("$(group)-rw", "localhost")
        )

    def grant(self):
        """What the chart makes of the recipe."""
        done = rendering.helm(
            "default", "--set-json", "config=" + json.dumps(yaml.safe_load(RECIPES["cloudnative-pg"]))
        )
        self.assertEqual(done.returncode, 0, done.stderr)
        for kind in ("Role", "RoleBinding"):
            (manifest,) = rendering.of_kind(rendering.objects(done.stdout), kind)
            self.api.call("POST", f"/apis/rbac.authorization.k8s.io/v1/namespaces/shop/{kind.lower()}s", manifest)

    def add_secrets(self, cluster, system="postgres"):
        os.makedirs(self.path(f"secrets/{system}"), exist_ok=True)
        shutil.copy(self.path("lab/certs/ca.crt"), self.path(f"secrets/{system}/{cluster}.crt"))
        self.write(f"secrets/{system}/{cluster}.password", f"password-of-{cluster}")

    def postgres(self, cluster, standbys):
        return self.servers("postgres", "--standbys", str(standbys), "--tls", "--password", f"password-of-{cluster}")

    def start_daemon(self, name):
        started = self.lab(
            "run",
            "--at",
            "daemon",
            name,
            "--",
            *self.in_a_pod,
            self.daemon,
            "run",
            "--config.file=" + self.path("quorumwatch.yml"),
            "--web.listen-address=0.0.0.0:10979",
            "--storage.path=" + self.path("state"),
        )
        return Daemon(started["address"])

    def node(self, name):
        return self.lab("show")["nodes"][name]

    def command(self, *words):
        return subprocess.run(
            [*self.in_a_pod, self.daemon, *words, "--config.file=quorumwatch.yml"],
            cwd=self.folder,
            capture_output=True,
            text=True,
            check=False,
        )

    def test_clusters_come_and_go(self):
        primary, standby, spare = self.postgres("orders", 2)
        (billing,) = self.postgres("billing", 0)
        self.add_secrets("orders")
        self.api.create("orders-1", instance("orders"), primary)
        self.api.create("orders-2", instance("orders"), standby, "node-b")
        self.api.create("orders-pooler", {"cnpg.io/cluster": "orders", "cnpg.io/podRole": "pooler"})
        os.mkdir(self.path("state"))
        os.mkdir(self.path("teams"))
        self.write("quorumwatch.yml", "defaults: {interval: 1s}\nrules: {interval: 1s}\ntarget_files: [teams/*.yml]\n")
        self.write(
            "teams/shop.yml",
            self.recipe("cloudnative-pg").replace(
                "username: quorumwatch", "username: monitor\n    labels: {team: shop}"
            ),
        )

        refused = self.command("once")
        self.assertEqual(refused.returncode, 1, refused.stderr)
        self.assertIn("grant the account list and watch", refused.stderr)
        daemon = self.start_daemon("first")
        daemon.expect_alert("MembersNotFound", "lacks permission")
        self.assertEqual(
            [("cloudnative-pg", "shop")],
            [(alert["labels"]["target"], alert["labels"]["team"]) for alert in daemon.alerts("MembersNotFound")],
        )
        self.grant()
        daemon.expect_values('q_member_up{target="orders"}', 1, 1)
        daemon.expect_values('q_replication_link_up{target="orders", member="orders-2:5432"}', 1)
        daemon.expect_values('q_member_up{member="orders-2:5432", host="node-b"}', 1)
        daemon.expect_values("q_members_discovery_failed", 0, 0)
        lists = self.api.lists()

        # A second cluster, and a third whose password comes later.
        self.add_secrets("billing")
        began = time.monotonic()
        self.api.create("billing-1", instance("billing"), billing)
        daemon.expect_values('q_leaders{target="billing"}', 1)
        print(f"a new cluster was monitored after {time.monotonic() - began:.1f} s")
        self.api.create("late-1", instance("late"))
        daemon.expect_alert("MembersNotFound", "password file is missing")
        self.add_secrets("late")
        daemon.expect_text("the Pod has no IP address")
        daemon.expect_values("q_members_discovery_failed == 1")
        daemon.expect_alert("TargetDown", "postgres late")

        # A Pod is deleted in order, and returns with another address.
        probes = 'q_member_probes_total{member="orders-2:5432"}'
        (before,) = daemon.values(probes)
        self.api.delete("orders-2", grace=600)
        daemon.expect_values('q_member_up{target="orders"}', 1)
        self.lab("kill", "--in-order", "postgres-2")
        self.api.delete("orders-2")
        self.api.create("orders-2", instance("orders"), spare, "node-b")
        daemon.expect_values('q_member_up{member="orders-2:5432"}', 1)
        daemon.expect_values('q_replication_link_up{member="orders-2:5432"}', 1)
        self.assertGreater(daemon.values(probes), [before])
        self.assertEqual([0], daemon.values(f"resets({probes}[10m])"))
        self.assertEqual([0], daemon.values('sum(q_leader_elections_total{target="orders"})'))

        # A reload keeps the watch and the targets. A lost cluster alerts, and so does a Pod that does not terminate.
        os.kill(self.node("first")["pid"], signal.SIGHUP)
        self.api.delete("billing-1")
        daemon.expect_alert("TargetDown", "postgres billing")
        self.api.delete("orders-2", grace=1)
        daemon.expect_text("still terminating after its grace period")
        daemon.expect_values('q_member_up{member="orders-2:5432"}', 0)
        self.assertEqual(lists, self.api.lists())

        # The commands probe only once, so the TLS handshake and the login must fit into one timeout on a busy machine.
        configuration = self.read("quorumwatch.yml")
        self.write("quorumwatch.yml", configuration.replace("{interval: 1s}", "{interval: 30s, timeout: 30s}", 1))
        self.check_commands(daemon)
        self.check_other_recipes()
        self.write("quorumwatch.yml", configuration)

        self.lab("kill", "apiserver-1")
        daemon.expect_alert("MembersNotFound", "API server is unavailable")
        daemon.rounds(2)
        daemon.expect_values('q_member_up{target="orders"}', 0, 1)
        output = daemon.get("/metrics") + daemon.pages() + daemon.get("/api/v1/journal?limit=1000") + refused.stderr
        until(lambda: "billing-1" not in self.read("state/pods.state"), PATIENCE, "the Pods to be saved")
        self.lab("kill", "--in-order", "first")
        output += self.read(self.node("first")["log"]) + self.read("state/pods.state")
        self.assertNotIn(self.token[-40:], output)
        self.assertNotIn("password-of-", output)
        self.assertIn("exit_code=0", output)

        # A restart during the outage resolves nothing.
        daemon = self.start_daemon("second")
        daemon.expect_values('q_member_up{member="orders-1:5432", host="node-a"}', 1)
        daemon.expect_alert("TargetDown", "postgres billing")

        self.write("teams/shop.yml", self.read("teams/shop.yml").replace("group_by:", "forget_after: 1s, group_by:"))
        os.kill(self.node("second")["pid"], signal.SIGHUP)
        daemon.expect_values('q_probe_success{target="billing"}')
        daemon.expect_values('q_probe_success{target="orders"}', 1)

    def test_the_kafka_write_check_works_with_discovered_pods(self):
        (broker,) = self.servers("kafka", "--nodes", "1")
        self.shell(
            f"{ROOT}/tests/support/lab/kafka-client --bootstrap {broker}:9092 topic create quorumwatch-canary --partitions 1 --copies 1"
        )
        self.grant()
        self.api.create("events-0", {"app": "kafka"}, broker)
        self.write(
            "quorumwatch.yml",
            "defaults: {interval: 2s}\ntargets:\n- {system: kafka, name: events, write_check: true, "
            "bootstrap: {kubernetes: {namespace: shop, selector: app=kafka, port: 9092}}}\n",
        )
        daemon = self.start_daemon("daemon")
        daemon.expect_values("q_kafka_canary_received_total > bool 0", 1)
        daemon.expect_values('min(q_service_up{operation="write"})', 1)

    def read(self, name):
        with open(self.path(name), encoding="utf-8") as file:
            return file.read()

    def check_commands(self, daemon):
        self.assertIn("good, 0 targets and 1 entry with group_by", self.command("check").stdout)
        result = self.command("once", "orders", "--output=json")
        self.assertEqual(
            (0, ["orders"]),
            (result.returncode, [json.loads(line)["target"] for line in result.stdout.splitlines()]),
            result.stdout + result.stderr,
        )
        self.assertEqual(2, len(self.command("once", "cloudnative-pg", "--output=json").stdout.splitlines()))
        self.assertEqual(2, self.command("once", "odrers").returncode)
        self.assertIn("postgres/billing", daemon.get("/runbooks/QuorumwatchTargetDown?system=postgres&target=billing"))
        self.write("record.yml", "defaults: {interval: 1s}\ntarget_files: [teams/*.yml]\n")
        self.shell(
            "./quorumwatch record --config.file=record.yml --for=6s orders | zcat >orders.recording", self.in_a_pod
        )
        self.assertIn("orders-2%3A5432:node-b:1", self.read("orders.recording"))
        replayed = self.command("replay", "orders.recording")
        self.assertEqual(0, replayed.returncode, replayed.stderr)

    def check_other_recipes(self):
        """The labels of each operator's server Pods, and of other Pods of the same cluster. No Pod has an address."""
        name, instance_of, component = (f"app.kubernetes.io/{key}" for key in ("name", "instance", "component"))
        pods = {
            "zalando": (
                "postgres",
                [5432],
                {"cluster-name": "x", "application": "spilo"},
                {"application": "db-connection-pooler"},
            ),
            "strimzi": (
                "kafka",
                [9093],
                {"strimzi.io/cluster": "x", "strimzi.io/broker-role": "true"},
                {"strimzi.io/broker-role": "false"},
            ),
            "rabbitmq-operator": (
                "rabbitmq",
                [15672],
                {name: "x", component: "rabbitmq"},
                {component: "rabbitmq-operator"},
            ),
            "bitnami-redis": (
                "redis",
                [26379, 6379],
                {name: "redis", instance_of: "x", component: "node"},
                {name: "other"},
            ),
        }
        for recipe, (system, ports, labels, other) in pods.items():
            self.api.create(recipe, labels)
            self.api.create(recipe + "-other", labels | other)
            self.add_secrets("x", system)
            self.write("quorumwatch.yml", self.recipe(recipe))
            done = self.command("once", "--output=json")
            unanswered = json.loads(done.stdout)["facts"]["unanswered"]
            self.assertEqual(
                [f"{recipe}:{port}" for port in ports], sorted(failure["member"] for failure in unanswered), done.stderr
            )

    @unittest.skipUnless(os.environ.get("QW_DEEP"), "takes five minutes; tests/run deep runs it")
    def test_a_large_namespace_costs_nothing_at_rest(self):
        self.grant()
        for number in range(5000):
            matches = number % 100 == 0
            # The annotation gives the Pod the size of a real one.
            self.api.create(
                f"pod-{number}",
                {"app": "db" if matches else "other"},
                annotations={"padding": "x" * 12_000} if matches else None,
            )
        os.mkdir(self.path("state"))
        resident = {}
        for name, members in (
            ("listed", json.dumps([f"127.0.0.1:{port}" for port in range(1, 51)])),
            ("discovered", "{kubernetes: {namespace: shop, selector: app=db}}"),
        ):
            self.write(
                "quorumwatch.yml",
                f"targets: [{{system: postgres, name: db, username: monitor, interval: 2s, members: {members}}}]",
            )
            daemon = self.start_daemon(name)
            daemon.expect_values("count(q_member_up)", 50)
            lists = self.api.lists()
            # The longest watch lasts 180 s, and the next one must resume without a list.
            for _ in range(10 if name == "discovered" else 2):
                daemon.rounds(10)
                resident.setdefault(name, []).append(daemon.values("process_resident_memory_bytes")[0] / 1e6)
            self.assertEqual(lists, self.api.lists())
            self.lab("kill", "--in-order", name)
        print(f"resident MB: {resident}")
        self.assertLess(resident["discovered"][1] - resident["listed"][1], 5)


if __name__ == "__main__":
    main()
