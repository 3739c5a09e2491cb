"""A program under measurement: what it takes of this machine, told by the kernel, so that others on the machine matter little."""
import contextlib
import json
import os
import re
import subprocess
import sys
import time
import urllib.request

ROOT = os.path.realpath(os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", ".."))
BUILD = os.path.abspath(os.environ.get("QW_BUILD_DIR", os.path.join(ROOT, "build/release")))

# What a Prometheus asks with.
AS_PROMETHEUS = {"Accept": "application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5", "Accept-Encoding": "gzip"}


class Program:
    """Started on construction; ended by stop()."""

    def __init__(self, command, log, env=None):
        with open(log, "a", encoding="utf-8") as out:
            self.process = subprocess.Popen(command, stdout=out, stderr=out, env={**os.environ, **(env or {})})
        self.log = log
        self.pid = self.process.pid

    def cpu(self):
        """Seconds of CPU since the start, to the nanosecond, with those of threads that have ended."""
        return time.clock_gettime(~self.pid << 3 | 2)  # the clock that clock_getcpuclockid(3) names

    def megabytes(self):
        """Its share of memory (Pss): pages that others map too count in part."""
        with open(f"/proc/{self.pid}/smaps_rollup", encoding="ascii") as file:
            return int(re.search(r"^Pss:\s+(\d+)", file.read(), re.M).group(1)) / 1024

    def memory(self):
        """RSS and private memory (RssAnon) in MB. The rest of RSS is mapped files, mostly code, which the kernel can reclaim."""
        with open(f"/proc/{self.pid}/status", encoding="ascii") as file:
            status = file.read()
        return tuple(int(re.search(rf"^{name}:\s+(\d+)", status, re.M).group(1)) / 1024 for name in ("VmRSS", "RssAnon"))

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


class Daemon(Program):
    def __init__(self, folder, config, *flags, program=None):
        """`program`: the words that start it, where those are not just the build's."""
        log = os.path.join(folder, "quorumwatch.log")
        super().__init__([*(program or [os.path.join(BUILD, "quorumwatch")]), "run", "--config.file=" + config,
                          "--web.listen-address=127.0.0.1:0", "--storage.path=" + folder, *flags], log)
        deadline = time.monotonic() + 60
        while time.monotonic() < deadline:
            with open(log, encoding="utf-8") as file:
                found = re.findall(r"listening.*?(127\.0\.0\.1:\d+)", file.read())
            if found:
                self.url = "http://" + found[-1]
                return
            if self.process.poll() is not None:
                break
            time.sleep(0.05)
        with open(log, encoding="utf-8") as file:
            raise SystemExit("the daemon does not listen: " + file.read()[-2000:])

    def get(self, path, timeout=30, method="GET"):
        with urllib.request.urlopen(urllib.request.Request(self.url + path, method=method), timeout=timeout) as reply:
            return reply.read()

    def metric(self, name):
        """The sum over its series."""
        found = re.findall(rf"^{name}(?:{{[^\n]*}})? (\S+)$", self.get("/metrics").decode(), re.M)
        return sum(map(float, found))


def lab(folder, *words):
    command = [os.path.join(ROOT, "tests/lab/lab"), "--dir", folder, "--owner", str(os.getpid()), *words]
    done = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode != 0:
        sys.exit(done.returncode)
    return json.loads(done.stdout) if done.stdout.strip() else {}


@contextlib.contextmanager
def idle_servers(folder):
    """Three Redis and two PostgreSQL servers that nobody writes to, as two targets."""
    def target(system, name, *words):
        place = os.path.join(folder, system)
        lab(place, "up", system, *words)
        labs.callback(lab, place, "down")
        nodes = sorted(lab(place, "show")["nodes"].items())
        return {"system": system, "name": name,
                "members": [f"{node['address']}:{node['port']}" for called, node in nodes if called.startswith(system + "-")]}

    with contextlib.ExitStack() as labs:
        yield target("redis", "cache", "--replicas", "2"), {**target("postgres", "shop", "--standbys", "1"), "username": "monitor"}


def scrape(urls, seconds, every=5, headers=None, timeout=10):
    """Gets each of the pages on time, as a Prometheus would."""
    began = time.monotonic()
    while time.monotonic() - began < seconds:
        due = time.monotonic() + every
        for url in urls:
            with urllib.request.urlopen(urllib.request.Request(url, headers=headers or {}), timeout=timeout) as reply:
                reply.read()
        time.sleep(max(0.0, due - time.monotonic()))
