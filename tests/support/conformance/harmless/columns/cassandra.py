import contextlib
import os

from support.conformance.column import wait
from support.conformance.columns import cassandra
from support.conformance.harmless.column import Bound, Harmless
from support.lab.qwlab.cassandra import ALL, cql


class Cassandra(Harmless, cassandra.Cassandra):
    setup = "3 nodes with authentication"
    setup_blocks = ("sh cassandra", "sh cassandra-write-check")
    bounds = {
        "connections": Bound("One to each node, and one more for the check", fixed=3 * 4),
        "rows": Bound("One row, which all daemons share", fixed=1),
        "log bytes": Bound("under 200 bytes for each check", per_check=200),
    }
    inapplicable = {
        "downstream": "Replication and change data capture are set for each keyspace or table, so none applies to the check's.",
        "old_leader": "The scenario needs a leader, and this system has none.",
    }

    def keys(self):
        return {key: value for key, value in super().keys().items() if key != "staleness"}

    def run_block(self, _info, text):
        self.cql(*self.shell(text).split(";")[:-1])

    def on_all_replicas(self, statement):
        return wait(lambda: cql(self.addresses()[0], statement, ALL), statement)

    def seed(self):
        wait(self.accepts_write, "the table for writes, which needs the first node")
        self.on_all_replicas("INSERT INTO quorumwatch.load (id) VALUES (uuid())")

    def application_state(self):
        return self.on_all_replicas("SELECT * FROM quorumwatch.load")

    def assert_replicating(self):
        self.on_all_replicas("INSERT INTO quorumwatch.staleness (id, n) VALUES ('test', 1)")

    def footprint(self):
        return {
            "connections": self.daemon_connections(),
            "rows": int.from_bytes(self.on_all_replicas("SELECT count(*) FROM quorumwatch.write_check")[-8:]),
            "log bytes": self.preallocated_bytes_used(self.names[0], "commitlog/*.log"),
        }

    def rotate_password(self):
        password = os.urandom(8).hex()
        self.cql(f"ALTER ROLE quorumwatch WITH PASSWORD = '{password}'")
        self.write(self.secret, password)

    @contextlib.contextmanager
    def blocked_writes(self):
        self.lab("stop", *self.names[1:])
        yield self.names[0]
        self.lab("cont", *self.names[1:])
