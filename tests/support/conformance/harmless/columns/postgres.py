import contextlib
import os
import signal
from pathlib import Path

from support.conformance.column import wait
from support.conformance.columns import postgres
from support.conformance.harmless.column import Bound, Harmless
from support.lab.qwlab import patroni
from support.lab.qwlab.postgres import sql

NEXT_TRANSACTION = "SELECT txid_snapshot_xmax(txid_current_snapshot())"


class _Postgres(Harmless, postgres.Postgres):
    setup_blocks = ("sh postgres", "sh postgres-write-check")

    def prepare(self):
        self.primary = self.names[0]
        self.variables = {"PGHOST": self.address(self.primary), "PGUSER": "postgres", "PGSSLMODE": "disable"}

    def sql(self, name, *statements):
        return sql(self.address(name), *statements)

    def accepts_write(self):
        return self.sql(self.primary, "INSERT INTO lab VALUES ('load') RETURNING true") == "t"

    def seed(self):
        self.sql(self.primary, "CREATE TABLE IF NOT EXISTS lab (line text); CREATE TABLE orders AS SELECT 'paid' state")

    def application_state(self):
        tables = "SELECT relname FROM pg_stat_user_tables ORDER BY 1"
        return wait(lambda: self.sql(self.primary, "TABLE orders", tables), "the application's tables")

    def assert_replicating(self, *others):
        value = os.urandom(8).hex()
        self.sql(self.primary, f"INSERT INTO lab VALUES ('{value}')")
        query = f"SELECT 1 FROM lab WHERE line = '{value}'"
        wait(lambda: all(self.sql(name, query) for name in (*self.names, *others)), "the row on all servers")


