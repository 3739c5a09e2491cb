import contextlib
import glob
import signal
import subprocess

from support import barrier
from support.conformance.column import Column


class Postgres(Column):
    system, setup, up = (
        "postgres",
        "a primary and 2 standbys, with TLS",
        "postgres --standbys 2 --tls --password lab --set wal_sender_timeout=10s",
    )
    secret, permission, stop_signal, split_brain = "postgres.password", "GRANT pg_monitor", signal.SIGINT, True
    skips = {"deleted": "The `deleted` scenario needs a lock, queue or stream, and this setup has none."}
    rebuilt_after = ("failover", "partition", "routine")
    write_check = True

    waiting_clients = 1
    client = None  # the psql process of accepts_write()

    def prepare(self):
        self.write(self.secret, "lab")

    def keys(self):
        return {
            "members": self.members(),
            "username": "monitor",
            "password_file": self.secret,
            "tls": {"ca_file": "lab/certs/ca.crt"},
        }

    tls_keys = keys

    def sql(self, name, statement):
        # /usr/bin/psql is a Perl wrapper that costs ten times the CPU of the client itself.
        self.shell(
            f"{max(glob.glob('/usr/lib/postgresql/*/bin/psql'))} -X 'host={self.address(name)} user=postgres sslmode=disable' -c '{statement}'"
        )

    def write_once(self, name=None):
        self.sql(name or self.names[0], "INSERT INTO lab SELECT generate_series(1, 100)")

    @contextlib.contextmanager
    def holding_writes(self):
        def set_standbys(statement):
            self.sql(self.names[0], f"ALTER SYSTEM {statement}")
            self.sql(self.names[0], "SELECT pg_reload_conf()")

        set_standbys("SET synchronous_standby_names = missing")
        yield
        set_standbys("RESET synchronous_standby_names")

    def stop_clients(self):
        """psql cancels its statement, which also ends the wait of a commit."""
        if self.client is not None:
            self.client.send_signal(signal.SIGINT)

    def accepts_write(self):
        psql = max(glob.glob("/usr/lib/postgresql/*/bin/psql"))
        # A hanging session stays on the server, which has few connections. So the client waits for the previous one.
        if self.client is None or self.client.poll() is not None:
            self.client = subprocess.Popen(
                [
                    psql,
                    "-Xq",
                    f"host={self.address(self.names[0])} user=postgres sslmode=disable",
                    "-c",
                    "INSERT INTO lab SELECT generate_series(1, 2000)",
                ],
                stderr=subprocess.DEVNULL,
            )
            self.addCleanup(self.client.wait)
            self.addCleanup(self.client.kill)
        try:
            return self.client.wait(3) == 0
        except subprocess.TimeoutExpired:
            return False

    def fail_over(self):
        old, new, other = self.names
        self.stop_member(old)
        self.sql(new, "SELECT pg_promote()")
        with barrier.same_step():
            self.stop_member(other)
            self.lab("start", old, other, "--follow", new)

    def switch_over(self):
        """A failover that can be repeated: the new primary becomes the first of `names`."""
        self.fail_over()
        self.names = [*self.names[1:], self.names[0]]

    def replace(self, name):
        self.stop_member(name)
        self.lab("start", name, "--follow", self.names[0], "--rebuild")

    def outage(self):
        self.lab("kill", self.names[0])

    def exhaust_connections(self, clients):
        """A superuser also takes the reserved connections, so a daemon that restarts gets none."""
        psql = max(glob.glob("/usr/lib/postgresql/*/bin/psql"))
        self.hold_sessions(clients, 40, psql, "-X", f"host={self.addresses()[0]} user=postgres sslmode=disable")

    def partition(self):
        self.lab("cut", self.names[0])
        self.sql(self.names[1], "SELECT pg_promote()")
        for name in self.names[:2]:
            self.write_once(name)

    def revoke(self):
        self.sql(self.names[0], "REVOKE pg_monitor FROM monitor")

    def grant(self):
        self.sql(self.names[0], "GRANT pg_monitor TO monitor")
