#!/usr/bin/env tests/python
"""Without a `tls` key, PostgreSQL and MySQL use TLS if it works, and plain text otherwise."""

import contextlib
import socket
import threading
from pathlib import Path

from support import watching
from support.lab.qwlab import mysql
from support.waiting import PATIENCE, until

PASSWORD = "correct-horse-battery"
CLIENT_HELLO = b"\x16\x03\x01"


class Wiretap:
    """The network between the daemon and a server. `fault` is what it does to TLS handshakes: "reset" or "stall"."""

    def __init__(self, test, server, fault=None):
        self.server, self.fault = server, fault
        self.sent = bytearray()
        self.handshakes = self.connections = 0
        self.listener = test.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.port = self.listener.getsockname()[1]
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                client = self.listener.accept()[0]
                self.connections += 1
                threading.Thread(target=self.relay, args=(client,), daemon=True).start()

    def relay(self, client):
        with contextlib.suppress(OSError), client, socket.create_connection(self.server) as server:
            threading.Thread(target=self.copy_replies, args=(server, client), daemon=True).start()
            while data := client.recv(65536):
                self.sent += data
                # In MySQL, the handshake follows a request of 36 bytes without waiting for a reply.
                is_handshake = CLIENT_HELLO in (data[:3], data[36:39])
                self.handshakes += is_handshake
                if is_handshake and self.fault == "reset":
                    break
                if not (is_handshake and self.fault == "stall"):
                    server.sendall(data)
            server.shutdown(socket.SHUT_RDWR)

    @staticmethod
    def copy_replies(server, client):
        with contextlib.suppress(OSError):
            while data := server.recv(65536):
                client.sendall(data)
            client.shutdown(socket.SHUT_RDWR)


