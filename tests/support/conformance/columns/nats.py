import json
import socket

from support.conformance.column import QueueColumn
from support.lab.qwlab import ask


class Nats(QueueColumn):
    system, setup, up = "nats", "3 servers, and a stream with 3 replicas", "nats"
    leader_scope, named = "jobs", "jobs"
    skips = dict.fromkeys(
        ("permission", "password"), "The daemon needs no account here, so login failures are not tested."
    )
    write_check, failover_seconds = True, 30

    def prepare(self):
        self.client("declare", "num_replicas=3")

    def prepare_write_check(self):
        self.variables = {"NATS_HOST": self.addresses()[0]}
        self.assertIn('"created"', self.paste("nats-write-check"))

    def keys(self):
        """A full disk may stop only the stream that the client writes to, so the target must include that stream."""
        return {"members": self.members(), "streams": {"include": [".*" if self.has_disks else self.named]}}

    def request(self, subject):
        with socket.create_connection((self.addresses()[0], 4222), timeout=30) as server:
            server.sendall(
                f'CONNECT {{"verbose":false}}\r\nSUB inbox 1\r\nPUB $JS.API.{subject} inbox 0\r\n\r\n'.encode()
            )
            self.assertIn('"success":true', next(line for line in server.makefile() if line.startswith("{")))

    def publish(self, name, subject, data):
        with socket.create_connection((self.address(name), 4222), timeout=3) as server:
            server.sendall(
                f'CONNECT {{"verbose":false}}\r\nSUB inbox 1\r\nPUB {subject} inbox {len(data)}\r\n{data}\r\n'.encode()
            )
            reply = next((line for line in server.makefile() if line.startswith("{")), '"error"')
        if '"error"' in reply:
            raise ask.NotReady(reply)

    def write_through(self, name, data):
        if not self.written_through:
            self.publish(name, "$JS.API.STREAM.CREATE.load", json.dumps({"name": "load", "num_replicas": 3}))
        self.publish(name, "load", data)

    def failing_disks(self):
        return self.names

    def fail_over(self):
        self.request("STREAM.LEADER.STEPDOWN.jobs")

    def replace(self, name):
        self.stop_member(name)
        self.erase(name, "nats.conf")
        self.start_member(name)

    def delete(self):
        self.request("STREAM.DELETE.jobs")

    restore = prepare
