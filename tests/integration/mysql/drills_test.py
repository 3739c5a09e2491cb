#!/usr/bin/env -S PYTHONPATH=tests /usr/bin/python3 -B
"""Repair drills for MySQL's runbooks, on MariaDB. They run only with QW_DEEP=1."""

import os
import subprocess
import unittest

from support import drills, watching
from support.lab.qwlab.mysql import sql


def client(program, server, *arguments, user="lab", text=""):
    done = subprocess.run(
        [program, "--no-defaults", "-h", server, "-u", user, "-plab", *arguments],
        input=text,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


@unittest.skipUnless(os.environ.get("QW_DEEP"), "set QW_DEEP=1")
class MariaDB(drills.Drill):
    system, title, port = "mysql", "MySQL", 3306
    administrator = "export MYSQL_USER=lab MYSQL_PWD=lab"

    def insert(self, server, number):
        client("mariadb", server, user="shop", text=f"INSERT INTO lab.t VALUES ({number})")

    def rows(self, server):
        return set(map(int, client("mariadb", server, "-N", text="SELECT id FROM lab.t").split()))

    def split(self):
        old, new = servers = self.up("mysql", "--members", "2")
        sql(old, "CREATE USER shop IDENTIFIED BY 'lab'; GRANT INSERT ON lab.* TO shop")
        self.write(old)
        self.replicated(new)
        (self.home / "password").write_text("lab")
        self.watch(servers, username="lab", password_file="password")
        sql(new, "STOP REPLICA; RESET REPLICA ALL; SET GLOBAL read_only = OFF")
        return servers

    def repair(self, old, new, **variables):
        """Returns the rows in the copy. The rebuild is the vendor's procedure, to which the runbook links."""
        self.refuses("SplitBrain", "copy", "not read-only", **variables)
        self.take("SplitBrain", "stop", **variables)
        self.assertRaisesRegex(AssertionError, "read-only", self.write, old)
        self.take("SplitBrain", "copy", **variables)
        (copy,) = self.work.glob("mysql-old-*.sql")
        client("mariadb", old, text="SET sql_log_bin = 0; DROP DATABASE lab;\n" + copy.read_text())
        saved = self.rows(old)
        dump = client("mariadb-dump", new, "--gtid", "--master-data", "--single-transaction", "--databases", "lab")
        client(
            "mariadb",
            old,
            text=f"RESET MASTER; SET sql_log_bin = 0;\n{dump}\nCHANGE MASTER TO master_host = '{new}', "
            "master_user = 'lab', master_password = 'lab', master_use_gtid = slave_pos; START REPLICA",
        )
        return saved

    def test_mistaken_promotion(self):
        """Without a write of its own, the promoted server would only be a replica whose link is down."""
        primary, stray = self.split()
        self.write(stray)
        application = self.application(primary)
        self.recommends(primary)
        self.refuses(
            "SplitBrain",
            "stop",
            "only MYSQL_OLD is receiving writes",
            MYSQL_OLD=self.member(primary),
            MYSQL_NEW=self.member(stray),
        )
        saved = self.repair(stray, primary)
        application.stop()
        self.assert_repaired(primary, [stray], saved)

    def test_failover_with_writes_on_both_sides(self):
        old, new = self.split()
        moving, staying = self.application(old), self.application(new)
        self.recommends_neither()
        moving.stop()
        self.recommends(new)
        saved = self.repair(old, new)
        staying.stop()
        self.assert_repaired(new, [old], saved)


if __name__ == "__main__":
    watching.main()
