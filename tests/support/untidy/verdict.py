"""Compares the alerts of a live or replayed run with what the habits require."""

import math
from dataclasses import dataclass

from support.untidy.habits import BROKEN, FAULTS

# A consumer's last progress precedes its fault, by up to a minute behind the exporter that caches.
_EARLY_MINUTES = 1.25
# Postponements may add two minutes, and the first message of a backlog arrives after the fault.
_LATE_MINUTES = 2.25


@dataclass
class Fired:
    labels: dict
    description: str
    start: float  # minutes since the daemon's first start
    end: float = math.inf

    @property
    def name(self):
        return self.labels["alertname"].removeprefix("Quorumwatch")

    @property
    def pages(self):
        return self.labels["severity"] == "critical"

    @property
    def subject(self):
        """The target, and the habit or slot."""
        part = self.labels.get("topic") or self.labels.get("consumer_group") or self.labels.get("slot", "")
        return self.labels.get("target", ""), part.removeprefix("queue:")

    def __str__(self):
        return f"{self.name} for {'/'.join(self.subject)} at minute {self.start:.1f}: {self.description}"


def _broken():
    return {(target, habit.name): habit for habit in BROKEN for target in habit.targets.split()}


def false_pages(alerts):
    broken = _broken()
    return [str(alert) for alert in alerts if alert.pages and (alert.subject not in broken or alert.start < FAULTS)]


def wrong_pages_of_broken_consumers(alerts):
    """Each broken consumer must page on time, and that page must last."""
    problems = []
    for subject, habit in _broken().items():
        pages = [alert for alert in alerts if alert.pages and alert.subject == subject and alert.start >= FAULTS]
        name, (earliest, latest) = "/".join(subject), habit.pages_after
        if not pages:
            problems.append(f"{name} did not page")
            continue
        first = min(pages, key=lambda alert: alert.start)
        if not earliest - _EARLY_MINUTES <= first.start - FAULTS <= latest + _LATE_MINUTES:
            problems.append(f"{name} paged after {first.start - FAULTS:.1f} minutes instead of {latest}")
        if first.end != math.inf:
            problems.append(f"the page for {name} ended at minute {first.end:.1f}")
    return problems


def warnings_of_healthy_parts(alerts):
    """For each alert name, the sorted `TARGET/HABIT` for which it warned."""
    broken, subjects = _broken(), {}
    for alert in alerts:
        if alert.labels["severity"] == "warning" and (alert.subject not in broken or alert.start < FAULTS):
            subjects.setdefault(alert.name, set()).add("/".join(filter(None, alert.subject)))
    return {name: sorted(subjects[name]) for name in sorted(subjects)}
