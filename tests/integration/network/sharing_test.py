#!/usr/bin/env tests/python
"""Daemons in a mesh fetch each other's observations, and send their login only to the daemons in placement.peers."""

import json
import os
import sys
from pathlib import Path

from e2e.web_config_test import bcrypt
from support.daemon import Daemon
from support.waiting import PATIENCE, until
from support.watching import Watching, main

# Stands in for the HTTP server of release 0.2.0, and appends the first bytes of each connection to a file.
NOT_FOUND = r"""
import socket, sys
with socket.create_server(("", 10979)) as server, open(sys.argv[1], "ab", buffering=0) as requests:
    while True:
        with server.accept()[0] as client:
            requests.write(client.recv(4096))
            client.sendall(b"HTTP/1.1 404 Not Found\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")
"""


class Sharing(Watching):
    def setUp(self):
        super().setUp()
        for name in ("peer", "old", "closed"):
            self.lab("host", name)
        nodes = self.lab("show")["hosts"]
        self.addresses = {name: nodes[name]["address"] for name in ("daemon", "peer", "old", "closed")}
        self.write("requests", "")
        os.chmod(self.path("requests"), 0o666)
        self.lab("run", "--at", "old", "old-http", "--", sys.executable, "-c", NOT_FOUND, self.path("requests"))
        for name in ("old", "closed"):
            self.start_daemon(name, listen="127.0.0.1:10980", keys=", peer_observations: false")

    def configure_mesh(self, name, keys="", placement=""):
        members = json.dumps(list(self.addresses.values()))
        self.write(
            f"{name}.yml",
            f"defaults: {{interval: 2s}}\nreflector: {{listen: ['0.0.0.0:10862']}}\n{placement}\n"
            f"targets: [{{system: nodes, name: mesh, members: {members}, port: 10862, methods: [stamp], packets: 20, spacing: 2ms{keys}}}]\n",
        )

    def start_daemon(self, name, *flags, listen="0.0.0.0:10979", **configuration):
        self.configure_mesh(name, **configuration)
        return self.lab(
            "run",
            "--at",
            name,
            name + "-daemon",
            "--",
            self.daemon,
            "run",
            "--config.file=" + self.path(f"{name}.yml"),
            f"--web.listen-address={listen}",
            *flags,
        )

    def requests(self):
        return Path(self.path("requests")).read_bytes()

    def test_peers_without_the_api_change_nothing(self):
        self.start_daemon("peer", keys=", peer_observations: false")
        log = Path(self.start_daemon("daemon", keys=", peer_observations: false")["log"])
        daemon = Daemon(self.addresses["daemon"])
        daemon.expect_values("q_member_up", 1, 1, 1, 1)
        daemon.rounds(2)
        self.assertEqual((daemon.values("q_mesh_sharing_peers"), self.requests()), ([0], b""))

        self.configure_mesh("daemon")
        daemon.get("/-/reload", method="POST")
        daemon.expect_values("q_mesh_sharing_peers", 1)
        until(self.requests, PATIENCE, "a request to the old peer")
        logged = len(log.read_text())
        daemon.rounds(8)
        self.assertEqual(self.requests().count(b"GET /api/v1/observations "), 1)
        self.assertNotRegex(log.read_text()[logged:], "observations|10979|404")
        daemon.expect_values("q_member_up", 1, 1, 1, 1)
        daemon.expect_values("q_target_warnings", 0)
        self.assertEqual(daemon.fired(), set())

    def test_tls_and_a_login_for_the_listed_daemons_only(self):
        peer = self.addresses["peer"]
        self.shell(
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=peer "
            f"-addext subjectAltName=IP:{peer} -keyout key.pem -out cert.pem; chmod 644 key.pem"
        )
        self.write(
            "web.yml",
            f"tls_server_config: {{cert_file: cert.pem, key_file: key.pem}}\nbasic_auth_users: {{mesh: '{bcrypt('correct')}'}}\n",
        )
        self.start_daemon(
            "peer",
            "--web.config.file=" + self.path("web.yml"),
            listen="0.0.0.0:10981",
            keys=", peer_observations: false",
        )

        def placement(*peers):
            return f"placement: {{peers: {json.dumps(peers)}, tls: {{ca_file: cert.pem}}, username: mesh, password_file: password}}"

        self.write("password", "wrong")
        self.start_daemon("daemon", placement=placement(f"{peer}:10981"))
        daemon = Daemon(self.addresses["daemon"])
        daemon.expect_text("rejected the login for its observations")
        self.write("password", "correct")
        daemon.get("/-/reload", method="POST")
        daemon.expect_values("q_mesh_sharing_peers", 1)
        daemon.expect_values("q_member_up", 1, 1, 1, 1)
        daemon.rounds(2)
        self.assertEqual(self.requests(), b"", "a mesh member that is not listed was contacted")

        self.configure_mesh("daemon", placement=placement(f"{peer}:10981", self.addresses["old"]))
        daemon.get("/-/reload", method="POST")
        until(self.requests, PATIENCE, "a connection to the newly listed peer")
        self.assertTrue(self.requests().startswith(b"\x16\x03"), "not a TLS handshake")


if __name__ == "__main__":
    main()
