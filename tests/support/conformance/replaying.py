"""Runs `quorumwatch replay` with the rule files of this checkout, and parses the alerts that it prints."""

import bisect
import json
import math
import re
import subprocess
import tempfile
from dataclasses import dataclass, field, replace
from datetime import datetime
from pathlib import Path

from support import shipped_rules
from support.paths import DAEMON, ROOT

_ALL_RULES = [rule for rule in shipped_rules.alerts() if rule["file"] != shipped_rules.ONLY_IN_PROMETHEUS]
RULES = {rule["alert"]: rule for rule in reversed(_ALL_RULES)}
# A second rule of the same name is the warning for a single member.
MEMBER_RULES = {rule["alert"]: rule for rule in _ALL_RULES if rule is not RULES[rule["alert"]]}
# The seconds for which the verdict waits, before the rule's `for:` begins. The longest, if an alert has several codes.
WAITS = dict(
    sorted(
        (alert, int(wait))
        for alert, wait in re.findall(
            r'\.alert = "(\w+)"[^}]*\.wait = (\d+)',
            Path(ROOT, "daemon/alerting/health/codes.cpp").read_text(encoding="utf-8"),
        )
    )
)
# These report that the machine is busy, which it is when tests run side by side.
_DISABLED = {
    f"Quorumwatch{name}": {"enabled": False}
    for name in ("LoopLag", "RoundsMissed", "ElectionMarginLow", "HeartbeatMarginLow", "RoundTripSlow")
}
# Every alert that would be pending fires.
WITHOUT_DELAYS = {
    name: {"for": "0s"}
    for name, rule in (RULES | MEMBER_RULES).items()
    if "for" in rule or "quorumwatch_problem{" in rule["expr"]
}
# Replay takes a gap of a minute for downtime of the daemon.
_LONGEST_GAP_NS = 50 * 10**9
# Servers truncate their uptime to seconds.
_UPTIME_TOLERANCE_NS = 2 * 10**9


@dataclass(frozen=True, repr=False)
class Alert:
    name: str  # without the prefix
    labels: str
    start: float = 0
    end: float = math.inf
    sent_severity: str = field(default="", compare=False)

    @property
    def severity(self):
        if self.sent_severity:
            return self.sent_severity
        rules = RULES | MEMBER_RULES if "member=" in self.labels else RULES
        return rules["Quorumwatch" + self.name]["labels"]["severity"]

    def __repr__(self):
        return f"{self.name}{{{self.labels}}}"


@dataclass(frozen=True)
class Problem:
    severity: str
    text: str
    start: float
    end: float


def rule_settings(overrides):
    """The value of `rules` in a configuration."""
    return {"files": [f"{ROOT}/dashboards/alerts/*.rules.yml"], "overrides": overrides | _DISABLED}


def replay(*arguments):
    done = subprocess.run([DAEMON, "replay", *arguments], capture_output=True, text=True, check=False)
    if done.returncode != 0 or done.stderr:
        raise AssertionError(f"quorumwatch replay: {done.stderr}")
    return done.stdout


def rows(table):
    """Each alert of a table that replay printed, with the rest of its line."""
    for name, labels, start, end, rest in re.findall(
        r"(?m)^ *Quorumwatch(\w+)(.*?)  +(?:[a-z]+ \S+ +)?(\d{4}-\S+Z) +(\S+)(.*)", table
    ):
        yield Alert(name, labels.strip(), _unix(start), math.inf if end == "ongoing" else _unix(end)), rest


def problem_rows(table):
    """The journal's problems in the output of replay."""
    for severity, start, end, text in re.findall(
        r"(?m)^  (warning|critical) +[a-z]+ \S+ +(\d{4}-\S+Z) +(\S+) +(.*)", table
    ):
        yield Problem(severity, text, _unix(start), math.inf if end == "ongoing" else _unix(end))


def _unix(text):
    return datetime.fromisoformat(text).timestamp()


@dataclass
class Replayed:
    alerts: list
    problems: list
    rounds: list  # for each probe round, its real and its simulated time

    def time_of(self, real):
        """The simulated time of the last round before a real time."""
        return self.rounds[max(0, bisect.bisect(self.rounds, (real,)) - 1)][1]

    def real_time_of(self, simulated: float) -> float:
        """The real time of the first round at or after a simulated time."""
        return next((real for real, time in self.rounds if time >= simulated), self.rounds[-1][0])

    def firing_at(self, real):
        return [alert for alert in self.alerts if alert.start <= self.time_of(real) < alert.end]


def with_restarts(recording: str, times: list[float]) -> str:
    """The recording of a daemon that restarted before the first probe round after each of these real times.

    Its signals lose their history, and its saved state is restored. The probes report what they did without the restart."""
    pending, lines, first_round = sorted(times), [], 1
    for line in recording.split("\n"):
        head = re.match(r"(round .*?\bnumber=)(\d+)( .*?\bat=(\d+).*)", line)
        if not head:
            lines.append(line)
            continue
        number, at = int(head[2]), int(head[4])
        if number == 1:
            first_round = 1
        if pending and pending[0] < at / 1e9:
            pending = [time for time in pending if time >= at / 1e9]
            lines += ["quorumwatch-recording 1", f"run began={at} version=restarted"]
            first_round = number
        lines.append(f"{head[1]}{number - first_round + 1}{head[3]}")
    return "\n".join(lines)


def in_simulated_time(cell, recording, slowdown, overrides=None):
    """Replays a recording with the rounds of its steady phase moved apart, as if the probe interval had been longer.

    Uptimes grow with the simulated time. Nothing else is changed, and the transitions before and after the steady phase keep their real speed."""
    rounds, shift, last = [], 0, None
    processes = {}  # for each member, the real start of its process and the shift at which it was first seen

    def moved(head):
        nonlocal shift, last
        started, at = int(head[1]), int(head[2])
        if last and cell.steady <= last / 1e9 < cell.repaired:
            shift += max(0, min((at - last) * slowdown, _LONGEST_GAP_NS) - (at - last))
        last = at
        rounds.append((at / 1e9, (at + shift) / 1e9))
        return f" started={started + shift} at={at + shift}"

    def aged(process):
        member, uptime = process[2], int(process[3])
        if member not in processes or last - uptime > processes[member][0] + _UPTIME_TOLERANCE_NS:
            processes[member] = (last - uptime, shift)
        return f"{process[1]}{uptime + shift - processes[member][1]}"

    def simulated(line):
        return re.sub(
            r"^(process member=(\S+) .*\buptime=)(\d+)", aged, re.sub(r" started=(\d+) at=(\d+)", moved, line)
        )

    with tempfile.TemporaryDirectory(prefix="qw-replay-") as directory:
        config, file = Path(directory, "quorumwatch.yml"), Path(directory, "recording")
        config.write_text(json.dumps({"targets": [], "rules": rule_settings(overrides or {})}), encoding="utf-8")
        file.write_text("\n".join(map(simulated, recording.split("\n"))), encoding="utf-8")
        output = replay(f"--config.file={config}", file)
        alerts = [alert for alert, _ in rows(output)]
        # The table has no severities, and that of a cause depends on the harm.
        if any("cause=" in alert.labels for alert in alerts):
            sent = map(json.loads, replay(f"--config.file={config}", "--output=json", file).splitlines())
            alerts = [replace(alert, sent_severity=row["severity"]) for alert, row in zip(alerts, sent, strict=True)]
        return Replayed(alerts, list(problem_rows(output)), rounds)
