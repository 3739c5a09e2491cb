#!/usr/bin/env tests/python
"""A MariaDB server that reports the version suffix of Cloud SQL."""

import gzip
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.measured import Program
from support.paths import DAEMON
from support.ports import free_port
from support.waiting import PATIENCE, until


class Hosted(unittest.TestCase):
    def test_a_managed_service_has_a_failover_time(self):
        folder, port = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-hosted-"))), free_port()
        command = ["mariadbd", "--no-defaults", "--user=root", "--skip-grant-tables", "--innodb-log-file-size=8M"]
        command += [f"--datadir={folder}", f"--tmpdir={folder}", f"--socket={folder}/socket", f"--port={port}"]
        server = Program([*command, "--bind-address=127.0.0.1", "--version=10.11.0-MariaDB-google"], folder / "log")
        self.addCleanup(server.stop)
        target = f"{{system: mysql, name: shop, members: ['127.0.0.1:{port}'], username: monitor, interval: 1s}}"
        (folder / "q.yml").write_text(f"targets: [{target}]", encoding="utf-8")

        def record():
            words = [DAEMON, "record", f"--config.file={folder}/q.yml", "--for=2s", "shop"]
            return gzip.decompress(subprocess.check_output(words)).decode()

        until(lambda: "external_failover_time" in record(), PATIENCE, record)


if __name__ == "__main__":
    unittest.main(verbosity=2)
