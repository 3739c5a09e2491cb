#!/usr/bin/env -S PYTHONPATH=tests /usr/bin/python3 -B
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

    def test_a_locked_catalog_is_a_gap(self):
        daemon = self.watch(self.target)
        daemon.expect_values("count(q_headroom_ratio)", 3)
        client = [PSQL, "-Xq", "-h", self.server, "-U", "postgres"]
        for catalog in ("pg_subscription", "pg_database"):
            with subprocess.Popen(client, stdin=subprocess.PIPE, text=True) as holder:
                print(f"begin; lock {catalog};", file=holder.stdin, flush=True)
                daemon.expect_values('q_target_incomplete{part="replication",reason="timeout"}', 1)
                daemon.expect_text("activity query waits for a lock")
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
                daemon.expect_alert("ReadsFailing", "the database my shop fail: its limit of 2 is reached")
        daemon.expect_values('q_headroom_ratio{name!=""}')


if __name__ == "__main__":
    watching.main()
