"""Starts a Cassandra ring from its jars, which mvn fetches once. With --auth the user cassandra, with the password cassandra, may do all."""

import contextlib
import json
import os
import socket
import struct
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path

from . import ask, certificates, conda, jvm
from .errors import NotToBeHad

PORT, TLS_PORT = 9042, 9142
ONE, QUORUM, ALL = 1, 4, 5
# Of the JDK's own packages, those that Cassandra reaches into.
_OPENED = {
    "java.base": "java.io java.lang java.lang.module java.lang.reflect java.net java.nio java.util java.util.concurrent "
    "java.util.concurrent.atomic jdk.internal.loader jdk.internal.math jdk.internal.misc jdk.internal.module jdk.internal.ref "
    "jdk.internal.reflect sun.nio.ch",
    "java.sql": "java.sql",
    "jdk.management": "com.sun.management.internal",
}


def _java():
    """Debian's own runtime. Cassandra 5 installs a security manager, which Java 24 and later refuse."""
    return str(min(Path("/usr/lib/jvm").glob("java-[12][0-9]-openjdk-*/bin/java"), default="java"))


def add_arguments(parser):
    parser.add_argument("--members", type=int, default=3, help="nodes (default 3)")
    parser.add_argument(
        "--version",
        default=os.environ.get("QW_CASSANDRA_VERSION", "5.0.6"),
        help="default: $QW_CASSANDRA_VERSION, or 5.0.6",
    )
    parser.add_argument(
        "--auth", action="store_true", help="clients log in, and have only the rights that they were granted"
    )
    parser.add_argument(
        "--client-cert", action="store_true", help=f"also serve TLS on port {TLS_PORT}, to clients with a certificate"
    )
    parser.add_argument("--compress-log", action="store_true", help="compress the commit log, which is then not mapped")
    parser.add_argument("--replace", metavar="NODE", help="one new node in place of this dead one")


def prepare(options):
    options.jars = os.path.join(conda.CACHE, f"cassandra-{options.version}")
    if os.path.isdir(options.jars):
        return
    done = subprocess.run(
        [
            "timeout",
            "300",
            "mvn",
            "-B",
            "-q",
            "-f",
            Path(__file__).parent.parent / "cassandra/pom.xml",
            f"-Dcassandra.version={options.version}",
            "dependency:copy-dependencies",
            f"-DoutputDirectory={options.jars}.new",
        ],
        capture_output=True,
        check=False,
    )
    if done.returncode != 0:
        raise NotToBeHad(f"mvn could not fetch Cassandra {options.version} (tests/support/lab/cassandra/pom.xml)")
    os.rename(options.jars + ".new", options.jars)


def cql(address, statement, consistency=ONE):
    """Runs one statement, and returns the bytes of its result."""
    with session(address) as execute:
        return execute(statement, consistency)


@contextlib.contextmanager
def session(address: str) -> Iterator[Callable[[str, int], bytes]]:
    """Logs in, and yields a function that runs a statement at a consistency level."""

    def exchange(opcode, body):
        connection.sendall(struct.pack(">BBhBi", 4, 0, 0, opcode, len(body)) + body)
        *_, answer, size = struct.unpack(">BBhBi", replies.read(9))
        payload = replies.read(size)
        if answer == 0:
            raise ask.NotReady(payload[6:].decode(errors="replace"))
        return answer, payload

    def sized(text):
        return struct.pack(">i", len(text)) + text

    startup, authenticate, query, response = 1, 3, 7, 15
    try:
        with socket.create_connection((address, PORT), timeout=30) as connection, connection.makefile("rb") as replies:
            if exchange(startup, b"\0\1\0\x0bCQL_VERSION\0\x053.0.0")[0] == authenticate:
                exchange(response, sized(b"\0cassandra\0cassandra"))
            yield lambda statement, level: exchange(query, sized(statement.encode()) + struct.pack(">HB", level, 0))[1]
    except (OSError, struct.error) as problem:
        raise ask.NotReady(str(problem)) from None


