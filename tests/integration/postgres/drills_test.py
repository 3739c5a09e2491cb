#!/usr/bin/env tests/python
"""Repairs a PostgreSQL split brain in the runbook's order. The tests with Patroni run only with QW_DEEP=1."""

import glob
import os
import shutil
import signal
import subprocess
import unittest
from pathlib import Path

from support import barrier, drills, watching
from support.lab.qwlab import conda
from support.waiting import PATIENCE, until

# The wrappers in /usr/bin cost ten times the CPU of the clients.
os.environ["PATH"] = max(glob.glob("/usr/lib/postgresql/*/bin")) + ":" + os.environ["PATH"]
os.environ["PGPASSWORD"] = "of-the-shop"
PATRONI = "4.1.5"


def sql(server, text, database="shop", user="postgres"):
    done = subprocess.run(
        ["psql", "-XAtq", "-h", server, "-U", user, "-d", database, "-c", text],
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


class PostgresDrill(drills.Drill):
    system, title, port = "postgres", "PostgreSQL", 5432
    refusal = "pg_hba.conf rejects connection"

    def insert(self, server, number):
        sql(server, f"insert into orders values ({number})", user="shop")

    def changes(self, server):
        return sql(server, "select txid_current_snapshot()")

    def hold_lines(self):
        return "".join(self.command(kind).replace("ROLES", "shop") + "\n" for kind in ("host all", "local all"))

    def hold(self, server):
        """A client has an open transaction when the hold begins."""
        client = subprocess.Popen(
            ["psql", "-Xq", "-h", server, "-U", "shop", "-c", "insert into orders values (0); select pg_sleep(3600)"],
            stderr=subprocess.PIPE,
            text=True,
        )
        self.enterContext(client)
        self.addCleanup(client.kill)
        sleeping = "select count(*) from pg_stat_activity where wait_event = 'PgSleep'"
        until(lambda: sql(server, sleeping) == "1", PATIENCE, "the client's transaction")

        rules = Path(sql(server, self.command("SHOW hba_file")))
        rules.write_text(self.hold_lines() + rules.read_text())
        self.assertEqual(sql(server, self.command("SELECT * FROM pg_hba_file_rules")), "")
        sql(server, self.command("SELECT pg_reload_conf"))
        terminate = self.command("SELECT pg_terminate_backend").replace("ROLE", "shop")
        until(lambda: not sql(server, terminate), PATIENCE, "the sessions to end")
        self.assertIn("terminating connection", client.communicate(timeout=PATIENCE)[1])

    def undo_hold(self, server):
        rules = Path(sql(server, "SHOW hba_file"))
        rules.write_text(rules.read_text().removeprefix(self.hold_lines()))
        sql(server, self.command("SELECT pg_reload_conf"))

    def rows(self, server):
        return set(map(int, sql(server, "select * from orders").split()))

    def open_shop(self, servers, username, *other_targets):
        (self.home / "lab").chmod(0o755)
        sql(servers[0], "create database shop", "postgres")
        sql(servers[0], "create role shop login password 'of-the-shop'")
        sql(servers[0], "create table orders (number int); grant insert on orders to shop")
        self.write(servers[0])
        self.replicated(*servers)
        self.watch(servers, *other_targets, username=username)
        return servers

    def saved_rows(self):
        """Starts another server on the copy, with that server's configuration."""
        (server,) = self.up("postgres", "--standbys", "0")
        data = Path(self.node(server)["data"])
        self.lab("kill", server, "--in-order")
        self.run_tool("cp", "-a", *data.glob("*.conf"), "copy")
        shutil.rmtree(data)
        (self.work / "copy").rename(data)
        return self.start_server(server)


class Manual(PostgresDrill):
    def start(self, standbys, *options):
        servers = self.up("postgres", "--standbys", str(standbys), "--set", "autovacuum=off", *options)
        return self.open_shop(servers, "forks")

    def test_split_brain(self):
        old, new = self.start(1, "--slots")
        data = Path(self.node(old)["data"])
        sql(new, "select pg_promote()")
        self.diverge(old, new).stop()
        self.first_step("SplitBrain", "block the writes on one side")
        # The first hold is on the side that turns out to be KEEP.
        self.hold_and_compare(new, old, "PGUSER=postgres PGDATABASE=shop TABLE=orders", "TABLE=missing")
        application = self.application(new)
        self.hold(old)

        self.step("pg_ctl stop -m fast", "pg_isready")
        self.lab("kill", old, "--in-order")
        self.assertRaisesRegex(AssertionError, "no response", self.run_tool, "pg_isready", "-h", old)
        self.daemon.expect_alert("MemberUnanswered")

        self.step("cp -a", "Check the copy")
        self.run_tool("cp", "-a", data, "copy")
        saved = self.saved_rows()

        self.step("aside", 'pg_basebackup -h "${PG_KEEP:?}" -D DIRECTORY -R')
        aside = data.rename(self.work / "aside")
        self.run_tool("pg_basebackup", "-h", new, "-D", data, "-R", "-c", "fast", "-U", "forks", "--no-sync")
        self.run_tool("chown", "-R", "postgres:", data)

        self.step("configuration files", "without the two lines of the hold", "application_name", "primary_slot_name")
        settings = data / "postgresql.auto.conf"
        self.run_tool("cp", "-a", *(file for file in aside.glob("*.conf") if file.name != settings.name), data)
        rules = data / "pg_hba.conf"
        rules.write_text(rules.read_text().removeprefix(self.hold_lines()))
        sql(new, "select pg_create_physical_replication_slot('rebuilt', true)")
        named = settings.read_text().replace("primary_conninfo = '", "primary_conninfo = 'application_name=db1 ")
        settings.write_text(named + "primary_slot_name = 'rebuilt'\n")

        self.step("Start the server", "pg_stat_replication")
        self.start_server(old)
        standbys = "select application_name, state from pg_stat_replication"
        until(lambda: sql(new, standbys) == "db1|streaming", PATIENCE, lambda: sql(new, standbys))
        application.stop()
        self.assert_repaired(new, [old], saved, **drills.LOSS)

    def test_what_is_not_detected_without_the_replication_attribute(self):
        old, new = self.open_shop(self.up("postgres", "--standbys", "1", "--set", "autovacuum=off"), "monitor")
        sql(new, "select pg_promote()")
        self.diverge(old, new).stop()
        self.daemon.expect_alert("SplitBrain", "unshared data: up to")
        self.assertEqual(self.daemon.values("q_split_brain_diverged_bytes"), [])
        self.assertEqual(self.daemon.alerts("DivergedWrites"), [])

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
        self.daemon.expect_alert("SplitBrain")

        with (data / "postgresql.auto.conf").open("a") as settings:
            settings.write("autovacuum = on\n")
        os.kill(int((data / "postmaster.pid").read_text().split()[0]), signal.SIGHUP)
        log = Path(self.lab("show")["nodes"][self.names[old]]["log"])
        until(lambda: 'analyze of table "shop.public.unanalyzed"' in log.read_text(), PATIENCE, "the ANALYZE")
        self.daemon.rounds(2)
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
        with barrier.same_step():
            self.lab("cut", voters[0])
        self.first_step("HostPartitioned", "routes of db-1. Leave it in service")
        self.lab("heal")
        application.stop()
        self.assert_repaired(primary, standbys)


@unittest.skipUnless(os.environ.get("QW_DEEP"), "set QW_DEEP=1")
class WithPatroni(PostgresDrill):
    def start(self):
        store, lock = self.up("etcd", "--members", "1"), "/service/lab/leader"
        servers = self.up("patroni", "--version", PATRONI)
        self.config = Path(sql(servers[0], "show data_directory", "postgres")).with_name("patroni.yml")
        patroni = {"system": "patroni", "name": "patroni", "members": servers, "tls": {"ca_file": "lab/certs/ca.crt"}}
        patroni["lock"] = {"target": "etcd/store", "scope": lock}
        return self.open_shop(
            servers, "postgres", patroni, {"system": "etcd", "name": "store", "members": store, "locks": [lock]}
        )

    def patronictl(self, *words):
        home = f"{conda.CACHE}/patroni-{PATRONI}"
        return self.run_tool("env", f"PYTHONPATH={home}", f"{home}/bin/patronictl", "-c", self.config, *words)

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

    def hold_leader(self, *servers):
        """The holder of the lock stays the leader for longer than the lock's TTL, and both servers stay primaries."""
        listing = self.patronictl("list", "-f", "tsv")
        (leader,) = (server for server in servers if f"{server}\tLeader" in listing)
        self.hold(leader)
        self.daemon.rounds(22)
        self.assert_held(leader)
        self.assertIn(f"{leader}\tLeader\trunning", self.patronictl("list", "-f", "tsv"))
        self.assertEqual([sql(server, "select pg_is_in_recovery()") for server in servers], ["f", "f"])
        self.undo_hold(leader)
        until(lambda: self.write(leader) or True, PATIENCE, "the server to accept writes", ignoring=AssertionError)

    def repair(self, old, new):
        application = self.diverge(old, new)
        self.daemon.expect_alert("SplitBrain", "leader lock")
        data = sql(old, "show data_directory")
        application.stop()
        self.step("patronictl pause", "host all ROLES")
        if "pause" not in self.patronictl("show-config"):
            self.patronictl("pause")
        self.hold_leader(old, new)
        application = self.application(new)

        self.step("Stop Patroni", "Copy the files")
        self.lab("kill", old)
        self.run_tool("cp", "-a", data, "copy")
        (self.work / "copy/postmaster.pid").unlink()
        saved = self.saved_rows()

        self.step("is the leader", "patronictl resume")
        until(lambda: f"{new}\tLeader" in self.patronictl("list", "-f", "tsv"), PATIENCE, "the lock", pause=2)
        self.patronictl("resume")

        self.step("Start Patroni", "patronictl reinit")
        self.lab("start", old)
        self.wait_for_role(old, "t")
        self.patronictl("reinit", "--force", "lab", self.names[old])
        application.stop()
        self.assert_repaired(new, [old], saved, **drills.LOSS)

    def test_keeping_the_holder_of_the_lock(self):
        old, new = self.start()
        self.freeze_patroni(old)
        self.wait_for_role(new, "f")
        self.repair(old, new)

    def test_giving_up_the_holder_of_the_lock(self):
        old, new = self.start()
        self.patronictl("pause", "--wait")
        sql(new, "select pg_promote()")
        self.repair(old, new)


if __name__ == "__main__":
    watching.main()
