"""Machines in network namespaces, with their daemons and Alertmanagers, and the faults that need no knowledge of a cluster."""

import contextlib
import ctypes
import json
import os
import pathlib
import re
import signal
import struct
import subprocess
import urllib.request

from support.lab.qwlab import disks
from support.labs import lab
from support.waiting import until

DOMAIN = "estate.test"
PATIENCE = 120
_CLONE_NEWNET = 0x40000000
_HERE = pathlib.Path(__file__).resolve().parent


class Machines:
    """`node-1` and so on run the servers. `monitor` may run a daemon, and `pager` runs Alertmanager and the DNS server.

    With `has_line`, traffic between the machines crosses the delay line. With `has_names`, the daemons use the DNS server."""

    def __init__(self, directory, build, program, count, *, has_line, has_names):
        self.directory, self.program = pathlib.Path(directory), program
        self.machines = tuple(f"node-{number}" for number in range(1, count + 1))
        self.address = {}
        self._build, self._has_line, self._has_names = build, has_line, has_names
        self._namespace = {}
        self._filtering = set()  # (host, table) of the drop rules

    def lab(self, *words):
        return lab(str(self.directory / "lab"), *words, build=self._build)

    # Start.

    def join_machines(self):
        self.lab("up", "nodes", "--count", str(len(self.machines)))
        self.lab("host", "monitor")
        self.lab("host", "pager")
        shown = self.lab("show")
        hosts = shown["hosts"]
        self.address = {name: host["address"] for name, host in hosts.items()} | {"outside": shown["monitor"]}
        self._namespace = {name: host["namespace"] for name, host in hosts.items()}
        for machine in self.machines if self._has_line else ():
            for other in set(self.machines) - {machine}:
                subprocess.run(
                    [
                        "ip",
                        "-n",
                        hosts[machine]["namespace"],
                        "route",
                        "add",
                        self.address[other],
                        "via",
                        hosts[other]["line"],
                        "src",
                        self.address[machine],
                    ],
                    check=True,
                )

    def move_thread_to(self, host):
        """The calling thread opens its later connections from this host."""
        with open(f"/run/netns/{self._namespace[host]}", "rb") as namespace:
            if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), _CLONE_NEWNET) != 0:
                raise OSError(ctypes.get_errno(), f"cannot enter the network of {host}")

    def redis_with_clocks(self):
        """A redis-server that gives `redis-N` and `sentinel-N` the clock of set_redis_clock(N)."""
        subprocess.run(
            ["cc", "-shared", "-fPIC", "-o", self.directory / "wrong_clock.so", _HERE / "wrong_clock.c"],
            check=True,
        )
        for number in range(1, len(self.machines) + 1):
            (self.directory / f"clock-{number}").write_bytes(bytes(8))
        # The first argument is the configuration file, in a directory such as redis-2 or sentinel-2.
        redis = self.directory / "redis-server"
        redis.write_text(
            f"#!/bin/sh\nnode=${{1%/*}}\nQW_CLOCK_AHEAD={self.directory}/clock-${{node##*-}} LD_PRELOAD={self.directory}/wrong_clock.so "
            'exec redis-server "$@" --jemalloc-bg-thread no\n'
        )  # That thread spins if its clock is behind the kernel's.
        redis.chmod(0o755)
        return str(redis)

    def start_dns(self):
        (self.directory / "resolv.conf").write_text(f"nameserver {self.address['pager']}\n")
        self.lab(
            "run",
            "--at",
            "pager",
            "dns",
            "--",
            "dnsmasq",
            "--no-daemon",
            "--conf-file=/dev/null",
            "--no-resolv",
            "--no-hosts",
            "--local=/#/",
            "--local-ttl=30",
            *(f"--host-record={machine}.{DOMAIN},{self.address[machine]}" for machine in self.machines),
        )

    def start_alertmanager(self, name, port, config):
        self.lab(
            "run",
            "--at",
            "pager",
            f"alertmanager-{name}",
            "--",
            "prometheus-alertmanager",
            f"--config.file={config}",
            f"--storage.path={self.directory / name}",
            f"--web.listen-address=:{port}",
            "--cluster.listen-address=",
        )
        until(lambda: self._responds("pager", port, "/-/ready"), PATIENCE, "Alertmanager")

    def start_daemon(self, host):
        """Its configuration is `HOST.yml`."""
        (self.directory / host).mkdir()
        self.lab(
            "run",
            "--at",
            host,
            f"quorumwatch-{host}",
            "--",
            *self._command(host, "run"),
            "--web.listen-address=0.0.0.0:10979",
            f"--storage.path={self.directory / host}",
        )

    def await_daemons(self, hosts):
        for host in hosts:
            until(lambda host=host: self._responds(host, 10979, "/-/ready"), PATIENCE, f"the daemon on {host}")

    # What the daemons report.

    def get(self, host, port, path):
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"http://{self.address[host]}:{port}{path}", timeout=10) as reply:
            return reply.read().decode()

    def causes(self, host):
        """The journal's events for all causes that the daemon has found so far."""
        return json.loads(self.get(host, 10979, "/api/v1/journal?kind=cause"))["data"]["events"]

    def once(self, host):
        return subprocess.run(
            ["ip", "netns", "exec", self._namespace[host], *self._command(host, "once")],
            capture_output=True,
            text=True,
            check=False,
        ).stdout

    def recording(self, host):
        return subprocess.run(
            [self.program, "record", f"--storage.path={self.directory / host}"], capture_output=True, check=True
        ).stdout

    # Faults and routine work.

    def servers(self, machine, state):
        """All processes of the machine that are in this state, including its daemon."""
        return [
            name
            for name, node in self.lab("show")["nodes"].items()
            if node.get("address") == self.address[machine] and node["state"] == state
        ]

    def power_off(self, machine, in_order=False):
        running = self.servers(machine, "running")
        if in_order:
            self.lab("kill", "--in-order", *sorted(running, key=lambda name: name.startswith("postgres")))
        if self._has_line:
            self.lab("link", machine, "--loss", "1")
        else:
            self.lab("cut", machine)
        self.lab("cut", machine, "--from-monitor")
        self.lab("kill", *running)

    def drop(self, sources, destinations, match="", table="fault"):
        """Drops the packets that satisfy the nft expression `match`. They are dropped on arrival, so that the sender gets no error."""
        self._filter(sources, destinations, f"{match} counter drop", table)

    def count_packets(self, sources, destinations, table):
        self._filter(sources, destinations, "counter", table)

    def matched_packets(self, host, table):
        """How many packets drop() and count_packets() have matched on this host, until stop_dropping()."""
        rules = self._nft(host, f"list table ip {table}\n") if (host, table) in self._filtering else ""
        return sum(map(int, re.findall(r"counter packets (\d+)", rules)))

    def _filter(self, sources, destinations, statement, table):
        for host in destinations:
            senders = ", ".join(self.address[source] for source in sources if source != host)
            self._nft(
                host,
                f"add table ip {table}\nadd chain ip {table} arriving {{ type filter hook input priority -20; }}\n"
                f"add rule ip {table} arriving ip saddr {{ {senders} }} {statement}\n",
            )
            self._filtering.add((host, table))

    def stop_dropping(self, table="fault"):
        for host, _ in [machine for machine in self._filtering if machine[1] == table]:
            self._filtering.remove((host, table))
            self._nft(host, f"delete table ip {table}\n")

    def fill_disks_of(self, servers):
        """Call it again to take the blocks that the servers have released."""
        for server in servers:
            disks.fill(self.directory / "lab/data" / server)

    def set_redis_clock(self, number, seconds_ahead):
        with open(self.directory / f"clock-{number}", "r+b") as file:
            file.write(struct.pack("q", seconds_ahead))

    def restart_daemons(self):
        """Those that are running. They keep their storage."""
        if daemons := self._running_daemons():
            self.lab("kill", "--in-order", *daemons)
            self.lab("start", *daemons)

    def reload_daemons(self):
        for pid in self._running_daemons().values():
            os.kill(pid, signal.SIGHUP)

    def _nft(self, host, commands):
        nft = ["ip", "netns", "exec", self._namespace[host], "nft", "-f", "-"]
        return subprocess.check_output(nft, input=commands, text=True)

    def _running_daemons(self):
        return {
            name: node["pid"]
            for name, node in self.lab("show")["nodes"].items()
            if name.startswith("quorumwatch-") and node["state"] == "running"
        }

    def _responds(self, host, port, path):
        with contextlib.suppress(OSError):
            return self.get(host, port, path)
        return False

    def _command(self, host, verb):
        command = [self.program, verb, f"--config.file={self.directory / host}.yml"]
        if not self._has_names:
            return command
        # Only the daemon's private mount namespace sees this resolv.conf.
        return [
            "unshare",
            "--mount",
            "--propagation=private",
            "sh",
            "-c",
            'mount --bind "$0" /etc/resolv.conf && exec "$@"',
            str(self.directory / "resolv.conf"),
            *command,
        ]
