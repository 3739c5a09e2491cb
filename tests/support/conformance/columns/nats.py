import socket

from support.conformance.column import QueueColumn


class Nats(QueueColumn):
    system, setup, up = "nats", "3 servers, and a stream with 3 replicas", "nats"
    leader_scope, named = "jobs", "jobs"
    skips = dict.fromkeys(("permission", "password"), "The probe needs no account.")

    def prepare(self):
        self.client("declare", "num_replicas=3")

    def keys(self):
        return {"members": self.members(), "streams": {"include": [self.named]}}

    def request(self, subject):
        with socket.create_connection((self.addresses()[0], 4222), timeout=30) as server:
            server.sendall(f'CONNECT {{"verbose":false}}\r\nSUB inbox 1\r\nPUB $JS.API.{subject} inbox 0\r\n\r\n'.encode())
            self.assertIn('"success":true', next(line for line in server.makefile() if line.startswith("{")))

    def fail_over(self):
        self.request("STREAM.LEADER.STEPDOWN.jobs")

    def replace(self, name):
        self.stop_member(name)
        self.erase(name, "nats.conf")
        self.start_member(name)

    def delete(self):
        self.request("STREAM.DELETE.jobs")

    restore = prepare
