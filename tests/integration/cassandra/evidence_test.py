#!/usr/bin/env tests/python
"""What Cassandra shows without the write check. These tests have recordings in tests/replay/evidence."""

from support import barrier
from support.default_daemons import DefaultDaemons, clients, deep
from support.lab.qwlab import ask, cassandra
from support.waiting import PATIENCE, until
from support.watching import main


def create_keyspace(address, name, factor):
    replication = f"{{'class': 'NetworkTopologyStrategy', 'replication_factor': {factor}}}"
    for statement in (
        f"CREATE KEYSPACE IF NOT EXISTS {name} WITH replication = {replication}",
        f"CREATE TABLE IF NOT EXISTS {name}.rows (id uuid PRIMARY KEY)",
    ):
        until(lambda statement=statement: cassandra.cql(address, statement), PATIENCE, name, ignoring=ask.NotReady)


@deep
class Evidence(DefaultDaemons):
    def test_node(self):
        # A write to a mapped file on a frozen disk stops the whole JVM, which the conformance suite covers.
        (name,) = self.lab("up", "--disk", "512", "cassandra", "--members", "1", "--auth", "--compress-log")["started"]
        address = self.lab("show")["nodes"][name]["address"]
        create_keyspace(address, "shop", 1)
        self.create_account(address)
        login = {"username": "quorumwatch", "password_file": "cassandra.password"}
        daemon = self.start_daemon("frozen", "cassandra", [address], **login)
        with clients(1, lambda: cassandra.cql(address, "INSERT INTO shop.rows (id) VALUES (uuid())"), period=2):
            daemon.rounds(5)
            daemon.expect_quiet()
            self.lab("disk", "freeze", name)
            try:
                self.await_page(daemon, "WritesFailing", "MutationStage")
            finally:
                self.lab("heal", name)
        self.stop_daemon("frozen")

        daemon = self.start_daemon("wiped", "cassandra", [address], **login)
        self.lab("kill", name)
        with barrier.same_step():
            self.lab("start", name)
        daemon.expect_values("q_member_restarts_total", 1)
        daemon.rounds(2)
        self.assertEqual(daemon.values("q_cluster_reset"), [])
        self.stop_daemon("wiped")
        self.lab("remove", name)
        self.servers("cassandra", "--members", "1", "--auth")
        self.create_account(address)
        self.await_page(self.start_daemon("wiped", "cassandra", [address], **login), "ClusterReset", "identity")

    def create_account(self, address):
        self.variables = {"CQLSH": "cat"}
        for statement in self.paste("cassandra").split(";")[:-1]:
            until(lambda text=statement: cassandra.cql(address, text), PATIENCE, statement, ignoring=ask.NotReady)

    def test_ring(self):
        addresses = self.servers("cassandra", "--members", "5")
        create_keyspace(addresses[0], "everywhere", 5)
        create_keyspace(addresses[0], "cache", 1)
        daemon = self.start_daemon("daemon", "cassandra", addresses)
        daemon.expect_values("max(q_members_down)", 0)
        self.lab("kill", "cassandra-4", "cassandra-5")
        daemon.expect_values("min(q_members_down)", 2)
        daemon.rounds(3)
        cassandra.cql(addresses[0], "SELECT * FROM everywhere.rows", cassandra.QUORUM)
        self.assertEqual(daemon.values("q_quorum_failures_tolerated"), [])

        # In a ring of five, any two nodes share a range with three replicas.
        create_keyspace(addresses[0], "shop", 3)
        with self.assertRaisesRegex(ask.NotReady, "Cannot achieve consistency level"):
            cassandra.cql(addresses[0], "SELECT * FROM shop.rows", cassandra.QUORUM)
        self.await_page(daemon, "QuorumLost", "")


if __name__ == "__main__":
    main()
