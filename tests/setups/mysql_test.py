#!/usr/bin/python3
"""MySQL with a second writer, and a replication group that loses its primary."""
from mysql_cluster import MysqlCluster, sql
from watching import main

MYSQL = ("--version", "9.6.0")


class Mysql(MysqlCluster):
    def test_mysql_second_writer(self):
        daemon = self.cluster(*MYSQL)
        daemon.shows("q_replication_lag_entries", 0, 0)
        daemon.is_quiet()
        self.second_writer(daemon)
        sql(self.at[0], "INSTALL PLUGIN rpl_semi_sync_source SONAME 'semisync_source.so'")
        self.semi_sync_without_replicas(daemon, "rpl_semi_sync_source")

    def test_mysql_group_fences_its_old_primary(self):
        daemon = self.cluster(*MYSQL, "--group")
        daemon.shows("q_member_serving", 1, 1, 1)
        daemon.shows("q_quorum_failures_tolerated", 1)
        daemon.is_quiet()
        self.lab("cut", "mysql-1")
        daemon.shows('q_split_brain{kind="fenced"}', 1)
        daemon.shows("q_member_serving", 0, 1, 1)
        for alert in ("StaleLeader", "MemberNotServing"):
            daemon.raises(alert)
        daemon.rounds(4)
        self.assertFalse(daemon.fired() - {"StaleLeader"})


if __name__ == "__main__":
    main()
