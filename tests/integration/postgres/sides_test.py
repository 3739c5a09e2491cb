#!/usr/bin/env tests/python
"""The advice in a PostgreSQL split brain, and read-only primaries."""

import glob
import subprocess

from support import sides, watching
from support.waiting import PATIENCE, until

PSQL = max(glob.glob("/usr/lib/postgresql/*/bin/psql"))


def sql(server, *statements):
    command = [PSQL, "-XAtq", "-vON_ERROR_STOP=1", "-h", server, "-U", "postgres"]
    return subprocess.check_output(command + [f"-c{text}" for text in statements], text=True).strip()


def write(server):
    sql(server, "begin read write; insert into orders values (1); commit")


def make_read_only(server):
    sql(server, "alter system set default_transaction_read_only = on", "select pg_reload_conf()")


class Postgres(sides.Sides):
    system, title, port = "postgres", "PostgreSQL", 5432

    def start(self, **keys):
        old, new = self.up("postgres", "--standbys", "1", "--set", "autovacuum=off")
        sql(old, "create table orders (number int)")
        self.watch_pair(old, new, **keys)
        return old, new

    def wait_for_replay(self, old, new):
        end = sql(old, "select pg_current_wal_lsn()")
        until(lambda: sql(new, f"select pg_last_wal_replay_lsn() >= '{end}'") == "t", PATIENCE, "the standby")

    def test_night_job_and_unfinished_repair(self):
        old, new = self.start(username="forks")
        self.wait_for_replay(old, new)
        sql(new, "select pg_promote()")
        self.daemon.rounds(3, lambda: write(new))
        self.expect_kept(new)

        self.daemon.rounds(12, lambda: write(old))
        self.assert_no_side_is_kept()
        self.expect_advice("you must choose", "is idle after writes", "B of log")

        make_read_only(old)
        self.daemon.expect_alert("ReplicationLinkDown", "has no replication source")
        self.daemon.expect_values('q_split_brain{kind="unfenced"}', 0)
        self.assert_no_side_is_kept()

        until(
            lambda: write(old) or self.daemon.values('q_split_brain{kind="unfenced"} == 1'),
            PATIENCE,
            "the commits on the read-only server to count",
            pause=0.2,
        )

    def test_unknown_failover_manager_may_disagree(self):
        old, new = self.start(username="forks", failover_time="30s")
        self.wait_for_replay(old, new)
        sql(new, "select pg_promote()")
        self.daemon.rounds(3, lambda: write(new))
        self.expect_advice("you must choose", "has had no writes", "may demote")

    def test_planned_switchover_is_no_split_brain(self):
        old, new = self.start(username="monitor")
        make_read_only(old)
        self.daemon.rounds(5, lambda: write(old))
        self.wait_for_replay(old, new)
        sql(new, "select pg_promote()")
        self.daemon.rounds(5, lambda: (write(new), sql(old, "select * from orders", "checkpoint")))
        self.daemon.expect_alert("ReplicationLinkDown", "has no replication source")
        self.assertEqual(self.daemon.values("q_split_brain_overlaps_total"), [0, 0])

    def test_write_check_does_not_override_read_only(self):
        primary, _ = self.start(username="monitor", write_check=True)
        self.daemon.expect_values('q_service_up{operation="write"}', 1)
        make_read_only(primary)
        self.daemon.expect_values("q_leaders", 0)
        until(lambda: write(primary) or self.daemon.values("q_leaders == 1"), PATIENCE, "a leader", pause=0.2)

        next_transaction = "select txid_snapshot_xmax(txid_current_snapshot())"
        before = sql(primary, next_transaction)
        self.daemon.expect_values('q_service_failure_info{reason=~".*default_transaction_read_only.*"}', 1)
        self.daemon.rounds(2)
        self.assertEqual(sql(primary, next_transaction), before)


if __name__ == "__main__":
    watching.main()
