#!/usr/bin/env tests/python
"""Where the lag of a PostgreSQL standby is."""

from integration.postgres.sides_test import sql, write
from support import sides, watching


class PostgresLag(sides.Sides):
    system, title, port = "postgres", "PostgreSQL", 5432

    def test_paused_replay_has_received_the_data(self):
        primary, standby = self.up("postgres", "--standbys", "1")
        sql(primary, "create table orders (number int)")
        self.watch_pair(primary, standby, username="monitor")
        sql(standby, "select pg_wal_replay_pause()")
        self.expect_lag("unapplied", lambda: write(primary))


if __name__ == "__main__":
    watching.main()
