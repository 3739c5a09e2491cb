#!/usr/bin/env tests/python
"""Repairs a MariaDB split brain in the runbook's order."""

import shutil
from pathlib import Path

from support import drills, watching
from support.lab.qwlab import ask, mysql
from support.waiting import PATIENCE, until

HISTORY = "SELECT price FROM lab.prices FOR SYSTEM_TIME ALL ORDER BY price"


def sql(server, statements):
    try:
        return mysql.sql(server, statements)
    except ask.NotReady as error:
        raise AssertionError(error) from None


class MariaDB(drills.Drill):
    system, title, port = "mysql", "MySQL", 3306
    refusal = "read.only"

    def insert(self, server, number):
        self.run_tool("mariadb", "--no-defaults", "-h", server, "-ushop", "-e", f"INSERT INTO lab.t VALUES ({number})")

    def changes(self, server):
        return sql(server, "SELECT @@gtid_binlog_state")

    def hold(self, server):
        sql(server, self.command("SET GLOBAL read_only = ON"))

    def undo_hold(self, server):
        sql(server, self.command("SET GLOBAL read_only = OFF"))

    def rows(self, server):
        return set(map(int, sql(server, "SELECT id FROM lab.t").split()))

    def start(self):
        servers = self.up("mysql", "--members", "2", "--durable")
        sql(servers[0], "CREATE TABLE lab.prices (price int) WITH SYSTEM VERSIONING; INSERT lab.prices VALUES (1)")
        sql(servers[0], "CREATE USER shop; GRANT INSERT ON lab.t TO shop")
        self.write(servers[0])
        self.replicated(*servers)
        (self.home / "password").write_text("lab")
        self.watch(servers, username="lab", password_file="password")
        return servers

    def shut_down(self, server):
        """Returns the data directory, which also has the binary logs."""
        data = Path(sql(server, "SELECT @@datadir; SHUTDOWN"))
        until(lambda: self.node(server)["state"] != "running", PATIENCE, "the shutdown", pause=0.5)
        return data

    def test_split_brain(self):
        old, new = self.start()
        sql(new, "STOP REPLICA; SET GLOBAL read_only = OFF; UPDATE lab.prices SET price = 2")
        sql(old, "UPDATE lab.prices SET price = 3; UPDATE lab.prices SET price = 4")
        self.diverge(old, new).stop()
        # The first hold is on the side that turns out to be KEEP.
        self.hold_and_compare(new, old, "MYSQL_USER=lab MYSQL_PWD=lab TABLE=lab.t", "TABLE=lab.missing")
        application = self.application(new)
        self.hold(old)

        self.step("STOP REPLICA", "RESET REPLICA ALL", "SHUTDOWN")
        sql(new, "STOP REPLICA; RESET REPLICA ALL")
        data = self.shut_down(old)
        self.daemon.expect_alert("MemberUnanswered")

        self.step("cp -a", "Check the copy")
        (spare,) = self.up("mysql", "--members", "1")
        copy = self.shut_down(spare)
        shutil.rmtree(copy)
        self.run_tool("cp", "-a", data, copy)
        saved = self.start_server(spare)
        self.assertEqual(sql(spare, HISTORY).split(), ["1", "3", "4"])

        self.step("aside", "mariadb-backup")
        data.rename(self.work / "aside")
        backup = ("mariadb-backup", "--no-defaults", f"--target-dir={self.work}/backup")
        self.run_tool(*backup, "--backup", f"--host={new}", "--user=lab", "--password=lab")
        self.run_tool(*backup, "--prepare")
        self.run_tool(*backup, "--copy-back", f"--datadir={data}")

        self.step("read_only=ON", "event_scheduler=OFF")
        self.start_server(old, "--flag=--read_only=ON", "--flag=--event_scheduler=OFF")

        self.step("gtid_slave_pos", "master_use_gtid=slave_pos", "START REPLICA")
        (position,) = self.work.glob("backup/*_binlog_info")
        sql(
            old,
            f"SET GLOBAL gtid_slave_pos = '{position.read_text().split()[2]}'; CHANGE MASTER TO master_host = '{new}', "
            "master_user = 'lab', master_password = 'lab', master_use_gtid = slave_pos; START REPLICA",
        )
        application.stop()
        self.assert_repaired(new, [old], saved)
        self.assertEqual(sql(old, HISTORY).split(), ["1", "2"])


if __name__ == "__main__":
    watching.main()
