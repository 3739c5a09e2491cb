#!/usr/bin/env tests/python
"""The client libraries must not log in to a server whose certificate has the wrong CA or the wrong name.

Their defaults differ between versions, so tests/deep/platforms runs this with each platform's libraries too.
The servers are not on loopback, where MariaDB Connector/C verifies less.
"""

import os
import re
from pathlib import Path

from support import watching
from support.lab.qwlab import certificates, kafka, mysql
from support.paths import ROOT
from support.waiting import PATIENCE, until

RIGHT_CA = "ca_file: lab/certs/ca.crt"
WRONG_CA = "ca_file: lab/certs/other-ca.crt"
WRONG_NAME = "server_name: other.example"


class Verification(watching.Watching):
    def set_target(self, keys):
        self.write("quorumwatch.yml", f"targets: [{{name: lab, interval: 20s, timeout: 10s, {keys}}}]\n")

    def expect(self, keys, count_logins, refusal=None, environment=()):
        """Probes with the right password. The server must see a login only if no refusal is expected."""
        with self.subTest(keys=keys, environment=environment):
            before = count_logins()
            self.set_target(keys)
            result = self.once(prefix=("env", *environment))
            if refusal:
                self.assertRegex(result.reasons, refusal)
                self.assertEqual(count_logins(), before)
            else:
                self.assertEqual(result.reasons, "")
                self.assertGreater(count_logins(), before)

    def mariadb(self, *options):
        """Returns the target's keys, and a function that counts the account's logins, including failed ones."""
        (address,) = self.servers("mysql", "--members", "1", *options)
        self.variables = {"MYSQL": f"mariadb --no-defaults -h {address} -ulab -plab"}
        self.paste("mariadb")
        mysql.sql(address, "SET GLOBAL log_output = 'TABLE', GLOBAL general_log = 1")
        logins = (
            "SELECT count(*) FROM mysql.general_log WHERE command_type = 'Connect' AND argument LIKE '%quorumwatch%'"
        )
        keys = f"system: mysql, members: [{address}], username: quorumwatch, password_file: mysql.password"
        return keys, lambda: int(mysql.sql(address, logins))

    def test_mysql(self):
        target, logins = self.mariadb("--tls")
        unknown_ca, wrong_name = "set ca_file to the issuing CA", "not valid for the name other.example"
        for keys, refusal in (
            ("", None),
            (f"tls: {{{RIGHT_CA}}}", None),
            (f"tls: {{{RIGHT_CA}, server_name: localhost}}", None),
            (f"tls: {{{WRONG_CA}}}", unknown_ca),
            (f"tls: {{{RIGHT_CA}, {WRONG_NAME}}}", wrong_name),
            (f"sslmode: verify-ca, tls: {{{RIGHT_CA}, {WRONG_NAME}}}", None),
            (f"sslmode: verify-ca, tls: {{{WRONG_CA}}}", unknown_ca),
            (f"tls: {{insecure_skip_verify: true, {WRONG_NAME}}}", None),
            ("tls: {}", unknown_ca),
        ):
            self.expect(f"{target}, {keys}", logins, refusal)

        system_ca = ["SSL_CERT_FILE=lab/certs/ca.crt"]
        self.expect(f"{target}, tls: {{}}", logins, None, system_ca)
        self.expect(f"{target}, tls: {{{WRONG_NAME}}}", logins, wrong_name, system_ca)
        self.expect(f"{target}, tls: {{{WRONG_CA}}}", logins, unknown_ca, system_ca)
        self.expect(f"{target}, tls: {{{WRONG_CA}}}", logins, unknown_ca, ["MARIADB_TLS_DISABLE_PEER_VERIFICATION=1"])

    def test_mysql_without_a_certificate(self):
        target, logins = self.mariadb()
        certificates.make(self.path("lab/certs"))
        for mode in ("verify-full", "verify-ca"):
            self.expect(f"{target}, sslmode: {mode}, tls: {{{RIGHT_CA}}}", logins, "SSL is required")

    def test_postgres(self):
        self.write("password", "lab-monitor")
        (address,) = self.servers(
            "postgres", "--standbys", "0", "--tls", "--password", "lab-monitor", "--set", "log_connections=on"
        )
        log = Path(self.lab("show")["nodes"]["postgres-1"]["log"])
        target = f"system: postgres, members: [{address}], username: monitor, password_file: password"
        for keys, refusal in (
            (f"tls: {{{RIGHT_CA}}}", None),
            (f"tls: {{{WRONG_CA}}}", "certificate verify failed"),
            (f"tls: {{{RIGHT_CA}, {WRONG_NAME}}}", "does not match host name"),
            (f"sslmode: verify-ca, tls: {{{RIGHT_CA}}}", None),
            (f"sslmode: verify-ca, tls: {{{WRONG_CA}}}", "certificate verify failed"),
        ):
            self.expect(f"{target}, {keys}", lambda: log.read_text().count('identity="monitor"'), refusal)

    def broker(self, certificate):
        options = ("--nodes", "1", "--tls", "--sasl", "--server-cert", certificate)
        self.lab("up", "kafka", *options, skip="Kafka is not available")
        node = self.lab("show")["nodes"]["kafka-1"]
        client = os.path.join(ROOT, "tests/support/lab/kafka-client")
        create = "topic create quorumwatch-canary --partitions 1 --copies 1"
        self.shell(f"{client} --bootstrap {node['address']}:{node['peer_port']} {create}")
        return f"{node['address']}:{node['port']}"

    def canary(self, broker, ca):
        self.write("password", kafka.USERS["lab"])
        self.write(
            "quorumwatch.yml",
            f"targets: [{{system: kafka, name: lab, interval: 1s, bootstrap: ['{broker}'], tls: {{{ca}}}, "
            "sasl: {mechanism: PLAIN, username: lab, password_file: password}, canary: {interval: 100ms}}]\n",
        )
        return self.start()

    def expect_canary_refuses(self, broker, ca):
        """The password is right, so only the certificate can prevent the login."""
        daemon = self.canary(broker, ca)
        log = Path(self.path("quorumwatch.log"))
        refusal = "kafka canary cannot produce and consume.*certificate verify failed"
        until(lambda: re.search(refusal, log.read_text()), PATIENCE, log.read_text)
        self.assertEqual(daemon.values("q_kafka_canary_acknowledged_total > 0"), [])
        daemon.stop()

    def test_kafka_canary(self):
        broker = self.broker("server")
        self.expect_canary_refuses(broker, WRONG_CA)
        self.canary(broker, RIGHT_CA).expect_values("count(q_kafka_canary_received_total > 0)", 1)

    def test_kafka_canary_with_the_wrong_name(self):
        self.expect_canary_refuses(self.broker("server-wrong-name"), RIGHT_CA)


if __name__ == "__main__":
    watching.main()
