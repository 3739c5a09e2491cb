"""A lab network that needs no privileges: each host is an address in a /24 of 127.0.0.0/8. Nothing can be partitioned."""

import os
import random
import socket

from .errors import LabError

# The systems whose servers bind only the address and the port that the network assigns.
SYSTEMS = ("etcd", "postgres", "redis")
# Their standard ports, and those of Prometheus, Alertmanager, the demo's receiver and the daemon. All are replaced,
# because a server of this machine that listens on 0.0.0.0 holds its port on every loopback address.
_STANDARD_PORTS = (2379, 2380, 5432, 6379, 26379, 9090, 9093, 9095, 10979)
# Below the ephemeral ports, so that no connection takes the port of a server that is down.
_PORT_RANGE = range(20000, 26000)


class Loopback:
    """Has the interface of network.Network."""

    bridge = None
    # The kernel gives connections to any loopback address the source 127.0.0.1.
    clients = "127.0.0.0/8"

    def __init__(self) -> None:
        self.prefix = ""
        self.hosts: dict[str, dict[str, str | None]] = {}
        self.vacant: set[str] = set()
        self.ports: dict[int, int] = {}
        self._reservation = socket.socket(socket.AF_UNIX)

    def create(self) -> None:
        self._reserve_prefix()
        free = filter(self._is_free, random.sample(_PORT_RANGE, len(_PORT_RANGE)))
        self.ports = dict(zip(_STANDARD_PORTS, free, strict=False))
        if len(self.ports) < len(_STANDARD_PORTS):
            raise LabError(f"cannot listen on {self.monitor}: is the loopback interface up?")

    @property
    def monitor(self) -> str:
        return f"{self.prefix}.254"

    def add_host(self, name: str, _kind: str = "node") -> str | None:
        self.vacant.discard(name)
        host = self.hosts.setdefault(name, {"namespace": None, "address": f"{self.prefix}.{len(self.hosts) + 1}"})
        return host["address"]

    def port(self, standard: int) -> int:
        return self.ports[standard]

    def cut(self, name: str, _ranges: list[str]) -> None:
        raise LabError(f"cannot partition {name}: a lab on loopback has no firewall")

    def heal(self, _name: str) -> None:
        pass

    def is_cut(self, _name: str) -> list[str]:
        return []

    def remove(self) -> None:
        self._reservation.close()
        self.hosts = {}

    def _reserve_prefix(self) -> None:
        """An abstract socket name is exclusive among all users, and is released when its process ends."""
        for _ in range(100):
            self.prefix = f"127.{random.randint(64, 254)}.{random.randint(0, 254)}"
            try:
                self._reservation.bind(f"\0quorumwatch-lab-{self.prefix}")
                return
            except OSError:
                continue
        raise LabError("no free /24 in 127.0.0.0/8")

    def _is_free(self, port: int) -> bool:
        with socket.socket() as trial:
            try:
                trial.bind((self.monitor, port))
            except OSError:
                return False
        return True


def clear_server_variables() -> None:
    """Variables such as PGHOSTADDR and ETCD_WAL_DIR describe the user's own servers, and must not reach the lab's."""
    for name in list(os.environ):
        if name.startswith(("PG", "ETCD_", "REDISCLI_")):
            del os.environ[name]
