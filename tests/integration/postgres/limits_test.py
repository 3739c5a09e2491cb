#!/usr/bin/env -S PYTHONPATH=tests /usr/bin/python3 -B
"""The headroom of a PostgreSQL server."""

from integration.postgres.sides_test import sql
from support import watching


class Limits(watching.Watching):
    def setUp(self):
        super().setUp()
        (self.server,) = self.servers("postgres", "--standbys", "0")
        self.target = f"- {{system: postgres, name: lab, members: [{self.server}], username: monitor}}\n"

    def test_refused_wal_function(self):
        sql(self.server, "revoke execute on function pg_last_wal_receive_lsn from public")
        self.watch(self.target).expect_values("count(q_headroom_ratio)", 3)


if __name__ == "__main__":
    watching.main()
