#!/usr/bin/env tests/python
"""A configuration can be checked, and its rules exported, on a machine that has none of the daemon's secrets."""

import json
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.paths import DAEMON

TLS = {"ca_file": "ca.crt", "cert_file": "client.crt", "key_file": "client.key"}
REDIS = {"system": "redis", "name": "jobs", "members": ["127.0.0.1:1"]}
PODS = {"namespace": "shop", "selector": "app=redis", "api_server": "https://127.0.0.1:1", "token_file": "token"}
BEARER = {"mechanism": "OAUTHBEARER", "token_file": "token"}
# Each part needs something that only the daemon's host has.
PARTS = {
    "file": {"targets": [REDIS | {"password_file": "redis.password"}]},
    "variable": {"targets": [REDIS | {"password_file": "env:QW_ABSENT"}]},
    "credential": {"targets": [REDIS | {"password_file": "credential:absent"}]},
    "key": {"targets": [REDIS | {"tls": TLS}]},
    "target file": {"target_files": ["team.yml"]},
    "file_sd": {"targets": [REDIS | {"members": {"files": ["members.yml"]}, "tls": TLS}]},
    "pods": {"targets": [REDIS | {"members": {"kubernetes": PODS}}]},
    "kafka": {"targets": [{"system": "kafka", "name": "events", "bootstrap": ["127.0.0.1:1"], "sasl": BEARER}]},
    "service account": {"targets": [{"system": "kubernetes", "name": "leases", "leases": ["shop/leader"]}]},
    "alertmanager": {"alertmanagers": [{"url": "https://127.0.0.1:1", "bearer_token_file": "token", "tls": TLS}]},
    "label": {"alerting": {"external_labels": {"site": "env:QW_ABSENT"}}},
}


class CheckInCi(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-check-")))
        self.write("team.yml", {"targets": [REDIS | {"name": "team", "password_file": "team.password"}]})
        self.write("members.yml", [{"targets": ["127.0.0.1:1"]}])

    def write(self, name, content):
        (self.folder / name).write_text(json.dumps(content))
        return self.folder / name

    def command(self, word, config, *flags):
        file = self.write("quorumwatch.yml", {"targets": [REDIS], "alertmanagers": ["http://127.0.0.1:1"]} | config)
        words = [DAEMON, word, f"--config.file={file}", *flags]
        return subprocess.run(words, env={}, capture_output=True, text=True, timeout=60, check=False)

    def test_only_a_plain_check_needs_the_secrets(self):
        for name, part in PARTS.items():
            with self.subTest(name):
                self.assertEqual(self.command("check", part).returncode, 2)
                checked = self.command("check", part, "--syntax-only")
                self.assertEqual(checked.returncode, 0, checked.stderr)
                self.assertIn("secrets and certificates were not checked", checked.stdout)
                exported = self.command("rules", part)
                self.assertIn("QuorumwatchSplitBrain", exported.stdout, exported.stderr)

    def test_the_web_configuration_needs_no_key(self):
        web = self.write("web.yml", {"tls_server_config": {"cert_file": "web.crt", "key_file": "web.key"}})
        self.assertEqual(self.command("check", {}, f"--web.config.file={web}").returncode, 2)
        self.assertEqual(self.command("check", {}, f"--web.config.file={web}", "--syntax-only").returncode, 0)

    def test_mistakes_are_found_without_the_secrets(self):
        self.write("broken.yml", [{"tragets": []}])
        for part, message in (
            ({"targets": [REDIS | {"pasword_file": "redis.password"}]}, "did you mean 'password_file'"),
            ({"targets": [REDIS | {"tls": {"cert_file": "client.crt"}}]}, "requires key_file"),
            ({"targets": [REDIS | {"members": {"files": ["broken.yml"]}}]}, "unknown key 'tragets'"),
            ({"rules": {"files": ["absent.rules.yml"]}}, "absent.rules.yml"),
            ({"alerting": {"relabel": [{"action": "drop", "regex": "("}]}}, "regex"),
            ({"placement": {"password_file": "peers.password"}}, "the login is sent only to these"),
        ):
            with self.subTest(message):
                checked = self.command("check", part, "--syntax-only")
                self.assertEqual(checked.returncode, 2)
                self.assertIn(message, checked.stderr)

    def test_lint_fatal_fails_on_a_warning(self):
        entries = [{"match": "billing", "thresholds": {"consumer_lag": "1m", "consumer_lag_critical": "2m"}}]
        entries += [{"match": "bill.*", "labels": {"team": "shop"}}]
        good, bad = ({"targets": [REDIS | {"streams": ["jobs"], "consumers": one}]} for one in (entries, entries[::-1]))
        self.assertEqual(self.command("check", good, "--lint=fatal").returncode, 0)
        self.assertEqual(self.command("check", bad).returncode, 0)
        failed = self.command("check", bad, "--lint=fatal", "--syntax-only")
        self.assertEqual(failed.returncode, 3)
        self.assertIn("warning: ", failed.stderr)
        self.assertNotIn("good", failed.stdout)


if __name__ == "__main__":
    unittest.main(verbosity=2)
