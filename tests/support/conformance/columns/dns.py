import os
import signal
import time

from support.conformance.column import Column


class Dns(Column):
    system, setup = "dns", "2 dnsmasq resolvers and an authoritative server"
    named = "orders.db.example"
    skips = {
        "replaced": "These servers store no data, so the `replaced` scenario does not apply.",
        "partition": "The scenario needs a leader, and this system has none.",
        **dict.fromkeys(
            ("permission", "password"), "The daemon needs no account here, so login failures are not tested."
        ),
        "ca": "DNS probes do not use TLS, so a wrong CA is not tested.",
        "flaky": "The `flaky` scenario needs frequent probes, but this system is probed only every 30 or 60 s.",
    }

    def start(self):
        self.names = ["resolver-1", "resolver-2"]
        self.write("hosts", f"192.0.2.1 {self.named}\n")
        dnsmasq = ["dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts"]
        zone = self.run("zone", *dnsmasq, f"--addn-hosts={self.path('hosts')}", "--local=/example/", "--local-ttl=2")[
            "address"
        ]
        for name in self.names:
            self.run(name, *dnsmasq, f"--server={zone}")

    def node(self, name):
        return super().node(name) | {"port": 53}

    def keys(self):
        return {"names": [self.named], "members": self.members(), "authoritative": [self.address("zone")]}

    load_period = 0.5

    def write_once(self):
        self.shell("dig +short " + " ".join(f"{self.named} @{address}" for address in self.addresses() * 10))

    def leaders(self):
        return []

    def publish(self, hosts):
        self.write("hosts", hosts)
        os.kill(self.node("zone")["pid"], signal.SIGHUP)

    def fail_over(self):
        self.publish(f"192.0.2.2 {self.named}\n")
        time.sleep(30)  # The probe's pause between queries.

    def delete(self):
        self.publish("")

    def restore(self):
        self.publish(f"192.0.2.1 {self.named}\n")
