import json
import os
import shutil
import time
from pathlib import Path

from support.conformance.column import Column, wait
from support.lab.qwlab import ask, elasticsearch, opensearch


class Opensearch(Column):
    system, setup, up = "elasticsearch", "3 OpenSearch nodes, and an index with one replica", "opensearch"
    skips = {
        "deleted": "The `deleted` scenario needs a lock, queue or stream, and this setup has none.",
        **dict.fromkeys(
            ("permission", "password"),
            "Login failures are tested only with Elasticsearch, because the OpenSearch test cluster has no security plugin.",
        ),
    }
    load_period = 0.5
    write_check, failover_seconds, untested = True, 65, ("disk_frozen",)

    def write_through(self, name, data):
        ask.exchange(
            "POST",
            self.address(name),
            9200,
            "/load/_doc",
            json.dumps({"text": data}),
            {"Content-Type": "application/json"},
            None,
            3,
        )

    def failing_disks(self):
        return self.names

    def await_disk_check(self):
        """A leader that is blocked in a write to its disk keeps its claim, so the logs count too."""
        logs = [Path(self.path(f"lab/{name}.log")) for name in self.names]
        wait(
            lambda: not self.leaders() or any(b"this node is unhealthy" in log.read_bytes() for log in logs),
            "the nodes to find their disks unhealthy",
            pause=5,
        )
        time.sleep(self.failover_seconds + 20)  # until QuorumwatchNoLeader has taken over

    def request(self, method, path, body=None):
        return opensearch.request(self.addresses()[0], method, path, body)

    def prepare(self):
        self.variables = {"ES_URL": f"http://{self.members()[0]}"}
        self.request("PUT", "/load", {"settings": {"number_of_shards": 3, "number_of_replicas": 1}})

    def prepare_write_check(self):
        self.paste("elasticsearch-write-check")

    def write_once(self):
        self.request("POST", "/load/_doc", {"text": "load"})

    def settle(self):
        """An operator also waits for the replicas before stopping the next node."""
        super().settle()
        wait(
            lambda: self.request("GET", "/_cluster/health")["status"] == "green",
            lambda: f"the replicas to recover: {self.request('GET', '/_recovery?active_only=true')}",
        )

    def heal(self):
        """After a lost majority, the surviving node is restarted too.

        If the survivor won the election, OpenSearch would promote its replicas without a new primary term. Such a shard
        never enters primary mode: https://github.com/opensearch-project/OpenSearch/issues/19150"""
        nodes = self.lab("show")["nodes"]
        survivors = [name for name in self.names if nodes[name]["state"] != "dead"]
        if len(survivors) == 1:
            self.kill(survivors[0])
        super().heal()

    def replace(self, name):
        self.stop_member(name)
        self.erase(name, "config")
        self.start_member(name)

    def hang(self, name):
        super().hang(name)
        self.await_removal(name)

    def partition(self):
        leader = self.leader()
        self.lab("cut", leader)
        self.await_removal(leader)

    def await_removal(self, name):
        """The cluster shows no fault for 33 s. That phase must not be taken for the steady one, and slowed down."""
        other = next(self.address(node) for node in self.names if node != name)
        wait(
            lambda: len(opensearch.request(other, "GET", "/_cluster/state/nodes?local=true")["nodes"]) == 2,
            f"the cluster to remove {name}",
            pause=3,
        )


class Elasticsearch(Column):
    system, setup, up = "elasticsearch", "a yellow Elasticsearch node with TLS and authentication", "elasticsearch"
    secret, permission = "elasticsearch.password", "cluster:monitor/health"
    skips = {
        "deleted": "The `deleted` scenario needs a lock, queue or stream, and this setup has none.",
        **dict.fromkeys(
            (
                "rolling_restart",
                "failover",
                "replaced",
                "killed",
                "hung",
                "flaky",
                "partition",
                "disk_full",
                "disk_frozen",
                "crash_loop",
                "wiped",
            ),
            "The scenario needs several nodes, so it is tested with OpenSearch instead of Elasticsearch.",
        ),
    }
    rebuilt_after = ("outage",)
    write_check = True
    load_period = 0.5

    def request(self, method, path, body=None):
        return elasticsearch.request(self.addresses()[0], self.certificates, method, path, body)

    def prepare(self):
        self.certificates = self.lab("show")["certificates"]
        shutil.copy(self.certificates["ca"], self.path("http_ca.crt"))
        self.write(".netrc", "default login {} password {}\n".format(*elasticsearch.ADMIN.split(":")))
        self.variables = {
            "ES_URL": f"https://{self.members()[0]}",
            "HOME": self.folder,
            "CURL_CA_BUNDLE": "http_ca.crt",
        }
        self.grant()
        self.write_once()

    def prepare_write_check(self):
        self.paste("elasticsearch-write-check")

    def keys(self):
        return {
            "members": self.members(),
            "tls": {"ca_file": "http_ca.crt"},
            "username": "quorumwatch",
            "password_file": self.secret,
        }

    tls_keys = keys

    def write_once(self):
        self.request("POST", "/load/_doc", {"text": "load"})

    def revoke(self):
        self.request(
            "PUT", "/_security/role/quorumwatch", {"cluster": ["cluster:monitor/state", "cluster:monitor/nodes/stats"]}
        )
        # The health is requested only after the cluster state has changed.
        self.request("PUT", f"/index-{os.getpid()}")

    def grant(self):
        self.paste("elasticsearch")
