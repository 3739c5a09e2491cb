"""A fleet with several meshes, whose daemons may be of different releases."""

import json
import re
import subprocess
from typing import Any

from support.fleet import COMMON, MESH, ZONE, Fleet, Pod
from support.paths import DAEMON

Series = dict[frozenset[tuple[str, str]], float]


class MeshLab(Fleet):
    def add_service(self, service: str, nodes: range) -> list[Pod]:
        self.services[service] = [self.add_pod(node) for node in nodes]
        self.publish()
        return list(self.services[service])

    def run(self, pod: Pod, *command: str, **env: str) -> None:
        rules = "table ip dns { chain output { type filter hook output priority 0; %s; %s; }; }"
        counters = ("udp dport 53 counter", "tcp dport 53 tcp flags psh counter")
        subprocess.run(pod.command("nft", rules % counters), check=True)
        pod.program = self._run(pod.name, pod.command(*command), **env)

    def run_daemon(self, pod: Pod, service: str, daemon: str = DAEMON, members: Any = None, **keys: Any) -> None:
        """With the configuration of the DaemonSet, and `keys`."""
        mesh = {**MESH, "members": members or [f"_stamp._udp.{service}.{ZONE}"]}
        config = {
            "targets": [{"system": "host", "name": "host"}, mesh],
            "reflector": {"listen": ["0.0.0.0:10862"]},
            "placement": {"peers": [f"_http._tcp.{service}.{ZONE}"]},
        }
        file = self._write(f"{pod.name}.yml", json.dumps(COMMON | config | keys))
        storage = self.directory / pod.name
        storage.mkdir()
        flags = [f"--config.file={file}", f"--storage.path={storage}", "--web.listen-address=0.0.0.0:10979"]
        clock = ["unshare", "--time", f"--monotonic={pod.node}"]
        self.run(pod, *clock, daemon, "run", *flags, QUORUMWATCH_NODE=f"node-{pod.node}")


def dns_queries(pod: Pod) -> int:
    table = subprocess.check_output(pod.command("nft", "list table ip dns"), text=True)
    return sum(map(int, re.findall(r"packets (\d+)", table)))


def exported(pod: Pod) -> Series:
    return {
        frozenset([("__name__", name), *re.findall(r'(\w+)="([^"]*)"', labels)]): float(value)
        for name, labels, value in re.findall(r"^([\w:]+)(.*) (\S+)$", pod.get("/metrics"), re.MULTILINE)
    }


def select(series: Series, name: str, **labels: str) -> Series:
    return {key: value for key, value in series.items() if key >= {("__name__", name), *labels.items()}}
