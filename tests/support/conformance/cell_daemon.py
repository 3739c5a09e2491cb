"""A daemon that watches a column's cluster during one cell."""

import gzip
import json
import os
import re
import signal
import subprocess
from datetime import datetime

from support.conformance import replaying
from support.daemon import Daemon

INTERVAL = 2


def _seconds(duration):
    return sum(int(count) * {"s": 1, "m": 60, "h": 3600}[unit] for count, unit in re.findall(r"(\d+)([smh])", duration))


# Live, warnings wait a tenth of their `for:`. Pages wait in full, so that "no page" is tested as shipped.
_QUICK_WARNINGS = {
    name: {"for": f"{max(10, seconds // 10)}s"}
    for name, rule in replaying.RULES.items()
    if rule["labels"]["severity"] != "critical"
    and (seconds := _seconds(rule.get("for", "")) + replaying.WAITS.get(name, 0)) > 10
}


class CellDaemon(Daemon):
    def __init__(self, column, name, port, target):
        self.column, self.name, self.port, self.pid = column, name, port, None
        self.config, self.storage = column.path(f"{name}.yml"), column.path(f"{name}-state")
        column.shell(f"rm -rf {self.storage}; mkdir -m 777 {self.storage}")
        self.configure(target)
        self.start()

    def configure(self, target):
        self.column.write(
            self.config,
            json.dumps(
                {
                    "defaults": {"interval": f"{INTERVAL}s", "timeout": "1800ms"},
                    "targets": [target],
                    "rules": replaying.rule_settings(_QUICK_WARNINGS) | {"interval": f"{INTERVAL}s"},
                }
            ),
        )
        if self.pid:
            os.kill(self.pid, signal.SIGHUP)

    def start(self):
        host, prefix = self.column.home_of(self.name)
        self.column.run(
            self.name,
            *prefix,
            self.column.daemon,
            "run",
            f"--config.file={self.config}",
            f"--storage.path={self.storage}",
            f"--web.listen-address=0.0.0.0:{self.port}",
            at=host,
        )
        self.address = self.column.address(self.name)
        super().__init__(self.address, self.port)
        self.pid = self.column.listener(self.name, self.port)

    def stop(self):
        if self.pid:
            self.column.shut_down(self.name, self.port)
        self.pid = None

    def active(self, state=None):
        """The pending and firing alerts, each with the time at which it became pending."""

        def parsed(labels):
            rest = " ".join(
                f"{key}={value}"
                for key, value in sorted(labels.items())
                if key not in ("alertname", "severity", "system", "target")
            )
            return replaying.Alert(labels["alertname"].removeprefix("Quorumwatch"), rest)

        return {
            parsed(alert["labels"]): datetime.fromisoformat(alert["activeAt"]).timestamp() if "activeAt" in alert else 0
            for alert in self.alerts()
            if alert["labels"]["alertname"] in replaying.RULES and state in (None, alert["state"])
        }

    def recording(self):
        done = subprocess.run(
            [self.column.daemon, "record", f"--storage.path={self.storage}", "--since=1d"],
            capture_output=True,
            check=True,
        )
        return gzip.decompress(done.stdout).decode()

    def differences_from_replay(self):
        """Call after stop()."""
        printed = replaying.replay(f"--config.file={self.config}", f"--storage.path={self.storage}", "--since=1d")
        replayed, _, only_live = printed.partition("FIRED ORIGINALLY, NOT IN REPLAY")
        last_round = int(re.findall(r" at=(\d+)", self.recording())[-1]) / 1e9

        def is_borderline(alert):
            """Its `for:` period ended within two rounds of its condition or of the recording, so the phase of the evaluations decides."""
            return (
                "Quorumwatch" + alert.name in replaying.WITHOUT_DELAYS
                and min(alert.end, last_round) - alert.start <= 2 * INTERVAL
            )

        differences = [(alert, "in the replay of") for alert, rest in replaying.rows(replayed) if rest.endswith(" no")]
        differences += [(alert, "in") for alert, _ in replaying.rows(only_live)]
        return [
            f"{alert} fired only {where} the {self.name} daemon"
            for alert, where in differences
            if not is_borderline(alert)
        ]
