"""The rows of the suite, and the check of a cell's alerts. live.py causes the faults."""

import math
import re
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, replace

from support.conformance import replaying

CHECKED = "_checked"


@dataclass(frozen=True)
class Scenario:
    title: str
    expected: str
    reports_fault: Callable | None = None  # (alert, cell): whether this alert reports the fault; None for routine work
    may_page: bool = False
    no_alerts: bool = False  # not even a warning is pending
    slowdown: int = 10  # of the steady phase, when it is replayed
    storage: bool = False  # applies only to columns with a `write_check`
    checks_writes: bool = False  # the target has `write_check`


def has_subject(alert, cell):
    return any(re.search(re.escape(subject) + r"(?!\d)", alert.labels) for subject in cell.subjects)


def _warns_of_subject(alert, cell):
    return alert.severity == "warning" and has_subject(alert, cell)


def _names_subject(alert, cell):
    # The name of what is missing is in the target's warning, which `cell.message` checks.
    return alert.name == "MonitoringIncomplete" or has_subject(alert, cell)


def _pages(alert, _):
    return alert.severity == "critical"


def _pages_for_reads(alert, cell):
    return alert.name == "ReadsFailing" and _pages(alert, cell)


def _is_true_verdict(alert, cell):
    return alert.name == "SplitBrain" if cell.split_brain else alert.name != "SplitBrain"


def _reports_blindness(alert, _):
    return alert.name in ("TargetDown", "MemberUnanswered", "MonitoringIncomplete", "CertificateInvalid")


def _reports_disk_fault(alert, cell):
    return _pages(alert, cell) if cell.writes_failed else has_subject(alert, cell)


def _reports_restarts(alert, cell):
    return alert.name == "MemberRestarting" and has_subject(alert, cell)


def _reports_reset(alert, _):
    return alert.name == "ClusterReset"


_PAGE_UNTIL_REPAIRED = "It stays when the clients leave, and ends after the repair."
_PAGE_IF_WRITES_FAIL = f"A page if a client's writes fail. {_PAGE_UNTIL_REPAIRED} Otherwise, an alert names the member."
_NO_PAGE = "No page, unless its replication lag reaches the critical threshold (10 minutes)."
SCENARIOS = {
    "idle": Scenario("The cluster is healthy and idle.", "No alert is pending.", no_alerts=True),
    "load": Scenario("The cluster is healthy and under load.", "No alert is pending.", no_alerts=True),
    "rolling_restart": Scenario("All members are restarted, one at a time.", "No page."),
    "failover": Scenario("Leadership is handed over as planned.", "No page."),
    "replaced": Scenario("One member is replaced by one with an empty disk.", "No page."),
    "killed": Scenario("One member is killed.", "A warning names the member. " + _NO_PAGE, _warns_of_subject),
    "hung": Scenario(
        "One member hangs.",
        f"A warning names the member. {_NO_PAGE} The daemon's connections stay bounded.",
        _warns_of_subject,
    ),
    "flaky": Scenario(
        "One member fails half of its probes, at random.",
        "One warning names the member, fires on time and does not flap. No page.",
        _warns_of_subject,
        slowdown=5,
    ),
    "deleted": Scenario(
        "A lock, queue, stream or record that the configuration names is deleted.",
        "An alert names it.",
        _names_subject,
        may_page=True,
    ),
    "outage": Scenario("The majority or the only leader is lost.", "A critical alert.", _pages, may_page=True),
    "connections_exhausted": Scenario(
        "Clients use up the leader's connections.",
        "`QuorumwatchReadsFailing` pages.",
        _pages_for_reads,
        may_page=True,
    ),
    "partition": Scenario(
        "The leader is cut off from its peers.",
        "An alert. It is `QuorumwatchSplitBrain` if, and only if, both sides accept writes.",
        _is_true_verdict,
        may_page=True,
    ),
    "permission": Scenario(
        "The account loses a permission.",
        "An alert, and a message that names the permission.",
        _reports_blindness,
        may_page=True,
    ),
    "password": Scenario(
        "The password or token is wrong.",
        "An alert, and a message that names the cause. Retries back off.",
        _reports_blindness,
        may_page=True,
    ),
    "ca": Scenario(
        "The CA is wrong.",
        "An alert, and a message that names the cause. Retries back off.",
        _reports_blindness,
        may_page=True,
    ),
    "disk_full": Scenario(
        "The leader's disk is full, or all disks if the data has several leaders.",
        _PAGE_IF_WRITES_FAIL,
        _reports_disk_fault,
        may_page=True,
        storage=True,
    ),
    "disk_frozen": Scenario(
        "Every write to those disks blocks.", _PAGE_IF_WRITES_FAIL, _reports_disk_fault, may_page=True, storage=True
    ),
    "crash_loop": Scenario(
        "One member is killed and started again, over and over.",
        "`QuorumwatchMemberRestarting` names the member. No page, unless writes stall.",
        _reports_restarts,
        storage=True,
    ),
    "wiped": Scenario(
        "All members return at once with empty disks.",
        "`QuorumwatchClusterReset`, also if the daemon was stopped meanwhile.",
        _reports_reset,
        may_page=True,
        storage=True,
    ),
    "routine": Scenario(
        "Clients write, leadership is handed over, and a member is restarted.", "No page.", storage=True
    ),
}
# These scenarios run a second time with the write check. Without it, `routine` is covered by the rows above.
SCENARIOS |= {
    name + CHECKED: replace(scenario, checks_writes=True) for name, scenario in SCENARIOS.items() if scenario.storage
}
del SCENARIOS["routine"]
SCENARIOS["writes_held"] = Scenario(
    "A lock, a pause or a missing synchronous standby holds up all writes.",
    f"A page. {_PAGE_UNTIL_REPAIRED}",
    _pages,
    may_page=True,
    storage=True,
)
# Pages for real outages that these cells have, although their scenario does not intend one.
TRUE_PAGES = {
    # In the recording, the overloaded nodes all time out for 38 s.
    ("cassandra", "replaced", "TargetDown"),
    # Galera blocks commits until it evicts the killed node, which takes up half of the loop.
    ("galera", "crash_loop_checked", "WritesFailing"),
}
# Between a problem in the journal and its alert.
LONGEST_DELAY_SECONDS = 330
# With the write check, an outage pages within this time plus the system's failover time.
PAGE_SECONDS = 20
# The `for:` of QuorumwatchMemberUnanswered, after the window of its failure ratio has filled.
ON_TIME_SECONDS = 10 * 60
# The default of `replication_lag_critical`. Only a fault that QW_HANG_SECONDS extends lasts this long in real time.
CRITICAL_LAG_SECONDS = 10 * 60


