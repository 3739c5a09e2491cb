#!/usr/bin/env tests/python
"""Configurations as people get them wrong: each message names the line, the cause and the cure, and none a secret.

QW_BUILD_DIR=build/release tests/e2e/wrong_configurations_test.py
"""

import os
import shutil
import socket
import subprocess
import tempfile
import unittest

from support.paths import DAEMON
from support.ports import free_port
from support.waiting import until

SECRET = "hunter2"
TARGET = "  - {system: redis, name: a, members: [127.0.0.1]"

# What is wrong, the line (0: the file as a whole), and what the message must say.
WRONG = [
    # Typing errors.
    ("target: []\n", 1, "did you mean 'targets'?"),
    ("targets:\n  - {system: redsi, name: a, members: [b]}\n", 2, "redis"),
    ("targets:\n  - {sytem: redis, name: a, members: [b]}\n", 2, "did you mean 'system'?"),
    (f"targets:\n{TARGET}, intervall: 5s}}\n", 2, "did you mean 'interval'?"),
    (f"targets:\n{TARGET}, read_check: false}}\n", 2, "this system has no read check, so remove the key"),
    (f"targets:\n{TARGET}, write_check: {{failover_time: 9s}}}}\n", 2, "move it out of 'write_check', to the target"),
    (f"targets:\n{TARGET}, nonsense: 5s}}\n", 2, "valid keys: "),
    (
        "targets:\n  - system: redis\n    name: a\n    members:[b]\n    interval: 1s\n",
        4,
        "a space is missing after 'members:'",
    ),
    ("targets:\n\t- {system: redis, name: a, members: [b]}\n", 2, "tab in the indentation"),
    ("targets:\n  - system: redis\n   name: a\n", 3, "not YAML"),
    ("targets:\n  - {system: redis, name: a, members: [b}\n", 2, "not YAML"),
    ("targets:\n  - {system: redis, name: 'a, members: [b]}\n", 0, "unclosed quote"),
    ("targets:\n  - system: redis\n  \u00a0- name: a\n", 3, "replace it with a regular space"),
    ("targets: []\ntargets: []\n", 2, "duplicate key 'targets'; first defined on line 1"),
    ("targets: []\n---\ntargets: []\n", 2, "must contain a single YAML document"),
    # Missing and empty things.
    ("", 0, "write 'targets: []' to run without targets"),
    ("rules: {files: []}\n", 1, "missing key 'targets'"),
    ("targets:\n  - {system: redis, members: [b]}\n", 2, "missing key 'name'"),
    ("targets:\n  - {system: etcd, name: a}\n", 2, "missing key 'members'"),
    ("targets:\n  - {system: redis, name: a}\n", 2, "unless 'sentinels' is set"),
    ("targets:\n  - {system: redis, name: a, members: []}\n", 2, "must list at least one data node"),
    ("targets:\n  - {system: redis, name: '', members: [b]}\n", 2, "must be 1 to 128"),
    ("targets:\n  - {system: redis, name: a b, members: [c]}\n", 2, "must be 1 to 128"),
    # Values.
    (f"targets:\n{TARGET}, interval: 5}}\n", 2, "expected a duration with a unit such as 5s"),
    (f"targets:\n{TARGET}, interval: fast}}\n", 2, "expected a duration such as"),
    (f"targets:\n{TARGET}, interval: 1ms}}\n", 2, "must be at least 100ms"),
    (f"targets:\n{TARGET}, interval: 1s, timeout: 2s}}\n", 2, "must not be longer than interval (1s)"),
    (
        f"defaults: {{interval: soon}}\ntargets:\n{TARGET}}}\n{TARGET[:-1].replace('name: a', 'name: b')}]}}\n",
        1,
        "expected a duration",
    ),
    (f"targets:\n{TARGET}, placement: two_nodes}}\n", 2, "expected one of"),
    ("targets:\n  - {system: kafka, name: a, bootstrap: [b], series_limit: many}\n", 2, "expected an integer"),
    (f"targets:\n{TARGET}, tls: {{insecure_skip_verify: maybe}}}}\n", 2, "expected true or false"),
    # Addresses.
    ("targets:\n  - {system: redis, name: a, members: ['b:0']}\n", 2, "the port must be between 1 and 65535"),
    ("targets:\n  - {system: redis, name: a, members: ['b:http']}\n", 2, "expected a port number"),
    ("targets:\n  - {system: redis, name: a, members: ['redis://b']}\n", 2, "without a scheme"),
    ("targets:\n  - {system: redis, name: a, members: ['10.0.0.300']}\n", 2, "invalid IPv4 address"),
    ("targets:\n  - {system: redis, name: a, members: ['::1:6379x']}\n", 2, "[IPv6 address]:port"),
    ("targets:\n  - {system: redis, name: a, members: [b, b]}\n", 2, "is listed twice"),
    (
        "targets:\n  - {system: redis, name: a, members: [b]}\n  - {system: redis, name: a, members: [c]}\n",
        3,
        "with this name is defined on line 2",
    ),
    ("targets:\n  - {system: clocks, name: a, members: ['chrony:///run/chrony/chronyd.sock']}\n", 2, "cmdport 323"),
    ("targets:\n  - {system: host, name: a, chrony: /run/chrony/chronyd.sock}\n", 2, "cmdport 323"),
    ("targets:\n  - {system: clocks, name: a, members: ['10.0.0.1']}\n", 2, "must start with ntp://"),
    ("targets:\n  - {system: etcd, name: a, members: {files: [m.txt]}}\n", 2, "ends in .json, .yml or .yaml"),
    # Files and secrets.
    (f"targets:\n{TARGET}, password_file: no.password}}\n", 2, "no such file (the value is not shown"),
    (f"targets:\n{TARGET}, password_file: /}}\n", 2, "not a regular file"),
    (f"targets:\n{TARGET}, password_file: empty}}\n", 2, "is empty"),
    (f"targets:\n{TARGET}, password_file: 'env:QW_NOT_SET'}}\n", 2, "environment variable 'QW_NOT_SET' is not set"),
    (f"targets:\n{TARGET}, password_file: 'credential:redis'}}\n", 2, "LoadCredential="),
    (
        f"targets:\n{TARGET}, password: {SECRET}}}\n",
        2,
        "'password_file' takes the path of a file that contains the value",
    ),
    (f"targets:\n{TARGET}, password_file: {SECRET}}}\n", 2, "no such file (the value is not shown"),
    (
        f"targets:\n  - {{system: redis, name: a, members: ['monitor:{SECRET}@b:6379']}}\n",
        2,
        "must not contain a username or password",
    ),
    (
        f"targets:\n  - {{system: postgres, name: a, username: monitor, members: ['postgres://monitor:{SECRET}@b/postgres']}}\n",
        2,
        "without a scheme",
    ),
    (
        f"targets:\n  - {{system: redis, name: a, members: {{dns: ['monitor:{SECRET}@b']}}}}\n",
        2,
        "must not contain a username or password",
    ),
    (
        f"targets: []\nalertmanagers: [{{url: 'monitor:{SECRET}@b:9093'}}]\n",
        2,
        "expected an address such as http://host:port",
    ),
    (
        f"targets: []\nalertmanagers: [{{url: 'http://monitor:{SECRET}@b:9093'}}]\n",
        2,
        "must not contain a username or password",
    ),
    (
        f"targets: []\nplacement: {{peers: ['monitor:{SECRET}@b']}}\n",
        2,
        "expected an address, a DNS name or an SRV name",
    ),
    (f"targets:\n{TARGET}, tls: {{cert_file: cert.pem}}}}\n", 2, "requires key_file"),
    (f"targets:\n{TARGET}, tls: {{cert_file: cert.pem, key_file: other.pem}}}}\n", 2, "match"),
    (f"targets:\n{TARGET}, tls: {{ca_file: empty}}}}\n", 2, "contains no PEM certificate"),
    (f"targets:\n{TARGET}, tls: {{ca_file: no.pem}}}}\n", 2, "no such file"),
    # Rules and alerts.
    ("targets: []\nalertmanagers:\n  - http://a\n  - http://b:99999\n", 4, "the port must be between"),
    ("targets: []\nrules:\n  files: [missing.rules.yml]\n", 3, "no such file"),
    ("targets: []\nrules:\n  files: ['alerts/*.rules.yml']\n", 3, "no rules found in"),
    ("targets: []\nrules:\n  files: [none.rules.yml]\n", 3, "no rules found in"),
    ("targets: []\nrules: {files: [wrong.rules.yml]}\n", 4, "could not parse expression"),
    ("targets: []\nrules: {external_url: quorumwatch}\n", 2, "expected an address such as http://host:port"),
    ("targets: []\nalerting: {mode: shadow}\n", 2, "shadow needs alerting.prometheus"),
    ("targets: []\nalerting: {relabel: [{action: replace}]}\n", 2, "replace needs target_label"),
    ("targets: []\nalertmanagers: [{url: 'http://b', username: a, bearer_token_file: token}]\n", 2, "not both"),
    ("targets: []\nalertmanagers: [{url: 'http://b', tls: {}}]\n", 2, "requires an https:// url"),
]


