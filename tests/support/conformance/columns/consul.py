import json
import urllib.request
from pathlib import Path

from support.conformance.column import Column, wait
from support.lab.qwlab import ask
from support.lab.qwlab.consul import TOKEN


class Consul(Column):
    system, setup, up = "consul", "3 servers with ACLs, and a lock", "consul --acl --multiplier 2"
    leader_scope, secret, named, permission = "", "consul.token", "service/transcode/leader", "key:read"
    skips = {"crash_loop": "The daemon cannot detect a crash loop, because these servers do not report their uptime."}
    write_check, failover_seconds = True, 8

    def prepare(self):
        self.shell(f"ln -sf $(realpath /proc/{self.node(self.names[0])['pid']}/exe) consul")
        self.variables = {
            "CONSUL_HTTP_ADDR": self.members()[0],
            "CONSUL_HTTP_TOKEN": TOKEN,
            "PATH": f"{self.folder}:/usr/bin:/bin",
        }
        self.paste("consul")
        self.policy = next(policy for policy in self.request("GET", "acl/policies") if policy["Name"] == "quorumwatch")
        self.policy = self.request("GET", f"acl/policy/{self.policy['ID']}")
        # The session belongs to a node outside the cluster, so that no fault of a server releases the lock.
        self.request("PUT", "catalog/register", {"Node": "worker", "Address": "192.0.2.1"})
        self.session = self.request(
            "PUT", "session/create", {"Node": "worker", "Name": "transcode", "Checks": [], "LockDelay": "0s"}
        )["ID"]
        self.restore()

    def prepare_write_check(self):
        self.variables["ACCESSOR_ID"] = self.accessor_id()
        self.paste("consul-write-check")

    def accessor_id(self):
        """Fails unless the setup has created exactly one token."""
        (token,) = (
            token
            for token in self.request("GET", "acl/tokens")
            if any(policy["Name"] == "quorumwatch" for policy in token.get("Policies") or [])
        )
        return token["AccessorID"]

    def keys(self):
        return {"members": self.members(), "token_file": self.secret, "locks": [self.named]}

    def request(self, method, path, body=None):
        request = urllib.request.Request(
            f"http://{self.members()[0]}/v1/{path}",
            body and json.dumps(body).encode(),
            {"X-Consul-Token": TOKEN},
            method=method,
        )
        try:
            with urllib.request.urlopen(request, timeout=30) as reply:
                return json.load(reply)
        except OSError as problem:
            raise ask.NotReady(f"{path}: {problem}") from None

    def write_once(self):
        self.request("PUT", "kv/load", {"n": id(object())})

    def write_through(self, name, data):
        ask.exchange("PUT", self.address(name), 8500, "/v1/kv/load", data, {"X-Consul-Token": TOKEN}, None, 3)

    def wipe(self):
        """The daemons keep their token."""
        token = Path(self.path(self.secret)).read_text(encoding="ascii").strip()
        super().wipe()
        self.request("PUT", "acl/token", {"SecretID": token, "Policies": [{"Name": "quorumwatch"}]})

    def replace(self, name):
        self.shell(f"consul leave -http-addr={self.address(name)}:8500")
        self.lab("kill", name)
        self.erase(name, "consul.json")
        self.start_member(name)
        self.await_voters()

    def await_voters(self):
        wait(
            lambda: (
                sum(server["Voter"] for server in self.request("GET", "operator/raft/configuration")["Servers"]) == 3
            ),
            "three voters",
        )

    def delete(self):
        self.request("DELETE", f"kv/{self.named}")

    def restore(self):
        wait(lambda: self.request("PUT", f"kv/{self.named}?acquire={self.session}"), "the lock")

    def set_rules(self, rules):
        self.request("PUT", f"acl/policy/{self.policy['ID']}", {"Name": "quorumwatch", "Rules": rules})

    def revoke(self):
        self.set_rules(self.policy["Rules"].replace(self.named, "other"))

    def grant(self):
        self.set_rules(self.policy["Rules"])