def reports_fault_without_state(alert, cell):
    return cell.needs_history or SCENARIOS[cell.scenario].reports_fault(alert, cell)


def is_page_about_state(alert):
    """The other pages report a past event for a fixed time."""
    expression = replaying.RULES["Quorumwatch" + alert.name]["expr"]
    return alert.severity == "critical" and "increase(" not in expression


def must_survive_restart(alert, cell):
    """After a wipe or a crash loop the members recover, which rightly ends the alerts about their state."""
    reports_fault = SCENARIOS[cell.scenario].reports_fault
    return reports_fault not in (_reports_reset, _reports_restarts) or reports_fault(alert, cell)


def problems(cell):
    """Replays a cell through the shipped rules. Returns every way in which it misses its expectation."""
    scenario = SCENARIOS[cell.scenario]
    watched = replaying.in_simulated_time(cell, cell.watched, scenario.slowdown)
    found = _false_alerts(cell, watched.alerts) + _disagreements(watched)
    found += [f"'{row.text}' repeats its reason" for row in watched.problems if re.search(r": (.{12,}): \1", row.text)]
    if scenario.no_alerts:
        pending = replaying.in_simulated_time(cell, cell.watched, scenario.slowdown, replaying.WITHOUT_DELAYS)
        found += [f"{alert} is pending" for alert in pending.firing_at(cell.repaired)]
    if cell.writes_failed and scenario.checks_writes:
        found += _late_page(cell)
    if cell.recovered:
        found += [
            f"{alert} outlasts the repair" for alert in watched.firing_at(cell.recovered) if is_page_about_state(alert)
        ]
    if scenario.reports_fault:
        fresh = replaying.in_simulated_time(cell, cell.fresh, scenario.slowdown)
        found += _missed_alerts(cell, watched) + _changes_by_restarts(cell, watched)
        found += [f"without stored state, {problem}" for problem in _false_alerts(cell, fresh.alerts)]
        if not any(reports_fault_without_state(alert, cell) for alert in fresh.firing_at(cell.repaired)):
            found.append(f"without stored state, the expected alert is missing; fired: {fresh.alerts}")
    return found


