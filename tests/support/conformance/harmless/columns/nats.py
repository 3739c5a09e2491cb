import contextlib
import json
import os
import signal
import socket
from pathlib import Path

from support.conformance.column import wait
from support.conformance.columns import nats
from support.conformance.harmless.column import Bound, Harmless
from support.lab.qwlab import ask, certificates


class Nats(Harmless, nats.Nats):
    setup, up = "3 servers with accounts, and a stream with 3 replicas", "nats --accounts"
    secret = "nats.password"
    write_check = {"username": "quorumwatch", "password_file": secret}
    leader_scope = named = "shop/jobs"
    setup_blocks = ("conf nats-write-check", "sh nats-write-check")
    bounds = {
        "connections": Bound("one to a client port for the check", fixed=3 * 4),
        "messages": Bound("The stream holds one message", fixed=1),
        "bytes": Bound("under 500 bytes for each check", per_check=500),
    }

    def prepare(self):
        super().prepare()
        self.write(self.secret, os.urandom(8).hex())

    def run_block(self, info, text):
        password = Path(self.path(self.secret)).read_text(encoding="ascii").strip()
        if info.startswith("conf"):
            self.configure_servers("accounts.conf", text.replace("PASSWORD", password))
            return
        self.variables = {"NATS_HOST": self.addresses()[0], "NATS_USER": "quorumwatch", "NATS_PASSWORD": password}
        self.shell(text)

    def configure_servers(self, file, text):
        for name in self.names:
            self.write(f"lab/data/{name}/{file}", text)
        self.reload()

    def reload(self):
        for name in self.names:
            log = Path(self.node(name)["log"])
            size = log.stat().st_size
            os.kill(self.listener(name, 4222), signal.SIGHUP)
            wait(lambda log=log, size=size: b"Reloaded server" in log.read_bytes()[size:], log.read_text, pause=0.2)

    def streams(self, name):
        accounts = ask.get(self.address(name), 8222, "/jsz?streams=1", {}, timeout=5).get("account_details", [])
        return {stream["name"]: stream["state"] for account in accounts for stream in account.get("stream_detail", [])}

    def seed(self):
        """The application's stream would capture the check's subject if they shared an account."""
        stream = {"name": "orders", "subjects": ["orders", "quorumwatch.*"], "num_replicas": 3}
        self.publish(self.names[0], "$JS.API.STREAM.CREATE.orders", json.dumps(stream))
        self.publish(self.names[0], "orders", "paid")
        self.assert_replicating()

    def application_state(self):
        return [self.streams(name)["orders"]["last_seq"] for name in self.names]

    def assert_replicating(self):
        wait(self.accepts_write, "a write")
        wait(lambda: len({self.streams(name).get("load", {}).get("last_seq") for name in self.names}) == 1, "replicas")

    @contextlib.contextmanager
    def downstream(self):
        with socket.create_connection((self.addresses()[0], 4222), timeout=30) as subscriber:
            subscriber.sendall(b'CONNECT {"verbose":false}\r\nSUB *.* 1\r\n')
            yield
            subscriber.sendall(b"PUB shop.end 0\r\n\r\n")
            self.assertIn("shop.end", next(line for line in subscriber.makefile() if line.startswith("MSG")))

    def footprint(self):
        files = Path(self.path("lab/data"), self.names[0]).rglob("*.blk")
        return {
            "connections": self.daemon_connections(),
            "messages": self.streams(self.names[0])["quorumwatch"]["messages"],
            "bytes": sum(file.stat().st_size for file in files),
        }

    def rotate_password(self):
        self.write(self.secret, os.urandom(8).hex())
        self.follow_manual()

    @contextlib.contextmanager
    def serving_tls(self):
        """The client port itself uses TLS, which starts after the server's greeting."""
        directory = self.path("tls")
        certificates.make(directory, self.addresses())
        files = {"ca_file": "ca.crt", "cert_file": "server.crt", "key_file": "server.key"}
        server = {key: f"{directory}/{file}" for key, file in files.items()}
        client = {key: path.replace("server.", "client.") for key, path in server.items()}
        self.configure_servers("extra.conf", f"tls: {json.dumps(server | {'verify': True})}\n")
        yield self.keys() | {"tls": client}, "tls"
        self.configure_servers("extra.conf", "")

    def checked_target(self, keys=None):
        target = super().checked_target(keys)
        if "tls" in target:
            target["write_check"] = self.write_check | {"tls": target.pop("tls")}
        return target

    def reload_tls(self):
        self.reload()

    @contextlib.contextmanager
    def blocked_writes(self):
        self.lab("stop", *self.names[1:])
        yield self.names[0]
        self.lab("cont", *self.names[1:])
