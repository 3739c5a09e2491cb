#!/usr/bin/env tests/python
"""Probes real servers with a usual mistake in the target. The error must name the key that fixes it.

Each column of the conformance suite has a row in SETUPS. The servers use their own TLS. Those that are slow to start need QW_DEEP=1.
The suite's scenario `permission` checks the message for a missing permission."""

import dataclasses
import json
import os
import socket
import subprocess
import unittest
from pathlib import Path

from support.conformance.columns import COLUMNS
from support.lab.qwlab import certificates, consul, elasticsearch, etcd, kubernetes, mongodb, mysql
from support.pasting import Pasting
from support.waiting import PATIENCE, until

CA = {"ca_file": "lab/certs/ca.crt"}
MUTUAL = CA | {"cert_file": "lab/certs/client.crt", "key_file": "lab/certs/client.key"}
LOGIN_KEYS = {"username", "password_file", "token_file", "sasl"}


@dataclasses.dataclass
class Setup:
    system: str
    up: str  # the arguments of `lab up`
    keys: dict  # of a working target, besides the address
    port: int = 0  # default: the node's
    secret: str = ""  # the content of the file `secret`
    plain: int | str = 0  # a port without TLS, or the arguments of `lab up` for such a server; 0: none
    wrong_port: int = 0  # another port of the server, which does not use TLS
    address_key: str = "members"
    prepare: object = None  # called with the test and the node
    hangs_on: tuple = ()  # mistakes at which the server waits for more input
    is_slow: bool = False


def login(username):
    return {"username": username, "password_file": "secret"}


def require_mongodb_tls(_, node):
    with mongodb.connect(node["address"]) as client:
        for mode in ("preferTLS", "requireTLS"):
            client.run({"setParameter": 1, "tlsMode": mode})


def require_mysql_tls(_, node):
    mysql.sql(
        node["address"],
        "CREATE USER monitor IDENTIFIED BY 'lab' REQUIRE X509; GRANT ALL ON *.* TO monitor; SET GLOBAL require_secure_transport = 1",
    )


def start_haproxy(test):
    address = test.lab("host", "proxy")["address"]
    test.addCleanup(test.lab, "down")
    files = certificates.make(test.path("lab/certs"), [address])
    secured = f"ssl crt {certificates.combined(files['server'], test.path('server.pem'))} ca-file {files['ca']} verify required"
    test.write(
        "proxy.cfg",
        "global\n maxconn 50\ndefaults\n mode http\n timeout client 1m\n timeout server 1m\n timeout connect 2s\n"
        f"frontend stats\n bind :8404\n bind :8405 {secured}\n stats uri /stats\n stats auth quorumwatch:lab\n",
    )
    test.lab("run", "--at", "proxy", "proxy", "--", "haproxy", "-db", "-f", test.path("proxy.cfg"))
    return {"address": address}


def mysql_setup(options, **more):
    return Setup(
        "mysql",
        f"mysql --members 1 {options} --tls --client-cert",
        {"tls": MUTUAL, **login("monitor")},
        secret="lab",
        prepare=require_mysql_tls,
        **more,
    )


