#!/usr/bin/env tests/python
"""One hung, one slow-loris, one gigabyte-sending and one dead-DNS target among 100.

The 96 healthy targets are one real redis-server, asked once a second each. Two daemons run at the same time, so that both
meet the same load of the machine: one with the 96 alone (the control) and one with the four bad ones beside them.
What is compared comes from the daemon's own page and from /proc.

    QW_BUILD_DIR=build/release tests/e2e/hostile_targets_test.py
"""
import contextlib
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from pathlib import Path

from support.daemon import LocalDaemon
from support.paths import DAEMON
from support.ports import free_port

HEALTHY = 96
SECONDS = float(os.environ.get("QW_HOSTILE_SECONDS", "20"))
REPLY_CAP = 1 << 20
MUTE_RESOLVER = "127.0.0.9"


class Late(AssertionError):
    """Rounds were not on time."""


class Server(threading.Thread):
    """Accepts on loopback and treats every client with `behave(socket)` in a thread of its own."""

    def __init__(self, behave):
        super().__init__(daemon=True)
        self.listener = socket.create_server(("127.0.0.1", 0), backlog=128)
        self.port = self.listener.getsockname()[1]
        self.behave = behave
        self.sent = 0
        self.most_sent = 0
        self.start()

    def run(self):
        while True:
            client, _ = self.listener.accept()
            threading.Thread(target=self.serve, args=(client,), daemon=True).start()

    def serve(self, client):
        with contextlib.suppress(OSError):
            client.recv(65536)
            self.behave(self, client)
        client.close()


def hang(_server, client):
    while client.recv(65536):
        pass


def one_byte_a_second(_server, client):
    for byte in b"*3\r\n$6\r\nmaster\r\n" * 1000:
        client.sendall(bytes([byte]))
        time.sleep(1)


def gigabyte(server, client):
    client.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 65536)
    sent = 0
    # Announces no length, which would be refused at once: it simply never ends.
    client.sendall(b"+")
    block = b"x" * 65536
    try:
        while sent < 1_000_000_000:
            sent += client.send(block)
    finally:
        server.sent += sent
        server.most_sent = max(server.most_sent, sent)


def values(page, name):
    """All values of a series name, with their label text."""
    found = re.findall(rf"^{name}(?:\{{(.*)\}})? (\S+)$", page, re.M)
    return [(labels, float(value)) for labels, value in found]


def quantile(page, name, q):
    """A quantile of a histogram over all its label sets, interpolated within its bucket, in seconds."""
    buckets = {}
    for labels, value in values(page, name + "_bucket"):
        bound = float(re.search(r'le="([^"]+)"', labels).group(1))
        buckets[bound] = buckets.get(bound, 0) + value
    bounds = sorted(buckets)
    total = buckets[bounds[-1]]
    below, low = 0, 0.0
    for bound in bounds:
        if buckets[bound] >= q * total:
            inside = buckets[bound] - below
            return low + (bound - low) * ((q * total - below) / inside if inside else 1)
        below, low = buckets[bound], bound
    return low


def start(folder, config):
    path, resolv = Path(folder, "quorumwatch.yml"), Path(folder, "resolv.conf")
    path.write_text(config)
    resolv.write_text(f"nameserver {MUTE_RESOLVER}\n")
    # A mount namespace of its own, so that the daemon asks a name server that never answers.
    mount = f'mount --bind "{resolv}" "{os.path.realpath("/etc/resolv.conf")}" && exec "$@"'
    return LocalDaemon(folder, path, program=["unshare", "-m", "sh", "-c", mount, "sh", DAEMON], stores=False)


class HostileTargets(unittest.TestCase):
    def setUp(self):
        self.folder = tempfile.mkdtemp(prefix="quorumwatch-hostile-")
        self.addCleanup(shutil.rmtree, self.folder, ignore_errors=True)
        self.redis_port = free_port()
        redis = subprocess.Popen(["redis-server", "--port", str(self.redis_port), "--bind", "127.0.0.1", "--save", "",
                                  "--dir", self.folder], stdout=subprocess.DEVNULL)
        self.addCleanup(lambda: (redis.kill(), redis.wait()))
        self.mute = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.mute.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.mute.bind((MUTE_RESOLVER, 53))
        self.addCleanup(self.mute.close)

    def config(self, bad):
        lines = ["defaults: {interval: 1s, timeout: 500ms}", "rules: {builtin: false}", "targets:"]
        for i in range(HEALTHY):
            lines.append(f'  - {{system: redis, name: healthy-{i}, members: ["127.0.0.1:{self.redis_port}"]}}')
        for name, member in bad.items():
            lines.append(f'  - {{system: redis, name: {name}, members: ["{member}"]}}')
        return "\n".join(lines) + "\n"

    def measure(self, bad):
        """The page and the peak memory of the control, and of the daemon with the bad targets."""
        with contextlib.ExitStack() as running:
            daemons = []
            for targets in ({}, bad):
                daemons.append(start(tempfile.mkdtemp(dir=self.folder), self.config(targets)))
                running.callback(lambda daemon=daemons[-1]: self.assertEqual(daemon.stop(), 0))
            time.sleep(SECONDS)
            return [(daemon.get("/metrics", timeout=5), round(daemon.take_peak() * 1024)) for daemon in daemons]

    def test_the_other_96_are_unaffected(self):
        """Only the comparison of lateness is repeated: harm would show in every run, while a machine that stalls spoils one."""
        for _ in range(2):
            try:
                return self.compare()
            except Late as late:
                print(f"once more: {late}")
        return self.compare()

    def compare(self):
        big = Server(gigabyte)
        (control_page, control_peak), (page, peak) = self.measure({
            "hung": f"127.0.0.1:{Server(hang).port}",
            "slow-loris": f"127.0.0.1:{Server(one_byte_a_second).port}",
            "gigabyte": f"127.0.0.1:{big.port}",
            "dead-dns": "redis.dead.example:6379",
        })
        failures = [f for f in values(page, "quorumwatch_probe_round_failures_total") if 'target="healthy-' in f[0]]
        self.assertEqual([], [labels for labels, value in failures if value], "healthy targets failed")
        success = dict(values(page, "quorumwatch_probe_success"))
        for labels, value in success.items():
            bad = 'target="healthy-' not in labels
            self.assertEqual(value, 0 if bad else 1, labels)
        self.assertEqual(len(success), HEALTHY + 4)

        lateness = "quorumwatch_probe_start_lateness_seconds"
        control, beside = quantile(control_page, lateness, 0.99), quantile(page, lateness, 0.99)
        print(f"lateness p99: alone {control * 1e3:.2f} ms, beside the bad four {beside * 1e3:.2f} ms")
        print(f"peak memory: alone {control_peak} KiB, beside the bad four {peak} KiB; "
              f"most bytes taken from the gigabyte server {big.most_sent}")
        self.assertLess(peak - control_peak, (REPLY_CAP >> 10) + 2048)
        # What was read, plus what the kernel buffers on both sides of loopback.
        self.assertLess(big.most_sent, REPLY_CAP + (8 << 20))
        if beside >= control + max(0.002, control / 2):
            raise Late("rounds begin later beside the bad four")


if __name__ == "__main__":
    if os.geteuid() != 0 or not shutil.which("redis-server"):
        print("NOT TESTED: hostile targets need root, for a mount namespace, and redis-server")
        sys.exit(1 if os.environ.get("CI") else 77)
    unittest.main(verbosity=2)
