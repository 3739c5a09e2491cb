#!/usr/bin/env -S PYTHONPATH=tests /usr/bin/python3 -B
"""Prometheus scrapes a daemon with the files of docs/production.md, in a network namespace without any route."""

import ctypes
import json
import os
import subprocess
import sys
import tempfile
import unittest
import urllib.request
from pathlib import Path

from support import blocks
from support.paths import DAEMON, ROOT
from support.waiting import PATIENCE, until

CLONE_NEWNET = 0x40000000
PASSWORD, HASH = "example", "$2y$10$abcdefghijklmnopqrstuum07vmGq4SyG7w9SfXuOAyD5WMiIMdTu"


class Production(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-production-")))
        changes = {
            "HASH": HASH,
            "monitor-a.example": "127.0.0.1",
            "/run/credentials/quorumwatch.service": str(self.folder),
            "/usr/share/quorumwatch/rules": f"{ROOT}/dashboards/alerts",
        }
        for block in blocks.of(f"{ROOT}/docs/production.md"):
            text = block.text
            for printed, local in changes.items():
                text = text.replace(printed, local)
            (self.folder / block.info.split()[1]).write_text(text)
        self.shell(f"""ip link set lo up; umask 077; printf {PASSWORD} | tee postgres redis quorumwatch.password
            openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=monitor -addext subjectAltName=IP:127.0.0.1 \\
                -keyout web.key -out web.crt; cp web.crt ca.crt""")

    def shell(self, command):
        return subprocess.run(
            ["sh", "-ec", command], cwd=self.folder, capture_output=True, text=True, check=True
        ).stdout

    def start(self, *command):
        env = {"PATH": os.environ["PATH"], "CREDENTIALS_DIRECTORY": str(self.folder)}
        self.addCleanup(self.enterContext(subprocess.Popen(command, cwd=self.folder, env=env)).terminate)

    def test_prometheus_scrapes_every_target_and_others_need_the_password(self):
        self.start(DAEMON, "run", "--config.file=quorumwatch.yml", "--web.config.file=web.yml", "--storage.path=state")
        self.start("prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data", "--log.level=warn")

        def scraped():
            url = 'http://127.0.0.1:9090/api/v1/query?query=quorumwatch_probe_success{cluster="prod"}'
            with urllib.request.urlopen(url, timeout=PATIENCE) as reply:
                return {series["metric"]["target"] for series in json.load(reply)["data"]["result"]}

        until(lambda: scraped() == {"monitor-a", "orders", "sessions"}, 60 + PATIENCE, "a scrape", ignoring=OSError)
        status = self.shell("curl -s --cacert ca.crt -o /dev/null -w %{http_code} https://127.0.0.1:10979/metrics")
        self.assertEqual(status, "401")


if __name__ == "__main__":
    if ctypes.CDLL(None).unshare(CLONE_NEWNET) != 0:
        print("NOT TESTED: needs root, to create a network namespace")
        sys.exit(1 if os.environ.get("CI") else 77)
    unittest.main(verbosity=2)
