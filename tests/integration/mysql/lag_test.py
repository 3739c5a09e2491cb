#!/usr/bin/env tests/python
"""Where the lag of a MariaDB replica is."""

from integration.mysql.sides_test import write
from support import sides, watching
from support.lab.qwlab.mysql import sql


class MariaDBLag(sides.Sides):
    system, title, port = "mysql", "MySQL", 3306

    def test_stopped_applier_and_stopped_receiver(self):
        primary, replica = self.up("mysql", "--members", "2")
        (self.home / "password").write_text("lab")
        self.watch_pair(primary, replica, username="lab", password_file="password")
        sql(replica, "STOP REPLICA SQL_THREAD")
        self.expect_lag("unapplied", lambda: write(primary))
        sql(replica, "START REPLICA SQL_THREAD; STOP REPLICA IO_THREAD")
        self.expect_lag("unreceived", lambda: write(primary))


if __name__ == "__main__":
    watching.main()
