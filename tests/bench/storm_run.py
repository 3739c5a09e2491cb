"""Measures one scenario of tests/bench/storm."""

import dataclasses
import http.server
import itertools
import json
import socket
import threading
import time
from typing import Any

from storm_faults import Scenario, Site, Target

from support.daemon import LocalDaemon
from support.measured import AS_PROMETHEUS, LoopHolds, scrape
from support.paths import DAEMON

WATCHDOG_SECONDS = 30
SCRAPE_SECONDS = 15
# The sizing table's MiB for the daemon itself, and the stacks of its threads, which the limit counts in full.
BASE_MEMORY, STACKS = 35, 24


@dataclasses.dataclass
class Usage:
    cpu: float  # ms per second
    memory: float  # peak RSS in MiB
    hold: float  # ms


@dataclasses.dataclass
class Result:
    healthy: Usage
    failing: Usage
    split_delay: float  # the most seconds by which a split brain paged later than on the calm daemon
    has_full_texts: bool
    outage_delays: list[float]  # seconds beyond the wait
    false_pages: list[str]  # their descriptions
    watchdog_gap: float


class Watcher:
    """A daemon, and the receiver of its alerts."""

    def __init__(self, site: Site, name: str, targets: list[Target], **options: Any) -> None:
        # The first page of each target, and when it arrived.
        self.pages: dict[str, tuple[float, dict[str, Any]]] = {}
        pages = self.pages

        class Receiver(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                for alert in json.loads(self.rfile.read(int(self.headers["Content-Length"]))):
                    if alert["labels"].get("severity") == "critical":
                        pages.setdefault(alert["labels"].get("target", ""), (time.monotonic(), alert))
                self.send_response(200)
                self.end_headers()

            def log_message(self, *_: object) -> None:
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Receiver)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        receivers = [{"url": f"http://127.0.0.1:{server.server_port}"}]
        config = site.directory / f"{name}.yml"
        config.write_text(json.dumps({"targets": targets, "alertmanagers": receivers}))
        (site.directory / name).mkdir()
        self.daemon = LocalDaemon(site.directory / name, config, **options)
        site.callback(self.daemon.stop)

    def paged_at(self, target: str) -> float:
        return self.pages[target][0] if target in self.pages else float("inf")

    def has_full_text(self, pair: Target) -> bool:
        texts = self.pages[pair["name"]][1]["annotations"] if pair["name"] in self.pages else {}
        return all(host in texts.get("description", "") for host in pair["members"])

    def measure(self, holds: LoopHolds, seconds: int) -> Usage:
        self.daemon.take_peak()
        began, cpu = time.monotonic(), self.daemon.cpu()
        scrape([self.daemon.url + "/metrics"], seconds, SCRAPE_SECONDS, AS_PROMETHEUS, timeout=60)
        return Usage(
            1000 * (self.daemon.cpu() - cpu) / (time.monotonic() - began), self.daemon.take_peak(), holds.take()
        )


def listen_to_watchdog(path: str) -> list[float]:
    """Returns a list that grows by the time of each notification."""
    times = [time.monotonic()]
    manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    manager.bind(path)

    def receive() -> None:
        while message := manager.recv(4096):
            if b"WATCHDOG=1" in message:
                times.append(time.monotonic())

    threading.Thread(target=receive, daemon=True).start()
    return times


def measure(
    site: Site, scenario: Scenario, size: int, warm_up_seconds: int, healthy_seconds: int, failing_seconds: int
) -> Result:
    storm = scenario.build(site, size)
    # While the first alerts begin, while the outages page, and with all warnings.
    moments = sorted({10, storm.wait + 5, storm.wait + 15, failing_seconds - 20})
    splits = {moment: site.redis_pair(n) for n, moment in enumerate(moments) if moment <= failing_seconds - 20}
    pairs = list(splits.values())

    holds, notify = LoopHolds(site.directory), str(site.directory / "notify")
    fed = listen_to_watchdog(notify)
    env = holds.env | {"NOTIFY_SOCKET": notify, "WATCHDOG_USEC": str(WATCHDOG_SECONDS * 10**6)}
    limit = BASE_MEMORY + STACKS + scenario.allowances[size == scenario.size]
    # Like a service, the daemon does not share its scheduling group with the simulated servers.
    program = ["setsid", "prlimit", f"--data={limit << 20}", f"--stack={512 << 10}", DAEMON]
    busy = Watcher(site, "busy", storm.targets + pairs, env=env, program=program)
    # A target's name determines when it is probed, so both daemons see a split at the same time.
    calm = Watcher(site, "calm", pairs)
    time.sleep(warm_up_seconds)
    holds.take()
    healthy = busy.measure(holds, healthy_seconds)

    began = time.monotonic()
    storm.begin()
    for moment, pair in splits.items():
        timer = threading.Timer(moment, site.split, [pair])
        timer.start()
        site.callback(timer.cancel)
    failing = busy.measure(holds, failing_seconds)

    names = {pair["name"] for pair in pairs}
    assert names <= calm.pages.keys(), "the calm daemon missed a split brain"
    return Result(
        healthy,
        failing,
        split_delay=max(busy.paged_at(name) - calm.paged_at(name) for name in names),
        has_full_texts=all(map(busy.has_full_text, pairs)),
        outage_delays=[busy.paged_at(name) - began - storm.wait for name in storm.outages],
        false_pages=[
            alert["annotations"].get("description", "")
            for name, (at, alert) in list(busy.pages.items())
            if name not in storm.outages | names or at < began
        ],
        watchdog_gap=max(after - before for before, after in itertools.pairwise([*fed, time.monotonic()])),
    )
