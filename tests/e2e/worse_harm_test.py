#!/usr/bin/env tests/python
"""A person silences a page with its link, and the harm then grows: real servers, the daemon, and Alertmanager with the shipped files."""

import json
import socket
import subprocess
import tempfile
import unittest
import urllib.request
from pathlib import Path

import yaml

from support.daemon import LocalDaemon
from support.measured import Program
from support.paths import ROOT
from support.ports import free_port
from support.receivers import Receivers
from support.silences import create_silence, filter_of
from support.waiting import PATIENCE, until


class WorseHarm(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-worse-harm-")))
        self.receivers = self.enterContext(Receivers())
        config = yaml.safe_load(Path(ROOT, "deploy/alertmanager.yml").read_text(encoding="utf-8"))
        config["templates"] = [f"{ROOT}/deploy/quorumwatch.tmpl"]
        slack = {"api_url": f"http://{self.receivers.http}/pager", "text": '{{ template "quorumwatch.text" . }}'}
        config["receivers"] = [
            {"name": receiver["name"], "slack_configs": [slack] if receiver["name"] == "pager" else []}
            for receiver in config["receivers"]
        ]
        (self.folder / "alertmanager.yml").write_text(json.dumps(config))
        address = f"127.0.0.1:{free_port()}"
        self.alertmanager = f"http://{address}"
        flags = [f"--config.file={self.folder}/alertmanager.yml", f"--storage.path={self.folder}/alertmanager"]
        self.start("prometheus-alertmanager", *flags, "--cluster.listen-address=", f"--web.listen-address={address}")
        until(lambda: self.get("/-/ready"), PATIENCE, "Alertmanager", ignoring=OSError)

    def start(self, *command):
        program = Program(command, self.folder / "servers.log")
        self.addCleanup(program.stop)
        return program

    def get(self, path):
        with urllib.request.urlopen(self.alertmanager + path, timeout=PATIENCE) as reply:
            return reply.read()

    def pages(self):
        return [message["attachments"][0]["text"] for message in self.receivers.messages("pager")]

    def test_a_dead_server_pages_with_its_own_text_after_the_page_for_the_login_was_silenced(self):
        port = str(free_port())
        server = self.start("redis-server", "--port", port, "--bind", "127.0.0.1", "--save", "", "--requirepass", "new")
        ping = ["redis-cli", "-p", port, "ping"]
        until(lambda: b"NOAUTH" in subprocess.run(ping, capture_output=True, check=False).stdout, PATIENCE, "Redis")
        (self.folder / "password").write_text("old")
        target = {"system": "redis", "name": "sessions", "members": [f"127.0.0.1:{port}"], "password_file": "password"}
        config = {
            "targets": [target | {"interval": "1s"}],
            "alertmanagers": [self.alertmanager],
            # Problems that begin within 15 s are one fault.
            "rules": {"overrides": {"QuorumwatchTargetDown": {"for": "20s"}}},
        }
        (self.folder / "quorumwatch.yml").write_text(json.dumps(config))
        self.addCleanup(LocalDaemon(self.folder, self.folder / "quorumwatch.yml").stop)

        first, *_ = until(self.pages, PATIENCE, "the page for the login")
        self.assertIn("WRONGPASS", first)
        create_silence(self.alertmanager, first)
        server.stop()
        second, *_ = until(lambda: self.pages()[1:], PATIENCE, "the page for the dead server")

        self.assertNotIn("WRONGPASS", second)
        self.assertIn("connection refused", second)
        self.assertNotEqual(first.splitlines()[1], second.splitlines()[1], "the first step")
        states = {
            alert["labels"].get("worsened"): alert["status"]["state"]
            for alert in json.loads(self.get("/api/v2/alerts?filter=alertname=QuorumwatchTargetDown"))
        }
        self.assertEqual(states, {None: "suppressed", "outage": "active"})

    def start_haproxy(self, *backends):
        """Returns its address, and the listening socket that is the only server of each backend."""
        servers = {name: self.enterContext(socket.create_server(("127.0.0.1", 0), backlog=1024)) for name in backends}
        address = f"127.0.0.1:{free_port()}"
        lines = ["defaults", "mode http", "timeout connect 5s", "timeout client 5s", "timeout server 5s"]
        lines += ["frontend stats", f"bind {address}", "stats uri /stats"]
        for name, server in servers.items():
            lines += [f"backend {name}", f"server one 127.0.0.1:{server.getsockname()[1]} check inter 1s fall 1"]
        (self.folder / "haproxy.cfg").write_text("\n".join([*lines, ""]))
        self.start("/usr/sbin/haproxy", "-db", "-f", str(self.folder / "haproxy.cfg"))
        return address, servers

    def start_daemon(self, name, config):
        folder = self.folder / name
        folder.mkdir(exist_ok=True)
        own = {"alerting": {"external_labels": {"daemon": name}}}
        (folder / "quorumwatch.yml").write_text(json.dumps(config | own))
        daemon = LocalDaemon(folder, folder / "quorumwatch.yml")
        self.addCleanup(daemon.stop)
        return daemon

    def backend_alerts(self):
        return json.loads(self.get("/api/v2/alerts?filter=severity=critical&filter=target=front"))

    def test_a_further_backend_rings_after_the_page_for_two_others_was_silenced(self):
        address, servers = self.start_haproxy("reports", "exports", "ledger")
        rule = {
            "alert": "BackendEmpty",
            "expr": "quorumwatch_backend_usable_servers == 0",
            "for": "30s",
            "labels": {"severity": "critical"},
        }
        (self.folder / "own.yml").write_text(json.dumps({"groups": [{"name": "own", "rules": [rule]}]}))
        target = {"system": "haproxy", "name": "front", "members": [f"http://{address}/stats"]}
        config = {
            # By default, a backend that has never had a session may be down.
            "targets": [target | {"backends": [{"match": ".*", "expect": "all_up"}]}],
            "alertmanagers": [self.alertmanager],
            "rules": {"files": [str(self.folder / "own.yml")]},
        }
        daemons = [self.start_daemon(name, config) for name in "ab"]
        for daemon in daemons:
            daemon.expect_values("q_backend_usable_servers", 1, 1, 1)

        servers["reports"].close()
        servers["exports"].close()
        until(lambda: len(self.backend_alerts()) == 8, PATIENCE, self.backend_alerts)

        def newest_page(*words):
            return [page for page in self.pages() if all(word in page for word in words)][-1:]

        for name in ("QuorumwatchBackendDown", "BackendEmpty"):
            # The link of a page about one backend would name that backend.
            pages = until(
                lambda name=name: [page for page in newest_page(name) if "backend=" not in filter_of(page)],
                PATIENCE,
                self.pages,
            )
            create_silence(self.alertmanager, pages[0])
        # Subjects that fail within a minute are one fault.
        is_later = 'time() - ALERTS_FOR_STATE{alertname="BackendEmpty"} > 70'
        until(lambda: daemons[0].values(is_later), PATIENCE, "a minute to pass")
        servers["ledger"].close()
        for name in ("QuorumwatchBackendDown", "BackendEmpty"):
            until(lambda name=name: newest_page(name, "ledger"), PATIENCE, self.pages)
        until(lambda: len(self.backend_alerts()) == 12, PATIENCE, self.backend_alerts)

        def states():
            return sorted(
                (alert["labels"]["backend"], alert["labels"]["fault"], alert["status"]["state"])
                for alert in self.backend_alerts()
            )

        expected = sorted(
            (backend, f"haproxy front: {harm}{suffix}", state)
            for harm in ("backend down", "BackendEmpty")
            for backend, suffix, state in (
                ("reports", "", "suppressed"),
                ("exports", "", "suppressed"),
                ("ledger", " (worsened: page 2)", "active"),
            )
            for _ in daemons
        )
        self.assertEqual(states(), expected)

        def updates():
            return {alert["updatedAt"] for alert in self.backend_alerts() if alert["labels"]["daemon"] == "a"}

        daemons[0].stop()
        before = updates()
        self.start_daemon("a", config).rounds(2)
        until(lambda: updates().isdisjoint(before), PATIENCE, "the restarted daemon to send its alerts")
        self.assertEqual(states(), expected)


if __name__ == "__main__":
    unittest.main()
