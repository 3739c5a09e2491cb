import contextlib
import os
import shutil

from support.conformance.column import wait
from support.conformance.columns import mysql as columns
from support.conformance.harmless.column import Bound, Harmless
from support.lab.qwlab import mysql

VERSION = os.environ.get("QW_MYSQL_VERSION") or "9.6.0"
_TLS = "mysql --tls --client-cert"


class _Mysql(Harmless, columns.Mariadb):
    is_mariadb = True
    setup_blocks = ("sh mariadb", "sh mysql-write-check")
    bounds = {
        "connections": Bound("One to each server, and one more for the check", fixed=3 * 4),
        "binary log bytes": Bound("under 600 bytes for each check", per_check=600),
        "rows": Bound("One row for each server", fixed=3),
    }

    def prepare(self):
        self.absent = None  # the member that clients avoid
        self.use(self.names[0])

    def use(self, name):
        self.variables = {"MYSQL": f"mariadb --no-defaults -h {self.address(name)} -ulab -plab"}

    def writer(self):
        names = [name for name in self.names if name != self.absent]
        return wait(
            lambda: next((name for name in names if self.sql(name, "SELECT @@read_only") == "0"), None), "a primary"
        )

    def accepts_write(self):
        return self.sql(self.writer(), columns.WRITE + "SELECT 1")

    def seed(self):
        self.sql(self.writer(), "CREATE TABLE lab.orders (id int PRIMARY KEY); INSERT INTO lab.orders VALUES (7)")

    def application_state(self):
        return wait(lambda: self.sql(self.writer(), "SHOW TABLES IN lab; SELECT * FROM lab.orders"), "the orders")

    def assert_replicating(self, *others):
        row = wait(lambda: self.sql(self.writer(), columns.WRITE + "SELECT last_insert_id()"), "a write")
        query = f"SELECT 1 FROM lab.t WHERE id = {row}"
        wait(lambda: all(self.sql(name, query) for name in (*self.names, *others)), "the row on all servers")

    def gtids(self, name):
        return self.sql(name, "SELECT @@global." + ("gtid_binlog_state" if self.is_mariadb else "gtid_executed"))

    def end_sessions(self):
        for name in self.names:
            mysql.end_sessions(self.address(name), "user = 'quorumwatch'")

    @contextlib.contextmanager
    def downstream(self):
        """A writable standby cluster of the same kind, with one member."""
        (standby,) = self.lab("up", *self.up.split(), "--members", "1", "--empty")["started"]
        mysql.follow(self.address(standby), self.addresses()[0], self.is_mariadb)
        self.sql(standby, "SET GLOBAL read_only = 0")
        self.assert_replicating(standby)
        yield [self.checked_target() | {"name": "standby", "members": [self.address(standby)]}]

        self.assert_replicating(standby)
        rows = "SELECT * FROM quorumwatch.write_check"
        self.assertEqual(self.sql(standby, rows), self.sql(self.names[0], rows))
        self.use(standby)
        before = self.gtids(standby)
        self.assertRaises(AssertionError, self.paste, "mysql-write-check")
        self.assertEqual(self.gtids(standby), before)
        self.use(self.names[0])
        self.lab("remove", standby)

    def footprint(self):
        logs = self.sql(self.names[0], "SHOW BINARY LOGS").splitlines()
        return {
            "connections": self.daemon_connections(),
            "binary log bytes": sum(int(line.split()[1]) for line in logs),
            "rows": int(self.sql(self.names[0], "SELECT count(*) FROM quorumwatch.write_check")),
        }

    def rotate_password(self):
        self.write(self.secret, os.urandom(8).hex())
        self.follow_manual()
        self.end_sessions()

    @contextlib.contextmanager
    def serving_tls(self):
        tls = {"ca_file": "lab/certs/ca.crt", "cert_file": "lab/certs/client.crt", "key_file": "lab/certs/client.key"}
        self.sql(self.writer(), "ALTER USER quorumwatch REQUIRE X509")
        yield self.keys() | {"tls": tls}, "lab/certs"
        self.sql(self.writer(), "ALTER USER quorumwatch REQUIRE NONE")

    def reload_tls(self):
        for name in self.names:
            for file in ("ca.crt", "server.crt", "server.key"):
                shutil.copyfile(self.path(f"lab/certs/{file}"), self.path(f"lab/data/{name}/{file}"))
            self.sql(name, "FLUSH LOCAL SSL" if self.is_mariadb else "ALTER INSTANCE RELOAD TLS")
        self.end_sessions()

    @contextlib.contextmanager
    def avoided(self, name, state):
        self.absent = name
        with state:
            yield
        self.absent = None

    @contextlib.contextmanager
    def between(self, name, first, last):
        self.sql(name, first)
        yield
        self.sql(name, last)

    def locked(self, name):
        return mysql.holding(self.address(name), "FLUSH TABLES WITH READ LOCK")

    @contextlib.contextmanager
    def blocked_writes(self):
        name = self.writer()
        with self.locked(name):
            yield name


