#!/usr/bin/env tests/python
"""A ring of Cassandra through a cut with a change of schema, the replacement of a node, and the loss of two nodes."""

import functools
import os
import unittest

from support.lab.qwlab import ask, cassandra
from support.pasting import printed
from support.waiting import PATIENCE, until
from support.watching import Watching, main


class Cassandra(Watching):
    def run_until_taken(self, address, statement):
        """A ring that has just formed refuses some."""
        refusals = []

        def taken():
            try:
                cassandra.cql(address, statement)
            except ask.NotReady as refusal:
                refusals.append(str(refusal))
                return "already exist" in refusals[-1]
            return True

        until(taken, PATIENCE, lambda: refusals[-1])

    def test_least_role(self):
        (address,) = self.servers("cassandra", "--members", "1", "--auth")
        self.variables = {"CQLSH": "cat"}
        role, *rest = self.paste("cassandra").replace("': 3", "': 1").split(";")[:-1]
        self.run_until_taken(address, role)
        daemon = self.watch(printed("cassandra", [address, "", ""]).replace(", , ", ""))
        daemon.expect_text("GRANT SELECT ON system_views.gossip_info")
        daemon.expect_values("q_cassandra_schema_versions", 1)
        daemon.expect_values("q_members_down")
        for statement in rest:
            self.run_until_taken(address, statement)
        for query in ("q_target_warnings", "q_members_down", "q_cassandra_stale_seconds"):
            daemon.expect_values(query, 0)
        daemon.expect_quiet()

    def test_a_blocked_name_lookup_holds_one_thread_and_leaves_the_node_up(self):
        (address,) = self.servers("cassandra", "--members", "1")
        # The JVM opens this file for each lookup, and opening a FIFO blocks until it has a writer.
        hosts = self.path("lab/data/cassandra-1/hosts")
        os.remove(hosts)
        os.mkfifo(hosts)
        daemon = self.watch(f"  - {{system: cassandra, name: ring, members: [{address}]}}\n")
        daemon.expect_values("sum(q_probe_rounds_total) > bool 8", 1)
        running = cassandra.cql(address, "SELECT task FROM system_views.queries")
        self.assertEqual(running.count(b"gossip_info"), 1)
        daemon.expect_values("q_member_up", 1)
        daemon.expect_text("reverse DNS")
        daemon.expect_values("q_members_down")

        with open(hosts, "w"):
            os.remove(hosts)
        daemon.expect_values("q_members_down", 0)
        daemon.expect_quiet()

    @unittest.skipUnless(os.environ.get("QW_DEEP"), "takes minutes of CPU; tests/run deep runs it")
    def test_cut_and_replacement(self):
        first, second, third = self.servers("cassandra")
        run = functools.partial(self.run_until_taken, first)
        self.variables = {"CQLSH": "grep -E KEYSPACE|TABLE"}
        for statement in self.paste("cassandra").splitlines():
            run(statement)
        daemon = self.watch(printed("cassandra", [first, second, third]))
        for query in ("q_members_unseen", "q_cassandra_schema_odd", "q_cassandra_stale_seconds"):
            daemon.expect_values(query, 0, 0, 0)
        daemon.expect_quiet()

        self.lab("cut", "cassandra-3")
        run("ALTER TABLE quorumwatch.staleness WITH comment = 'changed'")
        daemon.expect_values("q_members_unseen", 1, 1, 2)
        daemon.expect_values("q_quorum_failures_tolerated", 0)
        daemon.expect_alert("ViewsDiffer")
        daemon.expect_alert("StaleReads", third)
        daemon.expect_alert("SchemaDisagreement", third)
        daemon.expect_values('count(ALERTS{alertname="QuorumwatchSchemaDisagreement"})', 1)
        self.assert_metrics_are_sound(daemon)

        self.lab("kill", "cassandra-3")
        daemon.expect_values("q_members_down", 1, 1)
        daemon.expect_alert("MemberUnanswered")
        self.lab("kill", "daemon")
        (fourth,) = self.servers("cassandra", "--replace", "cassandra-3")
        daemon = self.watch(printed("cassandra", [first, second, fourth]), name="after")
        daemon.expect_values(
            "q_members_down + q_members_unseen + q_cassandra_schema_odd + q_cassandra_failed_replacements + q_cassandra_stale_seconds",
            0,
            0,
            0,
        )
        daemon.expect_quiet()

        for node in ("cassandra-2", "cassandra-4"):
            self.lab("kill", node)
        daemon.expect_alert("QuorumLost")
        daemon.expect_values("q_cassandra_quorum_write_success", 0)


if __name__ == "__main__":
    main()
