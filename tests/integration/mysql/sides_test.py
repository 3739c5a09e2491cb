#!/usr/bin/env tests/python
"""The advice in a MariaDB split brain."""

import itertools

from support import sides, watching
from support.lab.qwlab.mysql import sql

NUMBERS = itertools.count(1)


def write(server):
    sql(server, f"INSERT INTO lab.t VALUES ({next(NUMBERS)})")


class MariaDB(sides.Sides):
    system, title, port = "mysql", "MySQL", 3306

    def test_late_write_and_unfinished_repair(self):
        old, new = self.up("mysql", "--members", "2")
        (self.home / "password").write_text("lab")
        self.watch_pair(old, new, username="lab", password_file="password")
        self.daemon.expect_values("q_replication_lag_entries", 0)
        sql(new, "STOP REPLICA; RESET REPLICA ALL; SET GLOBAL read_only = OFF")
        self.daemon.rounds(4, lambda: write(new))
        self.expect_kept(new)

        write(old)
        self.daemon.rounds(13, lambda: write(new))
        self.assert_no_side_is_kept()
        self.expect_advice("you must choose", "at least 1 transaction")

        sql(old, "SET GLOBAL read_only = ON; RESET MASTER")
        self.daemon.rounds(3)
        self.daemon.expect_alert("ReplicationLinkDown", "has no replication source")
        self.assert_no_side_is_kept()


if __name__ == "__main__":
    watching.main()
