import os
import signal
import urllib.request

from support.conformance.column import Column

_COMMON = "global\n maxconn 50\n nbthread 1\ndefaults\n mode http\n timeout client 1m\n timeout server 1m\n timeout connect 2s\n"


class Haproxy(Column):
    system, setup = "haproxy", "2 proxies in front of a primary and a standby"
    secret, named, split_brain = "haproxy.password", "orders", True
    skips = {
        "replaced": "These servers store no data, so the `replaced` scenario does not apply.",
        "permission": "HAProxy accounts have no read permission that the test could revoke.",
    }

    def start(self):
        self.names = ["proxy-1", "proxy-2"]
        self.servers = {name: self.lab("host", name)["address"] for name in ("primary", "standby")}
        self.write(self.secret, "lab")
        self.promote("primary")
        for name in self.servers:
            self.run(name, "haproxy", "-W", "-db", "-f", self.path(f"{name}.cfg"))
        self.configure_proxies(self.named)
        for name in self.names:
            self.run(name, "haproxy", "-W", "-db", "-f", self.path("proxy.cfg"))

    def node(self, name):
        return super().node(name) | {"port": 8404}

    def keys(self):
        return {
            "members": self.members(),
            "username": "quorumwatch",
            "password_file": self.secret,
            "backends": [{"name": self.named, "expect": "one_up"}],
        }

    def reload(self, names):
        for name in names:
            os.kill(self.node(name)["pid"], signal.SIGUSR2)

    def promote(self, *leaders):
        """Only a leader passes the health check."""
        for name in self.servers:
            self.write(
                f"{name}.cfg",
                f"{_COMMON}frontend web\n bind :80\n http-request return status {200 if name in leaders else 503}\n",
            )

    def configure_proxies(self, backend):
        self.write(
            "proxy.cfg",
            f"{_COMMON}frontend stats\n bind :8404\n stats uri /stats\n stats show-legends\n stats auth quorumwatch:lab\n"
            f"listen {backend}\n bind :80\n option httpchk\n"
            + "".join(f" server {name} {address}:80 check inter 500ms\n" for name, address in self.servers.items()),
        )

    def write_once(self):
        for address in self.addresses():
            urllib.request.urlopen(f"http://{address}/", timeout=30).close()

    def leaders(self):
        return []

    def stop_member(self, name):
        self.lab("kill", "--in-order", name)

    def switch_to(self, *leaders):
        self.promote(*leaders)
        self.reload(self.servers)

    def fail_over(self):
        self.switch_to("standby")

    def outage(self):
        self.switch_to()

    def partition(self):
        self.switch_to(*self.servers)

    def heal(self):
        super().heal()
        self.switch_to("primary")

    def delete(self):
        self.configure_proxies("other")
        self.reload(self.names)

    def restore(self):
        self.configure_proxies(self.named)
        self.reload(self.names)
