"""The daemon under test."""

import contextlib
import functools
import html
import json
import os
import re
import time
import urllib.error
import urllib.parse
import urllib.request
from datetime import datetime
from pathlib import Path

from support import barrier
from support.measured import Program
from support.paths import DAEMON
from support.waiting import PATIENCE, until

# The alerts that every set-up may raise, and why.
_ALWAYS_ALLOWED = {
    "Watchdog": "it always fires",
    "HeadroomLow": "servers report the disk of this machine, which may be nearly full",
    **dict.fromkeys(
        ("LoopLag", "RoundsMissed", "ElectionMarginLow", "HeartbeatMarginLow", "RoundTripSlow"),
        "other tests share the CPU",
    ),
}


def _facts_of(alert):
    return " ".join(alert["annotations"].get(key, "") for key in ("description", "members", "sides"))


class Daemon:
    """The HTTP API of a daemon that is running. Queries leave out the prefix, as in `q_leaders`, and so do the names of alerts."""

    def __init__(self, address, port=10979, process=None):
        """Pass the `process` of a daemon that runs outside the lab, so that the lab's barrier waits for it."""
        self.url, self.process = f"http://{address}:{port}", process
        until(lambda: self.get("/-/ready"), PATIENCE, "the daemon to be ready", ignoring=OSError)
        barrier.register(self)

    def get(self, path, timeout=30, method="GET"):
        with urllib.request.urlopen(urllib.request.Request(self.url + path, method=method), timeout=timeout) as reply:
            return reply.read().decode()

    def metric(self, name):
        """The sum over its series on /metrics."""
        return sum(map(float, re.findall(rf"^{name}(?:{{[^\n]*}})? (\S+)$", self.get("/metrics"), re.M)))

    def values(self, query):
        parameters = urllib.parse.urlencode({"query": re.sub(r"\bq_", "quorumwatch_", query)})
        return sorted(
            float(series["value"][1])
            for series in json.loads(self.get("/api/v1/query?" + parameters))["data"]["result"]
        )

    def page(self, path="/"):
        body = re.sub(r"(?s)<(style|script).*?</\1>", "", self.get(path))
        return " ".join(html.unescape(re.sub(r"<[^>]*>", " ", body)).split())

    def pages(self):
        """The text of the overview, and of the page of each target that it links to."""
        texts = [self.page()]
        for path in dict.fromkeys(re.findall(r'href="(target/[^"?#]+)"', self.get("/"))):
            # The target may have been removed.
            with contextlib.suppress(urllib.error.HTTPError):
                texts.append(self.page("/" + html.unescape(path)))
        return "\n".join(texts)

    def expect_values(self, query, *values):
        until(
            lambda: self.values(query) == sorted(values),
            PATIENCE,
            lambda: f"{query} is {self.values(query)}, not {values}\n{self.page()[:3000]}",
        )

    def expect_text(self, words):
        until(
            lambda: re.search(words, self.page()) or re.search(words, self.pages()),
            PATIENCE,
            lambda: f"the page does not say {words}\n{self.page()[:3000]}",
        )

    def alerts(self, name=None):
        """Those that are pending or firing."""
        waiting = self._unreported_problems()
        alerts = json.loads(self.get("/api/v1/alerts"))["data"]["alerts"]
        known = [alert["labels"] for alert in alerts]
        alerts += [alert for alert in waiting if alert["labels"] not in known]
        if name is None:
            # Many labs have too few members on purpose. This describes the lab, not the fault under test.
            layout = ("QuorumwatchSinglePointOfFailure", "pending")
            alerts = [alert for alert in alerts if (alert["labels"]["alertname"], alert["state"]) != layout]
        return [alert for alert in alerts if name is None or alert["labels"]["alertname"] == "Quorumwatch" + name]

    @functools.cached_property
    def _rules_by_code(self):
        return {
            code: rule
            for group in json.loads(self.get("/api/v1/rules?type=alert"))["data"]["groups"]
            for rule in group["rules"]
            if (codes := re.match(r'[^{<]*quorumwatch_problem\{code=~?"([\w|]+)"', rule["query"]))
            for code in codes[1].split("|")
        }

    def _unreported_problems(self):
        """The verdict waits instead of a rule's `for:`, so these count as pending alerts."""
        if not self._rules_by_code:
            return []
        query = urllib.parse.urlencode({"query": 'quorumwatch_problem_info{severity=""}'})
        alerts = []
        for series in json.loads(self.get("/api/v1/query?" + query))["data"]["result"]:
            labels = series["metric"]
            rule = self._rules_by_code.get(labels["code"])
            if not rule:
                continue
            subject = " ".join(labels[key] for key in ("system", "target", "scope") if key in labels)
            texts = {"description": f"{subject}: {labels.pop('text')}", "first_step": labels.pop("first_step", "")}
            dropped = ["__name__", *re.search(r"without \((.*?)\)", rule["query"])[1].split(", ")]
            labels = {key: value for key, value in labels.items() if key not in dropped}
            labels |= rule["labels"] | {"alertname": rule["name"]}
            alerts.append({"labels": labels, "annotations": texts, "state": "pending"})
        return alerts

    def current(self, *name):
        """The alerts without a split brain that is over, and is only reported until its two minutes have passed."""
        return [
            alert
            for alert in self.alerts(*name)
            if "the split is no longer observed" not in alert["annotations"].get("description", "")
        ]

    def expect_alert(self, name, mentioning=""):
        """Waits until the alert is pending or firing, with this in its texts. The rule tests prove its `for:` period."""
        until(
            lambda: any(mentioning in _facts_of(alert) for alert in self.current(name)),
            PATIENCE,
            lambda: f"no {name} that mentions '{mentioning}': {self.alerts(name)}\n{self.page()[:3000]}",
        )

    def expect_page(self, name, mentioning=""):
        """As expect_alert(), for an alert that can also be a warning."""
        until(
            lambda: any(
                alert["labels"]["severity"] == "critical" and mentioning in alert["annotations"]["description"]
                for alert in self.current(name)
            ),
            PATIENCE,
            lambda: f"no critical {name} that mentions '{mentioning}': {self.alerts(name)}\n{self.page()[:3000]}",
        )

    def expect_resolved(self, **allowed):
        """Waits until no alert is pending or firing, before and after a whole round. `allowed`: exceptions, each with its reason.

        An alert that is pending for a moment, as after one slow reply, never fires; one that stays pending would, and fails the test."""

        def active():
            ignored = allowed | _ALWAYS_ALLOWED
            return [
                alert["labels"]
                for alert in self.current()
                if alert["labels"]["alertname"].removeprefix("Quorumwatch") not in ignored
            ]

        def stays_quiet():
            if active():
                return False
            self.rounds(2)
            return not active()

        until(stays_quiet, PATIENCE, lambda: f"pending or firing: {active()}\n{self.page()[:3000]}")

    def expect_quiet(self, **allowed):
        """The end of a healthy phase: no alert has fired so far, and none is pending."""
        self.expect_resolved(**allowed)
        if fired := self.fired() - set(allowed):
            raise AssertionError(f"fired: {fired}\n{self.page()[:3000]}")

    def fired(self):
        """All that have fired since it started."""
        events = json.loads(self.get("/api/v1/journal?kind=alert&limit=1000"))["data"]["events"]
        return {
            re.search(r"Quorumwatch(\w+)", event["subject"])[1] for event in events if event["what"] == "firing"
        } - set(_ALWAYS_ALLOWED)

    def has_probed_since(self, since):
        """Whether the last completed probe round of every target began after this Unix time."""
        try:
            # A target is not listed before its first probe round.
            self.get("/-/ready")
        except urllib.error.HTTPError as error:
            error.close()
            return False
        targets = json.loads(self.get("/api/v1/targets"))["targets"]
        return all(datetime.fromisoformat(target["at"]).timestamp() > since for target in targets)

    def catch_up(self):
        """The barrier for this daemon. Call it before a fault that does not pass through the lab, such as an SQL command."""
        since = time.time()
        until(lambda: self.has_probed_since(since), PATIENCE, "a new probe round")

    def rounds(self, count, meanwhile=lambda: None):
        """Lets a state last for a number of probe rounds. Calls `meanwhile` several times in each."""
        await_rounds([self], count, meanwhile)


