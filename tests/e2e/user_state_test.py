#!/usr/bin/env tests/python
"""Without --storage.path, a daemon keeps its state in the user's state directory, and the commands find it there."""

import gzip
import json
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.daemon import LocalDaemon
from support.paths import DAEMON
from support.waiting import PATIENCE, until

WITHOUT_STORAGE = "running without storage"


class UserState(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-user-state-")))
        self.home = self.folder / "home"
        self.home.mkdir()
        self.states = self.home / ".local/state/quorumwatch"

    def program(self, *variables):
        return ("env", "-u", "STATE_DIRECTORY", "-u", "XDG_STATE_HOME", f"HOME={self.home}", *variables, DAEMON)

    def config(self, name):
        """The files have the same name in different directories. Each has one alert that always fires."""
        directory = self.folder / name
        directory.mkdir(exist_ok=True)
        rule = {"alert": name, "expr": "vector(1)"}
        (directory / "rules.yml").write_text(json.dumps({"groups": [{"name": "own", "rules": [rule]}]}))
        rules = {"builtin": False, "files": ["rules.yml"], "interval": "1s"}
        targets = [{"system": "redis", "name": name, "members": ["127.0.0.1:1"], "interval": "1s"}]
        (directory / "quorumwatch.yml").write_text(json.dumps({"targets": targets, "rules": rules}))
        return directory / "quorumwatch.yml"

    def start(self, config, *variables):
        logs = tempfile.mkdtemp(dir=self.folder)
        daemon = LocalDaemon(logs, config, program=self.program(*variables), stores=False)
        self.addCleanup(daemon.stop)
        return daemon

    def wait_for_alert(self, daemon):
        return until(lambda: [one for one in daemon.alerts() if one["state"] == "firing"], PATIENCE, "the alert")[0]

    def output(self, *words):
        done = subprocess.run([*self.program(), *words], capture_output=True, timeout=60, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def test_a_restart_keeps_the_alert(self):
        config = self.config("Orders")
        first = self.start(config)
        since = self.wait_for_alert(first)["activeAt"]
        first.stop()
        self.assertEqual(self.wait_for_alert(self.start(config))["activeAt"], since)
        (state,) = self.states.iterdir()
        self.assertEqual(state.stat().st_mode & 0o777, 0o700)

    def test_each_configuration_has_its_own_history(self):
        configs = {name: self.config(name) for name in ("Orders", "Billing")}
        for daemon in [self.start(config) for config in configs.values()]:
            self.wait_for_alert(daemon)
            daemon.rounds(2)
            daemon.stop()
        for name, other in (("Orders", "Billing"), ("Billing", "Orders")):
            flag = f"--config.file={configs[name]}"
            recording = gzip.decompress(self.output("record", flag, "--since=1h"))
            for text in (self.output("report", flag), self.output("replay", flag), recording):
                self.assertIn(name.encode(), text)
                self.assertNotIn(other.encode(), text)

    def test_a_second_daemon_with_the_same_file_runs_without_storage(self):
        config = self.config("Orders")
        first, second = self.start(config), self.start(config)
        self.wait_for_alert(second)
        self.assertNotIn(WITHOUT_STORAGE, first.log.read_text())
        self.assertRegex(second.log.read_text(), f"{WITHOUT_STORAGE}.*process {first.pid}")

    def test_a_directory_that_cannot_be_created_does_not_prevent_the_start(self):
        config = self.config("Orders")
        for variable in (f"XDG_STATE_HOME={config}/state", f"HOME={self.folder}/absent"):
            daemon = self.start(config, variable)
            self.wait_for_alert(daemon)
            self.assertIn(WITHOUT_STORAGE, daemon.log.read_text())
        self.assertFalse((self.folder / "absent").exists())

    def test_the_variables_take_precedence_over_the_home_directory(self):
        config = self.config("Orders")
        self.start(config, f"XDG_STATE_HOME={self.folder}/xdg")
        self.start(config, f"STATE_DIRECTORY={self.folder}/service")
        self.start(config, "STATE_DIRECTORY=")
        self.assertEqual(len(list(self.folder.glob("xdg/quorumwatch/*/lock"))), 1)
        self.assertTrue((self.folder / "service/lock").exists())
        self.assertEqual(list(self.home.iterdir()), [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
