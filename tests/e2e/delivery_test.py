#!/usr/bin/env tests/python
"""What a real Alertmanager receives from the smallest configuration, and what the daemon reports if it cannot deliver."""

import http.server
import json
import os
import subprocess
import tempfile
import threading
import unittest
import urllib.request
from pathlib import Path

from support.daemon import LocalDaemon
from support.measured import Program
from support.pager import Pager
from support.paths import DAEMON
from support.ports import free_port
from support.prometheus_guide import get_json
from support.waiting import PATIENCE, until

WATCHDOG, DOWN = "QuorumwatchWatchdog", "QuorumwatchTargetDown"
DEAD_REDIS = {"system": "redis", "name": "sessions", "members": ["127.0.0.1:1"], "interval": "1s"}


class RejectingProxy(http.server.BaseHTTPRequestHandler):
    """Responds as nginx does to plain HTTP on a TLS port, until the server has an `upstream`."""

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.server.upstream:
            request = urllib.request.Request(self.server.upstream + self.path, body, dict(self.headers))
            urllib.request.urlopen(request, timeout=PATIENCE).close()
        self.send_response(200 if self.server.upstream else 400)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


class Delivery(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-delivery-")))
        self.pager = self.enterContext(Pager())
        self.url = f"http://127.0.0.1:{free_port()}"
        self.write_routes()

    def write_routes(self, *children):
        hook = "http://{}:{}/".format(*self.pager.server_address)
        config = {
            "route": {"receiver": "me", "group_wait": "0s", "routes": list(children)},
            "receivers": [{"name": name, "webhook_configs": [{"url": hook + name}]} for name in ("me", "switch")],
        }
        (self.folder / "alertmanager.yml").write_text(json.dumps(config))

    def start_alertmanager(self):
        command = [
            "prometheus-alertmanager",
            f"--config.file={self.folder}/alertmanager.yml",
            f"--storage.path={self.folder}/alertmanager",
            f"--web.listen-address={self.url.removeprefix('http://')}",
            "--cluster.listen-address=",
        ]
        program = Program(command, self.folder / "alertmanager.log")
        self.addCleanup(program.stop)
        until(lambda: get_json(self.url + "/api/v2/status"), PATIENCE, "Alertmanager", ignoring=OSError)
        return program

    def start_daemon(self, env=None, **keys):
        folder = Path(tempfile.mkdtemp(dir=self.folder))
        (folder / "q.yml").write_text(json.dumps({"targets": [], "alertmanagers": [self.url]} | keys))
        daemon = LocalDaemon(folder, folder / "q.yml", env=env)
        self.addCleanup(daemon.stop)
        return daemon

    def status(self, daemon):
        done = subprocess.run(
            [DAEMON, "status"], env=os.environ | {"QUORUMWATCH_URL": daemon.url}, capture_output=True, check=False
        )
        return " ".join(done.stdout.decode().split())

    def expect_status(self, daemon, words):
        until(lambda: words in self.status(daemon), PATIENCE, lambda: self.status(daemon))

    def held(self, name):
        return [alert["labels"] for alert in get_json(f"{self.url}/api/v2/alerts?filter=alertname={name}")]

    def test_the_heartbeat_is_withheld_until_it_has_a_route_of_its_own(self):
        self.write_routes(
            {"matchers": ["severity = critical"]},
            {"match_re": {"alertname": "Watchdog"}},
            {"matchers": ["severity != warning"], "continue": True},
            {"matchers": ['fault != ""'], "continue": True},
            {},
        )
        daemon = self.start_daemon(alerting={"resend_interval": "1s"})
        self.expect_status(daemon, "notifies nobody")
        alertmanager = self.start_alertmanager()
        self.expect_status(daemon, f"{WATCHDOG} is withheld from {self.url}")

        alertmanager.stop()
        self.expect_status(daemon, "notifies nobody")
        self.start_alertmanager()
        until(lambda: "notifies nobody" not in self.status(daemon), PATIENCE, "the recovery")
        self.assertEqual((self.held(WATCHDOG), self.pager.received), ([], []))

        own = {"matchers": ["{severity = none, alertname =~ .*Watchdog}"], "receiver": "switch"}
        self.write_routes({"matchers": ["severity != warning"], "routes": [own]})
        urllib.request.urlopen(self.url + "/-/reload", b"", timeout=PATIENCE).close()
        self.pager.notified("switch", alertname=WATCHDOG)
        self.assertNotIn("withheld", self.status(daemon))

    def test_an_explicit_heartbeat_needs_no_route(self):
        self.start_alertmanager()
        self.start_daemon(alerting={"watchdog": True})
        self.pager.notified("me", alertname=WATCHDOG)

    def test_a_page_names_its_fault_and_its_daemon_unless_daemons_pass_it_on(self):
        self.start_alertmanager()
        shared = DEAD_REDIS | {"placement": "one_node"}
        # This peer never responds, so the daemon takes the target.
        placement = {"peers": ["127.0.0.1:1"]}
        for targets, keys in (
            ([DEAD_REDIS, shared | {"name": "shared"}], {"placement": placement}),
            ([shared | {"name": "alone"}], {}),
            ([shared | {"name": "own"}], {"placement": placement, "alerting": {"external_labels": {"daemon": "a"}}}),
        ):
            self.start_daemon({"QUORUMWATCH_NODE": "node-1"}, targets=targets, **keys)
        until(lambda: len(self.held(DOWN)) == 4, PATIENCE, lambda: self.held(DOWN))
        self.assertEqual(
            {labels["fault"]: labels.get("daemon") for labels in self.held(DOWN)},
            {
                "redis sessions: outage": "node-1",
                "redis shared: outage": None,
                "redis alone: outage": "node-1",
                "redis own: outage": "a",
            },
        )

    def test_an_address_that_rejects_everything_is_reported_and_the_page_arrives_after_the_repair(self):
        self.start_alertmanager()
        proxy = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), RejectingProxy))
        proxy.upstream = None
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        self.addCleanup(proxy.shutdown)
        daemon = self.start_daemon(targets=[DEAD_REDIS], alertmanagers=[f"http://127.0.0.1:{proxy.server_port}"])
        daemon.expect_page("NotificationsFail")
        self.expect_status(daemon, "notifies nobody")
        until(lambda: "TargetDown" in daemon.fired(), PATIENCE, "the page to fire")

        proxy.upstream = self.url
        until(lambda: self.held(DOWN), PATIENCE, "the page to arrive")
        until(lambda: not daemon.alerts("NotificationsFail"), PATIENCE, "the failure to end")


if __name__ == "__main__":
    unittest.main(verbosity=2)