class Folder(unittest.TestCase):
    """The files that the configurations name."""

    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory(prefix="quorumwatch-wrong-")
        cls.addClassCleanup(folder.cleanup)
        cls.folder = folder.name
        for name, text in {
            "empty": "",
            "token": "t",
            "none.rules.yml": "groups: []\n",
            "wrong.rules.yml": "groups:\n- name: g\n  rules: [{alert: A,\n    expr: 'sum('}]\n",
        }.items():
            cls.write(name, text)
        for name in ("cert", "other"):
            cls.certificate(name)

    @classmethod
    def path(cls, name):
        return os.path.join(cls.folder, name)

    @classmethod
    def write(cls, name, text):
        with open(cls.path(name), "w", encoding="utf-8") as file:
            file.write(text)
        return cls.path(name)

    @classmethod
    def certificate(cls, name):
        """NAME.crt, NAME.key, and both in NAME.pem."""
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-nodes",
                "-days",
                "2",
                "-subj",
                "/CN=localhost",
                "-addext",
                "subjectAltName=DNS:localhost,IP:127.0.0.1",
                "-keyout",
                cls.path(name + ".key"),
                "-out",
                cls.path(name + ".crt"),
            ],
            check=True,
            stderr=subprocess.DEVNULL,
        )
        with open(cls.path(name + ".pem"), "w", encoding="utf-8") as out:
            for part in (".crt", ".key"):
                with open(cls.path(name + part), encoding="utf-8") as file:
                    out.write(file.read())


