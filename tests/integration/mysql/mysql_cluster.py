"""What the set-ups of MariaDB, Galera and MySQL share."""

from concurrent.futures import ThreadPoolExecutor

from support.lab.qwlab import mysql
from support.pasting import printed
from support.watching import Watching

sql = mysql.sql
WRITE = "INSERT INTO lab.t VALUES ();"


class MysqlCluster(Watching):
    def cluster(self, *options, interval="1s"):
        self.at = self.servers("mysql", *options)
        self.variables = {"MYSQL": f"mariadb --no-defaults -h {self.at[0]} -ulab -plab"}
        self.paste("mysql") if "--version" in options else self.paste("mariadb")
        daemon = self.watch(printed("mysql", self.at), interval=interval)
        daemon.expect_values("count(q_mysql_writable)", 3)
        return daemon

    def second_writer(self, daemon):
        first, second, third = self.at
        self.lab("cut", "mysql-3")
        sql(first, WRITE * 5)
        daemon.expect_values("q_replication_lag_entries", 0, 5)
        daemon.expect_values("count(q_replication_lag_seconds > 2)", 1)
        daemon.expect_alert("ReplicationLinkDown", third)
        self.assertLessEqual(daemon.fired(), {"ElectionStorm", "UnplannedElections", "ReplicationLinkDown"})
        sql(third, "SET GLOBAL read_only = 0;" + WRITE * 3)
        daemon.expect_alert("SplitBrain")
        for member, count in ((first, 5), (second, 0), (third, 3)):
            daemon.expect_values(f'q_split_brain_diverged_transactions{{member="{member}:3306"}}', count)
        # One round cannot tell when these transactions were written, so it reports them and no split brain.
        single = self.until(
            lambda result: result.values("split_brain_diverged_transactions", member=f"{third}:3306") == [3],
            "one round to see the writes",
        )
        self.assertEqual(single.values("split_brain", kind="unfenced"), [0])
        sql(third, "SET GLOBAL read_only = 1")
        self.lab("heal")
        daemon.expect_text("a replication thread is stopped: .*?error 1062: duplicate key")
        daemon.expect_alert("ErrantTransactions")
        self.assert_metrics_are_sound(daemon)

    def semi_sync_without_replicas(self, daemon, prefix):
        """`prefix` starts the names of the server's variables."""
        primary = self.at[0]
        sql(primary, f"SET GLOBAL {prefix}_timeout = 3600000, GLOBAL {prefix}_enabled = 1")
        daemon.expect_values("q_mysql_semi_sync_active", 1)
        with ThreadPoolExecutor() as pool:
            commit = pool.submit(sql, primary, WRITE)
            try:
                daemon.expect_alert("CommitsHang", primary)
                daemon.expect_text("no semi-synchronous replica acknowledges")
            finally:
                sql(primary, f"SET GLOBAL {prefix}_enabled = 0")
            commit.result()
        sql(primary, f"SET GLOBAL {prefix}_timeout = 1, GLOBAL {prefix}_enabled = 1;" + WRITE)
        daemon.expect_alert("SemiSyncFallback", primary)
        daemon.expect_values("max(q_mysql_commits_hanging)", 0)
        sql(primary, f"SET GLOBAL {prefix}_enabled = 0")
