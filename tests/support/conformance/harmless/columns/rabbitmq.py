import contextlib
import json
import os
from pathlib import Path

from support.conformance.column import wait
from support.conformance.columns import rabbitmq
from support.conformance.harmless.column import Bound, Harmless
from support.lab.qwlab import ask
from support.lab.qwlab.rabbitmq import GUEST


class Rabbitmq(Harmless, rabbitmq.Rabbitmq):
    has_disks, soak_interval = True, 0.25
    setup_blocks = ("sh rabbitmq", "sh rabbitmq-write-check")
    bounds = {
        "connections": Bound("One to each node, one for large lists, and one for the check", fixed=3 * 5),
        "messages": Bound("The queue holds one message", fixed=1),
        "log bytes": Bound("under 2 KB for each check", per_check=2000),
    }
    true_pages = {
        "old_leader": {
            "SplitBrain": "Mnesia stays partitioned, and both sides accept changes.",
        }
    }
    spent_by = ("old_leader",)

    def api(self, method, path, body=None):
        text = None if body is None else json.dumps(body)
        return ask.exchange(method, self.addresses()[0], 15672, f"/api/{path}", text, GUEST, None, 30)

    def peek(self, queue):
        request = {"count": 10, "ackmode": "ack_requeue_true", "encoding": "auto"}
        return [message["payload"] for message in self.api("POST", f"queues/{queue}/get", request)]

    def seed(self):
        self.api("PUT", "queues/%2F/failed", {"durable": True})
        self.api("POST", "bindings/%2F/e/amq.fanout/q/failed", {})
        message = {"properties": {"delivery_mode": 2}, "routing_key": "", "payload": "a", "payload_encoding": "string"}
        self.api("POST", "exchanges/%2F/amq.fanout/publish", message)

    def application_state(self):
        return wait(lambda: self.peek("%2F/failed"), "the dead-letter queue")

    def assert_replicating(self):
        wait(self.accepts_write, "a write")
        wait(lambda: len(self.api("GET", "queues/%2F/load").get("online", ())) == 3, "all replicas")

    @contextlib.contextmanager
    def downstream(self):
        self.api("PUT", "policies/%2F/all", {"pattern": ".*", "definition": {"dead-letter-exchange": "amq.fanout"}})
        yield
        self.assertEqual(self.peek("%2F/failed"), ["a"])

    def footprint(self):
        files = Path(self.path("lab/data"), self.names[0]).glob("mnesia/*/quorum/**/*")
        return {
            "connections": self.daemon_connections(),
            "messages": self.api("GET", "queues/quorumwatch/quorumwatch.write_check").get("messages", 0),
            "log bytes": sum(file.stat().st_size for file in files),
        }

    def rotate_password(self):
        self.write(self.secret, os.urandom(8).hex())
        self.grant()

    def member_states(self):
        yield "the first node is in maintenance", self.drained()
        yield from super().member_states()

    @contextlib.contextmanager
    def drained(self):
        self.tool("rabbitmq-upgrade", "drain")
        yield
        self.tool("rabbitmq-upgrade", "revive")

    @contextlib.contextmanager
    def returned_leader(self):
        self.partition()
        wait(lambda: all(self.fleet.totals("q_split_brain")), "the daemons to report the split brain")
        self.fleet.rounds(2)
        before = self.fleet.checks()
        self.fleet.rounds(3)
        self.assertEqual(self.fleet.checks(), before, "a partitioned cluster was written to")
        yield
