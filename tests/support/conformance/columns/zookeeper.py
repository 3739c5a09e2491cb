import socket
import struct

from support.conformance.column import Column


class Zookeeper(Column):
    system, setup, up = "zookeeper", "3 members", "zookeeper --words srvr,mntr --tick 500"
    skips = {"deleted": "The target names nothing but its members.",
             **dict.fromkeys(("permission", "password"), "The probe needs no account.")}

    def write_once(self):
        """Opening and closing a session are two transactions."""
        connect = struct.pack(">iqiqi16s", 0, 0, 4000, 0, 16, b"")
        with socket.create_connection((self.addresses()[0], 2181), timeout=30) as server:
            for request in (connect, struct.pack(">ii", 1, -11)):
                server.sendall(struct.pack(">i", len(request)) + request)
                self.assertTrue(server.recv(100))

    def replace(self, name):
        self.stop_member(name)
        self.erase(name, "myid", "zoo.cfg")
        self.start_member(name)
