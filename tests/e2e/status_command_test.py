#!/usr/bin/env tests/python
"""`quorumwatch status` reports the running daemon's verdict while a real Redis server fails."""

import json
import re
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.daemon import LocalDaemon
from support.measured import Program
from support.paths import DAEMON
from support.ports import free_port
from support.waiting import PATIENCE, until


def status(url, *words):
    return subprocess.run(
        [DAEMON, "status", *words],
        env={"QUORUMWATCH_URL": url},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


class StatusCommand(unittest.TestCase):
    def test_once_calls_lost_messages_critical_only_for_a_declared_consumer(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-once-")))
        port, log = str(free_port()), folder / "redis.log"
        command = ["redis-server", "--bind", "127.0.0.1", "--port", port, "--save", "", "--dir", str(folder)]
        self.addCleanup(Program(command, log).stop)
        until(lambda: b"Ready to accept" in log.read_bytes(), PATIENCE, "Redis to start")
        commands = ["XGROUP CREATE jobs workers 0 MKSTREAM", "XADD jobs 1-1 n 1"]
        commands += ["XREADGROUP GROUP workers w STREAMS jobs >", "XACK jobs workers 1-1"]
        commands += ["XADD jobs * n 1"] * 20 + ["XTRIM jobs MAXLEN 5"]
        subprocess.run(["redis-cli", "-p", port], input="\n".join(commands).encode(), capture_output=True, check=True)

        target = {"system": "redis", "name": "jobs", "members": [f"127.0.0.1:{port}"], "streams": ["jobs"]}
        for severity, keys in (("warning", {}), ("critical", {"consumers": [{"match": "workers", "purpose": "work"}]})):
            (folder / "q.yml").write_text(json.dumps({"targets": [target | keys]}), encoding="utf-8")
            once = [DAEMON, "once", f"--config.file={folder}/q.yml", "--fail-on=warning"]
            done = subprocess.run(once, capture_output=True, text=True, timeout=60, check=False)
            self.assertIn(f"{severity}: redis jobs: workers on jobs: lossy", done.stderr)

    def test_an_outage_of_one_target(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-status-")))
        servers, targets = {}, []
        for name in ("jobs", "sessions"):
            port = free_port()
            command = ["redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", "", "--dir", str(folder)]
            log = folder / f"{name}.log"
            servers[name] = Program(command, log)
            self.addCleanup(servers[name].stop)
            until(lambda log=log: b"Ready to accept" in log.read_bytes(), PATIENCE, "Redis to start")
            targets.append({"system": "redis", "name": name, "members": [f"127.0.0.1:{port}"], "interval": "2s"})
        (folder / "q.yml").write_text(json.dumps({"targets": targets}), encoding="utf-8")
        daemon = LocalDaemon(folder, folder / "q.yml")
        self.addCleanup(daemon.stop)

        def screen():
            return status(daemon.url).stdout

        until(lambda: status(daemon.url, "--fail-on=warning").returncode == 0, PATIENCE, screen, pause=1)
        self.assertRegex(screen(), r"jobs +redis +healthy +1/1 +127\.0\.0\.1:")

        servers["jobs"].stop()
        until(lambda: "(critical alert raised)" in screen(), PATIENCE, screen, pause=1)
        text = screen()
        self.assertRegex(text, r"Alert: +not sent")
        self.assertRegex(text, r"Problem: +redis jobs: ")
        self.assertLessEqual(max(map(len, text.splitlines())), 120, text)
        for view in (text, daemon.page()):
            self.assertIn("This daemon notifies nobody: no Alertmanager is configured.", view)
        self.assertRegex(text, r"(?s)^Health: critical.*First step: \w.*jobs +redis +critical +0/1")
        self.assertIn("jobs", daemon.get(re.search(rf"Details: +{re.escape(daemon.url)}(\S+)", text)[1]))
        self.assertEqual(json.loads(status(daemon.url, "--json").stdout)["verdict"]["state"], "critical")

        self.assertEqual(status(daemon.url).returncode, 0)
        self.assertEqual(status(daemon.url.removeprefix("http://")).returncode, 0)
        self.assertEqual(status(daemon.url, "--fail-on=warning").returncode, 3)
        self.assertEqual(status(daemon.url, "redis/jobs", "--fail-on=critical").returncode, 3)
        self.assertEqual(status(daemon.url, "sessions", "--fail-on=critical").returncode, 0)
        misspelled = status(daemon.url, "sesions", "--fail-on=critical")
        self.assertEqual(misspelled.returncode, 1)
        self.assertIn("did you mean 'sessions'?", misspelled.stderr)

    def test_an_unreadable_rules_folder_warns_at_the_start_and_fails_a_reload(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-status-")))
        rules, readable = folder / "rules", folder / "readable"
        readable.mkdir()
        group = {"name": "own", "rules": [{"alert": "OwnAlert", "expr": "vector(0) > 1"}]}
        (readable / "own.yml").write_text(json.dumps({"groups": [group]}))
        (folder / "q.yml").write_text(json.dumps({"targets": [], "rules": {"files": ["rules/*.yml"]}}))
        # Unlike permissions, a link to itself stops root too.
        rules.symlink_to(rules)
        daemon = LocalDaemon(folder, folder / "q.yml")
        self.addCleanup(daemon.stop)

        def reload_with(destination, is_shown):
            rules.unlink()
            rules.symlink_to(destination)
            daemon.process.send_signal(signal.SIGHUP)
            until(lambda: is_shown(status(daemon.url).stdout), PATIENCE, lambda: status(daemon.url).stdout)

        self.assertIn("rules are not loaded: rules.files: cannot list", status(daemon.url).stdout)
        daemon.expect_text("rules are not loaded")
        reload_with(readable, lambda text: text and "rules.files" not in text)
        reload_with(rules, lambda text: re.search("last reload failed.*cannot list", " ".join(text.split())))
        daemon.expect_text("last reload failed")
        self.assertIn("OwnAlert", daemon.get("/api/v1/rules"))
        self.assertEqual(status(daemon.url, "--fail-on=warning").returncode, 0)
        reload_with(readable, lambda text: text and "reload failed" not in text)

    def test_no_daemon_is_an_error(self):
        done = status(f"http://127.0.0.1:{free_port()}")
        self.assertEqual((done.returncode, done.stdout), (1, ""))
        self.assertIn("set QUORUMWATCH_URL", done.stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
