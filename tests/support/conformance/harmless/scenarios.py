"""The scenarios of the harmlessness suite."""

import contextlib
import os
import time
from pathlib import Path

from support.conformance.column import wait
from support.conformance.harmless.fleet import INTERVAL, SIZE, Fleet
from support.lab.qwlab import certificates
from support.waiting import PATIENCE

CHECKS = int(os.environ.get("QW_CHECKS") or 2000)
# Far less than the time after which the daemon abandons a write.
RECOVERY_SECONDS = 60
# The daemon reads a changed secret within 5 s.
SECRET_ROUNDS = 4

# scenario: (the hook that it needs, its description for the manual), in the order in which they run.
SCENARIOS = {
    "downstream": ("downstream", "A standby cluster, subscriber or catch-all policy exists before the setup."),
    "many_checks": ("footprint", "After 2,000 checks, nothing has grown beyond the bound in the system's guide."),
    "new_password": ("rotate_password", "The account's password or token is rotated."),
    "new_certificates": ("serving_tls", "The CA, the server certificates and the client certificate are rotated."),
    "each_member": ("member_states", "Each member in turn is down, read-only or in maintenance. Checks continue."),
    "swapped_server": ("blocked_writes", "A server is replaced at the same address during a write. Checks resume."),
    "old_leader": ("returned_leader", "After a failover, the old leader returns and considers itself writable."),
}


