#!/usr/bin/env tests/python
"""The runbooks where nothing is as in the demo: TLS, logins and client certificates, secrets as credentials, settings of one's own.
Set up as dashboards/runbooks/VARIABLES.md says. ZooKeeper, clocks and the network know no login, and are left to runbooks_test.py.

    QW_BUILD_DIR=build/release tests/e2e/runbooks_hardened_test.py
"""

import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

from e2e import web_config_test
from support import labs, runbook_pages
from support.paths import BUILD, ROOT
from support.waiting import until

PAGES = runbook_pages.pages()
PASSWORD = "hardened-password"
PATIENCE = 60
NOT_HERE = re.compile(r"\$(KAFKA|ZOOKEEPER|CLOCK_|ON_|PEER|ALERTMANAGER)")
# A line, with the body of its loop.
COMMAND = re.compile(r"^\S.*(?:\n(?: |done|fi$|else).*)*", re.M)
# curl, redis-cli and loops end with 0 when they are turned away.
REFUSED = re.compile(r"unauthorized|NOAUTH|WRONGPASS|^(curl|psql|error):|could not connect", re.I | re.M)


class Hardened(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.home = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="qw-hardened-")))
        cls.addClassCleanup(cls.lab, "down")
        cls.lab("up", "etcd", "--members", "2", "--client-cert", "--election-timeout", "3000")
        cls.lab(
            "up",
            "redis",
            "--replicas",
            "1",
            "--sentinels",
            "2",
            "--down-after",
            "30000",
            "--tls",
            "--password",
            PASSWORD,
            "--sentinel-password",
            PASSWORD,
        )
        cls.lab("up", "postgres", "--sync", "--tls", "--password", PASSWORD)
        nodes = cls.lab("show")["nodes"]
        at = {name: f"{node['address']}:{node['port']}" for name, node in nodes.items()}
        primary, standby = nodes["postgres-1"]["address"], nodes["postgres-2"]["address"]
        ca, cert, key = (f"{cls.home}/lab/certs/{name}" for name in ("ca.crt", "client.crt", "client.key"))
        cls.given = {
            "PATH": f"{BUILD}:{os.environ['PATH']}",
            "HOME": str(cls.home),
            "CURL_CA_BUNDLE": ca,
            "CREDENTIALS_DIRECTORY": f"{cls.home}/credentials",
            "QUORUMWATCH_URL": f"https://127.0.0.1:{web_config_test.free_port()}",
            "QUORUMWATCH_CONFIG": "quorumwatch.yml",
            "QUORUMWATCH_RULES": os.path.dirname(runbook_pages.RULES),
            "QUORUMWATCH_STATE": "state",
            "QUORUMWATCH_LOG": "cat log",
            "TARGET": "redis/own",
            "ETCDCTL_ENDPOINTS": f"https://{at['etcd-1']},https://{at['etcd-2']}",
            "ETCDCTL_CACERT": ca,
            "ETCDCTL_CERT": cert,
            "ETCDCTL_KEY": key,
            "ETCD_MEMBER": f"https://{at['etcd-1']}",
            "ETCD_CURL": f"curl -sS -m 20 --cacert {ca} --cert {cert} --key {key}",
            "ETCDCTL_DIAL_TIMEOUT": "20s",
            "ETCDCTL_COMMAND_TIMEOUT": "20s",
            "REDIS_CLI": f"redis-cli --tls --cacert {ca}",
            "REDISCLI_AUTH": PASSWORD,
            "REDIS_NODES": f"{at['redis-1']} {at['redis-2']}",
            "SENTINELS": at["sentinel-1"],
            "SENTINEL_MASTER": "mymaster",
            "PG_NODES": f"{standby} {primary}",
            "PG_PRIMARY": f"host={standby},{primary} target_session_attrs=read-write",
            "PG_STANDBY": standby,
            "PGUSER": "postgres",
            "PGDATABASE": "postgres",
            "PGSSLMODE": "verify-full",
            "PGSSLROOTCERT": ca,
            "REDIS_MEMBER": at["redis-2"],
        }
        cls.start_daemon(at)

    @classmethod
    def start_daemon(cls, at):
        login = "password_file: 'credential:password', tls: {ca_file: lab/certs/ca.crt}"
        cls.write("credentials/password", PASSWORD)
        cls.write(".netrc", f"machine 127.0.0.1 login oncall password {PASSWORD}\n")
        cls.write(
            "web.yml",
            "tls_server_config: {cert_file: lab/certs/server.crt, key_file: lab/certs/server.key}\n"
            f"basic_auth_users: {{oncall: '{web_config_test.bcrypt(PASSWORD)}'}}\n",
        )
        cls.write(
            "quorumwatch.yml",
            f"""
defaults: {{interval: 10s, timeout: 10s}}
rules: {{files: ["{runbook_pages.RULES}"]}}
targets:
  - {{system: redis, name: own, members: ["{at["redis-1"]}", "{at["redis-2"]}"], {login}}}
""",
        )
        (cls.home / "state").mkdir()
        with open(cls.home / "log", "w", encoding="utf-8") as log:
            daemon = subprocess.Popen(
                [
                    "quorumwatch",
                    "run",
                    "--config.file=quorumwatch.yml",
                    "--web.config.file=web.yml",
                    "--storage.path=state",
                    "--web.listen-address=" + cls.given["QUORUMWATCH_URL"].removeprefix("https://"),
                ],
                cwd=cls.home,
                env=cls.given,
                stderr=log,
            )
        cls.addClassCleanup(daemon.wait)
        cls.addClassCleanup(daemon.kill)
        cls.given["QUORUMWATCH_RELOAD"] = f"kill -HUP {daemon.pid}"
        until(
            lambda: cls.paste('curl -nfsS "$QUORUMWATCH_URL/-/ready"').returncode == 0,
            PATIENCE,
            (cls.home / "log").read_text,
        )

    @classmethod
    def lab(cls, *words):
        return labs.lab(str(cls.home / "lab"), *words)

    @classmethod
    def write(cls, name, text, mode=0o600):
        path = cls.home / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
        path.chmod(mode)

    @classmethod
    def paste(cls, text, **variables):
        """As into a terminal, where a line that fails does not stop the next."""
        return subprocess.run(
            ["sh", "-c", text],
            cwd=cls.home,
            env=cls.given | variables,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=PATIENCE,
            check=False,
        )

    def said(self, text, **variables):
        done = self.paste("set -eu\n" + text, **variables)
        self.assertEqual(done.returncode, 0, f"{text}\n{done.stdout}")
        self.assertNotRegex(done.stdout, REFUSED, text)
        return done.stdout.strip()

    def test_commands_that_look_get_an_answer(self):
        self.assertRegex(self.paste('curl -sS "$QUORUMWATCH_URL/-/ready"').stdout, REFUSED)
        commands = {
            part: block
            for page in PAGES.values()
            for block in page.blocks
            if block.kind == "look"
            for part in COMMAND.findall(block.text)
            if not NOT_HERE.search(part)
        }
        self.assertEqual({block.page for block in commands.values()}, set(PAGES))
        for command, block in commands.items():
            with self.subTest(block.where()):
                self.assertRegex(self.said(command), block.page if "/explain?" in command else ".")

    @staticmethod
    def blocks_of(variable, kind):
        return [
            block.text
            for page in PAGES.values()
            for block in page.blocks
            if block.kind == kind and variable in block.text
        ]

    def test_alertmanager_with_tls_and_a_login(self):
        address = f"127.0.0.1:{web_config_test.free_port()}"
        self.write("alertmanager.yml", "route: {receiver: nobody}\nreceivers: [{name: nobody}]\n")
        self.write(
            "client.yml",
            f"basic_auth: {{username: oncall, password: {PASSWORD}}}\ntls_config: {{ca_file: {self.given['CURL_CA_BUNDLE']}}}\n",
        )
        server = subprocess.Popen(
            [
                "prometheus-alertmanager",
                "--config.file=alertmanager.yml",
                "--storage.path=silences",
                "--web.config.file=web.yml",
                "--web.listen-address=" + address,
                "--cluster.listen-address=",
            ],
            cwd=self.home,
            stderr=subprocess.DEVNULL,
        )
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)
        until(lambda: self.paste(f"curl -nf https://{address}/-/ready").returncode == 0, PATIENCE, "no Alertmanager")
        silence = (
            runbook_pages.read_page(os.path.join(runbook_pages.FOLDER, "VARIABLES.md")).blocks[-1].text.strip()
            + " --http.config.file=client.yml"
        )
        for text in (*self.blocks_of("$ALERTMANAGER", "look"), silence):
            self.assertTrue(self.said(text, ALERTMANAGER_URL="https://" + address), text)

    def test_kafka_with_tls_and_a_login(self):
        if self.paste(f"{ROOT}/tests/support/lab/kafka-jars", **os.environ).returncode == 77 and not os.environ.get(
            "CI"
        ):
            self.skipTest("Kafka's jars cannot be had here")
        self.lab("up", "kafka", "--nodes", "1", "--sasl", "--tls")
        self.addCleanup(self.lab, "kill", "kafka-1")
        address = self.lab("show")["nodes"]["kafka-1"]["address"]
        looks = {
            part for text in self.blocks_of("$KAFKA", "look") for part in COMMAND.findall(text) if "$KAFKA" in part
        }
        self.write(
            "tools/admin.properties",
            "security.protocol=SASL_SSL\nssl.truststore.type=PEM\nssl.truststore.location=lab/certs/ca.crt\nsasl.mechanism=PLAIN\n"
            'sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="lab" password="lab-lab";\n',
        )
        for tool in set(re.findall(r"kafka-[a-z-]+\.sh", " ".join(looks))):
            (self.home / "tools" / tool).symlink_to(os.path.join(ROOT, "deploy/demo/kafka-tool"))
        given = {
            "KAFKA": f"--bootstrap-server {address}:9092 --command-config tools/admin.properties",
            "KAFKA_GROUP": "billing",
            "KAFKA_TOPIC": "own",
            "KAFKA_CANARY_TOPIC": "own",
            "PATH": f"{self.home}/tools:{self.given['PATH']}",
        }
        client = f"{ROOT}/tests/support/lab/kafka-client --bootstrap {address}:9094"
        self.said(f"{client} topic create own --partitions 1 --copies 1; {client} commit --group billing own/0=0")
        for text in looks:
            self.assertNotIn("Exception", self.said(text, **given), text)

    def test_commands_that_act_on_the_daemon(self):
        for text in self.blocks_of("$QUORUMWATCH_", "fix"):
            self.said(text)
        self.assertIn("level=info", (self.home / "quorumwatch-failure.log").read_text())


if __name__ == "__main__":
    if os.geteuid() != 0:
        print("NOT TESTED: the lab needs root, for network namespaces")
        sys.exit(1 if os.environ.get("CI") else 77)
    unittest.main(verbosity=2)