class WrongConfigurations(Folder):
    def test_each_message_names_line_cause_and_cure(self):
        for text, line, cure in WRONG:
            file = self.write("q.yml", text)
            done = subprocess.run([DAEMON, "check", file], capture_output=True, text=True, timeout=20, check=False)
            with self.subTest(text):
                self.assertEqual(2, done.returncode, done.stdout + done.stderr)
                self.assertIn(cure, done.stderr)
                self.assertNotIn(SECRET, done.stdout + done.stderr)
                if line:
                    said = [message for message in done.stderr.splitlines() if cure in message]
                    self.assertRegex(said[0], rf"\.yml:{line}:")
                # One mistake is one message.
                self.assertEqual(1, len(done.stderr.strip().splitlines()), done.stderr)

    def test_one_address_is_a_list_and_a_blank_in_a_secret_is_told(self):
        self.write("blank", SECRET + " \n")
        file = self.write("q.yml", f"targets:\n{TARGET}, password_file: blank}}\nalertmanagers: http://b:9093\n")
        done = subprocess.run([DAEMON, "check", file], capture_output=True, text=True, timeout=20, check=True)
        self.assertIn("is treated as part of the secret", done.stderr)
        self.assertNotIn(SECRET, done.stdout + done.stderr)


class Refusals(Folder):
    """What only shows when somebody is asked."""

    def serve(self, port, *command):
        server = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, cwd=self.folder
        )
        self.addCleanup(lambda: (server.kill(), server.wait()))
        until(
            lambda: socket.create_connection(("127.0.0.1", port), 1),
            10,
            f"{command[0]} to listen",
            pause=0.02,
            ignoring=OSError,
        ).close()

    def refusal(self, target):
        file = self.write("q.yml", f"targets: [{{name: a, timeout: 1s, {target}}}]\n")
        done = subprocess.run(
            [DAEMON, "once", f"--config.file={file}"], capture_output=True, text=True, timeout=20, check=False
        )
        self.assertEqual(1, done.returncode, done.stdout + done.stderr)
        return done.stdout

    def redis(self, *more):
        if not shutil.which("redis-server"):
            self.skipTest("needs redis-server")
        port = free_port()
        self.serve(
            port, "redis-server", *more, "--port", str(port), "--bind", "127.0.0.1", "--save", "", "--dir", self.folder
        )
        return port

    def test_tls_on_a_plain_port(self):
        port = self.redis()
        self.assertIn(
            "may not use TLS on this port", self.refusal(f"system: redis, members: ['127.0.0.1:{port}'], tls: {{}}")
        )

    def test_plain_on_a_tls_port(self):
        port = free_port()
        self.serve(port, "openssl", "s_server", "-quiet", "-accept", str(port), "-cert", "cert.crt", "-key", "cert.key")
        for system in ("etcd", "redis"):
            self.assertIn("may require TLS", self.refusal(f"system: {system}, members: ['127.0.0.1:{port}']"))

    def test_certificates(self):
        port = free_port()
        self.serve(
            port,
            "openssl",
            "s_server",
            "-quiet",
            "-accept",
            str(port),
            "-cert",
            "cert.crt",
            "-key",
            "cert.key",
            "-Verify",
            "1",
            "-verify_return_error",
            "-CAfile",
            "cert.crt",
        )
        member = f"system: etcd, members: ['127.0.0.1:{port}']"
        self.assertIn("set ca_file to the issuing CA", self.refusal(f"{member}, tls: {{}}"))
        self.assertIn(
            "none is configured: set cert_file and key_file", self.refusal(f"{member}, tls: {{ca_file: cert.crt}}")
        )

    def test_a_watched_file_that_is_no_certificate(self):
        self.assertIn("no PEM or DER certificate", self.refusal("system: certificates, files: [token]"))

    def test_another_service_at_the_port(self):
        port = self.redis()
        self.assertIn("another service uses this port", self.refusal(f"system: etcd, members: ['127.0.0.1:{port}']"))

    def test_a_sentinel_among_the_data_nodes(self):
        port = self.redis(self.write("sentinel.conf", ""), "--sentinel")
        self.assertIn(
            "this server is a Sentinel: move it to 'sentinels'",
            self.refusal(f"system: redis, members: ['127.0.0.1:{port}']"),
        )


if __name__ == "__main__":
    unittest.main(verbosity=2)
