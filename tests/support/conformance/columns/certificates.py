import socket

from support.conformance.column import Column
from support.paths import ROOT


class Certificates(Column):
    system, setup = "certificates", "2 TLS servers"
    skips = {
        "replaced": "These servers store no data, so the `replaced` scenario does not apply.",
        **dict.fromkeys(("failover", "partition"), "The scenario needs a leader, and this system has none."),
        **dict.fromkeys(
            ("permission", "password"), "The daemon needs no account here, so login failures are not tested."
        ),
        "deleted": "The `deleted` scenario needs a lock, queue or stream, and this setup has none.",
        "flaky": "The `flaky` scenario needs frequent probes, but this system is probed only every 30 or 60 s.",
    }

    def start(self):
        self.names = ["api-1", "api-2"]
        self.shell(f"{ROOT}/tests/support/lab/certs lab/certs")
        for name in self.names:
            self.run(
                name,
                "openssl",
                "s_server",
                "-quiet",
                "-www",
                "-accept",
                "443",
                "-cert",
                self.path("lab/certs/server.crt"),
                "-key",
                self.path("lab/certs/server.key"),
            )

    def node(self, name):
        return super().node(name) | {"port": 443}

    def keys(self):
        return {"members": self.members(), "server_name": "localhost", "tls": {"ca_file": "lab/certs/ca.crt"}}

    tls_keys = keys

    def write_once(self):
        for address in self.addresses():
            socket.create_connection((address, 443), timeout=30).close()

    def leaders(self):
        return []