class Play:
    """Each scenario is a method of the same name. A failure is an exception."""

    def __init__(self, column, scenario, log):
        self.column, self.scenario, self.log = column, scenario, log
        self.fleet = column.fleet = Fleet(column)
        self.true_pages = set(column.true_pages.get(scenario, ()))
        self.remark = ""

    def play(self, is_new_cluster):
        """The caller stops the fleet, after it has described a failure."""
        if is_new_cluster:
            self.column.seed()
        before = self.column.application_state()
        self.column.assertTrue(before, "the application has no data to compare")
        if is_new_cluster and self.scenario != "downstream":
            self.follow_manual()

        getattr(self, self.scenario)()

        self.log("comparing the application's data and replication")
        if self.scenario not in self.column.spent_by:
            self.column.assert_replicating()
        self.column.assertEqual(self.column.application_state(), before, "the application's data has changed")

    def downstream(self):
        with self.column.downstream() as standbys:
            self.follow_manual()
            self.start(others=standbys or ())
            self.fleet.await_checks(5)
            for target in standbys or ():
                labels = f'target="{target["name"]}"'
                wait(lambda labels=labels: all(self.fleet.totals(f"q_probe_success{{{labels}}}")), "a standby's probe")
                written = f'count_over_time(q_service_duration_seconds{{operation="write",{labels}}}[30m])'
                self.column.assertFalse(any(self.fleet.totals(written)), f"{target['name']} was written to")
            self.finish()

    def many_checks(self):
        """Probes time out at this rate, so no rules are evaluated."""
        column, interval = self.column, self.column.soak_interval
        names = ["cluster", *(f"cluster-{number}" for number in range(1, column.soak_copies))]
        targets = [column.checked_target() | {"name": name} for name in names]
        before, succeeded, attempted = column.footprint(), 0, 0

        while succeeded < CHECKS:
            column.assertLess(interval, 2 * INTERVAL, "most write checks fail, even at the normal interval")
            self.fleet.stop()
            self.fleet.start(targets, interval, with_rules=False)
            self.soak(CHECKS - succeeded, interval)
            # The daemons keep writing, so the count must be the later reading.
            after = column.footprint()
            succeeded += self.check_count()
            # A query would return the counter as the daemon last stored it, which is many rounds ago at this rate.
            rounds = sum(daemon.metric("quorumwatch_probe_rounds_total") for daemon in self.fleet.daemons.values())
            attempted += rounds + SIZE * len(targets)
            interval *= 2

        growth = {name: after[name] - before[name] for name in after}
        self.remark = f"; growth after {succeeded:.0f} checks: {growth}"
        column.assertEqual(growth.keys(), column.bounds.keys())
        for name, bound in column.bounds.items():
            limit = bound.fixed + bound.per_check * max(attempted, succeeded + SIZE * len(targets))
            column.assertLessEqual(growth[name], limit, f'{name}: the manual says "{bound.documented}"')
        self.fleet.stop()

    def new_password(self):
        self.start()
        self.log("rotating the password")
        self.column.rotate_password()
        self.fleet.rounds(SECRET_ROUNDS)
        self.fleet.await_checks()
        self.finish()

    def new_certificates(self):
        with self.column.serving_tls() as (keys, directory):
            self.start(keys)
            used, new = Path(self.column.path(directory)), Path(self.column.path("renewed"))
            certificates.make(new, self.column.addresses(), authority="renewed ca")

            def install(*names):
                for name in names:
                    (used / name).write_bytes((new / name).read_bytes())

            self.log("trusting both CAs, and renewing the server certificate")
            (used / "ca.crt").write_bytes((used / "ca.crt").read_bytes() + (new / "ca.crt").read_bytes())
            self.fleet.rounds(SECRET_ROUNDS)
            install("server.crt", "server.key")
            self.column.reload_tls()
            self.fleet.await_checks()

            self.log("renewing the client certificate, and removing the old CA")
            install("client.crt", "client.key", "ca.crt", "ca.key")
            self.fleet.rounds(SECRET_ROUNDS)
            if "cert_file" in keys["tls"]:
                self.column.reload_tls()
            self.fleet.await_checks()
            self.finish()

    def each_member(self):
        self.start()
        for description, state in self.column.member_states():
            self.log(description)
            with state:
                wait(self.column.accepts_write, "a client's write")
                self.fleet.await_checks()
                self.assert_no_page()
            self.column.settle()
        self.finish()

    def swapped_server(self):
        """Clients cannot write either, so a page is correct until the new server accepts writes."""
        self.start()
        with contextlib.ExitStack() as silence:
            with self.column.blocked_writes() as name:
                self.log("waiting for the checks to hang")
                wait(self.checks_hang, "the write checks to hang", pause=0)
                silence.enter_context(self.silenced(name))
            self.log(f"replacing {name}")
            self.column.swap_server(name)
        wait(self.column.accepts_write, "a client's write")
        self.log("waiting for the checks to resume")
        self.fleet.await_checks(seconds=RECOVERY_SECONDS)
        self.fleet.await_no_page(self.true_pages)

    def old_leader(self):
        self.start()
        with self.column.returned_leader():
            self.log("the old leader is back")
            self.fleet.rounds(5)
            if not self.column.split_brain:
                self.fleet.await_checks()
            self.finish()

    # Steps.

    def follow_manual(self):
        self.log("running the manual's setup twice")
        self.column.follow_manual()
        self.column.follow_manual()

    def start(self, keys=None, others=()):
        self.log("starting the daemons")
        self.fleet.start([self.column.checked_target(keys), *others])
        self.fleet.await_checks(2)
        self.log("all daemons verify writes")

    def assert_no_page(self):
        self.column.assertEqual(self.fleet.paged() - self.true_pages, set(), "false pages")
        self.fleet.await_no_page(self.true_pages)

    def finish(self):
        self.assert_no_page()
        self.fleet.stop()

    def check_count(self):
        query = self.column.soak_count
        return sum(self.fleet.totals(query) if query else self.fleet.checks())

    def soak(self, count, interval):
        """Returns after `count` checks, or when so few succeed that a longer interval would be faster."""
        began = time.monotonic()
        while (done := self.check_count()) < count:
            self.log(f"{done:.0f} of {count:.0f} checks at an interval of {interval} s")
            elapsed = time.monotonic() - began
            if self.column.soak_count:
                self.column.assertLess(elapsed, PATIENCE + done, "fewer than one check succeeds in a second")
            elif elapsed > 9 and done < 0.3 * SIZE * self.column.soak_copies * elapsed / interval:
                return
            time.sleep(5)

    def checks_hang(self):
        """In a sharded cluster, the checks of the other primaries continue."""
        before = self.fleet.checks()
        self.fleet.rounds(2)
        hanging = 'q_service_failure_info{operation="write",reason="the write check gets no response"}'
        return self.fleet.checks() == before or all(self.fleet.totals(hanging))

    @contextlib.contextmanager
    def silenced(self, name):
        """The member's connections to the daemons vanish without a FIN or RST, as when its host loses power."""

        def run(*command):
            return self.column.in_network_of(name, *command)

        daemons = [self.column.address(daemon) for daemon in self.fleet.daemons]
        run("sysctl", "net.ipv4.tcp_orphan_retries=1")
        run(
            "nft",
            "add table ip silent; add chain ip silent out { type filter hook output priority 0; }; "
            f"add rule ip silent out ip daddr {{ {', '.join(daemons)} }} drop",
        )
        yield
        closing = ("state", "fin-wait-1", "state", "last-ack", "state", "closing")
        peers = " or ".join(f"dst {address}" for address in daemons)
        wait(lambda: not run("ss", "-Htn", *closing, peers), "the old server's connections to expire")
        run("nft", "delete table ip silent")