def _disagreements(replayed):
    """The journal has a problem for each alert, and a critical problem that lasts without a break has a page."""

    def overlap(alert, problem):
        return problem.start <= alert.end and alert.start <= problem.end + LONGEST_DELAY_SECONDS

    last = replayed.rounds[-1][1]
    # The journal lists each restart as routine work, and cannot tell whether a shard is meant to have a replica.
    alerts = [alert for alert in replayed.alerts if alert.name not in ("MemberRestarting", "ShardWithoutReplica")]
    pages = [alert for alert in alerts if alert.severity == "critical"]
    return [
        f"the journal has no problem for {alert}"
        for alert in alerts
        # The condition behind a plain rule has no severity of its own, so the list of problems omits it.
        if "Quorumwatch" + alert.name in replaying.WAITS
        and not any(overlap(alert, problem) for problem in replayed.problems)
    ] + [
        f"no page for the critical problem '{problem.text}'"
        for problem in replayed.problems
        if problem.severity == "critical"
        and not problem.text.endswith(" times)")
        and min(problem.end, last) - problem.start > LONGEST_DELAY_SECONDS
        and not any(overlap(alert, problem) for alert in pages)
    ]


def page_delay(cell):
    """Seconds from a client's last successful write to the first page, in real time."""
    pages = [
        alert.start
        for alert in replaying.in_simulated_time(cell, cell.watched, 1).alerts
        if alert.severity == "critical"
    ]
    return min(pages, default=math.inf) - cell.writes_failed


def _late_page(cell):
    delay = page_delay(cell)
    return [f"the page came {delay:.0f} s after the last write"] if delay > PAGE_SECONDS + cell.failover_seconds else []


def _is_true_lag(alert, cell):
    return (
        alert.name == "ReplicationLagLong"
        and has_subject(alert, cell)
        and alert.start - cell.broken > CRITICAL_LAG_SECONDS
    )


def _false_alerts(cell, alerts):
    alerts = [alert for alert in alerts if (cell.column, cell.scenario, alert.name) not in TRUE_PAGES]
    scenario = SCENARIOS[cell.scenario]
    return [
        f"{alert} fired"
        for alert in alerts
        if scenario.no_alerts
        or (alert.severity == "critical" and not scenario.may_page and not _is_true_lag(alert, cell))
        or (alert.name == "SplitBrain" and not cell.split_brain)
    ]


def _changes_by_restarts(cell, watched: replaying.Replayed) -> list[str]:
    """Restarts the daemon while the first alert about the fault is waiting, and again as soon as it fires."""
    reports_fault = SCENARIOS[cell.scenario].reports_fault
    start = min((alert.start for alert in watched.alerts if reports_fault(alert, cell)), default=None)
    if start is None:
        return []
    # The table of alerts has whole seconds.
    fired = watched.real_time_of(start + 1)
    # The daemon does not store its count of a member's restarts, and the recorded loop ends after three.
    times = [fired] if reports_fault is _reports_restarts else [(cell.broken + fired) / 2, fired]
    recording = replaying.with_restarts(cell.watched, times)
    restarted = replaying.in_simulated_time(cell, recording, SCENARIOS[cell.scenario].slowdown)

    def notifications(replayed: replaying.Replayed) -> Counter[str]:
        """An alert that resolves and fires again counts twice."""
        return Counter(
            repr(alert) for alert in replayed.alerts if alert.severity == "critical" or reports_fault(alert, cell)
        )

    def firing(replayed: replaying.Replayed) -> set[str]:
        return {repr(alert) for alert in replayed.firing_at(cell.repaired)} & set(notifications(watched))

    return [
        *(f"restarts of the daemon add {alert}" for alert in notifications(restarted) - notifications(watched)),
        *(f"restarts of the daemon withhold {alert}" for alert in notifications(watched) - notifications(restarted)),
        *(f"restarts of the daemon resolve {alert}" for alert in firing(watched) - firing(restarted)),
    ]


def _missed_alerts(cell, watched):
    before, after = watched.firing_at(cell.restarted), watched.firing_at(cell.repaired)
    matching = [alert for alert in watched.alerts if SCENARIOS[cell.scenario].reports_fault(alert, cell)]
    found = [
        f"{alert} resolved after the restart of the daemon"
        for alert in before
        if alert not in after and must_survive_restart(alert, cell) and not (cell.needs_history and after)
    ]
    if not set(matching) & set(before):
        found.append(f"the expected alert is missing; fired: {watched.alerts}")
    elif cell.scenario == "flaky":
        # A Kafka node is two members: a broker and a controller.
        if len(matching) > len(set(re.findall(r"member=\S+", " ".join(alert.labels for alert in matching)))):
            found.append(f"more than one warning fired: {matching}")
        if (delay := matching[0].start - watched.time_of(cell.broken)) > ON_TIME_SECONDS:
            found.append(f"{matching[0]} fired only after {delay:.0f} s")
    named = any(has_subject(alert, cell) for alert in matching)
    if cell.message and not named and not any(re.search(cell.message, text) for text in cell.messages()):
        found.append(f"no message matches '{cell.message}': {cell.messages()}")
    return found
