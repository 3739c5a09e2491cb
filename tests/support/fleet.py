"""Real daemons in the layout of the Helm chart, each in a network namespace, with nsd and Alertmanager. Needs root."""

import contextlib
import dataclasses
import itertools
import json
import os
import signal
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from support.measured import Program
from support.paths import DAEMON, ROOT
from support.receivers import Receivers
from support.waiting import PATIENCE, until

GATEWAY = "10.244.0.1"
ZONE = "watch.svc.cluster.local"
MESH = {"system": "nodes", "name": "mesh", "members": [f"_stamp._udp.nodes.{ZONE}"]}
COMMON = {"alertmanagers": [f"http://{GATEWAY}:9093"]}
# All daemons share the alert of a dead host, so that one which finds the host late does not repeat the ticket.
SHARED = {
    "source_labels": ["alertname", "severity"],
    "regex": "QuorumwatchHostUnreachable;warning",
    "target_label": "daemon",
    "replacement": "",
}
# As `unshare --time --monotonic`, but in milliseconds. 0x80 is CLONE_NEWTIME.
SHIFT_CLOCK = """\
import ctypes, os, sys
assert ctypes.CDLL(None).unshare(0x80) == 0
with open("/proc/self/timens_offsets", "w") as file:
    file.write("monotonic %d %d" % divmod(int(sys.argv[1]) * 10**6, 10**9))
os.execv(sys.argv[2], sys.argv[2:])
"""
NSD = """\
server:
  ip-address: {address}
  zonesdir: {directory}
  xfrdir: {directory}
  zonelistfile: zone.list
  xfrdfile: ""
  pidfile: ""
  database: ""
  username: ""
  rrl-ratelimit: 0
  tcp-count: 500
remote-control:
  control-enable: no
zone:
  name: {zone}
  zonefile: zone
"""


def isolate() -> None:
    """Restarts this script in its own network and mount namespaces, so that no packet leaves the lab."""
    if not os.environ.get("QW_FLEET_ISOLATED"):
        command = ["unshare", "--net", "--mount", sys.executable, "-B", *sys.argv]
        os.execvpe("unshare", command, os.environ | {"QW_FLEET_ISOLATED": "1"})
    signal.signal(signal.SIGTERM, signal.default_int_handler)


def ip(*commands: str, namespace: str = "") -> None:
    within = ["-n", namespace] if namespace else []
    subprocess.run(["ip", *within, "-batch", "-"], input="\n".join(commands), text=True, check=True)


@dataclasses.dataclass
class Pod:
    name: str  # of its namespace and its link
    node: int
    address: str
    program: Any = None

    def command(self, *words: str) -> list[str]:
        return ["nsenter", f"--net=/run/netns/{self.name}", *words]

    def get(self, path: str) -> str:
        """Works while the Pod is cut off."""
        return subprocess.check_output(self.command("curl", "-sfm20", f"http://127.0.0.1:10979{path}"), text=True)

    def api(self, name: str) -> Any:
        return json.loads(self.get(f"/api/v1/{name}"))["data"]

    def drop_replies(self, match: str) -> None:
        rules = f"table ip faults {{ chain input {{ type filter hook input priority 0; {match} drop; }}; }}"
        subprocess.run(self.command("nft", rules), check=True)

    def packets_sent(self) -> int:
        devices = Path(f"/proc/{self.program.pid}/net/dev").read_text(encoding="ascii")
        return int(devices.partition("eth0:")[2].split()[9])