class Preference(watching.Watching):
    def connect(self, keys="", fault=None, password=PASSWORD, host="127.0.0.1"):
        """Configures a target that reaches the server through a new wiretap."""
        wiretap = Wiretap(self, self.server, fault)
        self.write("password", password)
        self.write(
            "quorumwatch.yml",
            f"targets: [{{system: {self.system}, name: lab, members: ['{host}:{wiretap.port}'], username: monitor, "
            f"password_file: password, interval: 2s, write_check: true, {keys}}}]\n",
        )
        return wiretap

    def expect_login(self, keys="", *, encrypted):
        wiretap = self.connect(keys)
        result = self.all_answered()
        self.assertEqual(b"monitor" not in wiretap.sent, encrypted)
        self.assertEqual([one for one in result.all["samples"] if "certificate" in one["name"]], [])

    def expect_plain_text_after(self, fault, handshakes):
        """The connections of the probe and of the write check share one choice."""
        wiretap = self.connect(fault=fault)
        daemon = self.start()
        until(lambda: wiretap.connections >= handshakes + 2, PATIENCE, "the write check to connect")
        daemon.expect_values("q_member_up", 1)
        self.assertEqual(wiretap.handshakes, handshakes)
        daemon.stop()

    def admit(self, *lines):
        """Replaces the monitoring role's lines in pg_hba.conf."""
        before = self.psql("SELECT pg_conf_load_time()")
        Path(self.data, "pg_hba.conf").write_text("\n".join([*lines, "host all postgres all trust\n"]))
        self.psql("SELECT pg_reload_conf()")
        until(lambda: self.psql("SELECT pg_conf_load_time()") != before, PATIENCE, "the reload")

    def psql(self, statement):
        return self.shell(f'psql -XAt "host={self.server[0]} user=postgres sslmode=disable" -c "{statement}"').strip()

    def postgres(self):
        options = ("--standbys", "0", "--tls", "--server-cert", "server-expired", "--password", PASSWORD)
        self.system, self.server = "postgres", (*self.servers("postgres", *options), 5432)
        self.data = self.lab("show")["nodes"]["postgres-1"]["data"]

    def test_postgres_follows_pg_hba_conf(self):
        self.postgres()
        for kind, method in (("host", "password"), ("hostssl", "scram-sha-256"), ("hostnossl", "scram-sha-256")):
            with self.subTest(kind):
                self.admit(f"{kind} all monitor all {method}")
                self.expect_login(encrypted=kind != "hostnossl")

        self.admit("host all monitor all password")
        self.expect_login("tls: false", encrypted=False)
        wiretap = self.connect(password="wrong-" + PASSWORD)
        self.assertIn("check username and password_file", self.once().reasons.replace("'", ""))
        self.assertNotIn(PASSWORD.encode(), wiretap.sent)

        self.admit()
        self.connect()
        self.assertRegex(self.once().reasons, "with TLS: no pg_hba.conf entry.*without TLS: no pg_hba.conf entry")

        self.psql("ALTER SYSTEM SET ssl = off")
        self.admit("host all monitor all scram-sha-256")
        self.expect_login(encrypted=False)

    def test_postgres_with_failing_handshakes(self):
        self.postgres()
        self.admit("host all monitor all scram-sha-256")
        self.expect_plain_text_after("reset", 1)

    def test_postgres_with_a_stalled_handshake_keeps_the_password_secret(self):
        self.postgres()
        self.admit("host all monitor all password")
        wiretap = self.connect(fault="stall")
        daemon = self.start()
        daemon.expect_text("the handshake timed out.*tls: false")
        daemon.rounds(6)
        self.assertGreater(wiretap.handshakes, 2)
        self.assertNotIn(PASSWORD.encode(), wiretap.sent)
        self.assertEqual(daemon.values('q_problem{code="target_down"}'), [])

    def test_postgres_sends_the_server_name(self):
        self.postgres()
        self.admit("hostssl all monitor all scram-sha-256")
        wiretap = self.connect(host="localhost")
        self.all_answered()
        self.assertIn(b"localhost", wiretap.sent)

    def test_mariadb_falls_back_while_the_path_holds_its_handshakes(self):
        """Unlike a wiretap, the path leaves the stalled connections open."""
        address = self.mysql("--tls")
        # The payload begins after a TCP header of 32 bytes, and a record of the handshake begins with 0x1603.
        rule = "tcp sport 3306 @th,256,16 0x1603 drop"
        self.in_network_of(
            "mysql-1", "nft", f"table ip mtu {{ chain out {{ type filter hook output priority 0; {rule}; }}; }}"
        )
        self.write("password", PASSWORD)
        daemon = self.watch(
            f"- {{system: mysql, name: lab, members: [{address}], username: monitor, password_file: password}}\n",
            interval="2s",
        )
        daemon.expect_text("the handshake timed out.*tls: false")
        daemon.expect_values("q_member_up", 1)
        self.assertEqual(daemon.fired(), set())

    def test_postgres_returns_to_tls_when_the_server_requires_it(self):
        self.postgres()
        self.admit("hostnossl all monitor all scram-sha-256")
        self.connect()
        daemon = self.start()
        sessions = "FROM pg_stat_activity JOIN pg_stat_ssl USING (pid) WHERE usename = 'monitor'"
        daemon.expect_values("q_member_up", 1)
        self.admit("hostssl all monitor all scram-sha-256")
        self.psql(f"SELECT pg_terminate_backend(pid) {sessions}")
        until(lambda: self.psql(f"SELECT bool_and(ssl) {sessions}") == "t", PATIENCE, "sessions with TLS")
        daemon.expect_values("q_member_up", 1)

    def mysql(self, *options):
        (address,) = self.servers("mysql", "--members", "1", *options)
        self.system, self.server = "mysql", (address, mysql.PORT)
        mysql.sql(address, f"CREATE USER monitor IDENTIFIED BY '{PASSWORD}'; GRANT ALL ON *.* TO monitor")
        return address

    def check_mysql(self, address):
        self.expect_login(encrypted=True)
        self.expect_login("tls: false", encrypted=False)
        self.expect_plain_text_after("reset", 1)
        self.expect_plain_text_after("stall", 2)

        mysql.sql(address, "SET GLOBAL require_secure_transport = 1")
        self.expect_login(encrypted=True)
        self.connect("tls: false")
        self.assertIn("set 'tls'", self.once().reasons)

        # The server counts each aborted handshake, and no successful login resets that count here.
        wiretap = self.connect(fault="reset")
        daemon = self.start()
        daemon.expect_text("with TLS: .*without TLS: ")
        daemon.rounds(8)
        self.assertLessEqual(wiretap.handshakes, 4)

    def test_mariadb(self):
        self.check_mysql(self.mysql("--tls"))

    def test_mysql_with_its_generated_certificate(self):
        self.check_mysql(self.mysql("--version", "9.6.0"))

    def test_mariadb_that_refuses_the_host_before_the_handshake(self):
        address = self.mysql("--tls")
        mysql.sql(address, "DROP USER monitor, lab; FLUSH PRIVILEGES")
        for keys in ("", "tls: {insecure_skip_verify: true}"):
            self.connect(keys)
            self.assertRegex(self.once().reasons, r"\d: Host .* is not allowed to connect .*\(1130\)")

    def test_mariadb_without_a_certificate(self):
        self.mysql()
        self.expect_login(encrypted=False)


if __name__ == "__main__":
    watching.main()
