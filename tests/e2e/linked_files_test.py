#!/usr/bin/env tests/python
"""Every kind of file that the configuration names works through symbolic links, as in a Kubernetes Secret volume or certbot's live/ directory."""

import json
import re
import ssl
import subprocess
import tempfile
import unittest
import urllib.request
from pathlib import Path

from support.daemon import LocalDaemon
from support.paths import DAEMON, ROOT
from support.ports import free_port
from support.waiting import PATIENCE, until

TLS = {"ca_file": "cert.pem", "cert_file": "cert.pem", "key_file": "key.pem"}


class LinkedFiles(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.data = self.directory / "..2026_01_01"
        self.data.mkdir()
        (self.directory / "..data").symlink_to(self.data.name)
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
                "-subj",
                "/CN=test",
                "-days",
                "90",
                "-addext",
                "subjectAltName=IP:127.0.0.1",
                "-keyout",
                "key.pem",
                "-out",
                "cert.pem",
            ],
            cwd=self.data,
            check=True,
            capture_output=True,
        )
        for name in ("key.pem", "cert.pem"):
            (self.directory / name).symlink_to("..data/" + name)
        self.link("secret", "s3cr3t-value")

    def link(self, name, content):
        (self.data / name).write_text(content if isinstance(content, str) else json.dumps(content), encoding="utf-8")
        (self.data / name).chmod(0o600)
        (self.directory / name).symlink_to("..data/" + name)
        return self.directory / name

    def test_the_daemon_reads_each_kind_of_file(self):
        server = f"127.0.0.1:{free_port()}"
        self.link("members.yml", [{"targets": [server]}])
        self.link("targets.yml", {"targets": [{"system": "certificates", "name": "files", "files": ["cert.pem"]}]})
        self.link(
            "rules.yml", {"groups": [{"name": "linked", "rules": [{"record": "linked_rule", "expr": "vector(1)"}]}]}
        )
        web = self.link(
            "web.yml",
            {
                "tls_server_config": {
                    "cert_file": "cert.pem",
                    "key_file": "key.pem",
                    "client_ca_file": "cert.pem",
                    "client_auth_type": "RequireAndVerifyClientCert",
                }
            },
        )
        config = self.link(
            "quorumwatch.yml",
            {
                "defaults": {"interval": "2s"},
                "target_files": ["targets.yml"],
                "rules": {"builtin": False, "files": ["rules.yml"], "interval": "1s"},
                "targets": [
                    {"system": "certificates", "name": "served", "members": {"files": ["members.yml"]}, "tls": TLS}
                ],
            },
        )
        daemon = LocalDaemon(
            self.directory, config, f"--web.config.file={web}", f"--web.listen-address={server}", stores=False
        )
        self.addCleanup(daemon.stop)
        context = ssl.create_default_context(cafile=self.directory / "cert.pem")
        context.load_cert_chain(self.directory / "cert.pem", self.directory / "key.pem")

        def values(query):
            with urllib.request.urlopen(
                f"https://{server}/api/v1/query?query={query}", context=context, timeout=30
            ) as reply:
                return [series["value"][1] for series in json.load(reply)["data"]["result"]]

        until(
            lambda: values("quorumwatch_probe_success") == ["1", "1"] and values("linked_rule") == ["1"],
            PATIENCE,
            lambda: Path(daemon.log).read_text(encoding="utf-8"),
            ignoring=OSError,
        )

    def test_the_documented_secrets_and_tls_files_of_every_system(self):
        """A target that cannot be created, because a file cannot be read, fails the check."""
        login = {"username": "monitor", "password_file": "secret"}
        targets = []
        for page in sorted(Path(ROOT, "docs/systems").glob("*.md")):
            keys = set(re.findall(r"(?m)^\| `([\w.]+)` \|", page.read_text(encoding="utf-8")))
            if page.stem in ("application", "clocks", "haproxy") or not {"members", "tls"} <= keys:
                continue
            secret = login if "password_file" in keys else {"token_file": "secret"} if "token_file" in keys else {}
            required = {"kubernetes": {"leases": ["kube-system/lease"]}, "temporal": {"task_queues": ["queue"]}}.get(
                page.stem, {}
            )
            targets.append(
                {"system": page.stem, "name": page.stem, "members": ["127.0.0.1:1"], "tls": TLS, **secret, **required}
            )
        self.assertGreater(len(targets), 10)
        targets.append(
            {
                "system": "kafka",
                "name": "oauth",
                "bootstrap": ["127.0.0.1:1"],
                "tls": TLS,
                "sasl": {"mechanism": "OAUTHBEARER", "token_file": "secret"},
            }
        )
        config = self.link(
            "quorumwatch.yml",
            {
                "targets": targets,
                "alertmanagers": [{"url": "https://127.0.0.1:1", "bearer_token_file": "secret", "tls": TLS}],
            },
        )
        done = subprocess.run([DAEMON, "check", f"--config.file={config}"], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
