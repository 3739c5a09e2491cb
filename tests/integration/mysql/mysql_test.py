#!/usr/bin/env tests/python
"""MySQL with a second writer, without GTIDs, and a replication group that loses its primary."""

from integration.mysql.mysql_cluster import WRITE, MysqlCluster, sql
from support.lab.qwlab import mysql
from support.watching import main

MYSQL = ("--version", "9.6.0")


class Mysql(MysqlCluster):
    def test_mysql_second_writer(self):
        daemon = self.cluster(*MYSQL)
        daemon.expect_values("q_replication_lag_entries", 0, 0)
        daemon.expect_quiet()
        self.replica_with_a_gap(daemon)
        self.second_writer(daemon)
        sql(self.at[0], "INSTALL PLUGIN rpl_semi_sync_source SONAME 'semisync_source.so'")
        self.semi_sync_without_replicas(daemon, "rpl_semi_sync_source")

    def replica_with_a_gap(self, daemon):
        """The second server skips one transaction, as a replica does that was seeded from a dump without its GTIDs."""
        first, second, _ = self.at
        sql(second, "STOP REPLICA")
        sql(first, "CREATE DATABASE skipped")
        daemon.expect_values("q_replication_lag_entries", 0, 1)
        mysql.follow_by_position(second, first, mariadb=False)
        daemon.expect_values("q_mysql_missing_transactions", 1)
        daemon.expect_values("q_replication_lag_entries", 0, 0)
        daemon.expect_values("q_replication_lag_seconds", 0, 0)
        mysql.follow(second, first, mariadb=False)
        daemon.expect_values("q_mysql_missing_transactions")
        daemon.expect_values("q_replication_lag_entries", 0, 0)

    def test_mysql_without_gtids(self):
        daemon = self.cluster(*MYSQL, "--no-gtids")
        first, second, third = self.at
        sql(first, WRITE + "FLUSH BINARY LOGS")
        daemon.rounds(2)
        daemon.expect_values("q_replication_lag_bytes", 0, 0)
        daemon.expect_quiet()

        sql(second, "INSERT INTO lab.t VALUES (2)")
        sql(third, "STOP REPLICA; RESET REPLICA ALL")
        sql(first, WRITE)
        daemon.expect_text("a replication thread is stopped: the applier is stopped: error 1062: duplicate key")
        daemon.expect_values(f'count(q_replication_lag_bytes{{member="{second}:3306"}} > 0)', 1)
        daemon.expect_values("count(q_replication_lag_seconds > 3)", 2)
        daemon.expect_values("q_replication_link_up", 0, 0)
        self.assert_metrics_are_sound(daemon)

        sql(second, "DELETE FROM lab.t WHERE id = 2; START REPLICA")
        mysql.follow_by_position(third, first, mariadb=False)
        daemon.expect_values("q_replication_lag_bytes", 0, 0)
        daemon.expect_resolved()

    def test_mysql_group_fences_its_old_primary(self):
        daemon = self.cluster(*MYSQL, "--group")
        daemon.expect_values("q_member_serving", 1, 1, 1)
        daemon.expect_values("q_quorum_failures_tolerated", 1)
        daemon.expect_quiet()
        self.lab("cut", "mysql-1")
        daemon.expect_values('q_split_brain{kind="fenced"}', 1)
        daemon.expect_values("q_member_serving", 0, 1, 1)
        for alert in ("StaleLeader", "MemberNotServing"):
            daemon.expect_alert(alert)
        daemon.rounds(4)
        self.assertFalse(daemon.fired() - {"StaleLeader"})


if __name__ == "__main__":
    main()