ONE_REDIS = "redis --replicas 0 --sentinels 0"
SETUPS = {
    "application": Setup("vault", "vault --members 1", {"tls": CA}, is_slow=True),
    "cassandra": Setup(
        "cassandra",
        "cassandra --members 1 --auth --client-cert",
        {"tls": MUTUAL, **login("cassandra")},
        9142,
        "cassandra",
        plain=9042,
        wrong_port=7000,
        is_slow=True,
    ),
    "consul": Setup(
        "consul",
        "consul --members 1 --acl --client-cert",
        {"tls": MUTUAL, "token_file": "secret"},
        8501,
        consul.TOKEN,
        plain=8500,
        wrong_port=8300,
    ),
    "elasticsearch": Setup(
        "elasticsearch",
        "elasticsearch",
        {"tls": CA, **login("admin")},
        secret=elasticsearch.ADMIN.partition(":")[2],
        wrong_port=9300,
        is_slow=True,
    ),
    "etcd": Setup("etcd", "etcd --members 1 --client-cert", {"tls": MUTUAL}, plain=2380, wrong_port=2380),
    "etcd_with_users": Setup(
        "etcd", "etcd --members 1 --auth", {"locks": ["/a"], **login("root")}, secret=etcd.ROOT_PASSWORD
    ),
    "galera": mysql_setup("--galera", plain="mysql --members 1 --galera", is_slow=True),
    "haproxy": Setup("haproxy", "", {"tls": MUTUAL, **login("quorumwatch")}, 8405, "lab", plain=8404),
    "kafka": Setup(
        "kafka",
        "kafka --nodes 1 --sasl --tls",
        {"tls": CA, "sasl": {"mechanism": "PLAIN", **login("monitor")}},
        secret="lab-monitor",
        plain="kafka --nodes 1",
        address_key="bootstrap",
        is_slow=True,
    ),
    # Kafka ignores ssl.client.auth on a SASL listener.
    "kafka_with_client_certificates": Setup(
        "kafka", "kafka --nodes 1 --client-cert", {"tls": MUTUAL}, address_key="bootstrap", is_slow=True
    ),
    "kubernetes": Setup(
        "kubernetes",
        "kubernetes --schedulers 1",
        {"tls": CA, "token_file": "secret", "leases": ["kube-system/kube-scheduler"]},
        secret=kubernetes.TOKEN,
        is_slow=True,
    ),
    "mariadb": mysql_setup("", plain="mysql --members 1", is_slow=True),
    "mongodb": Setup(
        "mongodb",
        "mongodb --members 1 --client-cert",
        {"tls": MUTUAL, **login("lab")},
        secret="lab",
        plain="mongodb --standalone",
        prepare=require_mongodb_tls,
    ),
    # MySQL generates a certificate if it has none.
    "mysql": mysql_setup("--version 9.6.0", is_slow=True),
    "nats": Setup("nats", "nats --members 1 --tls", {"tls": CA}, plain="nats --members 1", wrong_port=4222),
    # The lab's OpenSearch and Temporal have neither TLS nor accounts.
    "opensearch": Setup("opensearch", "opensearch --members 1", {}, plain=9200, wrong_port=9300, is_slow=True),
    "postgres": Setup(
        "postgres",
        "postgres --standbys 0 --client-cert --password lab",
        {"tls": MUTUAL, **login("monitor")},
        secret="lab",
        plain="postgres --standbys 0",
    ),
    "rabbitmq": Setup(
        "rabbitmq",
        "rabbitmq --members 1 --client-cert",
        {"tls": MUTUAL, **login("guest")},
        15671,
        "guest",
        plain=15672,
        wrong_port=5672,
        is_slow=True,
    ),
    "redis": Setup(
        "redis",
        f"{ONE_REDIS} --client-cert --password lab",
        {"tls": MUTUAL, "password_file": "secret"},
        secret="lab",
        plain=ONE_REDIS,
        hangs_on=("TLS on a plain port",),
    ),
    "redis_cluster": Setup(
        "redis",
        "redis-cluster --replicas 0 --client-cert --password lab",
        {"tls": MUTUAL, "password_file": "secret", "shards": "all"},
        secret="lab",
        plain="redis-cluster --replicas 0",
        hangs_on=("TLS on a plain port",),
        is_slow=True,
    ),
    "temporal": Setup("temporal", "temporal", {"task_queues": ["jobs"]}, plain=7243, wrong_port=7233, is_slow=True),
    "zookeeper": Setup(
        "zookeeper",
        "zookeeper --members 1 --apart --client-cert",
        {"tls": MUTUAL},
        2281,
        plain=2181,
        hangs_on=("no TLS",),
        is_slow=True,
    ),
}
WITHOUT_SETUP = {
    "certificates": "It reports a wrong CA or name as a defect of the certificate.",
    "dns": "It has neither TLS nor accounts.",
    "pacemaker": "It runs local programs.",
}


def without(keys, *names):
    return {name: value for name, value in keys.items() if name not in names}


def mistakes(system, keys):
    """For a working target: each mistake, the keys with that mistake, and a pattern for the fix."""
    if tls := keys.get("tls"):
        if system in ("mysql", "postgres"):
            yield "TLS turned off", keys | {"tls": False}, "set 'tls'"
            yield "no TLS", without(keys, "tls"), "cert_file"
        else:
            yield "no TLS", without(keys, "tls"), "set 'tls'"
        yield "another CA", keys | {"tls": tls | {"ca_file": "lab/certs/other-ca.crt"}}, "ca_file"
        yield "a wrong server name", keys | {"tls": tls | {"server_name": "other.example"}}, "server_name"
        if "cert_file" in tls:
            yield "no client certificate", keys | {"tls": CA}, "cert_file"
            other = {"cert_file": "lab/certs/client-other-ca.crt", "key_file": "lab/certs/client-other-ca.key"}
            yield "a client certificate of another CA", keys | {"tls": CA | other}, "cert_file"
    if LOGIN_KEYS & set(keys):
        key = "token_file" if "token_file" in keys else "password_file"
        yield "a wrong secret", json.loads(json.dumps(keys).replace('"secret"', '"wrong"')), key
        yield "no login", without(keys, *LOGIN_KEYS), "'sasl'" if "sasl" in keys else f"{key}|missing key 'username'"
        if "username" in keys:
            yield "no password", without(keys, key), key


