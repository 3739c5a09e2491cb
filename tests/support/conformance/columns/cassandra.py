import contextlib

from support.conformance.column import Column, repeating, wait
from support.lab.qwlab import cassandra

WRITE = "BEGIN UNLOGGED BATCH " + "INSERT INTO quorumwatch.load (id) VALUES (uuid()); " * 5 + "APPLY BATCH"


class Cassandra(Column):
    system, setup, up = "cassandra", "3 nodes with authentication, and the staleness check", "cassandra --auth"
    secret, named, permission = "cassandra.password", "staleness", "GRANT SELECT ON system_views.gossip_info"
    skips = {
        "failover": "The scenario needs a leader, and this system has none.",
        "wiped": "`tests/integration/cassandra/evidence_test.py` wipes a single node instead of a ring of three.",
    }
    write_check, failover_seconds = True, 20
    rebuilt_after = ("replaced",)
    load_period = 1

    def prepare(self):
        self.variables = {"CQLSH": "cat"}
        self.statements = self.paste("cassandra").split(";")[:-1]
        # With the default of one replica, no client can log in while that node is down.
        self.cql("ALTER KEYSPACE system_auth WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}")
        # Reading at ALL repairs the new replicas, which the lab has no nodetool for.
        wait(lambda: cassandra.cql(self.addresses()[0], "SELECT * FROM system_auth.roles", cassandra.ALL), "the repair")
        self.cql(*self.statements, "CREATE TABLE IF NOT EXISTS quorumwatch.load (id uuid PRIMARY KEY)")

    def prepare_write_check(self):
        self.cql(*self.paste("cassandra-write-check").split(";")[:-1])

    def write_through(self, name, data):
        if not self.written_through:
            self.cql("CREATE TABLE IF NOT EXISTS quorumwatch.large (id uuid PRIMARY KEY, data text)")
        cassandra.cql(
            self.address(name),
            f"INSERT INTO quorumwatch.large (id, data) VALUES (uuid(), '{data * 3}')",
            cassandra.QUORUM,
        )

    def failing_disks(self):
        return self.names

    def cql(self, *statements):
        for statement in statements:
            wait(lambda statement=statement: cassandra.cql(self.addresses()[0], statement), statement)

    def keys(self):
        return {"members": self.members(), "username": "quorumwatch", "password_file": self.secret, "staleness": {}}

    @contextlib.contextmanager
    def load(self):
        """The client stays connected, because each login costs the server a bcrypt hash."""
        self.cql(WRITE)
        with (
            cassandra.session(self.addresses()[0]) as execute,
            repeating(lambda: execute(WRITE, cassandra.ONE), self.load_period),
        ):
            yield

    def replace(self, name):
        self.stop_member(name)
        (self.names[self.names.index(name)],) = self.lab("up", *self.up.split(), "--replace", name)["started"]

    def outage(self):
        self.lab("kill", *self.names[1:])

    def partition(self):
        self.lab("cut", self.names[-1])

    def delete(self):
        self.cql("DROP TABLE IF EXISTS quorumwatch.staleness")

    def restore(self):
        self.cql(*self.statements[1:])

    def revoke(self):
        self.cql("REVOKE SELECT ON system_views.gossip_info FROM quorumwatch")

    grant = restore
