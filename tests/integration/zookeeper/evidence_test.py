#!/usr/bin/env tests/python
"""What a standalone ZooKeeper server shows without the write check. This test has recordings in tests/replay/evidence."""

import socket
import struct

from support.default_daemons import DefaultDaemons, clients, deep
from support.watching import main


def open_and_close_session(address):
    """These are two transactions."""
    with socket.create_connection((address, 2181), timeout=3) as server:
        for request in (struct.pack(">iqiqi16s", 0, 0, 4000, 0, 16, b""), struct.pack(">ii", 1, -11)):
            server.sendall(struct.pack(">i", len(request)) + request)
            server.recv(100)


@deep
class Evidence(DefaultDaemons):
    def test_standalone(self):
        (name,) = self.lab("up", "--disk", "256", "zookeeper", "--members", "1", "--apart")["started"]
        address = self.lab("show")["nodes"][name]["address"]
        daemon = self.start_daemon("daemon", "zookeeper", [address])
        with clients(3, lambda: open_and_close_session(address)):
            # As for a snapshot of the volume.
            self.lab("disk", "freeze", name)
            daemon.rounds(6)
            self.lab("heal", name)
            daemon.rounds(2)
            daemon.expect_quiet()
            self.lab("disk", "freeze", name)
            self.await_page(daemon, "WritesFailing", "transaction log")
            self.lab("heal", name)
            daemon.expect_resolved()


if __name__ == "__main__":
    main()