def up(keeper, options):
    names = keeper.fresh_names("cassandra", 1 if options.replace else options.members)
    for name in names:
        keeper.network.add_host(name)
    # The others find each other through the first.
    for group in (names[:1], names[1:]):
        for name in group:
            keeper.start(_process(keeper, options, name))
        keeper.await_ready(*group)
    return names


def _process(keeper, options, name):
    directory, hosts = Path(keeper.data_folder(name)), keeper.network.hosts
    address = hosts[name]["address"]
    settings = {
        "cluster_name": "lab",
        "num_tokens": 1,
        "auto_bootstrap": bool(options.replace),
        "partitioner": "org.apache.cassandra.dht.Murmur3Partitioner",
        "seed_provider": [
            {
                "class_name": "org.apache.cassandra.locator.SimpleSeedProvider",
                "parameters": [{"seeds": hosts["cassandra-1"]["address"]}],
            }
        ],
        "listen_address": address,
        "rpc_address": address,
        "endpoint_snitch": "SimpleSnitch",
        "dynamic_snitch": False,
        "phi_convict_threshold": 5,
        "commitlog_sync": "periodic",
        "commitlog_sync_period_in_ms": 10000,
        "commitlog_segment_size_in_mb": 8,
    }
    if options.compress_log:
        settings["commitlog_compression"] = {"class_name": "LZ4Compressor"}
    if options.auth:
        settings |= {"authenticator": "PasswordAuthenticator", "authorizer": "CassandraAuthorizer"}
    if options.client_cert:
        files = keeper.make_certificates()
        settings |= {
            "native_transport_port_ssl": TLS_PORT,
            "client_encryption_options": {
                "enabled": True,
                "require_client_auth": True,
                "ssl_context_factory": {"class_name": "org.apache.cassandra.security.PEMBasedSslContextFactory"},
                "keystore": certificates.combined(files["server"], str(directory / "server.pem")),
                "truststore": files["ca"],
            },
        }
    (directory / "cassandra.yaml").write_text(json.dumps(settings))
    (directory / "logback.xml").write_text(
        '<configuration><appender name="out" class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>%d %level %msg%n'
        '</pattern></encoder></appender><root level="WARN"><appender-ref ref="out"/></root></configuration>'
    )
    # A lab host reaches no name server, so each lookup would take until its timeout.
    (directory / "hosts").write_text(f"127.0.0.1 localhost {socket.gethostname()}\n")
    properties = {
        "config": (directory / "cassandra.yaml").as_uri(),
        "storagedir": directory,
        "skip_wait_for_gossip_to_settle": 0,
        "superuser_setup_delay_ms": 0,
        "ring_delay_ms": 5000 if options.replace else 1000,
        "broadcast_interval_ms": 2000,
        "auth_bcrypt_gensalt_log2_rounds": 4,
    }
    if options.replace:
        properties["replace_address_first_boot"] = hosts[options.replace]["address"]
    command = [
        _java(),
        "-Xmx384m",
        *jvm.FLAGS,
        f"-javaagent:{next(Path(options.jars).glob('jamm-*.jar'))}",
        *(
            f"--add-opens={module}/{package}=ALL-UNNAMED"
            for module, packages in _OPENED.items()
            for package in packages.split()
        ),
        *(f"-Dcassandra.{key}={value}" for key, value in properties.items()),
        f"-Djdk.net.hosts.file={directory / 'hosts'}",
        "-Dcassandra-foreground=yes",
        "-cp",
        f"{directory}:{options.jars}/*",
        "org.apache.cassandra.service.CassandraDaemon",
    ]
    process = keeper.process(name, "cassandra", name, command)
    process.facts = {"address": address, "port": PORT}
    process.ready = lambda: cql(address, "SELECT key FROM system.local")
    return process
