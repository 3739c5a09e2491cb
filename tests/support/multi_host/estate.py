"""Three machines that share four clusters, monitored in two layouts at once."""
import contextlib
import json
import pathlib
import socket
import struct
import subprocess
import threading
import urllib.request

from support.lab.qwlab import ask
from support.labs import lab
from support.waiting import until

_HERE = pathlib.Path(__file__).resolve().parent


MACHINES = ("node-1", "node-2", "node-3")
# The hosts that run a daemon, and the port of their Alertmanager.
LAYOUTS = {"single": (("monitor",), 9093), "every_node": (MACHINES, 9094)}
_PATIENCE = 120


def configuration(address, host):
    """Of the daemon on `host`, with the built-in rules and the default intervals."""
    def members(pattern):
        return [pattern.format(address[machine]) for machine in MACHINES]

    return {"targets": [{"system": "etcd", "name": "control", "members": members("{}:2379")},
                        {"system": "redis", "name": "sessions", "members": members("{}:6379"), "sentinels": members("{}:26379")},
                        {"system": "postgres", "name": "orders", "members": members("{}:5432"), "username": "monitor"},
                        {"system": "zookeeper", "name": "coordination", "members": members("{}:2181")},
                        {"system": "nodes", "name": "mesh", "members": members("{}")},
                        {"system": "clocks", "name": "ntp", "members": members("ntp://{}")}],
            "hosts": {machine: [address[machine]] for machine in MACHINES},
            "causes": {"explain": True},
            "reflector": {"listen": ["0.0.0.0:862"]},
            "rules": {"scrape_labels": {"instance": host}} if host in MACHINES else {}}


