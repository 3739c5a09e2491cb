#!/usr/bin/env tests/python
"""A daemon that returns after a day pages only for the faults that it still finds. Redis and Alertmanager are real."""

import json
import re
import struct
import tempfile
import unittest
import urllib.request
from pathlib import Path

from support.daemon import LocalDaemon
from support.measured import Program
from support.ports import free_port
from support.waiting import PATIENCE, until

DAY = 86_400_000  # milliseconds
RULES = {"groups": [{"name": "own", "rules": [{"alert": "MemberDown", "expr": "quorumwatch_member_up == 0"}]}]}


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = (crc >> 1) ^ (0x82F63B78 * (crc & 1))
    return crc ^ 0xFFFFFFFF


def backdate(file, milliseconds):
    """Moves the uptime at which the state was saved, from which the daemon computes its downtime."""
    magic, _, body = file.read_bytes().split(b"\n", 2)
    body = bytearray(body)
    uptime = 16 + struct.unpack_from("<q", body, 8)[0]  # after the time and the boot ID
    struct.pack_into("<q", body, uptime, struct.unpack_from("<q", body, uptime)[0] - milliseconds)
    file.write_bytes(b"%b\n%08x %016x\n%b" % (magic, crc32c(body), len(body), body))


def fetch(url):
    with urllib.request.urlopen(url, timeout=30) as reply:
        return reply.read().decode()


def active(alertmanager):
    labels = [alert["labels"] for alert in json.loads(fetch(alertmanager + "/api/v2/alerts"))]
    return {(one["alertname"], one["target"]) for one in labels if "target" in one}


def alerts_of(*targets):
    return {(name, target) for name in ("QuorumwatchTargetDown", "MemberDown") for target in targets}


class Downtime(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="quorumwatch-downtime-")))
        self.ports = {"repaired": free_port(), "lasting": free_port()}
        (self.folder / "own.rules.yml").write_text(json.dumps(RULES))
        (self.folder / "alertmanager.yml").write_text("route: {receiver: none}\nreceivers: [{name: none}]\n")

    def spawn(self, *command):
        program = Program(list(command), self.folder / f"{command[0]}.log")
        self.addCleanup(program.stop)

    def start_alertmanager(self):
        port = free_port()
        self.spawn(
            "prometheus-alertmanager",
            f"--config.file={self.folder}/alertmanager.yml",
            f"--storage.path={self.folder}/alertmanager-{port}",
            "--cluster.listen-address=",
            f"--web.listen-address=127.0.0.1:{port}",
        )
        url = f"http://127.0.0.1:{port}"
        until(lambda: fetch(url + "/-/ready"), PATIENCE, "Alertmanager", ignoring=OSError)
        return url

    def start_daemon(self, alertmanager):
        targets = [{"system": "redis", "name": name, "members": [f"127.0.0.1:{at}"]} for name, at in self.ports.items()]
        rules = {"builtin": True, "files": ["own.rules.yml"]}
        config = self.folder / "quorumwatch.yml"
        config.write_text(json.dumps({"targets": targets, "rules": rules, "alertmanagers": [{"url": alertmanager}]}))
        daemon = LocalDaemon(self.folder, config)
        self.addCleanup(daemon.stop)
        return daemon

    def test_only_a_lasting_fault_pages_again(self):
        yesterday = self.start_alertmanager()
        daemon = self.start_daemon(yesterday)
        until(lambda: active(yesterday) >= alerts_of(*self.ports), PATIENCE, lambda: f"pages: {active(yesterday)}")
        daemon.stop()

        backdate(self.folder / "alerts.state", DAY)
        self.spawn("redis-server", "--bind", "127.0.0.1", "--port", str(self.ports["repaired"]), "--save", "")
        today = self.start_alertmanager()
        daemon = self.start_daemon(today)
        until(lambda: active(today) >= alerts_of("lasting"), PATIENCE, lambda: f"pages: {active(today)}")
        daemon.expect_values('q_probe_success{target="repaired"}', 1)
        self.assertEqual(daemon.metric("quorumwatch_alert_state_corrupt_total"), 0)
        self.assertEqual(active(today), alerts_of("lasting"))
        resolved = re.findall(r'alerts_received_total{status="resolved".*} (\S+)', fetch(today + "/metrics"))
        self.assertEqual(set(resolved), {"0"})


if __name__ == "__main__":
    unittest.main()
