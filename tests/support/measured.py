"""Measures a program's resource use from the kernel's counters, which other processes hardly affect."""

import base64
import contextlib
import json
import mmap
import os
import re
import struct
import subprocess
import time
import urllib.request

from support.labs import lab
from support.paths import ROOT

# The headers of a Prometheus scrape.
AS_PROMETHEUS = {
    "Accept": "application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5",
    "Accept-Encoding": "gzip",
}


def cpu_of(pid):
    return time.clock_gettime(~pid << 3 | 2)  # the clock that clock_getcpuclockid(3) names


def cpu_of_family(pid):
    """Seconds of CPU of a process and its descendants, those that have ended included."""
    try:
        with open(f"/proc/{pid}/stat", encoding="utf-8") as file:
            ended = sum(map(int, file.read().rpartition(")")[2].split()[13:15])) / os.sysconf("SC_CLK_TCK")
        children = []
        for thread in os.listdir(f"/proc/{pid}/task"):
            with open(f"/proc/{pid}/task/{thread}/children", encoding="ascii") as file:
                children += map(int, file.read().split())
        return cpu_of(pid) + ended + sum(map(cpu_of_family, children))
    except OSError:
        return cpu_of(pid) if os.path.exists(f"/proc/{pid}") else 0


class LoopHolds:
    """Measures the event loop of a daemon that is started with `env`. See loop_hold.c."""

    def __init__(self, folder):
        shim = os.path.join(folder, "loop_hold.so")
        subprocess.run(
            [
                "cc",
                "-O2",
                "-shared",
                "-fPIC",
                "-o",
                shim,
                os.path.join(ROOT, "tests/bench/loop_hold.c"),
            ],
            check=True,
        )
        with open(os.path.join(folder, "loop_hold"), "w+b") as file:
            file.truncate(24)
            self.counters = mmap.mmap(file.fileno(), 24)
        self.env = {"LD_PRELOAD": shim, "QW_LOOP_HOLD": file.name}

    def take(self):
        """The longest hold since the last call, in ms."""
        longest, turns, _ = struct.unpack("3q", self.counters)
        self.counters[:] = bytes(24)
        assert turns > 0, "the event loop was not measured"
        return longest / 1e6


class Program:
    """Started on construction; ended by stop()."""

    def __init__(self, command, log, env=None):
        with open(log, "a", encoding="utf-8") as out:
            self.process = subprocess.Popen(command, stdout=out, stderr=out, env={**os.environ, **(env or {})})
        self.log = log
        self.pid = self.process.pid

    def cpu(self):
        """Seconds of CPU since the start, to the nanosecond, with those of threads that have ended."""
        return cpu_of(self.pid)

    def megabytes(self):
        """Its share of memory (Pss): pages that others map too count in part."""
        with open(f"/proc/{self.pid}/smaps_rollup", encoding="ascii") as file:
            return int(re.search(r"^Pss:\s+(\d+)", file.read(), re.M).group(1)) / 1024

    def memory(self):
        """RSS and private memory (RssAnon) in MB. The rest of RSS is mapped files, mostly code, which the kernel can reclaim."""
        with open(f"/proc/{self.pid}/status", encoding="ascii") as file:
            status = file.read()
        return tuple(
            int(re.search(rf"^{name}:\s+(\d+)", status, re.M).group(1)) / 1024 for name in ("VmRSS", "RssAnon")
        )

    def take_peak(self):
        """The highest RSS in MiB since the last call."""
        with open(f"/proc/{self.pid}/status", encoding="ascii") as file:
            peak = int(re.search(r"^VmHWM:\s+(\d+)", file.read(), re.M).group(1)) / 1024
        with open(f"/proc/{self.pid}/clear_refs", "w", encoding="ascii") as file:
            file.write("5")
        return peak

    def files(self):
        return len(os.listdir(f"/proc/{self.pid}/fd"))

    def threads(self):
        return len(os.listdir(f"/proc/{self.pid}/task"))

    def stop(self):
        self.process.terminate()
        try:
            return self.process.wait(10)
        except subprocess.TimeoutExpired:
            self.process.kill()
            return self.process.wait()


class Servers(contextlib.ExitStack):
    """Real servers that no client uses, one lab for each system."""

    def __init__(self, folder):
        super().__init__()
        self.folder, self.pids = folder, {}

    def up(self, system, *words):
        """Their addresses."""
        place = os.path.join(self.folder, system)
        lab(place, "up", system, *words)
        self.callback(lab, place, "down")
        nodes = [node for name, node in sorted(lab(place, "show")["nodes"].items()) if name.startswith(system + "-")]
        self.pids[system] = [node["pid"] for node in nodes]
        return [f"{node['address']}:{node['port']}" for node in nodes]

    def cpu(self, system):
        return sum(map(cpu_of_family, self.pids[system]))


def declare_queues(broker, count):
    """queue-0, queue-1, ... on a RabbitMQ node of the lab."""
    queues = [
        {"name": f"queue-{i}", "vhost": "/", "durable": False, "auto_delete": False, "arguments": {}}
        for i in range(count)
    ]
    headers = {
        "Authorization": "Basic " + base64.b64encode(b"guest:guest").decode(),
        "Content-Type": "application/json",
    }
    request = urllib.request.Request(
        f"http://{broker}/api/definitions", json.dumps({"queues": queues}).encode(), headers
    )
    urllib.request.urlopen(request, timeout=600).close()


def scrape(urls, seconds, every=5, headers=None, timeout=10):
    """Gets each of the pages on time, as a Prometheus would."""
    began = time.monotonic()
    while time.monotonic() - began < seconds:
        due = time.monotonic() + every
        for url in urls:
            with urllib.request.urlopen(urllib.request.Request(url, headers=headers or {}), timeout=timeout) as reply:
                reply.read()
        time.sleep(max(0.0, due - time.monotonic()))