class Estate:
    """Each machine runs etcd, Redis with a Sentinel, PostgreSQL, ZooKeeper and chronyd. node-1 leads etcd, Redis and PostgreSQL."""

    def __init__(self, directory, build, program):
        self._directory, self._build, self._program = pathlib.Path(directory), build, program
        self._stopped = threading.Event()
        self.address = {}

    def __enter__(self):
        self._join_machines()
        self._start_servers()
        threading.Thread(target=self._write, daemon=True).start()
        for layout in LAYOUTS:
            self._start_alertmanager(layout)
        for layout in ("every_node", "single"):
            for host in LAYOUTS[layout][0]:
                self._start_daemon(host, layout)
        for host in ("monitor", *MACHINES):
            until(lambda host=host: self._responds(host, 10979, "/-/ready"), _PATIENCE, f"the daemon on {host}")
        return self

    def __exit__(self, *_):
        self._stopped.set()
        self.lab("down")

    def lab(self, *words):
        return lab(str(self._directory / "lab"), *words, build=self._build)

    def get(self, host, port, path):
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"http://{self.address[host]}:{port}{path}", timeout=10) as reply:
            return reply.read().decode()

    def alerts(self, layout):
        """What the layout's Alertmanager has now."""
        return json.loads(self.get("pager", LAYOUTS[layout][1], "/api/v2/alerts"))

    def causes(self, host):
        """All that the daemon has found so far."""
        events = json.loads(self.get(host, 10979, "/api/v1/journal?kind=cause"))["data"]["events"]
        return [event for event in events if event["change"] == "began"]

    def once(self, host):
        namespace = self.lab("show")["hosts"][host]["namespace"]
        return subprocess.run(["ip", "netns", "exec", namespace, self._program, "once", f"--config.file={self._directory / host}.yml"],
                              capture_output=True, text=True, check=False).stdout

    def recording(self, host):
        return subprocess.run([self._program, "record", f"--storage.path={self._directory / host}"], capture_output=True, check=True).stdout

    def power_off(self, machine, in_order=False):
        running = self._servers(machine, "running")
        if in_order:
            self.lab("kill", "--in-order", *sorted(running, key=lambda name: name.startswith("postgres")))
        self.lab("link", machine, "--loss", "1")
        self.lab("cut", machine, "--from-monitor")
        self.lab("kill", *running)

    def power_on(self, machine):
        self.lab("heal", machine)
        (self._directory / "lab/data" / machine.replace("node", "chrony") / "chronyd.pid").unlink(missing_ok=True)
        if dead := self._servers(machine, "dead"):
            self.lab("start", *sorted(dead, key=lambda name: not name.startswith("postgres")))

    def set_clock(self, machine, seconds_ahead):
        """Of Redis and chronyd. etcd, ZooKeeper and the kernel's packet timestamps keep the true time."""
        with open(self._directory / f"clock{machine.removeprefix('node')}", "r+b") as file:
            file.write(struct.pack("q", seconds_ahead))
        self.lab("clock", machine.replace("node", "chrony"), "--offset", str(seconds_ahead))

    def repair(self):
        for machine in MACHINES:
            if paused := self._servers(machine, "stopped"):
                self.lab("cont", *paused)
            self.set_clock(machine, 0)
            self.power_on(machine)

    def _servers(self, machine, state):
        return [name for name, node in self.lab("show")["nodes"].items() if node.get("address") == self.address[machine] and node["state"] == state]

    def _responds(self, host, port, path):
        with contextlib.suppress(OSError):
            return self.get(host, port, path)
        return False

    def _join_machines(self):
        """Traffic between the machines crosses the delay line."""
        self.lab("up", "nodes", "--count", str(len(MACHINES)))
        self.lab("host", "monitor")
        self.lab("host", "pager")
        hosts = self.lab("show")["hosts"]
        self.address = {name: host["address"] for name, host in hosts.items()}
        for one in MACHINES:
            for other in set(MACHINES) - {one}:
                subprocess.run(["ip", "-n", hosts[one]["namespace"], "route", "add", self.address[other], "via", hosts[other]["line"],
                                "src", self.address[one]], check=True)

    def _start_servers(self):
        subprocess.run(["clang-19", "-shared", "-fPIC", "-o", self._directory / "wrong_clock.so", _HERE / "wrong_clock.c"], check=True)
        for machine in MACHINES:
            (self._directory / f"clock{machine.removeprefix('node')}").write_bytes(bytes(8))
        # The first argument is the configuration file, in a directory such as redis-2 or sentinel-2.
        redis = self._directory / "redis-server"
        redis.write_text(f'#!/bin/sh\nnode=${{1%/*}}\nQW_CLOCK_AHEAD={self._directory}/clock-${{node##*-}} LD_PRELOAD={self._directory}/wrong_clock.so '
                         'exec redis-server "$@"\n')
        redis.chmod(0o755)
        for system in (["etcd"], ["redis", "--down-after", "5000", "--binary", str(redis)], ["chrony", "--nodes", "3"],
                       ["postgres", "--standbys", "2", "--set", "wal_retrieve_retry_interval=5s"],
                       ["zookeeper", "--tick", "2000", "--words", "srvr,mntr,conf"]):
            self.lab("up", "--share", ",".join(MACHINES), *system)
        until(self._move_etcd_leader, _PATIENCE, "node-1 to lead etcd")

    def _move_etcd_leader(self):
        with contextlib.suppress(ask.NotReady):
            status = {machine: ask.post(self.address[machine], 2379, "/v3/maintenance/status", None, None) for machine in MACHINES}
            target_id = status["node-1"]["header"]["member_id"]
            for machine, one in status.items():
                if one.get("leader") == one["header"]["member_id"] != target_id:
                    ask.post(self.address[machine], 2379, "/v3/maintenance/transfer-leadership", {"targetID": target_id}, None)
            return status["node-1"].get("leader") == target_id
        return False

    def _write(self):
        """Like clients on both sides of a partition, writes to every Redis that accepts it."""
        while not self._stopped.wait(1):
            for machine in MACHINES:
                with contextlib.suppress(OSError), socket.create_connection((self.address[machine], 6379), timeout=0.5) as server:
                    server.sendall(b"INCR orders\r\n")
                    server.recv(1024)

    def _start_alertmanager(self, layout):
        port, config = LAYOUTS[layout][1], self._directory / "alertmanager.yml"
        config.write_text("route: {receiver: nobody}\nreceivers: [{name: nobody}]\n")
        self.lab("run", "--at", "pager", f"alertmanager-{layout}", "--", "prometheus-alertmanager", f"--config.file={config}",
                 f"--storage.path={self._directory / layout}", f"--web.listen-address=:{port}", "--cluster.listen-address=")
        until(lambda: self._responds("pager", port, "/-/ready"), _PATIENCE, "Alertmanager")

    def _start_daemon(self, host, layout):
        config = configuration(self.address, host) | {"alertmanagers": [{"url": f"http://{self.address['pager']}:{LAYOUTS[layout][1]}"}]}
        (self._directory / host).mkdir()
        (self._directory / f"{host}.yml").write_text(json.dumps(config))
        self.lab("run", "--at", host, f"quorumwatch-{host}", "--", self._program, "run", f"--config.file={self._directory / host}.yml",
                 "--web.listen-address=0.0.0.0:10979", f"--storage.path={self._directory / host}")
