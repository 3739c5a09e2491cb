import contextlib
import os
import urllib.request

from support.conformance.column import wait
from support.conformance.columns import consul
from support.conformance.harmless.column import Bound, Harmless
from support.lab.qwlab import ask
from support.lab.qwlab.consul import TOKEN

_ADMIN = {"X-Consul-Token": TOKEN}


class Consul(Harmless, consul.Consul):
    has_disks = True
    setup_blocks = ("sh consul", "sh consul-write-check")
    bounds = {
        "connections": Bound("One to each server, and one more for the check", fixed=3 * 4),
        "KV index": Bound("no key and no tombstone"),
        # The servers also commit their network coordinates.
        "log entries": Bound("One entry for each check", per_check=1, fixed=60),
    }

    def keys(self):
        return {"members": self.members(), "token_file": self.secret}

    def run_block(self, info, text):
        self.variables["ACCESSOR_ID"] = self.accessor_id()
        super().run_block(info, text)

    def seed(self):
        self.request("PUT", "kv/orders/1", "paid")

    def application_state(self):
        entries = wait(lambda: self.request("GET", "kv/?recurse"), "all keys")
        return [entry for entry in entries if entry["Key"] != "load"]

    def assert_replicating(self):
        value = os.urandom(8).hex()
        wait(lambda: self.request("PUT", "kv/load", value), "a write")
        wait(
            lambda: all(ask.get(host, 8500, "/v1/kv/load?stale&raw", _ADMIN) == value for host in self.addresses()),
            "the write on all servers",
        )

    def kv_index(self):
        """A watch on all keys, as consul-replicate has, fires when this changes. It includes tombstones."""
        request = urllib.request.Request(f"http://{self.members()[0]}/v1/kv/?recurse", headers=_ADMIN)
        with urllib.request.urlopen(request, timeout=30) as reply:
            return int(reply.headers["X-Consul-Index"])

    @contextlib.contextmanager
    def downstream(self):
        self.request("PUT", "kv/quorumwatch/write-check", "left by release 0.3.0")
        before = self.kv_index()
        yield
        self.assertEqual(self.kv_index(), before)
        self.request("DELETE", "kv/quorumwatch/write-check")

    def footprint(self):
        return {
            "connections": self.daemon_connections(),
            "KV index": self.kv_index(),
            "log entries": int(self.request("GET", "agent/self")["Stats"]["raft"]["last_log_index"]),
        }

    def rotate_password(self):
        old = self.accessor_id()
        self.write(self.secret, self.request("PUT", f"acl/token/{old}/clone", {"Description": "rotated"})["SecretID"])
        self.request("DELETE", f"acl/token/{old}")

    def member_states(self):
        yield "the leader is in maintenance mode", self.in_maintenance(self.leader())
        yield from super().member_states()

    @contextlib.contextmanager
    def in_maintenance(self, name):
        self.shell(f"consul maint -http-addr={self.address(name)}:8500 -enable")
        yield
        self.shell(f"consul maint -http-addr={self.address(name)}:8500 -disable")

    def settle(self):
        """A server that Autopilot has removed returns without a vote."""
        self.await_voters()
        super().settle()