class Fleet(contextlib.ExitStack):
    """Call isolate() first. `services` has the Pods that DNS lists."""

    def __init__(self) -> None:
        super().__init__()
        assert os.environ.get("QW_FLEET_ISOLATED")
        self.directory = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="qw-fleet-")))
        self.services: dict[str, list[Pod]] = {"nodes": [], "replicas": []}
        self._pods: list[Pod] = []
        self._serials = itertools.count(1)

        os.makedirs("/run/netns", exist_ok=True)
        self._mount("-t", "tmpfs", "none", "/run/netns")
        self._mount("--bind", self._write("resolv.conf", f"nameserver {GATEWAY}\n"), "/etc/resolv.conf")
        ip("link set lo up", "link add core address 02:00:00:00:00:01 up type bridge", "link add rack up type bridge")
        ip(f"address add {GATEWAY}/16 dev core")
        self.callback(ip, "link delete core", "link delete rack")

        self._write_zone()
        settings = NSD.format(address=GATEWAY, directory=self.directory, zone=ZONE)
        self._dns = self._run("nsd", ["nsd", "-d", "-c", self._write("nsd.conf", settings)])
        until(lambda: "nsd started" in self._dns.log.read_text(), PATIENCE, self._dns.log.read_text)
        self.receivers = self.enter_context(Receivers())
        self._start_alertmanager()

    def _mount(self, *arguments: str) -> None:
        subprocess.run(["mount", *arguments], check=True)
        self.callback(subprocess.run, ["umount", "--lazy", arguments[-1]], check=True)

    def _write(self, name: str, text: str) -> str:
        (self.directory / name).write_text(text, encoding="utf-8")
        return str(self.directory / name)

    def _run(self, name: str, command: list[str], **env: str) -> Program:
        program = Program(command, self.directory / f"{name}.log", env)
        self.callback(program.stop)
        return program

    def _start_alertmanager(self) -> None:
        routes = Path(ROOT, "deploy/alertmanager.yml").read_text(encoding="utf-8")
        routes = routes.replace("[quorumwatch.tmpl]", f"[{ROOT}/deploy/quorumwatch.tmpl]")
        file = self._write("routes.yml", routes.replace("https://hooks.example", f"http://{self.receivers.http}"))
        flags = [f"--config.file={file}", f"--storage.path={self.directory}/alerts", "--cluster.listen-address="]
        self._run("alertmanager", ["prometheus-alertmanager", *flags])

    def _write_zone(self) -> None:
        # 5 s is the default TTL of CoreDNS.
        records = ["$TTL 5", f"@ SOA ns admin {next(self._serials)} 5 5 5 5"]
        for service, pods in self.services.items():
            for pod in pods:
                host = f"{pod.address.replace('.', '-')}.{service}"
                records.append(f"{host} A {pod.address}")
                records.append(f"_stamp._udp.{service} SRV 0 0 10862 {host}")
                records.append(f"_http._tcp.{service} SRV 0 0 10979 {host}")
        self._write("zone", "\n".join(records) + "\n")

    def publish(self) -> None:
        self._write_zone()
        os.kill(self._dns.pid, signal.SIGHUP)

    def add_pod(self, node: int) -> Pod:
        """Each node, from 1 to 254, has its own range of addresses."""
        pod = Pod(f"pod{len(self._pods)}", node, f"10.244.{node}.{2 + sum(p.node == node for p in self._pods)}")
        self._pods.append(pod)
        ip(f"netns add {pod.name}", f"link add {pod.name} up master core type veth peer eth0 netns {pod.name}")
        self.callback(ip, f"link delete {pod.name}")
        ip("link set lo up", "link set eth0 up", f"address add {pod.address}/16 dev eth0", namespace=pod.name)
        return pod

    def connect(self, nodes: range, switch: str) -> None:
        """`core` has DNS and Alertmanager, and `rack` has no uplink."""
        ip(*(f"link set {pod.name} master {switch}" for pod in self._pods if pod.node in nodes))

    def remove(self, pod: Pod) -> None:
        pod.program.stop()
        ip(f"link set {pod.name} down")

    def _start_daemon(self, pod: Pod, config: dict[str, Any]) -> None:
        name = pod.name if pod in self.services["replicas"] else f"node-{pod.node}"
        alerting = {"external_labels": {"daemon": name}, "relabel": [SHARED]}
        file = self._write(f"{pod.name}.yml", json.dumps(COMMON | {"alerting": alerting} | config))
        storage = self.directory / pod.name
        storage.mkdir()
        # Probe rounds follow the monotonic clock, which differs between real nodes. With offsets of whole seconds,
        # a fifth of the daemons would probe at the same instant and delay each other.
        clock = [sys.executable, "-Sc", SHIFT_CLOCK, str(pod.node * 1913)]
        flags = [f"--config.file={file}", f"--storage.path={storage}", "--web.listen-address=0.0.0.0:10979"]
        pod.program = self._run(
            pod.name, pod.command(*clock, DAEMON, "run", *flags), QUORUMWATCH_NODE=f"node-{pod.node}"
        )

    def start_nodes(self, nodes: range, *targets: dict[str, Any]) -> list[Pod]:
        """Replaces the DaemonSet's Pods on these nodes, with new addresses and empty storage."""
        listed = self.services["nodes"]
        for old in [pod for pod in listed if pod.node in nodes]:
            self.remove(old)
            listed.remove(old)
        pods = [self.add_pod(node) for node in nodes]
        listed += pods
        self.publish()
        config = {"reflector": {"listen": ["0.0.0.0:10862"]}, "placement": {"peers": [f"_http._tcp.nodes.{ZONE}"]}}
        for pod in pods:
            self._start_daemon(pod, {**config, "targets": [{"system": "host", "name": "host"}, MESH, *targets]})
        return wait_until_ready(pods)

    def start_replicas(self, nodes: list[int], *targets: dict[str, Any]) -> list[Pod]:
        pods = self.services["replicas"] = [self.add_pod(node) for node in nodes]
        self.publish()
        placement = {"peers": [f"_http._tcp.replicas.{ZONE}"], "node_daemons": [f"_http._tcp.nodes.{ZONE}"]}
        for pod in pods:
            self._start_daemon(pod, {"placement": placement, "targets": targets})
        return wait_until_ready(pods)

    def start_redis(self, pods: list[Pod]) -> dict[str, Any]:
        """The first server is the primary. Returns the target."""
        for pod in pods:
            flags = ["--protected-mode", "no", "--dir", str(self.directory), "--dbfilename", f"{pod.name}.rdb"]
            role = [] if pod is pods[0] else ["--replicaof", pods[0].address, "6379"]
            self._run(f"redis-{pod.name}", pod.command("redis-server", *flags, *role))
        return {"system": "redis", "name": "cache", "members": [pod.address for pod in pods]}

    def silence(self, host: str) -> None:
        url = f"--alertmanager.url=http://{GATEWAY}:9093"
        subprocess.run(["amtool", url, "silence", "add", "--comment=maintenance", f"host={host}"], check=True)

    def notifications(self) -> list[dict[str, Any]]:
        """The pages and tickets that have a firing alert which the previous one of their group did not have."""
        found: list[dict[str, Any]] = []
        known: dict[str, set[str]] = {}
        for message in self.receivers.messages("pager") + self.receivers.messages("tickets"):
            firing = {alert["fingerprint"] for alert in message["alerts"] if alert["status"] == "firing"}
            if firing - known.get(message["groupKey"], set()):
                found.append(message)
            known[message["groupKey"]] = firing
        return found


def wait_until_ready(pods: list[Pod]) -> list[Pod]:
    for pod in pods:
        until(
            lambda pod=pod: pod.get("/-/ready"),
            PATIENCE,
            pod.program.log.read_text,
            pause=1,
            ignoring=(subprocess.CalledProcessError,),
        )
    return pods
