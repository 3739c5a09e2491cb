import contextlib
import os
import socket
import struct

from support.conformance.column import wait
from support.conformance.columns import zookeeper
from support.conformance.harmless.column import Bound, Harmless
from support.lab.qwlab import ask
from support.pasting import BLOCKS

_CREATE, _GET_DATA, _SET_DATA, _GET_CHILDREN, _CLOSE = 1, 4, 5, 8, -11


def sized(data):
    return struct.pack(">i", len(data)) + data


class Zookeeper(Harmless, zookeeper.Zookeeper):
    setup_blocks = ("conf zookeeper zoo.cfg", "conf zookeeper-write-check zoo.cfg")
    up = "zookeeper --tick 1000 " + " ".join(f"--set {BLOCKS[info]}" for info in setup_blocks)
    has_disks = True
    inapplicable = {"new_password": "The daemon has no account in ZooKeeper."}
    bounds = {
        "connections": Bound("A brief one to each server in each probe round, and one session", fixed=3 * 4),
        "znode name bytes": Bound("adds no znode"),
        "log bytes": Bound("under 100 bytes for each check", per_check=100),
    }
    path_of_check = "/quorumwatch-write-check"

    def follow_manual(self):
        """The servers were started with the manual's settings."""

    def checked_target(self, keys=None):
        return self.target(keys) | {"write_check": {"path": self.path_of_check}}

    def request(self, name, operation, path, rest=b"\0"):
        """The body of the reply to one request, in a session of its own."""
        messages = (
            struct.pack(">iqiqi16s", 0, 0, 10_000, 0, 16, b""),
            struct.pack(">ii", 1, operation) + sized(path) + rest,
            struct.pack(">ii", 2, _CLOSE),
        )
        replies = []
        try:
            with socket.create_connection((self.address(name), 2181), 3) as server, server.makefile("rb") as stream:
                for message in messages:
                    server.sendall(sized(message))
                    replies.append(stream.read(int.from_bytes(stream.read(4))))
        except OSError as problem:
            raise ask.NotReady(str(problem)) from None
        if replies[1][12:16] != bytes(4):
            raise ask.NotReady(f"the reply is {replies[1]}")
        return replies[1][16:]

    def read(self, operation, path):
        return wait(lambda: self.request(self.names[0], operation, path), f"a read of {path}")

    def write_through(self, name, data):
        return self.request(name, _SET_DATA, b"/load", sized(data.encode()) + struct.pack(">i", -1))

    def seed(self):
        rest = sized(b"paid") + struct.pack(">ii", 1, 31) + sized(b"world") + sized(b"anyone") + bytes(4)
        self.read(_GET_DATA, b"/")
        for path in (b"/orders", b"/load"):
            self.request(self.names[0], _CREATE, path, rest)

    def application_state(self):
        """A reply includes the zxids of the last changes to the data and the children, which trigger watches."""
        return [self.read(_GET_DATA, path) for path in (b"/", b"/orders")]

    def assert_replicating(self):
        value = os.urandom(8).hex()
        wait(lambda: self.write_through(self.names[0], value), "a write")
        wait(
            lambda: all(value.encode() in self.request(name, _GET_DATA, b"/load") for name in self.names),
            "the write on all servers",
        )

    @contextlib.contextmanager
    def downstream(self):
        """Nothing triggers a watch, even if the check is pointed at the application's own znode."""
        before, self.path_of_check = self.application_state(), "/orders"
        yield
        del self.path_of_check
        self.assertEqual(self.application_state(), before)

    def footprint(self):
        return {
            "connections": self.daemon_connections(),
            "znode name bytes": len(self.read(_GET_CHILDREN, b"/")),
            "log bytes": self.preallocated_bytes_used(self.names[0], "version-2/log.*"),
        }