def await_rounds(daemons, count, meanwhile=lambda: None):
    """Waits until every target of these daemons has completed `count` further probe rounds."""

    def completed(daemon):
        return daemon.values("min(q_probe_rounds_total)")

    first = {daemon: until(functools.partial(completed, daemon), PATIENCE, "a probe round")[0] for daemon in daemons}

    def have_completed(number):
        meanwhile()
        return all(completed(daemon) >= [before + number] for daemon, before in first.items())

    # Each round has its own timeout, because many rounds can take longer than PATIENCE.
    for number in range(1, count + 1):
        until(functools.partial(have_completed, number), PATIENCE, f"probe round {number} of {count}", pause=0.2)


class LocalDaemon(Daemon, Program):
    """A daemon that is a child of the test and listens on loopback. Its log and its storage are in `folder`."""

    def __init__(self, folder, config, *flags, program=(DAEMON,), env=None, stores=True):
        """`program` is the command that starts it."""
        storage = [f"--storage.path={folder}"] if stores else []
        log = Path(folder, "quorumwatch.log")
        # An earlier daemon's address may be in the same log.
        earlier = os.path.getsize(log) if log.exists() else 0
        Program.__init__(
            self,
            [*program, "run", f"--config.file={config}", "--web.listen-address=127.0.0.1:0", *storage, *flags],
            log,
            env,
        )

        def output():
            return log.read_bytes()[earlier:].decode(errors="replace")

        def listening():
            assert self.process.poll() is None, "the daemon exited:\n" + output()[-2000:]
            return re.search(r"listening.*?(127\.0\.0\.1:\d+)", output())

        self.url = "http://" + until(listening, 60, lambda: "the daemon to listen:\n" + output()[-2000:], pause=0.02)[1]
        barrier.register(self)
