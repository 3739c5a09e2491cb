"""What the set-ups share: a lab, the documented accounts, and a daemon with the shipped rules."""
import contextlib
import html
import json
import os
import re
import signal
import subprocess
import sys
import unittest
import urllib.parse
import urllib.request
from pathlib import Path


from support import dashboards
from support.labs import until
from support.pasting import BLOCKS, ROOT, Pasting, Round, printed
from support.lab.qwlab import ask, cassandra, mysql

__all__ = ["BLOCKS", "PATIENCE", "ROOT", "Daemon", "Round", "Watching", "ask", "cassandra", "dashboards", "main", "mysql", "printed", "until"]
# Tests run side by side on a busy machine, so this only ends a test that has failed.
PATIENCE = int(os.environ.get("QW_PATIENCE") or 120)
# The alerts that every set-up may raise, and why.
_ALWAYS_ALLOWED = {"Watchdog": "it always fires",
                   **dict.fromkeys(("LoopLag", "RoundsMissed", "ElectionMarginLow", "HeartbeatMarginLow", "RoundTripSlow"), "other tests share the CPU")}


class Daemon:
    """One that runs. Queries leave out the prefix: `q_leaders`; so do the names of alerts."""

    def __init__(self, address):
        self.url = f"http://{address}:10979"
        until(self._is_ready, PATIENCE, "the daemon to be ready")

    def _is_ready(self):
        try:
            return self.get("/-/ready")
        except OSError:
            return False

    def get(self, path):
        with urllib.request.urlopen(self.url + path, timeout=30) as reply:
            return reply.read().decode()

    def values(self, query):
        asked = urllib.parse.urlencode({"query": re.sub(r"\bq_", "quorumwatch_", query)})
        return sorted(float(one["value"][1]) for one in json.loads(self.get("/api/v1/query?" + asked))["data"]["result"])

    def page(self):
        body = re.sub(r"(?s)<(style|script).*?</\1>", "", self.get("/"))
        return " ".join(html.unescape(re.sub(r"<[^>]*>", " ", body)).split())

    def shows(self, query, *values):
        until(lambda: self.values(query) == sorted(values), PATIENCE, lambda: f"{query} is {self.values(query)}, not {values}\n{self.page()[:3000]}")

    def says(self, words):
        until(lambda: re.search(words, self.page()), PATIENCE, lambda: f"the page does not say {words}\n{self.page()[:3000]}")

    def alerts(self, name=None):
        """Those that are pending or firing."""
        return [one for one in json.loads(self.get("/api/v1/alerts"))["data"]["alerts"]
                if name is None or one["labels"]["alertname"] == "Quorumwatch" + name]

    def raises(self, name, mentioning=""):
        """Waits until the alert is pending or firing, with this in its description. The rule tests prove its `for:` period."""
        until(lambda: any(mentioning in one["annotations"]["description"] for one in self.alerts(name)), PATIENCE,
              lambda: f"no {name} that mentions '{mentioning}': {self.alerts(name)}\n{self.page()[:3000]}")

    def resolves(self, **allowed):
        """Waits until no alert is pending or firing, before and after a whole round. `allowed`: exceptions, each with its reason.

        An alert that is pending for a moment, as after one slow reply, never fires; one that stays pending would, and fails the test."""
        def active():
            ignored = allowed | _ALWAYS_ALLOWED
            if not self.values("q_member_up == 0"):
                ignored["MemberUnanswered"] = "it stays pending for two minutes after the member is back, which is less than its `for:` period"
            return [one["labels"] for one in self.alerts() if one["labels"]["alertname"].removeprefix("Quorumwatch") not in ignored]

        def stays_quiet():
            if active():
                return False
            self.rounds(2)
            return not active()

        until(stays_quiet, PATIENCE, lambda: f"pending or firing: {active()}\n{self.page()[:3000]}")

    def is_quiet(self, **allowed):
        """The end of a healthy phase: no alert has fired so far, and none is pending."""
        self.resolves(**allowed)
        if fired := self.fired() - set(allowed):
            raise AssertionError(f"fired: {fired}\n{self.page()[:3000]}")

    def fired(self):
        """All that have fired since it started."""
        events = json.loads(self.get("/api/v1/journal?kind=alert&limit=1000"))["data"]["events"]
        return {re.search(r"Quorumwatch(\w+)", one["subject"])[1] for one in events if one["what"] == "firing"} - set(_ALWAYS_ALLOWED)

    def rounds(self, count):
        query = "min(q_probe_rounds_total)"
        first, = until(lambda: self.values(query), PATIENCE, "a round")
        until(lambda: self.values(query) >= [first + count], PATIENCE, f"{count} rounds")


class Watching(Pasting):
    def setUp(self):
        super().setUp()
        self.paste("passwords")
        self.lab("host", "daemon")
        self.addCleanup(self.lab, "down")

    def servers(self, system, *options):
        """Starts them; their addresses."""
        names = self.lab("up", system, *options, skip=f"{system} cannot be had here")["started"]
        nodes = self.lab("show")["nodes"]
        return [nodes[name]["address"] for name in names]

    def watch(self, targets, name="daemon", at=None, prefix=(), interval="2s"):
        self.shell(f"cp {ROOT}/dashboards/alerts/*.rules.yml .; mkdir -p -m 777 {name}-state")
        self.write("quorumwatch.yml", f"defaults: {{interval: {interval}}}\nrules: {{files: ['*.rules.yml'], interval: 1s}}\ntargets:\n{targets}")
        self.shell("./quorumwatch check --config.file=quorumwatch.yml")
        started = self.lab("run", "--at", at or name, name, "--", *prefix, self.daemon, "run", "--config.file=" + self.path("quorumwatch.yml"),
                           "--web.listen-address=0.0.0.0:10979", "--storage.path=" + self.path(name + "-state"))
        if directory := os.environ.get("QW_RECORD_TRACES"):
            self.addCleanup(self.keep_recording, name, started["pid"], directory)
        return Daemon(started["address"])

    def keep_recording(self, name, pid, directory):
        """For tests/replay/every_alert_test.py --add. The daemon writes its last rounds when it stops."""
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGTERM)
        until(lambda: not os.path.exists(f"/proc/{pid}/exe"), PATIENCE, "the daemon to stop")
        parts = sorted(Path(self.path(name + "-state")).glob("recording/*.rec.gz"))
        Path(directory, f"{self._testMethodName}-{name}.rec.gz").write_bytes(b"".join(part.read_bytes() for part in parts))

    def assert_metrics_are_sound(self, daemon):
        """No clock is held to more than a Date can prove, promtool takes the metrics, and each panel that is about them, and shows not only faults, has data."""
        daemon.shows('q_clock_state{state="cannot_prove"} == 1 and ignoring (state, source) q_clock_bound_seconds{source="http_date"}')
        names = set(re.findall(r"(?m)^quorumwatch_\w+", daemon.get("/metrics")))
        boards = dashboards.load()
        for board in ("queues", "databases", "infrastructure"):
            for query in dashboards.queries(board, boards[board]):
                text = query.filled({"__rate_interval": "1m"})
                if set() < set(re.findall(r"quorumwatch_\w+", text)) <= names and not re.search("[<>]|==", text):
                    self.assertTrue(daemon.values(text), f"{query} shows nothing: {text}")
        done = subprocess.run(["promtool", "check", "metrics"], input=daemon.get("/metrics"), capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


def main():
    if os.geteuid() != 0:
        print("NOT TESTED: needs root, to start servers in network namespaces")
        sys.exit(1 if os.environ.get("CI") else 77)
    unittest.main(verbosity=2)
