#!/usr/bin/env tests/python
"""The headroom of a PostgreSQL server."""

import subprocess

from integration.postgres.sides_test import PSQL, sql
from support import watching


class Limits(watching.Watching):
    def setUp(self):
        super().setUp()
        (self.server,) = self.servers("postgres", "--standbys", "0")
        self.target = f"- {{system: postgres, name: lab, members: [{self.server}], username: monitor}}\n"

    def test_refused_wal_function(self):
        sql(self.server, "revoke execute on function pg_last_wal_receive_lsn from public")
        self.watch(self.target).expect_values("count(q_headroom_ratio)", 3)

    def test_a_renamed_column_affects_only_its_own_query(self):
        def rename(view, old, new):
            sql(self.server, "set allow_system_table_mods = on", f"alter view pg_catalog.{view} rename {old} to {new}")

        # Its worker cannot connect, which counts as an error.
        sql(
            self.server,
            "create subscription orders connection 'host=/nonexistent' publication orders with (connect = false)",
            "alter subscription orders enable",
        )
        # Version 19 does this.
        rename("pg_stat_subscription_stats", "sync_error_count", "sync_table_error_count")
        daemon = self.watch(self.target)
        daemon.expect_values("q_postgres_subscription_stopped", 1)
        daemon.expect_values("q_target_incomplete")

        rename("pg_stat_subscription_stats", "apply_error_count", "other")
        daemon.expect_alert("MonitoringIncomplete", "cannot monitor the errors of subscriptions")
        daemon.expect_values("count(q_headroom_ratio)", 3)
        daemon.expect_values("q_postgres_subscription_stopped", 1)

    def test_a_failed_activity_query_is_a_gap(self):
        sql(self.server, "alter function mxid_age rename to other")
        self.watch(self.target).expect_alert("MonitoringIncomplete", "cannot monitor headroom and stalled writes")

    def test_a_locked_catalog_is_a_gap(self):
        daemon = self.watch(self.target)
        daemon.expect_values("count(q_headroom_ratio)", 3)
        client = [PSQL, "-Xq", "-h", self.server, "-U", "postgres"]
        for catalog, query in (("pg_subscription", "subscriptions"), ("pg_database", "activity")):
            with subprocess.Popen(client, stdin=subprocess.PIPE, text=True) as holder:
                print(f"begin; lock {catalog};", file=holder.stdin, flush=True)
                daemon.expect_values('q_target_incomplete{part="replication",reason="timeout"}', 1)
                daemon.expect_text(f"{query} query waits for a lock")
                daemon.expect_values("q_member_up", 1)
                daemon.expect_values('q_target_incomplete{reason="permission"}')
            daemon.expect_values("q_target_incomplete")

    def test_database_connection_limit(self):
        sql(self.server, 'create database "my shop" connection limit 2', "create database closed connection limit 0")
        daemon = self.watch(self.target)
        client = [PSQL, "-X", "-h", self.server, "-U", "nobody", "my shop"]
        with subprocess.Popen(client, stdin=subprocess.PIPE):
            daemon.expect_values('q_headroom_ratio{name="my shop"}', 0.5)
            with subprocess.Popen(client, stdin=subprocess.PIPE):
                daemon.expect_values('q_headroom_ratio{name="my shop"}', 0)
                daemon.rounds(3)
                self.assertEqual(daemon.values("q_service_failure_info"), [])
        daemon.expect_values('q_headroom_ratio{name!=""}')

    def test_role_connection_limit(self):
        sql(self.server, "alter role nobody connection limit 2")
        daemon = self.watch(self.target)
        client = [PSQL, "-X", "-h", self.server, "-U", "nobody", "postgres"]
        with subprocess.Popen(client, stdin=subprocess.PIPE), subprocess.Popen(client, stdin=subprocess.PIPE):
            daemon.expect_values('q_headroom_ratio{name="role nobody"}', 0)
            self.assertEqual(daemon.values("q_service_failure_info"), [])
        daemon.expect_values('q_headroom_ratio{name!=""}')


if __name__ == "__main__":
    watching.main()
