#!/usr/bin/env tests/python
"""`ok-to-stop` with failover managers, and the documented drain on a real API server."""

import json
import os
import re
import subprocess

from integration.kubernetes.pod_discovery_test import PODS, Api
from support import blocks
from support.lab.qwlab import ask, conda, kubernetes
from support.multi_host.clients import sql
from support.paths import ROOT
from support.waiting import PATIENCE, until
from support.watching import Watching, main

DRAIN = blocks.of(os.path.join(ROOT, "docs/maintenance.md"))[-1].text


class Maintenance(Watching):
    def monitor(self, system, **keys):
        self.running = self.watch("- " + json.dumps({"system": system, "name": "lab", **keys}))
        self.variables = {"QUORUMWATCH_URL": self.running.url}

    def answer(self, *words):
        command = [self.daemon, "ok-to-stop", *words]
        return subprocess.run(command, env=self.variables, capture_output=True, text=True, check=False).stdout

    def await_answer(self, pattern, *words):
        until(lambda: re.match(pattern, self.answer(*words)), PATIENCE, lambda: self.answer(*words))

    def kill(self, address):
        self.lab("kill", next(name for name, node in self.lab("show")["nodes"].items() if node["address"] == address))

    def start_kubernetes(self):
        (address,) = self.servers("kubernetes")
        self.api_url = f"https://{address}:{kubernetes.PORT}"
        self.api = Api(address, self.path("lab/certs/ca.crt"))
        self.addCleanup(self.api.connection.close)
        self.api.call("POST", "/api/v1/namespaces", {"metadata": {"name": "shop"}})
        self.api.call("POST", "/api/v1/namespaces/shop/serviceaccounts", {"metadata": {"name": "default"}})
        self.write("token", kubernetes.TOKEN)

    def add_pods(self, app, addresses, first=0):
        """Returns their discovery settings. Without a grace period, an eviction needs no kubelet."""
        owner = {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": app, "uid": app, "controller": True}
        for number, address in enumerate(addresses, first):
            name, node = f"{app}-{number}", f"node-{number}"
            self.api.call("POST", "/api/v1/nodes", {"metadata": {"name": node}})
            metadata = {"name": name, "labels": {"app": app}, "ownerReferences": [owner]}
            spec = {"nodeName": node, "containers": [{"name": app, "image": app}], "terminationGracePeriodSeconds": 0}
            spec["volumes"] = [{"name": "scratch", "emptyDir": {}}]
            self.api.call("POST", PODS, {"metadata": metadata, "spec": spec})
            status = {"phase": "Running", "podIP": address, "podIPs": [{"ip": address}], "hostIP": f"192.0.2.{number}"}
            self.api.call("PATCH", f"{PODS}/{name}/status", {"status": status})
        login = {"api_server": self.api_url, "token_file": "token", "tls": {"ca_file": "lab/certs/ca.crt"}}
        return {"kubernetes": {"namespace": "shop", "selector": f"app={app}", **login}}

    def test_drain_with_an_invisible_manager(self):
        servers = self.servers("postgres", "--standbys=2")
        sql(servers[0], "ALTER ROLE monitor SET cnpg.config_sha256 = 0")
        self.start_kubernetes()
        self.monitor("postgres", members=self.add_pods("orders", servers), username="monitor")
        waiver = "--accept=lab:failover-unverified"
        self.await_answer("unknown .*'lab:failover-unverified'", "192.0.2.0")
        self.await_answer("yes .*would take over", "node-0", waiver)

        kubectl = conda.program("kubernetes-client", "1.34.3", "kubectl")
        login = f"-s {self.api_url} --token={kubernetes.TOKEN} --certificate-authority=lab/certs/ca.crt"
        self.shell(f'kubectl() {{ {kubectl} --kubeconfig=/dev/null --cache-dir=. {login} "$@"; }}; ./{DRAIN.strip()}')
        self.api.connection.close()
        self.assertNotIn("orders-1", self.api.call("GET", PODS))
        self.kill(servers[2])
        self.await_answer("no .*no replica to promote", "node-0", waiver)

    def test_controllers_that_are_not_probed(self):
        broker, *controllers = self.servers("kafka", "--nodes=1", "--controllers=3")
        self.start_kubernetes()
        pods = self.add_pods("controller", controllers, 1)
        self.monitor("kafka", bootstrap=self.add_pods("broker", [broker]), controller_pods=pods)
        self.await_answer("yes +kafka", "node-1")
        self.kill(controllers[2])
        self.await_answer("no .*KRaft would lose its quorum", "node-1")
        self.await_answer("yes", "node-3")

    def start_sentinels(self, *options, listed=3):
        servers = self.servers("redis", "--replicas=2", "--sentinels=3", "--down-after=20000", *options)
        self.monitor("redis", members=servers[:3], sentinels=servers[3 : 3 + listed])
        return servers

    def test_a_disabled_command_and_a_missing_successor(self):
        primary, *replicas = self.start_sentinels("--set=appendonly yes", '--set=rename-command SLAVEOF ""')[:3]
        waiver = "--accept=lab:promotion-unverified"
        self.await_answer("yes", replicas[0])
        self.await_answer("unknown .*needs SLAVEOF.*'lab:promotion-unverified'", primary)
        self.await_answer("yes .*for about 20s", primary, waiver)
        for replica in replicas:
            with ask.Redis(replica, 6379, timeout=PATIENCE) as connection:
                connection.ask("CONFIG", "SET", "replica-priority", 0)
        self.await_answer("no .*no replica to promote", primary, waiver)

    def test_unlisted_sentinels_are_reported(self):
        self.start_sentinels(listed=1)
        self.running.expect_values('q_target_incomplete{part="membership"}', 1)


if __name__ == "__main__":
    main()
