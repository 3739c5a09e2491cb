#!/usr/bin/env tests/python
"""What a foreign web page can make a browser request, and when the commands send a login."""

import contextlib
import http.client
import http.server
import json
import socket
import subprocess
import tempfile
import threading
import unittest
from pathlib import Path

from e2e.web_config_test import bcrypt
from support.daemon import LocalDaemon
from support.paths import DAEMON
from support.ports import free_port

EXTERNAL_URL = "https://tools.example/qw"


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-foreign-")))


class BrowserRequests(Case):
    def start(self, *flags):
        (self.folder / "q.yml").write_text(json.dumps({"targets": [], "rules": {"external_url": EXTERNAL_URL}}))
        daemon = LocalDaemon(self.folder, self.folder / "q.yml", *flags)
        self.addCleanup(daemon.stop)
        self.address = daemon.url.removeprefix("http://")

    def request(self, path, headers, method="GET", address=None):
        with contextlib.closing(http.client.HTTPConnection(address or self.address, timeout=30)) as connection:
            connection.request(method, path, headers=headers)
            reply = connection.getresponse()
            return reply.status, reply.read().decode()

    def test_loopback_serves_only_its_own_names(self):
        self.start()
        for host in (
            "localhost:8080",
            "LocalHost.",
            "[::1]:1",
            "192.0.2.1",
            socket.gethostname(),
            "tools.example",
        ):
            self.assertEqual(self.request("/api/v1/health", {"Host": host})[0], 200, host)
        for host in (
            "other.example",
            "localhost.other.example",
            "127.0.0.1.other.example",
            "a.tools.example:80",
        ):
            for path in ("/", "/qw/hosts", "/api/v1/targets", "/events"):
                status, text = self.request(path, {"Host": host})
                self.assertEqual(status, 403, (host, path))
                self.assertIn("rules.external_url", text)
            for path in ("/metrics", "/qw/metrics", "/-/healthy"):
                self.assertEqual(self.request(path, {"Host": host})[0], 200, (host, path))

    def test_a_login_allows_any_name(self):
        (self.folder / "web.yml").write_text(json.dumps({"basic_auth_users": {"a": bcrypt("b")}}))
        self.start(f"--web.config.file={self.folder / 'web.yml'}")
        headers = {"Host": "other.example", "Authorization": "Basic YTpi"}
        self.assertEqual(self.request("/", headers)[0], 200)
        self.assertEqual(
            self.request("/-/reload", headers | {"Origin": "http://third.example"}, "POST")[0],
            403,
        )

    def test_every_listener_refuses_a_cross_site_post(self):
        port = free_port()
        self.start(f"--web.listen-address=0.0.0.0:{port}")
        self.assertEqual(
            self.request("/", {"Host": "other.example"}, address=f"127.0.0.1:{port}")[0],
            200,
        )
        for address in (self.address, f"127.0.0.1:{port}"):
            for status, headers in (
                (200, {}),
                (200, {"Origin": f"http://{address}"}),
                (200, {"Origin": "https://tools.example"}),
                # Grafana's data source passes on the headers of a request to Grafana itself.
                (
                    200,
                    {
                        "Origin": "https://grafana.example",
                        "Sec-Fetch-Site": "same-origin",
                    },
                ),
                (403, {"Origin": "https://other.example"}),
                (403, {"Origin": "http://127.0.0.1:1"}),
                (403, {"Origin": "null"}),
                (403, {"Sec-Fetch-Site": "cross-site"}),
                (403, {"Sec-Fetch-Site": "same-site"}),
            ):
                for path in ("/-/reload", "/api/v1/query?query=1"):
                    self.assertEqual(
                        self.request(path, headers, "POST", address)[0],
                        status,
                        (path, headers),
                    )


class Netrc(Case):
    def logins_sent(self, host, status):
        """The Authorization header of each request of `quorumwatch status`, and its error message."""
        sent = []

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                sent.append(self.headers["Authorization"])
                self.send_error(status)

            def log_message(self, *_):
                pass

        (self.folder / ".netrc").write_text("default login a password b\n")
        with http.server.HTTPServer(("127.0.0.1", 0), Handler) as server:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            env = {
                "HOME": str(self.folder),
                "QUORUMWATCH_URL": f"http://{host}:{server.server_port}",
            }
            done = subprocess.run([DAEMON, "status"], env=env, capture_output=True, text=True, check=False)
            server.shutdown()
        return sent, done.stderr

    def test_the_login_is_sent_only_after_status_401(self):
        self.assertEqual(self.logins_sent("127.0.0.1", 503)[0], [None])
        self.assertEqual(self.logins_sent("127.0.0.1", 401)[0], [None, "Basic YTpi"])

    def test_plain_http_to_another_address_gets_no_login(self):
        # Linux connects 0.0.0.0 to this host, although it is not a loopback address.
        sent, error = self.logins_sent("0.0.0.0", 401)
        self.assertEqual(sent, [None])
        self.assertIn("only over TLS or to loopback", error)


if __name__ == "__main__":
    unittest.main(verbosity=2)