class UsualMistakes(Pasting):
    def probe(self, setup, address, keys, seconds=30):
        target = {
            "system": setup.system,
            "name": "a",
            setup.address_key: [address],
            "interval": "60s",
            "timeout": f"{seconds}s",
            **keys,
        }
        self.write("quorumwatch.yml", json.dumps({"targets": [target]}))
        return subprocess.run(
            [self.daemon, "once", "quorumwatch.yml"],
            cwd=self.folder,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )

    def assert_names(self, fix, mistake, setup, address, keys):
        with self.subTest(mistake):
            self.assertRegex(self.probe(setup, address, keys, 2 if mistake in setup.hangs_on else 30).stdout, fix)

    def start_server(self, setup, arguments):
        name = self.lab("up", *arguments.split(), skip=f"{setup.system} is not available")["started"][0]
        self.addCleanup(self.lab, "down")
        return self.lab("show")["nodes"][name]

    def check(self, setup):
        self.write("secret", setup.secret)
        self.write("wrong", "00000000-0000-4000-8000-000000000000")
        node = self.start_server(setup, setup.up) if setup.up else start_haproxy(self)
        if setup.prepare:
            setup.prepare(self, node)
        host = node["address"]
        address = f"{host}:{setup.port or node['port']}"
        results = []
        until(
            lambda: results.append(self.probe(setup, address, setup.keys)) or results[-1].returncode == 0,
            PATIENCE,
            lambda: f"the correct target to work: {results[-1].stdout}",
            pause=1,
        )
        for mistake, keys, fix in mistakes(setup.system, setup.keys):
            self.assertNotRegex(results[-1].stdout, fix)
            self.assert_names(fix, mistake, setup, address, keys)
        if setup.system in ("mysql", "postgres") and "tls" in setup.keys:
            self.check_bundles(setup, address)
        if setup.wrong_port:
            self.assert_names(
                r"\bport\b", "a wrong port", setup, f"{host}:{setup.wrong_port}", without(setup.keys, "tls")
            )
        if isinstance(setup.plain, str):
            self.lab("remove", *self.lab("show")["nodes"])
            host = self.start_server(setup, setup.plain)["address"]
        if setup.plain:
            port = node["port"] if isinstance(setup.plain, str) else setup.plain
            keys = setup.keys | {"tls": setup.keys.get("tls", True)}
            self.assert_names("remove 'tls'", "TLS on a plain port", setup, f"{host}:{port}", keys)

    def check_bundles(self, setup, address):
        """The libraries of these systems get only the first certificate of a large CA file."""
        own, other = (Path(self.folder, "lab/certs", name).read_text() for name in ("ca.crt", "other-ca.crt"))
        keys = setup.keys | {"tls": setup.keys["tls"] | {"ca_file": "bundle.crt"}}
        self.write("bundle.crt", 30 * other + own)
        result = self.probe(setup, address, keys)
        self.assertEqual(result.returncode, 0, result.stdout)
        self.write("bundle.crt", 30 * other)
        result = self.probe(setup, address, keys)
        self.assertNotEqual(result.returncode, 0, result.stdout)
        self.assertIn("ca_file", result.stdout)

    def test_every_column_has_a_row(self):
        self.assertEqual(set(COLUMNS) - set(SETUPS), set(WITHOUT_SETUP))

    def test_a_zookeeper_port_that_waits_for_a_tls_record(self):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            self.assert_names("set 'tls'", "no TLS", SETUPS["zookeeper"], f"127.0.0.1:{silent.getsockname()[1]}", {})


for column, row in SETUPS.items():
    skip = unittest.skipIf(row.is_slow and not os.environ.get("QW_DEEP"), "slow to start; tests/run deep runs it")
    setattr(UsualMistakes, f"test_{column}", skip(lambda self, setup=row: self.check(setup)))

if __name__ == "__main__":
    unittest.main()