class Mariadb(_Mysql):
    up = _TLS + " --durable"
    true_pages = {"old_leader": {"SplitBrain": "Two primaries accept writes."}}
    spent_by = ("old_leader",)

    def member_states(self):
        """Clients cannot write without the primary."""
        for name in self.names[1:]:
            yield f"{name} is down", self.down(name)
            yield f"{name} has stopped replicating", self.between(name, "STOP REPLICA", "START REPLICA")

    @contextlib.contextmanager
    def returned_leader(self):
        """The promoted replica keeps its stopped channel, as in MySQL's manual."""
        old, new, other = self.names
        self.sql(old, "SET GLOBAL read_only = 1")
        before = self.gtids(old)
        wait(lambda: self.gtids(new) == self.gtids(other) == before, "the replicas to catch up", pause=0.2)
        self.kill(old)
        self.absent = old
        self.sql(new, "STOP REPLICA; SET GLOBAL read_only = 0")
        mysql.follow(self.address(other), self.address(new), self.is_mariadb)
        self.fleet.await_checks()
        self.start_member(old)
        self.assertEqual(self.sql(old, "SELECT @@read_only"), "0")
        yield
        self.assertEqual(self.gtids(old), before, "the old primary was written to")


class Mysql(Mariadb):
    up, is_mariadb = f"{Mariadb.up} --version {VERSION}", False
    setup_blocks = ("sh mysql", "sh mysql-write-check")


class GroupReplication(_Mysql):
    setup, up, is_mariadb, split_brain = "a single-primary group of 3", Mysql.up + " --group", False, False
    setup_blocks, spent_by = Mysql.setup_blocks, ("old_leader",)

    def start_member(self, name, *options):
        self.lab("start", name, *options, "--flag=--read-only")
        join = "START GROUP_REPLICATION USER = 'lab', PASSWORD = 'lab'; SELECT 1"
        wait(lambda: self.sql(name, join), "the member to join", pause=2)

    def member_states(self):
        for name in reversed(self.names):
            yield f"{name} is down", self.avoided(name, self.down(name))

    def swap_server(self, name):
        """A member cannot rejoin until the group has expelled its previous process."""
        with self.avoided(name, self.down(name)):
            wait(self.accepts_write, "a new primary")

    def returned_leader(self):
        return self.avoided(self.writer(), super().returned_leader())


class Galera(_Mysql):
    setup, up, split_brain = columns.Galera.setup, _TLS + " --galera --log-bin", False
    inapplicable = {"old_leader": "Galera has no leader."}
    start_member = columns.Galera.start_member

    def member_states(self):
        for name in self.names:
            read_only = self.between(name, "SET GLOBAL read_only = 1", "SET GLOBAL read_only = 0")
            yield f"{name} is read-only", read_only
            yield f"{name} is locked for a backup", self.avoided(name, self.locked(name))
            yield f"{name} is down", self.avoided(name, self.down(name))

    @contextlib.contextmanager
    def blocked_writes(self):
        with contextlib.ExitStack() as locks:
            for name in self.names:
                locks.enter_context(self.locked(name))
            yield self.names[0]