class Postgres(_Postgres):
    # Autovacuum would add transactions and WAL of its own.
    up = postgres.Postgres.up + " --client-cert --set wal_level=logical --set autovacuum=off --set log_temp_files=0"
    soak_interval = 0.4  # A login with TLS and SCRAM must fit into a round.
    bounds = {
        "connections": Bound("One to each server, and one more to the primary", fixed=3 * 4),
        # The first reads after a checkpoint log whole catalog pages.
        "WAL bytes": Bound("Under 300 bytes for each check", per_check=300, fixed=100_000),
        "transaction IDs": Bound("Two for each check", per_check=2),
        "table bytes": Bound("No rows and no DDL"),
        "logged files": Bound("If the server logs temporary files, exempt the role"),
    }
    true_pages = {"old_leader": dict.fromkeys(("SplitBrain", "DivergedWrites"), "Two primaries accept writes.")}
    spent_by = ("old_leader",)

    def keys(self):
        tls = {"ca_file": "lab/certs/ca.crt", "cert_file": "lab/certs/client.crt", "key_file": "lab/certs/client.key"}
        return super().keys() | {"username": "quorumwatch", "tls": tls}

    def configure(self, name, change):
        self.sql(name, f"ALTER SYSTEM {change}", "SELECT pg_reload_conf()")

    def end_sessions(self):
        for name in self.names:
            self.sql(name, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'quorumwatch'")

    @contextlib.contextmanager
    def downstream(self):
        """A subscriber to all tables, change data capture, a DDL audit, and the standbys as a cluster of their own."""
        (subscriber,) = self.lab("up", "postgres", "--standbys", "0")["started"]
        self.sql(
            self.primary,
            "CREATE PUBLICATION everything FOR ALL TABLES",
            "CREATE FUNCTION audit() RETURNS event_trigger SECURITY DEFINER LANGUAGE plpgsql "
            "AS 'BEGIN INSERT INTO public.orders VALUES (tg_tag); END'",
            "CREATE EVENT TRIGGER audit ON ddl_command_end EXECUTE FUNCTION audit()",
            "SELECT pg_create_logical_replication_slot('capture', 'test_decoding')",
        )
        self.sql(
            subscriber,
            "CREATE TABLE orders (state text)",
            f"CREATE SUBSCRIPTION copy CONNECTION 'host={self.address(self.primary)} user=postgres sslmode=disable' "
            "PUBLICATION everything",
        )
        yield [self.checked_target() | {"name": "standby", "members": self.members()[1:]}]

        changes = "SELECT data FROM pg_logical_slot_get_changes('capture', NULL, NULL, 'skip-empty-xacts', 'on')"
        self.assertEqual(self.sql(self.primary, changes), "")
        self.sql(subscriber, "ALTER SUBSCRIPTION copy REFRESH PUBLICATION")
        self.assert_replicating(subscriber)
        self.sql(subscriber, "DROP SUBSCRIPTION copy")
        self.sql(self.primary, "SELECT pg_drop_replication_slot('capture')")
        self.lab("remove", subscriber)

    def footprint(self):
        queries = {
            "table bytes": "SELECT sum(pg_relation_size(oid)) FROM pg_class",
            "WAL bytes": "SELECT pg_current_wal_insert_lsn() - '0/0'",
            "transaction IDs": NEXT_TRANSACTION,
        }
        return {name: int(self.sql(self.primary, query)) for name, query in queries.items()} | {
            "connections": self.daemon_connections(),
            "logged files": Path(self.path(f"lab/{self.primary}.log")).read_bytes().count(b"temporary file"),
        }

    def rotate_password(self):
        self.write(self.secret, os.urandom(8).hex())
        self.paste("postgres")
        self.end_sessions()

    @contextlib.contextmanager
    def serving_tls(self):
        yield self.keys(), "lab/certs"

    def reload_tls(self):
        for name in self.names:
            for source, copy in (("server.crt", "lab.crt"), ("server.key", "lab.key"), ("ca.crt", "ca.crt")):
                Path(self.node(name)["data"], copy).write_bytes(Path(self.path("lab/certs"), source).read_bytes())
            self.sql(name, "SELECT pg_reload_conf()")
        self.end_sessions()

    def member_states(self):
        """Clients cannot write without the primary."""
        for name in self.names[1:]:
            yield f"{name} is down", self.down(name)
            yield f"{name} has paused its replay", self.paused(name)

    @contextlib.contextmanager
    def paused(self, name):
        self.sql(name, "SELECT pg_wal_replay_pause()")
        yield
        self.sql(name, "SELECT pg_wal_replay_resume()")

    @contextlib.contextmanager
    def blocked_writes(self):
        self.configure(self.primary, "SET synchronous_standby_names = 'absent'")
        yield self.primary
        self.sql(self.primary, "ALTER SYSTEM RESET synchronous_standby_names")

    @contextlib.contextmanager
    def returned_leader(self):
        old, self.primary, other = self.names
        self.stop_member(old)
        before = self.sql(self.primary, NEXT_TRANSACTION)
        self.sql(self.primary, "SELECT pg_promote()")
        self.configure(other, f"SET primary_conninfo = 'host={self.address(self.primary)} user=postgres'")
        self.fleet.await_checks()
        self.start_member(old)
        yield
        self.assertEqual(self.sql(old, NEXT_TRANSACTION), before, "the old primary was written to")


class Patroni(_Postgres):
    setup, up, split_brain = "3 Patroni members", "patroni --members 3", False
    inapplicable = dict.fromkeys(
        ("downstream", "many_checks", "new_password", "new_certificates", "swapped_server"),
        "Patroni plays no part in this scenario, which is tested with PostgreSQL alone.",
    )

    def start(self):
        self.lab("up", "etcd", "--members", "1")
        super().start()

    def keys(self):
        return {"members": self.addresses(), "username": "quorumwatch", "password_file": self.secret}

    def switch_over(self):
        old, self.primary = self.primary, next(name for name in self.names if name != self.primary)
        self.shell(
            f"patronictl -c lab/data/{old}/patroni.yml switchover --force --leader {old} --candidate {self.primary}"
        )

    def member_states(self):
        for name in reversed(self.names):
            if name == self.primary:
                self.switch_over()
                self.settle()
            yield f"{name} is down", self.down(name)

    @contextlib.contextmanager
    def returned_leader(self):
        """Patroni demotes the old primary. The lab has no pg_rewind, so a single write would keep it from rejoining."""
        old = self.primary
        self.shut_down(old, patroni.PORT, signal.SIGTERM)
        self.primary = self.leader()
        self.fleet.await_checks()
        self.start_member(old)
        self.assert_replicating()
        yield
