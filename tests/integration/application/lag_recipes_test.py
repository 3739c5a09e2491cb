#!/usr/bin/env tests/python
"""The recipes for lag in probes/systems/application/README.md, with the real programs.

With QW_DEEP=1, the thresholds keep their defaults, and the alerts must fire instead of only being pending."""

import json
import os
import time
import unittest
import urllib.parse

from support.lab.qwlab import clickhouse, postgres
from support.pasting import BLOCKS, printed
from support.waiting import PATIENCE, until
from support.watching import Watching, main

IS_DEEP = os.environ.get("QW_DEEP") == "1"
ONCE = "./quorumwatch once --config.file=quorumwatch.yml"
INTERVAL = 5 if IS_DEEP else 2


class LagRecipes(Watching):
    def expect_only(self, daemon, name, mentioning):
        until(lambda: daemon.alerts(name), PATIENCE + 60, lambda: f"{name}\n{daemon.page()}")
        daemon.expect_alert(name, mentioning)
        if IS_DEEP:
            until(lambda: name in daemon.fired(), PATIENCE + 120, f"{name} to fire")
        daemon.expect_resolved(**{name: "the fault"})

    def assert_lag_is_true(self, daemon, series, since):
        """`since` is the Unix time of the oldest write that has not been processed."""
        query = urllib.parse.urlencode({"query": f"timestamp({series}) - {series}"})
        (result,) = json.loads(daemon.get("/api/v1/query?" + query))["data"]["result"]
        self.assertAlmostEqual(float(result["value"][1]), since, delta=INTERVAL)

    def test_a_frozen_clickhouse_replica(self):
        self.servers("zookeeper", "--members", "1", "--tick", "2000")
        first, second = addresses = self.servers("clickhouse")
        for address in addresses:
            clickhouse.sql(
                address, "CREATE TABLE hits (n UInt64) ENGINE = ReplicatedMergeTree('/hits', '{replica}') ORDER BY n"
            )
        clickhouse.sql(first, "INSERT INTO hits VALUES (1)")
        tuning = "" if IS_DEEP else "  thresholds: {replication_lag: 8s}\n"
        daemon = self.watch(printed("clickhouse", addresses) + tuning, interval=f"{INTERVAL}s")
        daemon.expect_values('q_replication_lag_seconds{scope="default.hits"}', 0, 0)

        clickhouse.sql(second, "SYSTEM STOP FETCHES hits")
        daemon.rounds(18 if IS_DEEP else 2)
        daemon.expect_quiet()
        self.assertEqual(daemon.values("q_replication_lag_seconds"), [0, 0], "an idle table has no lag")

        clickhouse.sql(first, "INSERT INTO hits VALUES (2)")
        written = time.time()
        self.expect_only(daemon, "ReplicationLag", second)
        self.assert_lag_is_true(daemon, f'quorumwatch_replication_lag_seconds{{member="{second}:8123"}}', written)
        shown = self.shell(ONCE)
        self.assertRegex(shown, rf"{second}:8123 scope: \S+ found 0 = default.hits")
        self.assertRegex(shown, rf"{second}:8123 +yes .*s \(self-reported\)")
        self.assertNotRegex(daemon.page(), "(?i)no leader")

        clickhouse.sql(second, "SYSTEM START FETCHES hits")
        daemon.expect_values("q_replication_lag_seconds", 0, 0)
        daemon.expect_resolved()

    @unittest.skipUnless(IS_DEEP, "it is no recipe; tests/run deep runs it")
    def test_positions_from_the_metrics_of_a_raft_store(self):
        """etcd stands in for a service that has no probe."""
        addresses = self.servers("etcd", "--pre-vote")
        daemon = self.watch(
            f"- {{system: application, name: raft, members: {addresses}, port: 2379, path: /metrics, fenced: true,\n"
            "   leader: {metric: etcd_server_is_leader}, replication: {position: {metric: etcd_server_proposals_applied_total}}}\n",
            interval=f"{INTERVAL}s",
        )
        daemon.expect_values("q_replication_lag_seconds", 0, 0)
        daemon.expect_quiet()
        by_role = {daemon.values(f'q_leader_claim{{member="{address}:2379"}}')[0]: address for address in addresses}
        self.lab("cut", f"etcd-{addresses.index(by_role[0]) + 1}")
        self.shell(f"ETCDCTL_API=3 etcdctl --endpoints={by_role[1]}:2379 put key value")
        written = time.time()
        self.expect_only(daemon, "ReplicationLag", by_role[0])
        self.assert_lag_is_true(daemon, f'quorumwatch_replication_lag_seconds{{member="{by_role[0]}:2379"}}', written)
        self.lab("heal")
        daemon.expect_resolved()

    def start_pgq(self):
        """Returns the addresses of the database and of the exporter."""
        (database,) = self.servers("postgres", "--standbys", "0")
        postgres.sql(
            database,
            "create extension pgq",
            "select pgq.create_queue('orders')",
            "select pgq.set_queue_config('orders', 'ticker_max_lag', '0.2')",
            "select pgq.register_consumer('orders', 'billing'), pgq.register_consumer('orders', 'shipping')",
        )
        self.write(
            "pgqd.ini",
            f"[pgqd]\nbase_connstr = host={database} user=postgres\ndatabase_list = postgres\nticker_period = 0.3\n",
        )
        self.lab("run", "ticker", "--", "pgqd", self.path("pgqd.ini"))
        self.write("sql.yml", BLOCKS["conf pgq sql.yml"].replace("10.0.5.1/shop", f"{database}/postgres"))
        exporter = self.lab("run", "exporter", "--", "prometheus-sql-exporter", "-config.file", self.path("sql.yml"))
        return database, exporter["address"]

    def test_a_stalled_pgq_consumer(self):
        database, exporter = self.start_pgq()

        def produce():
            postgres.sql(database, "select pgq.insert_event('orders', 'order', '') from generate_series(1, 5)")

        def drain(consumer):
            def finish_batch():
                postgres.sql(
                    database,
                    f"select pgq.finish_batch(id) from pgq.next_batch('orders', '{consumer}') id where id is not null",
                )
                return daemon.values(f'q_consumer_lag_messages{{consumer_group="{consumer}"}}') == [0]

            until(finish_batch, PATIENCE, f"{consumer} to catch up", pause=0.3)

        tuning = "" if IS_DEEP else "  consumer_window: 8s\n"
        tuning += f"  thresholds: {{consumer_lag_critical: {10 * INTERVAL}s}}\n"
        daemon = self.watch(printed("pgq", [exporter]) + tuning, interval=f"{INTERVAL}s")
        daemon.expect_values('q_consumer_lag_messages{topic="orders"}', 0, 0)
        produce()
        until(lambda: min(daemon.values("q_consumer_lag_messages")) > 0, PATIENCE, "a backlog")
        drain("billing")
        drain("shipping")
        daemon.rounds(18 if IS_DEEP else 5)
        daemon.expect_quiet()
        self.assertEqual(daemon.values("q_consumer_lag_seconds"), [0, 0], "an idle queue has no lag")

        produce()
        written = time.time()
        daemon.expect_values("q_consumer_lag_messages", 5, 5)
        drain("shipping")
        daemon.expect_values('q_consumer_status{consumer_group="billing", status="stalled"}', 1)
        self.expect_only(daemon, "ConsumerLagLong", '"billing"')
        self.assertEqual(len(daemon.alerts("ConsumerLagLong")), 1)
        self.assert_lag_is_true(daemon, 'quorumwatch_consumer_lag_seconds{consumer_group="billing"}', written)
        self.assertRegex(self.shell(ONCE), r"backlog.produced: \S+ found orders/billing = 10")
        self.assertNotRegex(daemon.page(), "(?i)no leader")

        drain("billing")
        daemon.expect_resolved()

        self.lab("kill", "postgres-1")
        daemon.expect_alert("MemberNotServing", "sql_exporter_last_scrape_failed")
        daemon.expect_values("q_consumer_lag_messages")


if __name__ == "__main__":
    main()
