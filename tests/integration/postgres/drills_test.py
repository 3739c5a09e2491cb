#!/usr/bin/env -S PYTHONPATH=tests /usr/bin/python3 -B
"""Repair drills for PostgreSQL. Those with Patroni run only with QW_DEEP=1, after `tests/packages recipes`."""

import glob
import os
import shutil
import signal
import subprocess
import unittest
from pathlib import Path

from support import drills, watching
from support.waiting import PATIENCE, until

# The wrappers in /usr/bin cost ten times the CPU of the clients.
os.environ["PATH"] = max(glob.glob("/usr/lib/postgresql/*/bin")) + ":" + os.environ["PATH"]


def sql(server, text, database="shop"):
    done = subprocess.run(
        ["psql", "-XAtq", "-h", server, "-U", "postgres", "-d", database, "-c", text],
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


class PostgresDrill(drills.Drill):
    system, title, port = "postgres", "PostgreSQL", 5432
    administrator = "export PGUSER=postgres"
    shell = ("setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups", "bash")

    def insert(self, server, number):
        sql(server, f"insert into orders values ({number})")

    def rows(self, server):
        return set(map(int, sql(server, "select * from orders").split()))

    def open_shop(self, servers, username, *other_targets):
        (self.home / "lab").chmod(0o755)
        sql(servers[0], "create database shop", "postgres")
        sql(servers[0], "create table orders (number int)")
        self.write(servers[0])
        self.replicated(*servers)
        self.watch(servers, *other_targets, username=username)
        return servers

    def saved_rows(self):
        """Restores the first copy into an empty server."""
        (server,) = self.up("postgres", "--standbys", "0")
        subprocess.run(
            ["psql", "-Xq", "-h", server, "-U", "postgres", "-f", min(self.work.glob("pg-old-*.sql"))],
            capture_output=True,
            check=True,
        )
        return self.rows(server)


class Manual(PostgresDrill):
    def start(self, standbys, *options, username="forks"):
        # An automatic ANALYZE would outdate a copy at a random time.
        servers = self.up("postgres", "--standbys", str(standbys), "--set", "autovacuum=off", *options)
        return self.open_shop(servers, username)

    def rebuild(self, server, **variables):
        shutil.chown(Path(sql(server, "show data_directory")).parent, "postgres")
        self.take("SplitBrain", "discard", **variables)
        until(lambda: self.lab("show")["nodes"][self.names[server]]["state"] != "running", PATIENCE, "the shutdown")
        self.lab("start", server)

    def test_mistaken_promotion(self):
        primary, standby, stray = self.start(2)
        application = self.application(primary)
        sql(stray, "select pg_promote()")
        sql(stray, "checkpoint")
        self.expect_recommendation(primary)
        self.expect_refusal("SplitBrain", "stop", "only PG_OLD is receiving writes", PG_OLD=primary, PG_NEW=stray)
        self.take("SplitBrain", "stop")
        self.take("SplitBrain", "copy")
        self.rebuild(stray)
        application.stop()
        self.assert_repaired(primary, [standby, stray])
        self.daemon.expect_values("q_leader_epoch", 1)
        self.expect_refusal("SplitBrain", "stop", "not two writable primaries", PG_OLD=primary, PG_NEW=stray)

    def test_failover_with_a_late_write(self):
        """With the minimum permissions, the daemon cannot read where the timelines forked."""
        old, new = self.start(1, username="monitor")
        sql(new, "select pg_promote()")
        self.write(old)
        application = self.application(new)
        self.expect_recommendation(new)
        self.expect_refusal("SplitBrain", "discard", "not read-only")
        self.take("SplitBrain", "stop")
        self.assertRaisesRegex(AssertionError, "read-only", self.write, old)
        self.expect_refusal("SplitBrain", "discard", "no intact copy")
        self.take("SplitBrain", "copy")
        (copy,) = self.work.glob("pg-old-*.sql")
        complete = copy.read_bytes()
        copy.write_bytes(complete[:-100])
        self.expect_refusal("SplitBrain", "discard", "no intact copy")
        copy.write_bytes(complete)
        sql(old, "begin read write; insert into orders values (0); commit")
        self.written.add(0)
        self.expect_refusal("SplitBrain", "discard", "no intact copy")
        copy.unlink()
        self.take("SplitBrain", "copy")
        self.rebuild(old)
        application.stop()
        self.assert_repaired(new, [old], self.saved_rows())

    def test_writes_on_both_sides(self):
        old, standby, new = self.start(2)
        sql(new, "select pg_promote()")
        moving, staying = self.application(old), self.application(new)
        self.expect_no_recommendation()
        self.expect_refusal("SplitBrain", "stop", "not two writable primaries")
        moving.stop()
        self.take("SplitBrain", "stop", PG_OLD=old, PG_NEW=new)
        self.first_step("DivergedWrites", f"Copy the data of {self.member(old)}")
        self.open_runbook("SplitBrain", "export PG_OLD")
        self.take("SplitBrain", "copy")
        self.rebuild(old, PG_OLD=old, PG_NEW=new)
        self.take("SplitBrain", "copy", PG_OLD=standby)
        self.rebuild(standby, PG_OLD=standby, PG_NEW=new)
        staying.stop()
        self.assert_repaired(new, [old, standby], self.saved_rows(), **drills.LOSS)

    @unittest.skipUnless(os.environ.get("QW_DEEP"), "set QW_DEEP=1")
    def test_automatic_analyze_is_no_client_write(self):
        old, new = self.start(1, "--set", "autovacuum_naptime=1", "--set", "log_autovacuum_min_duration=0")
        sql(old, "create table unanalyzed as select generate_series(1, 1000)")
        data = Path(sql(old, "show data_directory"))
        self.write(old)
        self.replicated(new)
        self.daemon.rounds(3)
        sql(new, "select pg_promote()")
        self.application(new)
        self.expect_recommendation(new)

        with (data / "postgresql.auto.conf").open("a") as settings:
            settings.write("autovacuum = on\n")
        os.kill(int((data / "postmaster.pid").read_text().split()[0]), signal.SIGHUP)
        log = Path(self.lab("show")["nodes"][self.names[old]]["log"])
        until(lambda: 'analyze of table "shop.public.unanalyzed"' in log.read_text(), PATIENCE, "the ANALYZE")
        self.daemon.rounds(2)
        self.daemon.expect_values('q_split_brain_side_info{state="stop",reason=~"has had no writes.*"}', 1)
        self.assertEqual(self.daemon.alerts("DivergedWrites"), [])

    @unittest.skipUnless(os.environ.get("QW_DEEP"), "set QW_DEEP=1")
    def test_partitioned_host_has_the_only_primary(self):
        voters = self.up("etcd", "--pre-vote")
        timeouts = ("--set", "wal_sender_timeout=5s", "--set", "wal_receiver_timeout=5s")
        primary, *standbys = servers = self.up("postgres", "--standbys", "2", *timeouts)
        self.settings["hosts"] = {f"db-{index + 1}": [servers[index], voters[index]] for index in range(3)}
        self.open_shop(servers, "forks", {"system": "etcd", "name": "control", "members": voters})
        application = self.application(primary)
        self.lab("cut", primary)
        self.lab("cut", voters[0])
        self.first_step("HostPartitioned", "routes of db-1. Leave it in service")
        self.lab("heal")
        application.stop()
        self.assert_repaired(primary, standbys)

    def test_dead_primary(self):
        primary, behind, best = self.start(2, "--slots")
        self.open_runbook("NoLeader")
        self.expect_refusal("NoLeader", "promote", "is a primary", PG_NEW=best, PG_NODES=primary)
        self.expect_refusal("NoLeader", "promote", "(still streaming|more WAL)", PG_NEW=best, PG_NODES=best)
        self.lab("kill", behind, "--in-order")
        self.write(primary)
        self.replicated(best)
        self.lab("kill", primary)
        self.lab("start", behind)
        until(lambda: self.rows(behind), PATIENCE, "the standby to start", ignoring=AssertionError)
        self.daemon.expect_values("q_replication_link_up", 0, 0)
        self.expect_refusal("NoLeader", "promote", "has more WAL", PG_NEW=behind)
        self.take("NoLeader", "promote", PG_NEW=best)
        self.take("NoLeader", "repoint", PG_NEW=best)
        self.assert_repaired(best, [behind], **drills.DEAD)


@unittest.skipUnless(os.environ.get("QW_DEEP"), "set QW_DEEP=1")
class WithPatroni(PostgresDrill):
    def start(self):
        self.up("etcd", "--members", "1")
        return self.open_shop(self.up("patroni"), "postgres")

    def request(self, server, method, path, body="{}"):
        return subprocess.run(
            [
                "curl",
                "-s",
                "--cacert",
                self.home / "lab/certs/ca.crt",
                "-X",
                method,
                "-d",
                body,
                f"https://{server}:8008{path}",
            ],
            capture_output=True,
            text=True,
            check=False,
        ).stdout

    def pause(self, servers, paused):
        self.request(servers[0], "PATCH", "/config", '{"pause": true}' if paused else '{"pause": null}')
        until(
            lambda: all(('"pause"' in self.request(server, "GET", "/patroni")) == paused for server in servers),
            PATIENCE,
            "all members to apply the change",
            pause=0.5,
        )

    def freeze_patroni(self, server):
        """Leaves PostgreSQL running."""
        pid = self.lab("show")["nodes"][self.names[server]]["pid"]
        while Path(f"/proc/{pid}/comm").read_text() != "patroni\n":
            pid = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()[0]
        os.kill(int(pid), signal.SIGSTOP)

    def wait_for_role(self, server, in_recovery):
        until(
            lambda: sql(server, "select pg_is_in_recovery()") == in_recovery,
            PATIENCE,
            "Patroni to change the role",
            pause=0.5,
            ignoring=AssertionError,
        )

    def reinitialize(self, server):
        self.wait_for_role(server, "t")
        until(lambda: "started" in self.request(server, "POST", "/reinitialize"), PATIENCE, "the rebuild", pause=0.5)

    def test_mistaken_promotion_while_paused(self):
        primary, stray = servers = self.start()
        application = self.application(primary)
        self.pause(servers, True)
        sql(stray, "select pg_promote()")
        self.expect_recommendation(primary)
        self.take("SplitBrain", "stop")
        self.take("SplitBrain", "copy")
        self.expect_refusal("SplitBrain", "discard", "Patroni controls")
        self.pause(servers, False)
        self.reinitialize(stray)
        application.stop()
        self.assert_repaired(primary, [stray])

    def test_failover_in_which_the_lock_decides(self):
        """Debian's Patroni does not report the name under which it takes the lock."""
        store, lock = self.up("etcd", "--members", "1"), "/service/lab/leader"
        old, new = servers = self.up("patroni", "--version", "4.1.5")
        patroni = {"system": "patroni", "name": "patroni", "members": servers, "tls": {"ca_file": "lab/certs/ca.crt"}}
        patroni["lock"] = {"target": "etcd/store", "scope": lock}
        self.open_shop(
            servers, "postgres", patroni, {"system": "etcd", "name": "store", "members": store, "locks": [lock]}
        )
        self.freeze_patroni(old)
        self.wait_for_role(new, "f")
        self.expect_recommendation(new)
        self.first_step("SplitBrain", "holds the leader lock")

        lingering = self.application(old)
        self.first_step("SplitBrain", "you must choose")
        lingering.stop()
        application = self.application(new)
        self.expect_recommendation(new)
        self.take("SplitBrain", "stop")
        self.take("SplitBrain", "copy")
        self.lab("kill", old)
        self.lab("start", old)
        self.reinitialize(old)
        application.stop()
        self.assert_repaired(new, [old], self.saved_rows(), **drills.LOSS)

    def test_failover_with_writes_on_both_sides(self):
        old, new = self.start()
        moving = self.application(old)
        self.freeze_patroni(old)
        self.wait_for_role(new, "f")
        staying = self.application(new)
        self.expect_no_recommendation()
        moving.stop()
        self.expect_recommendation(new)
        self.expect_refusal("SplitBrain", "stop", "active only on PG_OLD", PG_OLD=new, PG_NEW=old)
        self.take("SplitBrain", "stop")
        self.take("SplitBrain", "copy")
        self.lab("kill", old)
        self.lab("start", old)
        self.reinitialize(old)
        staying.stop()
        self.assert_repaired(new, [old], self.saved_rows(), **drills.LOSS)

    def test_dead_primary(self):
        primary, standby = self.start()
        self.open_runbook("NoLeader")
        self.lab("kill", primary)
        self.expect_refusal("NoLeader", "promote", "a failover manager", PG_NEW=standby, PG_NODES=standby)
        self.wait_for_role(standby, "f")
        self.assert_repaired(standby, [], **drills.DEAD)


if __name__ == "__main__":
    watching.main()
