#!/usr/bin/env tests/python
"""Logins with OAuth and AWS IAM: real servers behind stand-ins for the cloud services.

Everything runs in a network namespace that has only loopback, and every endpoint is overridden, so no cloud or metadata address is contacted.
"""

import json
import os
import pathlib
import shutil
import socket
import ssl
import subprocess
import sys
import tempfile
import time
import unittest

from integration.managed import cloud_gateways
from integration.managed.cloud_identity import CLIENT_ID, REGION, ROLE, Identity, unsecured_jwt
from support.watching import main

# isort: split
from support.daemon import Daemon
from support.lab.qwlab import certificates, kafka
from support.pasting import Round
from support.paths import DAEMON, ROOT
from support.waiting import PATIENCE, eventually, until

RENEWALS = 10 if os.environ.get("QW_DEEP") else 3
TLS = "tls: {ca_file: certs/ca.crt}"


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class Managed(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        assert [name for _, name in socket.if_nameindex()] == ["lo"], (
            "run this file as a program: it creates its own network namespace"
        )
        cls.folder = pathlib.Path(tempfile.mkdtemp(prefix="qw-managed-"))
        cls.folder.chmod(0o755)
        cls.addClassCleanup(shutil.rmtree, cls.folder, ignore_errors=True)
        cls.certificates = certificates.make(str(cls.folder / "certs"))
        cls.tls = cls.server_tls("server")

    @classmethod
    def server_tls(cls, name):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(cls.certificates[name]["cert"], cls.certificates[name]["key"])
        context.num_tickets = 0
        return context

    @classmethod
    def server(cls, port, *command, user=()):
        log = cls.folder / f"server-{port}.log"
        with log.open("w") as file:
            process = subprocess.Popen(
                ["setpriv", *user, "--pdeathsig", "KILL", *command], cwd=cls.folder, stdout=file, stderr=file
            )
        cls.addClassCleanup(lambda: (process.kill(), process.wait()))
        until(lambda: is_listening(port), PATIENCE, log.read_text)

    def setUp(self):
        self.identity = self.closing(Identity())
        self.files = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        (self.files / "certs").symlink_to(self.folder / "certs")
        self.environment = {
            "HOME": str(self.files),
            "AWS_ENDPOINT_URL_STS": self.identity.url,
            "AWS_EC2_METADATA_SERVICE_ENDPOINT": self.identity.url,
        }

    def closing(self, server):
        self.addCleanup(server.close)
        return server

    def write(self, name, text):
        (self.files / name).parent.mkdir(exist_ok=True)
        (self.files / name).write_text(text)
        return str(self.files / name)

    def use_container(self):
        self.environment |= {
            "AWS_CONTAINER_CREDENTIALS_FULL_URI": self.identity.url + "/container",
            "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": self.write("pod.token", self.identity.pod_token),
        }

    def use_web_identity(self):
        self.environment |= {
            "AWS_ROLE_ARN": ROLE,
            "AWS_WEB_IDENTITY_TOKEN_FILE": self.write("web.token", self.identity.pod_token + "\n"),
        }

    def assert_no_secret(self, text):
        self.assertEqual(
            [secret for secret in self.identity.confidential if secret[-20:] in text or secret[:20] in text],
            [],
            text[:3000],
        )

    def configure(self, targets, timeout):
        self.write(
            "quorumwatch.yml",
            f"defaults: {{interval: {timeout}, timeout: {timeout}}}\n"
            f"rules: {{builtin: false, files: ['{ROOT}/dashboards/alerts/daemon.rules.yml'], interval: 2s}}\ntargets: [{', '.join(targets)}]\n",
        )

    def once(self, target, timeout="20s"):
        self.configure([target], timeout)
        done = subprocess.run(
            [DAEMON, "once", "--output=json", "--config.file=quorumwatch.yml"],
            cwd=self.files,
            env=self.environment,
            capture_output=True,
            text=True,
            check=False,
        )
        self.assert_no_secret(done.stdout + done.stderr)
        self.assertTrue(done.stdout, done.stderr)
        return Round(json.loads(done.stdout))

    def assert_logs_in(self, target):
        result = self.once(target)
        self.assertTrue(result.success and not result.reasons, result.reasons)
        return result

    def assert_fails(self, target, kind, words, timeout="20s"):
        result = self.once(target, timeout)
        self.assertFalse(result.success)
        self.assertRegex(result.reasons, words)
        self.assertEqual(result.labels("member_probe_failures_total", "reason"), {kind}, result.reasons)

    def watch(self, *targets, timeout="4s"):
        self.configure(targets, timeout)
        with (self.files / "daemon.log").open("w") as log:
            process = subprocess.Popen(
                [
                    "setpriv",
                    "--pdeathsig",
                    "KILL",
                    DAEMON,
                    "run",
                    "--config.file=quorumwatch.yml",
                    "--log.level=debug",
                    "--storage.path=state",
                ],
                cwd=self.files,
                env={"PATH": os.environ["PATH"], **self.environment},
                stderr=log,
            )
        self.addCleanup(lambda: (process.kill(), process.wait()))
        self.process = process
        return Daemon("127.0.0.1")

    def stop(self, daemon):
        """The daemon shuts down cleanly, and has shown or stored no secret."""
        for path in ("/", "/metrics", "/api/v1/targets", "/api/v1/alerts", "/api/v1/journal"):
            self.assert_no_secret(daemon.get(path))
        self.process.terminate()
        self.assertEqual(self.process.wait(PATIENCE), 0, self.log())
        for path in (self.files / "daemon.log", *(self.files / "state").rglob("*")):
            if path.is_file():
                self.assert_no_secret(path.read_text(errors="replace"))

    def log(self):
        return (self.files / "daemon.log").read_text()


class Databases(Managed):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        binaries = os.environ.get("QW_POSTGRES_BINARIES") or "/usr/lib/postgresql/15/bin"
        as_postgres = ["--reuid", "postgres", "--regid", "postgres", "--init-groups"]
        for name in ("postgres", "mysql"):
            (cls.folder / name).mkdir()
        shutil.chown(cls.folder / "postgres", "postgres")
        subprocess.run(
            [
                "setpriv",
                *as_postgres,
                f"{binaries}/initdb",
                "-D",
                "postgres",
                "-A",
                "trust",
                "-U",
                "quorumwatch",
                "--no-sync",
                "--locale=C",
            ],
            cwd=cls.folder,
            check=True,
            capture_output=True,
        )
        cls.server(
            5432, f"{binaries}/postgres", "-D", "postgres", "-k", "", "-c", "shared_buffers=8MB", user=as_postgres
        )
        cls.addClassCleanup(
            subprocess.run,
            ["setpriv", *as_postgres, f"{binaries}/pg_ctl", "-s", "-D", "postgres", "stop"],
            cwd=cls.folder,
            check=False,
        )
        cls.server(
            3306,
            "mariadbd",
            "--no-defaults",
            "--user=root",
            f"--datadir={cls.folder}/mysql",
            f"--tmpdir={cls.folder}/mysql",
            "--socket=socket",
            "--skip-grant-tables",
            "--skip-name-resolve",
            "--skip-ssl",
            "--skip-innodb",
            "--default-storage-engine=Aria",
        )
        cls.server(6379, "redis-server", "--save", "")
        until(
            lambda: subprocess.run([f"{binaries}/pg_isready", "-qh", "127.0.0.1"], check=False).returncode == 0,
            PATIENCE,
            "PostgreSQL to be ready",
        )

    def setUp(self):
        super().setUp()
        self.identity.lifetime = 3600
        self.gateways = {
            "postgres": self.closing(cloud_gateways.RdsPostgres(self.identity, self.tls, 5432)),
            "mysql": self.closing(cloud_gateways.RdsMysql(self.identity, self.tls, 3306)),
            "redis": self.closing(cloud_gateways.ElastiCache(self.identity, self.tls, 6379)),
        }

    def target(self, system, more=""):
        cache = "cache_name: Sessions, " if system == "redis" else ""
        return (
            f"{{system: {system}, name: {system}, members: ['{self.gateways[system].address}'], username: quorumwatch, {TLS}, "
            f"aws_iam: {{region: {REGION}, {cache}{more}}}}}"
        )

    def test_each_database_accepts_a_signed_token(self):
        self.use_web_identity()
        for system, gateway in self.gateways.items():
            with self.subTest(system):
                self.assertEqual(self.assert_logs_in(self.target(system)).values("member_up"), [1])
                self.assertEqual(len(gateway.accepted), 1)
                gateway.denies = True
                self.assert_fails(self.target(system), "rejected", r"denied \(.*\*\*\*")

    def test_sources_are_used_in_order_and_the_instance_profile_only_on_request(self):
        def signer(more=""):
            self.assert_logs_in(self.target("redis", more))
            return self.gateways["redis"].accepted[-1]

        def profile(name):
            keys = self.identity.issue_keys(temporary=False)
            return (
                keys["AccessKeyId"],
                f"[{name}]\naws_access_key_id = {keys['AccessKeyId']}\naws_secret_access_key = {keys['SecretAccessKey']}\n",
            )

        def requests():
            return {service: len(forms) for service, forms in self.identity.requests.items()}

        self.assert_fails(self.target("redis"), "credentials", "set 'credentials: instance_profile'")
        self.assertEqual(requests(), {})
        signer("credentials: instance_profile")
        self.assertEqual(requests(), {"latest": 3})
        self.use_container()
        other, other_text = profile("other")
        self.write(".aws/credentials", other_text)
        signer()
        self.assertEqual(requests(), {"latest": 3, "container": 1})
        default, default_text = profile("default")
        self.write(".aws/credentials", other_text + default_text)
        self.assertEqual(signer(), default)
        self.use_web_identity()
        signer()
        self.assertEqual(requests(), {"latest": 3, "container": 1, "sts": 1})
        keys = self.identity.issue_keys()
        self.environment |= {
            "AWS_ACCESS_KEY_ID": keys["AccessKeyId"],
            "AWS_SECRET_ACCESS_KEY": keys["SecretAccessKey"],
            "AWS_SESSION_TOKEN": keys["Token"],
        }
        self.assertEqual(signer(), keys["AccessKeyId"])
        self.assertEqual(signer("profile: other"), other)
        configured, text = profile("default")
        self.assertEqual(signer("credentials_file: " + self.write("aws", text)), configured)
        self.assertEqual(requests(), {"latest": 3, "container": 1, "sts": 1})

    def test_a_failing_source_is_named_and_not_replaced_by_another(self):
        self.identity.mode = "rejecting"
        self.assert_fails(
            self.target("mysql", "credentials: instance_profile"), "credentials", "the instance has no IAM role"
        )
        self.use_container()
        self.assert_fails(
            self.target("redis"),
            "credentials",
            r"container endpoint 127.0.0.1:\d+: HTTP status 400: AccessDenied: Bad token \*\*\*",
        )
        self.use_web_identity()
        self.assert_fails(
            self.target("postgres"),
            "credentials",
            r"AWS STS 127.0.0.1:\d+: HTTP status 403: AccessDenied: Not authorized",
        )
        self.assertEqual(len(self.identity.requests["container"]), 1)
        self.identity.mode = "hanging"
        self.assert_fails(self.target("postgres"), "credentials", "the request is still in progress", timeout="1s")
        self.identity.mode, self.identity.lifetime = "up", -60
        self.assert_fails(self.target("postgres"), "credentials", "check this host's clock")
        self.assertEqual([gateway.passwords for gateway in self.gateways.values()], [[], [], []])

    def test_no_token_is_sent_to_a_server_with_the_wrong_certificate(self):
        self.use_container()
        for system, gateway in self.gateways.items():
            with self.subTest(system):
                gateway.tls = self.server_tls("server-wrong-name")
                self.assert_fails(self.target(system), "rejected", "certificate")
                self.assertEqual(gateway.passwords, [])

    def test_mysql_sends_a_password_in_clear_text_only_over_verified_tls(self):
        gateway, password = self.gateways["mysql"], self.identity.secret()

        def attempt(options):
            return self.once(
                f"{{system: mysql, name: shop, members: ['{gateway.address}'], username: quorumwatch, "
                f"password_file: {self.write('mysql.password', password)}, {options}}}"
            ).reasons

        for options in ("", "tls: {insecure_skip_verify: true}", f"{TLS}, sslmode: verify-ca"):
            self.assertIn("mysql_clear_password is allowed only with", attempt(options))
        gateway.offers_tls = False
        self.assertIn("SSL is required", attempt(TLS))
        attempt(f"{TLS}, sslmode: verify-ca")
        self.assertEqual(gateway.passwords, [])
        gateway.offers_tls = True
        self.assertIn("Access denied (***)", attempt(TLS))
        self.assertEqual(gateway.passwords, [password])

    def test_failed_logins_alert_with_their_cause_and_back_off(self):
        self.use_web_identity()
        self.identity.mode = "rejecting"
        started = time.monotonic()
        daemon = self.watch(*map(self.target, self.gateways), timeout="2s")
        daemon.expect_alert("TargetDown", "cannot obtain an OAuth token or AWS credentials")
        daemon.rounds(10)
        # The pauses are 1, 2, 4... seconds, for each of the three targets.
        self.assertLessEqual(len(self.identity.requests["sts"]), 3 * int(time.monotonic() - started + 1).bit_length())
        eventually(lambda: self.assertIn("AccessDenied", self.log()))

        for gateway in self.gateways.values():
            gateway.denies = True
        self.identity.mode = "up"
        until(lambda: all(len(gateway.passwords) >= 3 for gateway in self.gateways.values()), PATIENCE, "three logins")
        started, before = time.monotonic(), [len(gateway.passwords) for gateway in self.gateways.values()]
        daemon.rounds(8)
        for gateway, count in zip(self.gateways.values(), before, strict=True):
            self.assertLessEqual(len(gateway.passwords) - count, 1 + (time.monotonic() - started) // 5)
        daemon.expect_alert("TargetDown", "The login or a certificate is rejected")

        for gateway in self.gateways.values():
            gateway.denies = False
        daemon.expect_values("q_probe_success", 1, 1, 1)
        until(lambda: not daemon.alerts("TargetDown"), PATIENCE, "TargetDown to resolve")
        self.stop(daemon)


class Kafka(Managed):
    """One broker with two OAUTHBEARER listeners, each advertised at the port of its gateway."""

    OAUTH, MSK, PEER = 9092, 9098, 9094
    EXTENSIONS = {"logicalCluster": "lkc-abc123", "identityPoolId": "pool-xyz"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        jars = os.environ["QW_KAFKA_JARS"]
        if not jars:
            assert not os.environ.get("CI"), "Kafka's jars are not available"
            raise unittest.SkipTest("Kafka's jars are not available")
        login = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";'
        (cls.folder / "kafka.properties").write_text(f"""\
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:9093
controller.listener.names=CONTROLLER
inter.broker.listener.name=PEER
listeners=OAUTH://127.0.0.1:1{cls.OAUTH},MSK://127.0.0.1:1{cls.MSK},PEER://127.0.0.1:{cls.PEER},CONTROLLER://127.0.0.1:9093
advertised.listeners=OAUTH://localhost:{cls.OAUTH},MSK://localhost:{cls.MSK},PEER://127.0.0.1:{cls.PEER}
listener.security.protocol.map=OAUTH:SASL_PLAINTEXT,MSK:SASL_PLAINTEXT,PEER:PLAINTEXT,CONTROLLER:PLAINTEXT
sasl.enabled.mechanisms=OAUTHBEARER
listener.name.oauth.oauthbearer.sasl.jaas.config={login}
listener.name.msk.oauthbearer.sasl.jaas.config={login}
connections.max.reauth.ms=3600000
log.dirs={cls.folder}/kafka
log.cleaner.enable=false
num.network.threads=1
num.io.threads=2
""")
        (cls.folder / "hosts").write_text(f"127.0.0.1 localhost {socket.gethostname()}\n")
        java = ["java", "-Xmx256m", *kafka.jvm_flags(jars), f"-Djdk.net.hosts.file={cls.folder}/hosts"]
        subprocess.run(
            [*java, "kafka.tools.StorageTool", "format", "-t", "bGFiLWxhYi1sYWItbGFiLQ", "-c", "kafka.properties"],
            cwd=cls.folder,
            check=True,
            capture_output=True,
        )
        cls.server(cls.PEER, *java, "kafka.Kafka", "kafka.properties")
        subprocess.run(
            [
                f"{ROOT}/tests/support/lab/kafka-client",
                "--bootstrap",
                f"127.0.0.1:{cls.PEER}",
                "topic",
                "create",
                "canary-oauth",
                "canary-msk",
                "--partitions",
                "1",
                "--copies",
                "1",
            ],
            check=True,
            stdout=subprocess.DEVNULL,
        )

    def setUp(self):
        super().setUp()
        self.oauth = self.closing(cloud_gateways.KafkaGateway(self.identity, self.tls, 10000 + self.OAUTH, self.OAUTH))
        self.msk = self.closing(cloud_gateways.Msk(self.identity, self.tls, 10000 + self.MSK, self.MSK))

    def target(self, name, sasl, canary=False):
        return (
            f"{{system: kafka, name: {name}, bootstrap: ['{getattr(self, name).address}'], {TLS}, sasl: {{mechanism: OAUTHBEARER, {sasl}}}"
            + (f", canary: {{topic: canary-{name}, lost_after: 15s}}}}" if canary else "}")
        )

    def client_credentials(self, more=""):
        return (
            f"oauth: {{token_url: '{self.identity.url}/oauth/token/', client_id: {CLIENT_ID}, "
            f"client_secret_file: {self.write('client.secret', self.identity.client_secret)}, {more}}}"
        )

    def test_token_requests(self):
        self.identity = self.closing(Identity(self.tls))
        self.identity.lifetime = 3600
        self.assert_fails(
            self.target("oauth", self.client_credentials()), "credentials", "token endpoint .*certificate"
        )
        self.assertEqual(self.identity.requests, {})
        self.assert_logs_in(
            self.target(
                "oauth",
                self.client_credentials(f"{TLS}, scopes: [kafka, 'a/.default'], endpoint_params: {{audience: events}}"),
            )
        )
        self.assert_logs_in(self.target("oauth", self.client_credentials(f"{TLS}, client_auth: post")))
        self.assertEqual(
            self.identity.requests["oauth"],
            [
                {"grant_type": "client_credentials", "scope": "kafka a/.default", "audience": "events"},
                {
                    "grant_type": "client_credentials",
                    "client_id": CLIENT_ID,
                    "client_secret": self.identity.client_secret,
                },
            ],
        )
        self.oauth.rejected_client = "quorumwatch"
        self.assert_fails(self.target("oauth", self.client_credentials(TLS)), "rejected", "invalid_token")
        self.identity.mode = "rejecting"
        self.assert_fails(
            self.target("oauth", self.client_credentials(TLS)),
            "credentials",
            r"HTTP status 401: invalid_client: Unknown client \*\*\* \*\*\*",
        )

    def test_the_canary_uses_a_token_file_and_backs_off_from_rejected_logins(self):
        self.identity.confidential.append(unsecured_jwt(CLIENT_ID, 3600))
        self.oauth.rejected_client = "quorumwatch-canary"
        daemon = self.watch(
            self.target(
                "oauth", "token_file: " + self.write("kafka.token", self.identity.confidential[-1]), canary=True
            )
        )
        until(lambda: "kafka canary cannot produce and consume" in self.log(), PATIENCE, self.log)
        eventually(lambda: self.assertIn("invalid_token", self.log()))
        # librdkafka alone would retry at least every 2 seconds.
        until(lambda: time.monotonic() - self.oauth.last_rejection > 4, PATIENCE, "a pause between the canary's logins")
        self.oauth.rejected_client = None
        daemon.expect_values("q_kafka_canary_received_total > bool 0", 1)
        self.stop(daemon)

    def test_targets_stay_connected_through_renewals_and_recover_from_an_outage_of_the_identity_provider(self):
        self.use_container()
        daemon = self.watch(
            self.target(
                "oauth", f"{self.client_credentials()}, extensions: {json.dumps(self.EXTENSIONS)}", canary=True
            ),
            self.target("msk", f"aws_iam: {{region: {REGION}}}", canary=True),
        )

        def assert_canaries_work():
            for name in ("oauth", "msk"):
                (received,) = until(
                    lambda name=name: daemon.values(f"q_kafka_canary_received_total{{target='{name}'}}"),
                    PATIENCE,
                    self.log,
                )
                daemon.expect_values(f"q_kafka_canary_received_total{{target='{name}'}} > bool {received + 2}", 1)
            self.assertEqual(daemon.values("q_kafka_canary_lost_total + q_kafka_canary_duplicated_total"), [0, 0])

        assert_canaries_work()
        # A broker that has just started may be too slow for the first rounds.
        failures = "sum(q_member_probe_failures_total) or vector(0)"
        before, issued = daemon.values(failures), len(self.identity.requests["oauth"])
        until(
            lambda: len(self.identity.requests["oauth"]) > issued + RENEWALS, PATIENCE + 10 * RENEWALS, "the renewals"
        )
        assert_canaries_work()
        self.assertEqual(daemon.values(failures), before, self.log())
        probe_logins = [earlier for client, earlier, _ in self.oauth.logins if client == "quorumwatch"]
        print(
            f"\n{len(self.identity.requests['oauth']) - 1} renewals, {daemon.values('q_probe_rounds_total')} rounds, {before} failed probes; the probe opened "
            f"{probe_logins.count(0)} connections and re-authenticated {max(probe_logins)} times on one; "
            f"canary errors: {daemon.values('q_kafka_canary_errors_total')}, failed messages: {daemon.values('q_kafka_canary_failed_total')}"
        )
        self.assertGreaterEqual(max(probe_logins), RENEWALS // 2, "the probe must re-authenticate on its connection")
        self.assertEqual(
            {(client, tuple(sorted(extensions.items()))) for client, _, extensions in self.oauth.logins},
            {(client, tuple(sorted(self.EXTENSIONS.items()))) for client in ("quorumwatch", "quorumwatch-canary")},
        )
        self.assertGreaterEqual(len(set(self.msk.accepted)), RENEWALS // 2 + 1)

        self.identity.mode = "rejecting"
        daemon.expect_values("q_probe_success", 0, 0)
        daemon.expect_alert("TargetDown", "cannot obtain an OAuth token or AWS credentials")
        eventually(lambda: self.assertIn("invalid_client", daemon.get("/target/kafka/oauth")))
        self.identity.mode = "up"
        daemon.expect_values("q_probe_success", 1, 1)
        assert_canaries_work()

        # A request that hangs does not delay the shutdown.
        self.identity.mode, issued = "hanging", len(self.identity.requests["oauth"])
        until(lambda: len(self.identity.requests["oauth"]) > issued, PATIENCE, "a renewal")
        self.stop(daemon)


if __name__ == "__main__":
    if os.geteuid() == 0 and not os.environ.get("QW_LOOPBACK_ONLY"):
        # The download needs the network, so it comes first.
        found = subprocess.run(
            [f"{ROOT}/tests/support/lab/kafka-jars"], stdout=subprocess.PIPE, text=True, check=False
        ).stdout.strip()
        os.execvpe(
            "unshare",
            ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "-", sys.executable, *sys.argv],
            {**os.environ, "QW_LOOPBACK_ONLY": "1", "QW_KAFKA_JARS": found},
        )
    main()
