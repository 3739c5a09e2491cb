"""The installations of tests/bench/storm and their faults. All need a network namespace of their own."""

import contextlib
import ctypes
import dataclasses
import json
import resource
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from support.paths import BUILD
from support.waiting import PATIENCE, until

Target = dict[str, Any]
CLONE_NEWNET = 0x40000000


@dataclasses.dataclass
class Storm:
    targets: list[Target]
    begin: Callable[[], object]
    outages: set[str]  # the targets that must page
    wait: float  # the seconds that their alert waits by design


class Site(contextlib.ExitStack):
    """Runs servers on the addresses of 10.0.0.0/8, which the daemon takes for other hosts."""

    def __init__(self, directory: Path) -> None:
        super().__init__()
        self.directory = directory
        self.run("ip link set lo up && ip address add 192.0.2.1 dev lo")
        self.run("ip route add local 10.0.0.0/8 dev lo src 192.0.2.1 && umask 077 && echo example >password")

    def run(self, command: str) -> str:
        return subprocess.run(
            command, shell=True, check=True, capture_output=True, text=True, cwd=self.directory
        ).stdout

    def start(self, *command: object) -> "subprocess.Popen[str]":
        child = subprocess.Popen([str(word) for word in command], stdout=subprocess.PIPE, text=True)
        self.enter_context(child)
        self.callback(child.kill)
        return child

    def simulate(self, *command: object) -> tuple[str, Callable[[], None]]:
        """Returns the simulation's first line, and the function that starts its fault."""
        child = self.start(*command)
        assert child.stdout
        return child.stdout.readline().strip(), lambda: child.send_signal(signal.SIGUSR1)

    def clusters(self, kind: str, size: int) -> tuple[list[Target], Callable[[], None]]:
        targets, fail = self.simulate(sys.executable, "-B", Path(__file__).with_name("storm_servers.py"), kind, size)
        return json.loads(targets), fail

    def block(self, network: str, verdict: str) -> None:
        self.run("nft 'add table storm; add chain storm input { type filter hook input priority 0; }'")
        self.run(f"nft add rule storm input ip daddr {network} meta l4proto tcp {verdict}")

    def redis_pair(self, number: int) -> Target:
        hosts = [f"10.9.{number}.{side}" for side in (1, 2)]
        for host in hosts:
            options = f"--bind {host} --bind-source-addr {host} --protected-mode no --repl-diskless-sync-delay 0 --hz 1"
            self.start(
                "redis-server",
                *options.split(),
                "--dir",
                self.directory,
                "--dbfilename",
                host,
                "--logfile",
                "redis.log",
            )
        follow = f"redis-cli -h {hosts[1]} replicaof {hosts[0]} 6379 && redis-cli -h {hosts[1]} role"
        until(
            lambda: "\nconnected" in self.run(follow), PATIENCE, "the replica", ignoring=subprocess.CalledProcessError
        )
        return {"system": "redis", "name": f"pair-{number}", "members": hosts}

    def split(self, pair: Target) -> None:
        for host in pair["members"]:
            self.run(f"redis-cli -h {host} replicaof no one && redis-cli -h {host} set owner {host}")


@contextlib.contextmanager
def isolated_site(name: str) -> Iterator[Site]:
    """Moves this process to a new network namespace for good."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (20_000, 20_000))
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "cannot create a network namespace")
    with tempfile.TemporaryDirectory(prefix=f"qw-storm-{name}-") as directory, Site(Path(directory)) as site:
        yield site


def unreachable(site: Site, size: int, verdict: str) -> Storm:
    targets, _ = site.clusters("redis", size)
    return Storm(targets, lambda: site.block("10.0.0.0/14", verdict), {one["name"] for one in targets}, wait=15)


def lost_zone(site: Site, size: int) -> Storm:
    targets, report_loss = site.clusters("redis", size)

    def begin() -> None:
        site.block("10.0.0.0/16", "drop")
        report_loss()

    return Storm(targets, begin, {one["name"] for one in targets if one["members"][0].startswith("10.0.")}, wait=45)


def stopped_groups(site: Site, size: int) -> Storm:
    address, stop = site.simulate(Path(BUILD, "tests/bench/storm_kafka"), size)
    return Storm([{"system": "kafka", "name": "events", "bootstrap": [address]}], stop, {"events"}, wait=60)


def tls_reconnection(site: Site, size: int) -> Storm:
    """One real MariaDB has all addresses, and closes every connection. The targets trust the system's CAs too."""
    site.run("openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj /CN=database -keyout key.pem -out cert.pem")
    site.run("cat /etc/ssl/certs/ca-certificates.crt cert.pem >bundle.pem")
    common = ["--no-defaults", "--user=root", f"--datadir={site.directory}/data"]
    site.run(f"mariadb-install-db {' '.join(common)} --skip-test-db")
    files = {"socket": "socket", "ssl-cert": "cert.pem", "ssl-key": "key.pem", "log-error": "mariadb.log"}
    options = [f"--{option}={site.directory / name}" for option, name in files.items()]
    site.start(
        "mariadbd",
        *common,
        *options,
        "--skip-name-resolve",
        "--log-bin",
        "--log-warnings=0",
        f"--max-connections={10 * size}",
    )

    def sql(statement: str) -> str:
        return site.run(f'mariadb --no-defaults --socket=socket -e "{statement}"')

    until(lambda: sql("select 1"), PATIENCE, "MariaDB", ignoring=subprocess.CalledProcessError)
    sql("grant all on *.* to monitor identified by 'example'")
    access = {
        "username": "monitor",
        "password_file": "password",
        "tls": {"ca_file": "bundle.pem", "server_name": "database"},
    }
    targets = [
        {"system": "mysql", "name": f"database-{n}", "members": [f"10.1.0.{n + 1}"], **access} for n in range(size)
    ]
    return Storm(targets, lambda: sql("kill user monitor"), set(), wait=0)


@dataclasses.dataclass
class Scenario:
    build: Callable[[Site, int], Storm]
    size: int  # ten times the usual one
    allowances: tuple[int, int]  # MiB at both sizes, from the sizing table in docs/performance.md


SCENARIOS = {
    "zone": Scenario(lost_zone, 1000, (44, 440)),
    "tls": Scenario(tls_reconnection, 100, (44, 44)),
    "broker": Scenario(
        lambda site, size: Storm(*site.clusters("broker", size), {"broker"}, wait=120), 20_000, (50, 220)
    ),
    "hanging": Scenario(lambda site, size: unreachable(site, size, "drop"), 1000, (44, 440)),
    "queues": Scenario(
        lambda site, size: Storm(*site.clusters("queues", size), {"broker"}, wait=60), 20_000, (50, 105)
    ),
    "refusing": Scenario(lambda site, size: unreachable(site, size, "reject with tcp reset"), 1000, (44, 440)),
    # With the daemon's own 35 MiB, this fits the limit of the Helm chart.
    "chart": Scenario(lambda site, size: unreachable(site, size, "drop"), 500, (44, 220)),
    "partitions": Scenario(stopped_groups, 100_000, (35, 350)),
}
