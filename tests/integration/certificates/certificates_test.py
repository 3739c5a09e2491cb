#!/usr/bin/env tests/python
"""Certificates as clients see them: behind HAProxy, after STARTTLS, and in files."""

import datetime

from support.watching import Watching, main

CA_CONFIG = """\
[ca]
default_ca = lab
[lab]
database = index
new_certs_dir = .
rand_serial = yes
unique_subject = no
default_md = sha256
policy = policy
copy_extensions = copy
[policy]
commonName = supplied
"""
# aiosmtpd looks up this host's name for each greeting, which hangs in the lab unless the name is in /etc/hosts.
SMTPD = (
    "python3.15",
    "-c",
    "import socket, aiosmtpd.main; socket.getfqdn = lambda: 'mail.example'; aiosmtpd.main.main()",
    "-n",
)
DOVECOT = """\
base_dir = {folder}/dovecot
state_dir = {folder}/dovecot-state
log_path = /dev/stderr
protocols = imap
listen = *
ssl_cert = <{folder}/good.crt
ssl_key = <{folder}/good.key
passdb {{
  driver = static
}}
"""


class Certificates(Watching):
    def setUp(self):
        super().setUp()
        self.write("ca.cnf", CA_CONFIG)
        self.write("index", "")
        self.issue("root", None, (-9, 3000), host=None)
        self.issue("good", "root")

    def issue(self, name, issuer, days=(-1, 89), host="api.example", key="ec -pkeyopt ec_paramgen_curve:prime256v1"):
        """Writes NAME.crt, NAME.key and NAME.pem, which has the key and then the certificate. Without `host` it is a CA."""
        start, end = (
            f"{datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=remaining):%Y%m%d%H%M%SZ}"
            for remaining in days
        )
        extension = f"subjectAltName=DNS:{host}" if host else "basicConstraints=critical,CA:true"
        signer = f"-cert {issuer}.crt -keyfile {issuer}.key" if issuer else f"-selfsign -keyfile {name}.key"
        self.shell(
            f"openssl req -newkey {key} -nodes -keyout {name}.key -subj /CN={name} -addext {extension} -out request\n"
            f"openssl ca -batch -notext -config ca.cnf -in request -out {name}.crt -startdate {start} -enddate {end} {signer}\n"
            f"cat {name}.key {name}.crt > {name}.pem"
        )

    def test_what_clients_reject_pages_and_what_they_may_accept_warns(self):
        self.issue("team", "root", (-900, 1), host=None)
        self.issue("chainless", "team")
        self.issue("other", "root", host="other.example")
        self.issue("early", "root", (1, 89))
        self.issue("expired", "root", (-89, -1))
        self.issue("rsa", "root", (-89, 1), key="rsa:2048")
        binds = {
            ":1": "good",
            ":2": "chainless",
            ":3": "other",
            ":4": "early",
            ":5": "expired",
            ":6": "good rsa",
            "127.0.0.1:7": "good",
            "127.0.0.2:7": "other",
        }
        self.write(
            "haproxy.cfg",
            "global\n  maxconn 100\nfrontend site\n  timeout client 10s\n"
            + "".join(
                f"  bind {bind} ssl {' '.join('crt ' + self.path(name + '.pem') for name in names.split())}\n"
                for bind, names in binds.items()
            ),
        )
        at = self.lab("run", "--at", "daemon", "proxy", "--", "haproxy", "-db", "-f", self.path("haproxy.cfg"))[
            "address"
        ]
        # In certbot's live/ directory and in Secret volumes, every file is a symbolic link.
        self.shell(
            "cat chainless.pem team.crt > fullchain1.pem; ln -s fullchain1.pem fullchain.pem; openssl x509 -in rsa.crt -outform der -out binary.cer"
        )
        self.write("hosts", "127.0.0.1 api.example\n127.0.0.2 api.example\n")
        strict = "server_name: api.example, tls: {ca_file: root.crt}"
        targets = {
            "ports": f"members: {[f'{at}:{port}' for port in range(1, 6)]}, {strict}",
            "dual": f"members: ['{at}:6'], dual_certificates: true, {strict}",
            "addresses": "members: ['api.example:7'], tls: {ca_file: root.crt}",
            "vague": f"members: ['{at}:1']",
            "dates": f"members: ['{at}:2', '{at}:3'], tls: {{insecure_skip_verify: true}}",
            "files": "files: [fullchain.pem, binary.cer]",
        }
        daemon = self.watch(
            "".join(f"- {{system: certificates, name: {name}, {keys}}}\n" for name, keys in targets.items()),
            prefix=["unshare", "-m", "sh", "-c", f'mount --bind {self.path("hosts")} /etc/hosts && exec "$@"', "-"],
        )
        daemon.expect_values("count(q_member_up == 1)", 12)
        daemon.expect_alert("MonitoringIncomplete", "vague")
        daemon.rounds(1)
        self.assertCountEqual(
            [
                (
                    labels["target"],
                    labels["member"].replace(at, "").replace(self.folder, ""),
                    labels["alertname"],
                    labels.get("reason") or labels["part"],
                )
                for labels in (alert["labels"] for alert in daemon.alerts())
                if "Certificate" in labels["alertname"]
            ],
            [
                ("ports", ":2", "QuorumwatchCertificateInvalid", "untrusted"),
                ("ports", ":3", "QuorumwatchCertificateInvalid", "wrong_name"),
                ("ports", ":4", "QuorumwatchCertificateInvalid", "not_yet_valid"),
                ("ports", ":5", "QuorumwatchCertificateExpires", "leaf"),
                ("dual", ":6", "QuorumwatchCertificateExpires", "leaf"),
                ("addresses", "api.example:7", "QuorumwatchCertificateInvalid", "wrong_name"),
                ("files", "/fullchain.pem", "QuorumwatchCertificateExpires", "authority"),
                ("files", "/binary.cer", "QuorumwatchCertificateExpires", "file"),
            ],
        )
        for words in (
            "the issuer CN=team is neither sent by the server nor trusted",
            r"is for other.example, not for api.example \(at 127.0.0.2\)",
        ):
            daemon.expect_text(words)

    def test_any_target_can_state_that_its_operator_renews_late(self):
        self.issue("late", "root", (-75, 15))
        at = self.lab(
            "run",
            "--at",
            "daemon",
            "redis",
            "--",
            "redis-server",
            "--port",
            "0",
            "--tls-port",
            "6379",
            "--tls-auth-clients",
            "no",
            "--save",
            "",
            "--protected-mode",
            "no",
            "--tls-cert-file",
            self.path("late.crt"),
            "--tls-key-file",
            self.path("late.key"),
        )["address"]
        daemon = self.watch(
            "".join(
                f"- {{system: redis, name: {name}, members: [{at}], tls: {{ca_file: root.crt, server_name: api.example{key}}}}}\n"
                for name, key in (("guessed", ""), ("stated", ", renew_before: 7d"))
            )
        )
        # A third of the lead time is the margin.
        daemon.expect_values('q_certificate_renewal_seconds{target="stated",part="leaf"}', 7 * 86400 * 2 / 3)
        daemon.expect_alert("CertificateOverdue", "guessed")
        self.assertEqual([alert["labels"]["target"] for alert in daemon.alerts("CertificateOverdue")], ["guessed"])

    def test_the_stated_renewal_also_applies_to_a_ca_with_the_same_lifetime(self):
        self.issue("operator", None, (-75, 15), host=None)
        targets = ""
        for issuer in ("operator", "root"):
            self.issue(f"of-{issuer}", issuer, (-75, 15))
            self.shell(f"cat of-{issuer}.crt {issuer}.crt >{issuer}.chain")
            targets += f"- {{system: certificates, name: {issuer}, files: [{issuer}.chain], renew_before: 7d}}\n"
        daemon = self.watch(targets)
        daemon.expect_values('q_certificate_renewal_seconds{target="operator",part="authority"}', 7 * 86400 * 2 / 3)
        daemon.expect_values('q_certificate_renewal_seconds{target="root",part="authority"}', 30 * 86400 * 2 / 3)

    def test_starttls(self):
        (database,) = self.servers("mysql", "--tls", "--members", "1")
        certificate, key = self.path("good.crt"), self.path("good.key")
        # Like old appliances, this server lacks secure renegotiation.
        self.write(
            "slapd.conf",
            f"TLSCertificateFile {certificate}\nTLSCertificateKeyFile {key}\n"
            "TLSCipherSuite NORMAL:-VERS-TLS1.3:%DISABLE_SAFE_RENEGOTIATION\n",
        )
        self.write("dovecot.conf", DOVECOT.format(folder=self.folder))
        at = self.lab("run", "mail", "--", *SMTPD, "-l", "0.0.0.0:25", "--tlscert", certificate, "--tlskey", key)[
            "address"
        ]
        self.lab("run", "--at", "mail", "plain", "--", *SMTPD, "-l", "0.0.0.0:26")
        self.lab("run", "--at", "mail", "ldap", "--", "slapd", "-d", "0", "-f", self.path("slapd.conf"))
        self.lab("run", "--at", "mail", "imap", "--", "dovecot", "-F", "-c", self.path("dovecot.conf"))

        def check(protocol, member, keys="server_name: api.example, tls: {ca_file: root.crt}"):
            self.write(
                "quorumwatch.yml",
                f"targets: [{{system: certificates, name: t, members: ['{member}'], protocol: {protocol}, {keys}}}]",
            )

        for protocol, port in (("smtp", 25), ("imap", 143), ("ldap", 389)):
            check(protocol, f"{at}:{port}")
            self.assertEqual(self.all_answered().values("certificate_invalid"), [0] * 4, protocol)
        for protocol, port, reason in (
            ("smtp", 26, "the server rejected STARTTLS: 454"),
            ("smtp", 143, "unexpected greeting"),
            ("mysql", 25, "not a MySQL server"),
        ):
            check(protocol, f"{at}:{port}")
            self.until(lambda result, reason=reason: reason in result.reasons, reason)

        (primary,) = self.servers("postgres", "--tls", "--standbys", "0")
        for ca_file, untrusted in (("lab/certs/ca.crt", 0), ("root.crt", 1)):
            check("postgres", f"{primary}:5432", f"tls: {{ca_file: {ca_file}}}")
            self.assertEqual(self.all_answered().values("certificate_invalid", reason="untrusted"), [untrusted])

        # A denied login, unlike an aborted handshake, does not count towards max_connect_errors.
        def denied():
            return int(
                self.shell(
                    f"mariadb -h {database} -ulab -plab -NBe \"SHOW GLOBAL STATUS LIKE 'Access_denied_errors'\""
                ).split()[1]
            )

        for ca_file, untrusted in (("lab/certs/ca.crt", 0), ("root.crt", 1)):
            before = denied()
            check("mysql", f"{database}:3306", f"tls: {{ca_file: {ca_file}}}")
            self.assertEqual(self.all_answered().values("certificate_invalid", reason="untrusted"), [untrusted])
            self.assertGreater(denied(), before)


if __name__ == "__main__":
    main()
