import socket
import struct

from support.conformance.column import Column
from support.lab.qwlab import ask


class Zookeeper(Column):
    system, setup, up = "zookeeper", "3 members", "zookeeper --words srvr,mntr --tick 500"
    skips = {
        "deleted": "The `deleted` scenario needs a lock, queue or stream, and this setup has none.",
        **dict.fromkeys(
            ("permission", "password"), "The daemon needs no account here, so login failures are not tested."
        ),
    }
    write_check, failover_seconds = True, 24

    def write_once(self):
        """Opening and closing a session are two transactions."""
        connect = struct.pack(">iqiqi16s", 0, 0, 4000, 0, 16, b"")
        with socket.create_connection((self.addresses()[0], 2181), timeout=30) as server:
            for request in (connect, struct.pack(">ii", 1, -11)):
                server.sendall(struct.pack(">i", len(request)) + request)
                self.assertTrue(server.recv(100))

    def write_through(self, name, data):
        def sized(text):
            return struct.pack(">i", len(text)) + text

        acl = struct.pack(">ii", 1, 31) + sized(b"world") + sized(b"anyone")
        create_ephemeral = (
            struct.pack(">ii", 1, 1) + sized(b"/load") + sized(data.encode()) + acl + struct.pack(">i", 3)
        )
        with socket.create_connection((self.address(name), 2181), timeout=3) as server:
            for request in (struct.pack(">iqiqi16s", 0, 0, 4000, 0, 16, b""), create_ephemeral):
                server.sendall(sized(request))
                reply = server.recv(100)
        if reply[16:20] != bytes(4):
            raise ask.NotReady(f"the reply is {reply}")

    def failing_disks(self):
        """A leader commits without its own disk."""
        return self.names

    def crash(self, name):
        """A restart counts only if a probe is refused, so these are two steps."""
        self.kill(name)
        self.start_member(name)
        self.settle()

    def replace(self, name):
        self.stop_member(name)
        self.erase(name, "myid", "zoo.cfg")
        self.start_member(name)
