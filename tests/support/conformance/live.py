"""Plays one scenario on a column's real cluster, and checks what a recording cannot show."""

import contextlib
import os
import random
import re
import time
from pathlib import Path

from support.conformance import scenarios
from support.conformance.cell import Cell
from support.conformance.cell_daemon import INTERVAL, CellDaemon
from support.conformance.column import repeating, wait
from support.conformance.replaying import Alert
from support.lab.qwlab import disks

HANG_SECONDS = int(os.environ.get("QW_HANG_SECONDS") or 0)
MAX_CONNECTIONS = 3
# A hung server keeps abandoned connections in its listen backlog, which is 50 by default in Java.
MAX_ABANDONED = 50
# In simulated time, a fault lasts longer than the five minutes that its warning waits, and routine work is followed by more than any page waits.
FAULT_SECONDS, AFTERMATH_SECONDS = 360, 140
# Longer than any page waits.
PAGE_OBSERVED_SECONDS = 140


def _gap(alert: Alert) -> str | None:
    """The part of the target that the alert reports as not monitored."""
    return re.sub(r" reason=\w+", "", alert.labels) if alert.name == "MonitoringIncomplete" else None


class Play:
    """Each scenario is a method of the same name."""

    def __init__(self, column, name, scenario):
        self.column, self.cell, self.problems = (
            column,
            Cell(name, scenario, needs_history=scenario in column.needs_history),
            [],
        )
        self.scenario = scenarios.SCENARIOS[scenario]
        self.daemons = {}
        self.cell.failover_seconds = column.failover_seconds

    def play(self):
        """Fills `cell` and `problems`."""
        self.column.settle()
        self.target = self.column.target(self.tls_keys() if self.cell.scenario == "ca" else None)
        if self.scenario.checks_writes:
            self.column.prepare_write_check()
            self.target["write_check"] = self.column.write_check
        try:
            self.watched = self.start_daemon("watched")
            self.watched.rounds(3)
            if self.scenario.checks_writes:
                self.await_verified_writes()
            self.cell.broken = time.time()
            getattr(self, self.cell.scenario.removesuffix(scenarios.CHECKED))()
        finally:
            for name, daemon in self.daemons.items():
                daemon.stop()
                setattr(self.cell, name, daemon.recording())
        for daemon in self.daemons.values():
            self.problems += daemon.differences_from_replay()

    # Routine work.

    def idle(self):
        self.stays_quiet()

    def load(self):
        with self.column.load():
            self.stays_quiet()

    def rolling_restart(self):
        for name in reversed(self.column.restartable()):
            self.column.restart(name)
            self.column.settle()
        self.aftermath()

    def failover(self):
        self.column.fail_over()
        self.aftermath()

    def replaced(self):
        self.column.replace(self.column.follower())
        if self.column.target() != self.target:
            self.watched.configure(self.column.target())
        self.aftermath()

    def routine(self):
        with self.column.load():
            self.watched.rounds(3)
        # Redis does not show whether a write since the last probe came before or after a promotion.
        self.watched.rounds(2)
        if "failover" not in self.column.skips:
            self.column.fail_over()
            self.column.settle()
        if "rolling_restart" not in self.column.skips:
            self.column.restart(self.column.follower())
        self.aftermath()
        self.await_verified_writes()

    # Faults.

    def killed(self):
        self.column.kill(self.choose_member())
        self.observe()
        self.repair(self.column.heal)

    def hung(self):
        name = self.choose_member()
        self.column.hang(name)
        counts = []
        with repeating(
            lambda: counts.append(self.open_connections()), 0.7
        ):  # Not a divisor of the interval, so that all phases of a round are sampled.
            time.sleep(HANG_SECONDS)
            self.observe(restart=False)
        abandoned = len(
            self.column.in_network_of(
                name, "ss", "-Htn", "state", "connected", "exclude", "time-wait", "dst", self.watched.address
            ).splitlines()
        )
        self.expect(
            max(counts) <= MAX_CONNECTIONS, f"the daemon held {max(counts)} connections to one port of the hung member"
        )
        self.expect(abandoned < MAX_ABANDONED, f"the hung member holds {abandoned} connections of the daemon")
        self.restart_daemon()
        self.repair(self.column.heal)

    def flaky(self):
        name, chance = self.choose_member(), random.Random(1)
        rule = f"add rule ip flaky in {self.column.probe_traffic()}"
        reject = f"{rule} meta l4proto tcp reject with tcp reset; {rule} reject"
        coins = []

        def toss():
            if not coins:
                coins.extend(chance.sample([reject, ""] * 3, 6))
            self.column.in_network_of(name, "nft", f"flush table ip flaky; {coins.pop()}")

        self.column.in_network_of(
            name, "nft", "add table ip flaky; add chain ip flaky in { type filter hook input priority 0; }"
        )
        # Only the daemon sees the resets. Keepalives close the server's side.
        self.column.in_network_of(name, "sysctl", "net.ipv4.tcp_keepalive_time=5", "net.ipv4.tcp_keepalive_intvl=1")
        with repeating(toss, INTERVAL):
            self.cell.steady = time.time()
            self.observe(seconds=scenarios.ON_TIME_SECONDS)
        self.repair(lambda: self.column.in_network_of(name, "nft", "delete table ip flaky"))

    def deleted(self):
        self.cell.subjects, self.cell.message = [self.column.named], re.escape(self.column.named)
        self.column.delete()
        self.observe()
        self.repair(lambda: self.column.restore())

    def outage(self):
        self.column.outage()
        self.observe()
        self.repair(self.column.heal)

    def connections_exhausted(self):
        """The first daemon keeps its connection until it restarts. The second one gets none."""
        self.watched.rounds(2)  # To detect a load balancer, the daemon reconnects for each of its first four polls.
        with contextlib.ExitStack() as clients:
            self.column.exhaust_connections(clients)
            wait(self.watched.active, "an alert")
            self.observe(PAGE_OBSERVED_SECONDS, restart=False)
            self.expect(self.watched.values("min(q_member_up)") == [1], "the daemon lost its connection")
            self.restart_daemon(PAGE_OBSERVED_SECONDS)
            self.repair(clients.close)

    def partition(self):
        self.cell.split_brain = self.column.split_brain
        self.column.partition()
        self.observe()
        self.repair(self.column.heal)

    def permission(self):
        self.cell.message = self.column.permission
        self.column.revoke()
        self.observe()
        self.repair(self.column.grant)

    def password(self):
        self.cell.message = "(?i)password|authenticat|token|access denied|ACL not found"
        self.is_rejected(
            self.column.secret, "6fbe1b2c-0000-4000-8000-000000000000", getattr(self.column, "failed_logins", None)
        )

    def ca(self):
        self.cell.message = "certificate"
        self.is_rejected("trusted.crt", Path(self.column.path("lab/certs/other-ca.crt")).read_text(encoding="ascii"))

    def disk_full(self):
        self.break_disks("fill")

    def disk_frozen(self):
        self.break_disks("freeze")

    def writes_held(self):
        wait(self.column.accepts_write, "the first write")
        with contextlib.ExitStack() as hold:
            hold.enter_context(self.column.holding_writes())
            with contextlib.ExitStack() as clients:
                for _ in range(self.column.waiting_clients):
                    clients.enter_context(repeating(self.column.accepts_write, 0.1))
                wait(self.watched.active, "an alert")
                self.observe(PAGE_OBSERVED_SECONDS, restart=False)
            self.stay_without_clients(PAGE_OBSERVED_SECONDS)
            self.end_with_clients(hold.close)

    def crash_loop(self):
        name = self.choose_member()
        fresh = self.start_daemon("fresh")
        fresh.rounds(2)
        for _ in range(3):
            self.column.crash(name)
        self.watched.catch_up()
        self.cell.steady = time.time()
        self.await_alert(fresh)
        self.restart_daemon(PAGE_OBSERVED_SECONDS)

    def wiped(self):
        """The second daemon is stopped while the cluster is wiped."""
        self.column.store_data()
        fresh = self.start_daemon("fresh")
        with self.column.load():
            fresh.rounds(9)
        fresh.stop()
        self.column.wipe()
        if self.scenario.checks_writes:
            self.column.prepare_write_check()
        fresh.start()
        self.cell.steady = time.time()
        self.await_alert(fresh)
        self.restart_daemon(PAGE_OBSERVED_SECONDS)

    # Steps.

    def await_verified_writes(self):
        wait(
            lambda: self.watched.values('min(q_service_up{operation="write"})') == [1],
            lambda: "a successful write check: " + self.watched.get("/api/v1/targets"),
        )

    def break_disks(self, fault):
        """A client decides whether the fault is an outage."""
        names = self.column.failing_disks()
        self.cell.subjects = [subject for name in names for subject in (self.column.address(name), name)]
        wait(self.column.accepts_write, "the first write")
        written = [time.time()]

        def write():
            if fault == "fill":
                for name in names:
                    disks.fill(self.column.path(f"lab/data/{name}"))
            if self.column.accepts_write():
                written.append(time.time())

        self.column.lab("disk", fault, *names)
        with repeating(write, 1):
            # A server notices a full disk only when it has used up the space that it had allocated.
            wait(
                lambda: (
                    time.time() - written[-1] > scenarios.PAGE_SECONDS + self.column.failover_seconds
                    or (
                        written[-1] > self.cell.broken + scenarios.PAGE_SECONDS
                        and any(scenarios.has_subject(alert, self.cell) for alert in self.watched.active())
                    )
                ),
                "the client's writes to fail, or an alert about the member",
            )
            if time.time() - written[-1] > scenarios.PAGE_SECONDS:
                self.cell.writes_failed = written[-1]
            self.column.await_disk_check()
            seconds = PAGE_OBSERVED_SECONDS if self.cell.writes_failed else FAULT_SECONDS
            self.observe(seconds, restart=False)
        self.expect(self.cell.writes_failed in (0, written[-1]), "the client's writes succeeded again during the fault")
        self.stay_without_clients(seconds)
        if self.cell.writes_failed:
            self.end_with_clients(lambda: self.column.repair_disks(names))
        self.watched.stop()
        self.column.lab("heal")

    def stay_without_clients(self, seconds):
        self.column.stop_clients()
        self.watched.rounds(self.rounds_for(seconds))
        self.restart_daemon(seconds)

    def end_with_clients(self, repair):
        repair()
        with repeating(self.column.accepts_write, 1):
            self.await_recovery()
            self.watched.rounds(2)
            self.cell.recovered = time.time()

    def expect(self, holds, problem):
        if not holds:
            self.problems.append(problem)

    def eventually(self, condition, what):
        """A wait whose timeout does not end the cell, so that its recording shows what went wrong."""
        try:
            wait(condition, what)
        except AssertionError as problem:
            self.problems.append(str(problem))

    def start_daemon(self, name):
        self.daemons[name] = CellDaemon(self.column, name, 10980 + len(self.daemons), self.target)
        return self.daemons[name]

    def tls_keys(self):
        keys = self.column.tls_keys() | {"tls": {"ca_file": "trusted.crt"}}
        self.column.shell("cp lab/certs/ca.crt trusted.crt")
        return keys

    def choose_member(self):
        name = self.column.follower()
        self.cell.subjects = [self.column.address(name), name]
        return name

    def rounds_for(self, seconds):
        """The number of probe rounds that last this long in simulated time."""
        return seconds // (INTERVAL * self.scenario.slowdown) + 1

    def stays_quiet(self):
        self.cell.steady = time.time()
        self.watched.rounds(self.rounds_for(FAULT_SECONDS))
        self.eventually(
            lambda: not self.watched.active(), lambda: f"nothing to be pending: {list(self.watched.active())}"
        )
        self.cell.repaired = time.time()
        self.expect(not self.watched.fired(), f"fired live: {self.watched.fired()}")

    def aftermath(self):
        self.column.settle()
        self.await_steady_state()
        self.watched.rounds(self.rounds_for(AFTERMATH_SECONDS))
        self.cell.repaired = time.time()

    def await_steady_state(self):
        """Waits until the same alerts have been active for five rounds."""
        seen = []

        def is_steady():
            seen.append(set(self.watched.active()))
            return seen[-5:] == seen[-1:] * 5

        wait(is_steady, lambda: f"the alerts to settle: {seen[-5:]}", pause=INTERVAL)
        self.cell.steady = time.time()

    def observe(self, seconds=FAULT_SECONDS, restart=True):
        """Holds the fault until both the daemon that saw it begin and a new one report it."""
        if not self.cell.steady:
            self.await_steady_state()
        fresh = self.start_daemon("fresh")
        fresh.rounds(self.rounds_for(seconds))
        self.await_alert(fresh)
        if restart:
            self.restart_daemon()

    def await_alert(self, fresh):
        self.eventually(
            lambda: (
                any(self.scenario.reports_fault(alert, self.cell) for alert in self.watched.active("firing"))
                and any(scenarios.reports_fault_without_state(alert, self.cell) for alert in fresh.active("firing"))
            ),
            lambda: (
                f"the expected alert; active: {list(self.watched.active())}, without stored state: {list(fresh.active())}"
            ),
        )

    def restart_daemon(self, seconds=FAULT_SECONDS):
        self.watched.rounds(2)
        before = self.watched.active("firing")
        self.cell.restarted = time.time()
        self.daemons["fresh"].stop()
        self.watched.stop()
        self.watched.start()
        # A restored alert is kept for its `for:` period, regardless of the data.
        self.watched.rounds(self.rounds_for(seconds))
        after = self.watched.active("firing")
        # An earlier reason for a gap is kept for a minute, so it can fire with the shortened wait, and then ends.
        gaps = {_gap(alert) for alert in after if before.get(alert, 0) >= after[alert] - 1} - {None}
        before = {alert: since for alert, since in before.items() if _gap(alert) not in gaps}
        if not (self.cell.needs_history and after):
            self.problems += [
                f"{alert} resolved after the restart of the daemon"
                for alert, since in before.items()
                if abs(after.get(alert, 0) - since) > 1 and scenarios.must_survive_restart(alert, self.cell)
            ]
        self.cell.repaired = time.time()

    def repair(self, action):
        """After the repair, all members answer and every page resolves, unless it reports a past event."""
        if self.column.is_rebuilt_after(self.cell.scenario):
            return
        action()
        self.column.settle()
        self.await_recovery()

    def await_recovery(self):
        def pages():
            return list(filter(scenarios.is_page_about_state, self.watched.active()))

        self.eventually(
            lambda: self.watched.values("min(q_probe_success)") == [1] and not pages(),
            lambda: f"the recovery; active: {pages()}",
        )

    def open_connections(self):
        """The most connections that the daemon has to one port of the broken member."""
        lines = self.column.in_network_of(
            "watched", "ss", "-Htnp", "state", "connected", "dst", self.cell.subjects[0]
        ).splitlines()
        ports = [line.split()[4] for line in lines if f"pid={self.watched.pid}," in line]
        return max(map(ports.count, ports), default=0)

    def is_rejected(self, file, wrong, count_attempts=None):
        """Replaces the content of a secret or CA file. Unless the server counts failed logins, any request counts as an attempt."""

        def requests():
            return re.search(r"packets (\d+)", self.column.in_network_of("watched", "nft", "list table ip sent"))[1]

        right = Path(self.column.path(file)).read_text(encoding="ascii")
        self.column.in_network_of(
            "watched",
            "nft",
            "add table ip sent; flush table ip sent; add chain ip sent out { type filter hook output priority 0; }; "
            f"add rule ip sent out tcp sport != {self.watched.port} tcp flags psh counter",
        )
        self.column.write(file, wrong)
        counts = []
        with repeating(lambda: counts.append((count_attempts or requests)()), INTERVAL):
            self.observe(restart=False)
        # The pauses have grown to 10 s and more. A server's count includes the second daemon.
        busy = len(set(counts[-11:])) - 1
        self.expect(busy <= 4, f"no backoff: the daemon tried again in {busy} of the last 10 rounds")
        self.restart_daemon()
        self.repair(lambda: self.column.write(file, right))
