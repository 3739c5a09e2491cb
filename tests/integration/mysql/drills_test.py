#!/usr/bin/env -S PYTHONPATH=tests /usr/bin/python3 -B
"""Repair drills for MariaDB and MySQL. They run only with QW_DEEP=1."""

import os
import subprocess
import unittest
from types import MappingProxyType

from support import drills, watching
from support.lab.qwlab import conda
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
    options, keys = (), MappingProxyType({})

    def insert(self, server, number):
        client("mariadb", server, user="shop", text=f"INSERT INTO lab.t VALUES ({number})")

    def rows(self, server):
        return set(map(int, client("mariadb", server, "-N", text="SELECT id FROM lab.t").split()))

    def start(self, members=2):
        servers = self.up("mysql", "--members", str(members), *self.options)
        sql(servers[0], "CREATE USER shop IDENTIFIED BY 'lab'; GRANT INSERT ON lab.* TO shop")
        self.write(servers[0])
        self.replicated(*servers)
        (self.home / "password").write_text("lab")
        self.watch(servers, username="lab", password_file="password", **self.keys)
        return servers

    def promote(self, server):
        sql(server, "STOP REPLICA; RESET REPLICA ALL; SET GLOBAL read_only = OFF")

    def sides(self, old, new):
        return {"MYSQL_OLD": self.member(old), "MYSQL_NEW": self.member(new)}

    def repair(self, old, **variables):
        self.expect_refusal("SplitBrain", "copy", "not read-only", **variables)
        self.expect_refusal("SplitBrain", "discard", "not read-only", **variables)
        self.take("SplitBrain", "stop", **variables)
        self.assertRaisesRegex(AssertionError, "read-only", self.write, old)
        self.expect_refusal("SplitBrain", "discard", "no intact copy", **variables)
        self.take("SplitBrain", "copy", **variables)
        self.take("SplitBrain", "discard", **variables)

    def saved_rows(self):
        """Restores the first copy into another server."""
        (server,) = self.up("mysql", "--members", "1", *self.options)
        client("mariadb", server, text=min(self.work.glob("mysql-old-*.sql")).read_text())
        return self.rows(server)

    def test_mistaken_promotion(self):
        """Without a write of its own, the promoted server would only be a replica whose link is down."""
        primary, stray = self.start()
        self.promote(stray)
        self.write(stray)
        application = self.application(primary)
        self.expect_recommendation(primary)
        self.expect_refusal("SplitBrain", "stop", "only MYSQL_OLD is receiving writes", **self.sides(primary, stray))
        self.repair(stray)
        application.stop()
        self.assert_repaired(primary, [stray], self.saved_rows())

    def test_failover_with_a_late_write(self):
        old, new = self.start()
        self.promote(new)
        application = self.application(new)
        self.expect_recommendation(new)
        self.take("SplitBrain", "stop")
        self.take("SplitBrain", "copy")
        (copy,) = self.work.glob("mysql-old-*.sql")
        complete = copy.read_bytes()
        copy.write_bytes(complete[:-100])
        self.expect_refusal("SplitBrain", "discard", "no intact copy")
        copy.write_bytes(complete)
        sql(old, "INSERT INTO lab.t VALUES (1000000); CREATE DATABASE `only here`")
        self.written.add(1000000)
        self.expect_refusal("SplitBrain", "discard", "no intact copy")

        copy.unlink()
        self.take("SplitBrain", "copy")
        self.take("SplitBrain", "discard")
        application.stop()
        self.assertEqual(sql(old, "SHOW DATABASES"), sql(new, "SHOW DATABASES"))
        self.assert_repaired(new, [old], self.saved_rows())

    def test_writes_on_both_sides(self):
        old, replica, new = self.start(3)
        self.promote(new)
        moving, staying = self.application(old), self.application(new)
        self.expect_no_recommendation()
        moving.stop()
        self.repair(old, **self.sides(old, new))
        self.take("SplitBrain", "copy", **self.sides(replica, new))
        self.take("SplitBrain", "discard", **self.sides(replica, new))
        staying.stop()
        self.assert_repaired(new, [old, replica], self.saved_rows())

    def test_dead_primary(self):
        primary, behind, best = self.start(3)
        self.open_runbook("NoLeader")
        self.expect_refusal("NoLeader", "promote", "has lost its source", MYSQL_NEW=self.member(best))
        sql(behind, "STOP REPLICA IO_THREAD")
        self.expect_refusal("NoLeader", "promote", "has lost its source", MYSQL_NEW=self.member(behind))
        self.write(primary)
        self.replicated(best)
        self.lab("kill", primary)
        self.daemon.expect_values("q_replication_link_up", 0, 0)
        self.expect_refusal("NoLeader", "promote", "that MYSQL_NEW lacks", MYSQL_NEW=self.member(behind))
        self.take("NoLeader", "promote", MYSQL_NEW=self.member(best))
        self.expect_refusal("NoLeader", "promote", "has lost its source", MYSQL_NEW=self.member(behind))
        self.assert_repaired(best, [behind], **drills.DEAD)


class MySQL(MariaDB):
    options = ("--version", "9.6.0")
    keys = MappingProxyType({"tls": {"insecure_skip_verify": True}})

    def setUp(self):
        """The served commands prefer MariaDB's clients, so the shell must not find them."""
        super().setUp()
        clients = os.path.dirname(conda.program("mysql-client", "9.6.0", "mysql"))
        self.administrator += f" PATH={clients}:$PATH; command() {{ false; }}"


if __name__ == "__main__":
    watching.main()
