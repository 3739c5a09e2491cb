#!/usr/bin/env tests/python
"""The program accepts the forms that people type: other names of systems, short alert names, and a file or a pipe for `once`."""

import json
import re
import shlex
import subprocess
import tempfile
import unittest
from pathlib import Path

import yaml

from support.daemon import LocalDaemon
from support.paths import DAEMON
from support.ports import free_port


class TypedForms(unittest.TestCase):
    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory(prefix="qw-typed-"))

    def command(self, *words, text=None):
        return subprocess.run(
            [DAEMON, *words], input=text, cwd=self.folder, capture_output=True, text=True, timeout=60, check=False
        )

    def once(self, target):
        done = self.command("once", "-", "--output=json", text=f"targets: [{target}]")
        self.assertEqual(done.returncode, 1, done.stderr)
        return json.loads(done.stdout)

    def test_labels_have_the_standard_name_of_a_system(self):
        names = {
            "valkey": "redis",
            "MariaDB": "mysql",
            "galera": "mysql",
            "PostgreSQL": "postgres",
            "ETCD": "etcd",
            "OpenSearch": "elasticsearch",
            "Patroni": "application",
            "vault": "application",
        }
        for typed, system in names.items():
            login = ", username: u" if system in ("mysql", "postgres") else ""
            self.assertEqual(
                self.once(f"{{system: {typed}, name: a, members: ['127.0.0.1:{free_port()}']{login}}}")["system"],
                system,
            )

    def test_a_preset_supplies_the_port_and_yields_to_the_keys_of_the_target(self):
        port = free_port()
        probed = self.once(f"{{system: patroni, name: a, members: [127.0.0.1], port: {port}}}")
        self.assertEqual([failure["member"] for failure in probed["facts"]["unanswered"]], [f"127.0.0.1:{port}"])
        twice = self.command("check", "-", text="targets:\n- {system: vault, name: a, members: [db, 'db:8200']}")
        self.assertRegex(twice.stderr, "<stdin>:2:.*db:8200 is listed twice")

    def test_tls_is_a_boolean(self):
        for value, code in (("true", 2), ("false", 0)):
            done = self.command(
                "check", "-", text=f"targets: [{{system: etcd, name: a, members: ['http://db'], tls: {value}}}]"
            )
            self.assertEqual(done.returncode, code, done.stderr)
            self.assertEqual("http:// is mixed with" in done.stderr, value == "true")

    def test_once_takes_a_file(self):
        Path(self.folder, "mine.yml").write_text("targets: [{system: host, name: mine}]", encoding="utf-8")
        self.assertEqual(json.loads(self.command("once", "mine.yml", "--output=json").stdout)["target"], "mine")
        self.assertIn("did you mean '--config.file'?", self.command("once", "--config=mine.yml").stderr)
        self.assertIn("standard input", self.command("run", "--config.file=-", text="targets: []").stderr)

    def test_alert_names_need_no_prefix(self):
        config = Path(self.folder, "q.yml")
        config.write_text(
            "targets: []\nrules: {overrides: {ClockUnproved: {enabled: false}, TopicTruncated: {for: 7m}}}",
            encoding="utf-8",
        )
        printed = yaml.safe_load(self.command("rules", "--config.file=q.yml").stdout)
        rules = {rule.get("alert"): rule for group in printed["groups"] for rule in group["rules"]}
        self.assertNotIn("QuorumwatchClockUnproved", rules)
        self.assertEqual(rules["QuorumwatchTopicTruncated"]["for"], "7m")
        daemon = LocalDaemon(self.folder, config)
        self.addCleanup(daemon.stop)
        address = "--web.listen-address=" + daemon.url.removeprefix("http://")
        self.assertIn("QuorumwatchSplitBrain", self.command("explain", "SplitBrain", address).stdout)
        self.assertIn(
            "disabled in rules.overrides", self.command("explain", "QuorumwatchClockUnproved", address).stderr
        )
        both = self.command(
            "check",
            "-",
            text="targets: []\nrules: {overrides: {SplitBrain: {for: 1m}, QuorumwatchSplitBrain: {for: 2m}}}",
        )
        self.assertIn("is the same alert as", both.stderr)

    def test_the_example_of_each_command_uses_its_own_flags(self):
        commands = re.findall(r"(?m)^  ([a-z][a-z-]+)", self.command("--help").stdout)
        self.assertGreater(len(commands), 15)
        for command in commands:
            text = self.command(command, "--help").stdout
            example = shlex.split(re.split("[|>]", re.search(r"(?m)^example: (.*)", text)[1])[0])
            self.assertEqual(example[:2], ["quorumwatch", command])
            for flag in re.findall(r"--[\w.-]+", " ".join(example)):
                self.assertIn("\n  " + flag, text)


if __name__ == "__main__":
    unittest.main(verbosity=2)
