#!/usr/bin/env tests/python
"""A lock's value can release the lock, so the daemon shows and stores it only if it is a member's name."""

import gzip
import hashlib
import json
import os
import signal
from pathlib import Path

from support.waiting import PATIENCE, until
from support.watching import Watching, main

TOKEN = "4f1c9a7be2d04c55"
PATHS = ("/metrics", "/api/v1/targets", "/api/v1/health", "/api/v1/journal", "/api/v1/alerts")


def short_hash(value):
    return "sha256:" + hashlib.sha256(value.encode()).hexdigest()[:8]


class LockValues(Watching):
    def check(self, system, address, put):
        """`put` is the command that writes a value to the key `leader`."""
        self.write("status.json", json.dumps({"name": "job-1", "leads": True}))
        self.lab("host", "job")
        server = ("python3.15", "-m", "http.server", "8080", "--directory", self.path(""))
        job = self.lab("run", "--at", "job", "job", "--", *server)["address"] + ":8080"
        self.shell(f"{put} job-1")
        daemon = self.watch(
            f"- {{system: {system}, name: store, members: [{address}], locks: [leader]}}\n"
            f"- {{system: application, name: jobs, members: ['{job}'], path: /status.json, instance: /name,\n"
            f"   leader: {{pointer: /leads}}, lock: {{target: {system}/store, scope: leader}}}}\n"
        )
        daemon.expect_values('q_lock_holder{holder="job-1"}', 1)

        for value, is_member in ((TOKEN, False), (f"job-1:{TOKEN}", True)):
            self.shell(f"{put} {value}")
            daemon.expect_values(f'q_lock_holder{{holder="{short_hash(value)}"}}', 1)
            daemon.expect_values(f'q_leader_lock_holder{{holder="{job if is_member else short_hash(value)}"}}', 1)
            self.assertNotIn(TOKEN, daemon.pages() + "".join(map(daemon.get, PATHS)))

        # The daemon writes its last rounds when it stops.
        pid = self.lab("show")["nodes"]["daemon"]["pid"]
        os.kill(pid, signal.SIGTERM)
        until(lambda: not os.path.exists(f"/proc/{pid}/exe"), PATIENCE, "the daemon to stop")
        files = [file.read_bytes() for file in Path(self.path("daemon-state")).rglob("*") if file.is_file()]
        stored = b"".join(gzip.decompress(data) if data.startswith(b"\x1f\x8b") else data for data in files)
        self.assertIn(short_hash(TOKEN).encode(), stored)
        self.assertNotIn(TOKEN.encode(), stored)

    def test_redis(self):
        (address,) = self.servers("redis", "--replicas", "0", "--sentinels", "0")
        self.check("redis", address, f"redis-cli -h {address} SET leader")

    def test_etcd(self):
        (address,) = self.servers("etcd", "--members", "1")
        self.check("etcd", address, f"etcdctl --endpoints {address}:2379 put leader")


if __name__ == "__main__":
    main()
