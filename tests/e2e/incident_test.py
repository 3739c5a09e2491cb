#!/usr/bin/env tests/python
"""Plays deploy/demo/incident: its alerts arrive at Alertmanager in their order, and the page, the report and the dashboard of locks tell of them.

QW_BUILD_DIR=build/release tests/e2e/incident_test.py
"""

import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import time
import urllib.parse

from e2e.demo_test import DEMO, SKIPPED, ended_within, output, page_is_clean
from support import dashboards
from support.paths import LAB
from support.waiting import until

ALERTS = [
    "QuorumwatchElectionStorm",
    "QuorumwatchLockCanaryFails",
    "QuorumwatchConsumerLagging",
    "QuorumwatchLeaderWithoutLock",
    "QuorumwatchEventsOutOfOrder",
]


def main():
    if os.geteuid() != 0:
        print("NOT TESTED: the incident needs root, for network namespaces")
        return 1 if os.environ.get("CI") else SKIPPED
    with tempfile.TemporaryDirectory(prefix="qw-incident-") as parent:
        folder = os.environ["QW_DEMO_DIR"] = os.path.join(parent, "demo")
        process = subprocess.Popen(
            [os.path.join(DEMO, "incident"), "--no-build"],
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
        )
        try:
            said = played(process)
            if said is None:
                print("NOT TESTED: the incident needs Consul")
                return 1 if os.environ.get("CI") else SKIPPED
            check_pages(said)
            check_report(pathlib.Path(folder + "-incident.md").read_text(encoding="utf-8"))
            check_daemon(json.loads(output([LAB, "--dir", folder, "show"])))
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGINT)
                ended_within(process, 60)
    return 0


def played(process):
    """What it prints until its report is written. It gives up by itself where an alert takes more than a minute. None: no Consul."""
    said = ""
    for line in process.stdout:
        print(line, end="", flush=True)
        said += line
        if "the report is in" in line:
            return said
        if "Consul is not available" in line:
            return None
    raise AssertionError("the incident ended before its report")


def check_pages(said):
    fired = list(dict.fromkeys(re.findall(r"FIRING +\w+ +(\w+):", said)))
    assert [name for name in fired if name in ALERTS] == ALERTS, fired
    assert "QuorumwatchElectionStorm: consul discovery service/transcode/leader:" in said


def check_report(report):
    headline, _, start, duration, _, at_risk = report.splitlines()[2:8]
    assert (
        "(critical, raised a critical alert)" in headline
        and start.startswith("* **Start:** 2")
        and "ongoing" in duration
    ), report
    incidents = report.partition("## Incidents")[2].partition("\n## ")[0]
    assert re.search(r"\bpath\b.* node-\d", incidents) and "consul discovery" in incidents, report
    assert "kafka events" in incidents and "instance acts as leader" in at_risk, report
    assert re.search(r"round-trip time is 5\d\d(\.\d)?ms", report), report
    assert "lock delay" not in report.partition("## Events before")[2].partition("\n## ")[0], report
    first = report.partition("## What to do first")[2].partition("\n## ")[0]
    assert all(name in first for name in ALERTS) and "may be done twice" in first and "Runbook: " in first, report
    assert "instance acts as leader, but 10." in report.partition("## Timeline")[2], report


def check_daemon(shown):
    def get(path):
        return output(
            ["curl", "-sS", "--max-time", "10", f"http://{shown['nodes']['quorumwatch']['address']}:10979{path}"]
        )

    def pages():
        targets = sorted(set(re.findall(r'href="(target/[^"?#]+)"', get("/"))))
        return "".join(get(f"/{path}") for path in ("", "alerts", *targets))

    page_is_clean(shown)
    for words in (
        *ALERTS,
        "QuorumwatchSplitBrain",
        "service/transcode/leader",
        "set a lock delay on the session",
        "20 out of order",
        "20 duplicated",
    ):
        until(lambda words=words: words in pages(), 20, f"the pages to say {words}")
    for query in dashboards.queries("locks", dashboards.load()["locks"]):
        # The incident configures no thresholds, and the dashboard applies to it. dashboards/alerts_test.py runs these queries.
        if query.legend.endswith(" threshold)") or query.legend == "none":
            continue
        asked = {
            "query": query.filled({"__rate_interval": "15s"}),
            "start": time.time() - 200,
            "end": time.time(),
            "step": 2,
        }
        assert json.loads(get("/api/v1/query_range?" + urllib.parse.urlencode(asked)))["data"]["result"], (
            f"{query} shows nothing"
        )


if __name__ == "__main__":
    sys.exit(main())
