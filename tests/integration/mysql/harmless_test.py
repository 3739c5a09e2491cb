#!/usr/bin/env tests/python
"""Probing must not use up the connections of MariaDB or PostgreSQL, or get the daemon's host blocked."""

import subprocess
from pathlib import Path

from support.lab.qwlab import ask, mysql
from support.waiting import PATIENCE, until
from support.watching import Watching, main

sql = mysql.sql
SESSIONS = "SELECT count(*) FROM information_schema.processlist WHERE user = 'quorumwatch'"


def target(*members, keys=""):
    return f"- {{system: mysql, name: shop, members: [{', '.join(members)}], username: quorumwatch, password_file: mysql.password, {keys}}}\n"


class Harmless(Watching):
    def mariadb(self, *options):
        """Starts the servers, creates the documented account, and returns their addresses."""
        addresses = self.servers("mysql", *options)
        self.variables = {"MYSQL": f"mariadb --no-defaults -h {addresses[0]} -ulab -plab"}
        self.paste("mariadb")
        return addresses

    def session(self, *command):
        """A client that keeps its locks until its input is closed."""
        client = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, text=True, bufsize=1)
        self.addCleanup(client.wait)
        self.addCleanup(client.stdin.close)
        return client.stdin

    def mariadb_session(self, address):
        return self.session("mariadb", "--no-defaults", "-h", address, "-ulab", "-plab")

    @staticmethod
    def is_up(address):
        try:
            return sql(address, "SELECT 1")
        except ask.NotReady:
            return False

    @staticmethod
    def status(address, name):
        return int(sql(address, f"SHOW GLOBAL STATUS LIKE '{name}'").split()[1])

    def test_a_blocked_statement_is_not_repeated_and_hides_nothing_else(self):
        primary, replica = self.mariadb("--members", "2")
        until(
            lambda: sql(replica, "SELECT user FROM mysql.user WHERE user = 'quorumwatch'"),
            PATIENCE,
            "the account to replicate",
        )
        # Restart the replica with its relay log on a tiny disk. SHOW REPLICA STATUS blocks once that is full.
        command = Path(f"/proc/{self.lab('show')['nodes']['mysql-2']['pid']}/cmdline").read_text().split("\0")[:-1]
        sql(replica, "STOP REPLICA; RESET REPLICA ALL; SHUTDOWN")
        until(lambda: self.lab("show")["nodes"]["mysql-2"]["state"] == "dead", PATIENCE, "the shutdown")
        disk = self.path("relay")
        self.lab(
            "run",
            "--at",
            "mysql-2",
            "replica",
            "--",
            "unshare",
            "--mount",
            "sh",
            "-c",
            f'mkdir {disk} && mount -t tmpfs -o size=1m none {disk} && exec "$@"',
            "-",
            *command,
            f"--relay-log={disk}/relay",
        )
        until(lambda: self.is_up(replica), PATIENCE, "the replica to start")
        mysql.follow(replica, primary)
        daemon = self.watch(target(primary, replica), interval="1s")
        daemon.expect_values("q_mysql_replication_stopped", 0, 0)

        sql(
            primary,
            "SET binlog_format = ROW; CREATE TABLE lab.big (b longblob); INSERT INTO lab.big VALUES (repeat('x', 2000000))",
        )
        daemon.expect_text("STATUS hangs and is not repeated")
        daemon.rounds(6)
        self.assertEqual(sql(replica, SESSIONS + " AND info LIKE 'SHOW ALL%'"), "1")
        self.assertLessEqual(int(sql(replica, SESSIONS)), 3)
        daemon.expect_values("q_mysql_writable", 0, 1)
        daemon.expect_values("count(q_replication_lag_entries > 0)", 1)

    def test_a_rejected_certificate_or_password_backs_off_until_the_file_changes(self):
        (address,) = self.mariadb("--members", "1", "--tls")
        self.shell("cp lab/certs/other-ca.crt ca.crt; mv mysql.password right.password; echo wrong > mysql.password")
        daemon = self.watch(target(address, keys="tls: {ca_file: ca.crt}"), interval="500ms")
        for error, fix in (
            ("TLS/SSL error", "cp lab/certs/ca.crt ca.crt"),
            ("Access denied", "cp right.password mysql.password"),
        ):
            daemon.expect_text(error)
            before = self.status(address, "Aborted_connects")
            daemon.rounds(14)
            self.assertLessEqual(self.status(address, "Aborted_connects") - before, 7)
            self.assertIn(error, daemon.pages())
            self.shell(fix)
        daemon.expect_values("q_mysql_writable", 1)

        def configure(keys):
            self.write("quorumwatch.yml", "targets:\n" + target(address, keys=keys))

        configure("tls: {ca_file: ca.crt, server_name: other.example}")
        self.until(lambda result: "not valid for the name other.example" in result.reasons, "the reason")
        configure("sslmode: verify-ca, tls: {ca_file: ca.crt, server_name: other.example}")
        self.all_answered()
        configure("sslmode: verify-ca, tls: {ca_file: lab/certs/other-ca.crt}")
        self.until(lambda result: "TLS/SSL error" in result.reasons, "another CA to be rejected")

    def test_a_galera_node_that_a_backup_pauses_is_a_donor(self):
        first, second = self.mariadb("--galera", "--members", "2")
        self.write("quorumwatch.yml", "targets:\n" + target(first, second))
        self.all_answered()
        sql(second, "SET GLOBAL wsrep_sync_wait = 1")
        self.mariadb_session(second).write("FLUSH TABLES WITH READ LOCK;\n")
        self.until(lambda result: "donor" in result.labels("galera_state", "state"), "the node to pause")
        sql(first, "INSERT INTO lab.t VALUES ()")
        self.assertEqual(self.all_answered().labels("galera_state", "state"), {"donor", "synced"})

    def test_postgres_logins_that_wait_for_a_lock_do_not_pile_up(self):
        (address,) = self.servers("postgres", "--standbys", "0")
        postmaster = self.lab("show")["nodes"]["postgres-1"]["pid"]
        locker = self.session("psql", "-X", "-h", address, "-U", "postgres")
        locker.write(f"BEGIN; LOCK pg_catalog.pg_authid;\n\\! touch {self.path('locked')}\n")
        until(Path(self.path("locked")).exists, PATIENCE, "the lock")
        daemon = self.watch(
            f"- {{system: postgres, name: orders, members: [{address}], username: monitor}}\n", interval="500ms"
        )
        daemon.rounds(8)
        backends = subprocess.run(
            ["ps", "-o", "args=", "--ppid", str(postmaster)], capture_output=True, text=True, check=True
        ).stdout
        self.assertIn(backends.count("monitor"), (1, 2, 3), backends)
        locker.write("ROLLBACK;\n")
        daemon.expect_values("q_probe_success", 1)

    def test_a_frozen_server_sees_few_aborted_handshakes(self):
        (address,) = self.mariadb("--members", "1")
        daemon = self.watch(target(address), interval="500ms")
        daemon.expect_values("q_mysql_writable", 1)
        before = self.status(address, "Aborted_connects")
        self.lab("stop", "mysql-1")
        daemon.expect_values("q_probe_success", 0)
        daemon.rounds(8)
        self.lab("cont", "mysql-1")
        daemon.expect_values("q_mysql_writable", 1)
        self.assertLessEqual(self.status(address, "Aborted_connects") - before, 5)


if __name__ == "__main__":
    main()
