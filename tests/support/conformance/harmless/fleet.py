"""The three daemons that check one cluster during a cell."""

import json
import os
import re
import signal
import time

from support.conformance import replaying
from support.conformance.column import wait
from support.daemon import Daemon, await_rounds
from support.waiting import PATIENCE, until

SIZE = 3
INTERVAL = 2
_PORT = 10980
_PAGES = {name for name, rule in replaying.RULES.items() if rule["labels"]["severity"] == "critical"}
_WRITES = '{operation="write",target=~"cluster.*"}'


class Fleet:
    """Rules cost most of the CPU time, so only the first daemon evaluates them, and only the critical ones.

    The metrics of the other daemons show whether their checks would have paged."""

    def __init__(self, column):
        self.column, self.daemons, self.pids, self.started = column, {}, {}, 0

    def start(self, targets, interval=INTERVAL, with_rules=True):
        self.started = time.time()
        names = [f"daemon-{number}" for number in range(1, SIZE + 1)]
        warnings = {name: {"enabled": False} for name in replaying.RULES.keys() - _PAGES}
        for name in names:
            rules = replaying.rule_settings(warnings) if with_rules and name == names[0] else {"builtin": False}
            config = {
                "defaults": dict.fromkeys(("interval", "timeout"), f"{interval * 1000:.0f}ms"),
                "targets": targets,
                "rules": rules | {"history": "30m"},
            }
            self.column.write(f"{name}.yml", json.dumps(config))
            self.column.shell(f"rm -rf {name}-state; mkdir -m 777 {name}-state")
            self.pids[name] = self.column.run(
                name,
                self.column.daemon,
                "run",
                f"--config.file={self.column.path(name)}.yml",
                f"--storage.path={self.column.path(name)}-state",
                f"--web.listen-address=0.0.0.0:{_PORT}",
            )["pid"]
        self.daemons = {name: Daemon(self.column.address(name), _PORT) for name in names}

    def stop(self):
        def running():
            return [pid for pid in self.pids.values() if os.path.exists(f"/proc/{pid}/exe")]

        for pid in running():
            os.kill(pid, signal.SIGTERM)
        wait(lambda: not running(), "the daemons to stop", pause=0.1)
        self.daemons, self.pids = {}, {}

    def totals(self, query):
        """For each daemon, the sum of the query's values."""
        return [sum(daemon.values(query)) for daemon in self.daemons.values()]

    def checks(self):
        """For each daemon, the probe rounds in which a write check of the cluster has succeeded, for each member."""
        return self.totals(f"count_over_time(q_service_duration_seconds{_WRITES}[30m])")

    def rounds(self, count):
        await_rounds(self.daemons.values(), count)

    def await_checks(self, count=3, seconds=PATIENCE):
        """Waits until every daemon has verified further writes, and reports neither an outage nor a gap."""
        first = self.checks()

        def increases():
            return [now - before for now, before in zip(self.checks(), first, strict=True)]

        until(
            lambda: min(increases()) >= count,
            seconds,
            lambda: f"{count} successful write checks; seen: {increases()}",
            pause=1,
        )
        problems = f'count(q_service_outage_seconds{_WRITES} or q_target_incomplete{{part="write_check"}})'
        until(lambda: not any(self.totals(problems)), seconds, "the check's outage or gap to end", pause=1)

    def await_no_page(self, allowed=(), seconds=PATIENCE):
        """A page that stays pending would fire, so no cell has to wait for a `for:` period."""

        def active():
            labels = [alert["labels"] for alert in self.daemons["daemon-1"].alerts()]
            names = {label["alertname"] for label in labels if label.get("severity") == "critical"}
            return {name.removeprefix("Quorumwatch") for name in names}.difference(allowed)

        until(lambda: not active(), seconds, lambda: f"pending or firing pages to end: {active()}", pause=1)

    def paged(self):
        """The pages since the start."""
        pages = self.daemons["daemon-1"].fired()
        overdue = 'q_service_outage_seconds{operation="write"} > q_service_outage_limit_seconds'
        if any(self.totals(f"count_over_time(({overdue})[{time.time() - self.started:.0f}s:{INTERVAL}s])")):
            pages.add("WritesFailing")
        return pages

    def describe(self):
        """The state of the checks, for the report of a failed cell."""
        pattern = r"(?m)^quorumwatch_((?:service_(?:up|failure|outage_s).*write|target_incomplete|member_up.* 0$).*)"
        lines = []
        for name, daemon in self.daemons.items():
            try:
                lines += [f"{name}: {line}" for line in re.findall(pattern, daemon.get("/metrics"))]
                page = re.sub(r"<[^>]*>", " ", daemon.get(f"/target/{self.column.system}/cluster"))
                found = re.findall(r"(?:[Ww]rites are not|write_check:).{,240}", " ".join(page.split()))
                lines += [f"{name}: {text}" for text in found[:2]]
            except OSError as problem:
                lines.append(f"{name}: {problem}")
        return lines
