import os
import uuid

from support.conformance.column import Column, wait


class Kubernetes(Column):
    system, setup, up = "kubernetes", "an API server, and the Lease of 2 schedulers", "kubernetes --schedulers 2"
    secret, named, permission = "kubernetes.token", "kube-system/kube-scheduler", "lacks a Role with 'get'"
    skips = {
        **dict.fromkeys(
            ("replaced", "killed", "hung", "flaky"), "The scenario needs several servers, and this setup has only one."
        ),
        "partition": "A Kubernetes Lease cannot reveal a split brain, so partitions are tested with the `application` setup instead.",
    }
    rebuilt_after = ("outage",)

    def prepare(self):
        self.server, *self.names = self.names
        node = self.node(self.server)
        self.variables = {
            "KUBECONFIG": node["kubeconfig"],
            "HOME": self.folder,
            "PATH": os.path.dirname(node["kubectl"]) + ":/usr/bin:/bin",
        }
        self.paste("kubernetes")

    def keys(self):
        return {
            "members": [f"{self.address(self.server)}:6443"],
            "tls": {"ca_file": "lab/certs/ca.crt"},
            "token_file": self.secret,
            "leases": [self.named],
        }

    tls_keys = keys

    def holder(self):
        return self.shell(
            "kubectl -n kube-system get lease kube-scheduler -o jsonpath={.spec.holderIdentity}"
        ).partition("_")[0]

    def leaders(self):
        return [name] if (name := self.holder()) else []

    load_period = 2

    def write_once(self):
        self.shell(f"kubectl create configmap load-{uuid.uuid4().hex}")

    def delete(self):
        """A scheduler would create the Lease again."""
        self.lab("kill", *self.names)
        self.shell("kubectl -n kube-system delete lease kube-scheduler")

    def restore(self):
        self.heal()

    def outage(self):
        self.lab("kill", f"{self.server}-etcd")

    def revoke(self):
        self.shell("kubectl -n kube-system delete rolebinding quorumwatch")

    def grant(self):
        self.shell(
            "kubectl -n kube-system create rolebinding quorumwatch --role=quorumwatch --serviceaccount=kube-system:quorumwatch"
        )


class Application(Kubernetes):
    system, setup = "application", "2 Kubernetes schedulers (client-go)"
    skips = {
        "replaced": "These servers store no data, so the `replaced` scenario does not apply.",
        "deleted": "The `deleted` scenario needs a lock, queue or stream, and this setup has none.",
        **dict.fromkeys(
            ("permission", "password"), "The daemon needs no account here, so login failures are not tested."
        ),
    }
    rebuilt_after = ()

    def keys(self):
        return {
            "members": self.members(),
            "tls": {"ca_file": "lab/certs/ca.crt"},
            "path": "/metrics",
            "leader": {"metric": "leader_election_master_status", "labels": {"name": "kube-scheduler"}},
        }

    tls_keys = keys

    def outage(self):
        """The standby answers, but cannot take over."""
        self.lab("cut", self.follower())
        self.lab("kill", self.leader())

    def partition(self):
        leader = self.leader()
        self.lab("cut", leader)
        wait(lambda: self.holder() != leader, "the standby to take over", pause=3)
