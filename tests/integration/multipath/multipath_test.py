#!/usr/bin/env tests/python
"""A socket that answers as multipathd does, and a folder that stands for sysfs: the lab has no device mapper."""

import json
import socketserver
import struct
import threading

from support.pasting import printed
from support.watching import Watching, main

READY, GHOST, FAULTY, PENDING = (
    ("active", "ready"),
    ("active", "ghost"),
    ("failed", "faulty"),
    ("active", "i/o pending"),
)


class Multipathd(socketserver.StreamRequestHandler):
    def handle(self):
        (size,) = struct.unpack("N", self.rfile.read(struct.calcsize("N")))
        text = self.server.text if self.rfile.read(size) == b"show maps json\0" else "fail\n"
        self.wfile.write(struct.pack("N", len(text) + 1) + text.encode() + b"\0")
        self.rfile.read()  # The client hangs up.


def maps(*paths, faults=0):
    groups = [{"paths": [{"dm_st": kernel, "chk_st": checker, "dev_st": "running"}]} for kernel, checker in paths]
    return json.dumps(
        {
            "major_version": 0,
            "minor_version": 1,
            "maps": [
                {
                    "name": "mpatha",
                    "uuid": "3600",
                    "sysfs": "dm-0",
                    "queueing": "on",
                    "path_faults": faults,
                    "path_groups": groups,
                }
            ],
        }
    )


def serve(test, name):
    server = socketserver.UnixStreamServer(test.path(name), Multipathd)
    test.addCleanup(server.server_close)
    test.addCleanup(server.shutdown)
    threading.Thread(target=server.serve_forever).start()
    return server


class Multipath(Watching):
    def has(self, *paths):
        self.server.text = maps(*paths)

    def start(self, *paths):
        self.server = serve(self, "socket")
        self.has(*paths)
        self.shell("mkdir -p sys/block/dm-0/holders sys/fs/xfs/dm-0; echo 0 0 | tee sys/block/dm-0/{inflight,stat}")
        return self.watch(
            printed("multipath", []).replace("}", f", socket: {self.path('socket')}, sysfs: {self.path('sys')}}}"),
            interval="500ms",
        )

    def test_a_restart_of_the_daemon_keeps_a_removed_path(self):
        daemon = self.start(READY, READY)
        daemon.expect_values("q_multipath_usable_paths", 2)
        self.has(READY)
        daemon.expect_values("q_multipath_usable_paths", 1)
        daemon = self.restart_daemon()
        daemon.expect_values("q_multipath_usable_paths", 1)
        daemon.rounds(2)
        self.assertEqual(daemon.metric("quorumwatch_multipath_expected_paths"), 2)

    def test_situations(self):
        daemon = self.start(READY)
        self.has(READY, PENDING, GHOST, GHOST)
        daemon.expect_values("q_multipath_usable_paths == q_multipath_expected_paths", 4)
        daemon.expect_quiet()
        for paths in ((READY, FAULTY, GHOST, FAULTY), (READY,)):
            self.has(*paths)
            daemon.expect_values(
                "q_multipath_usable_paths < q_multipath_expected_paths", len(paths) - paths.count(FAULTY)
            )
        daemon.expect_alert("PathsDegraded")
        self.has(FAULTY, FAULTY)
        daemon.expect_text("mpatha: multipath device has no paths left, and I/O is blocked")
        daemon.expect_alert("PathsLost")
        self.assert_metrics_are_sound(daemon)

        self.shell("rmdir sys/fs/xfs/dm-0")
        daemon.expect_values("q_multipath_leftover", 1)
        daemon.expect_resolved()
        self.server.text = "timeout\n"
        daemon.expect_text("uxsock_timeout")
        daemon.expect_values("q_multipath_leftover")
        daemon.expect_alert("TargetDown")
        for faults in range(6):
            self.server.text = maps(READY, READY, GHOST, GHOST, faults=faults * 2)
            daemon.expect_values("q_multipath_path_faults_total", faults * 2)
        daemon.expect_alert("PathsFlap")


if __name__ == "__main__":
    main()
