"""Starts a ZooKeeper ensemble, from the jars that Kafka 3.9 has of it (../kafka-jars)."""

import os
import socket

from . import ask, certificates, kafka

PORT, TLS_PORT = 2181, 2281
_VERSION = "3.9.2"  # of Kafka, the last that brings ZooKeeper


def add_arguments(parser):
    parser.add_argument("--members", type=int, default=3, help="voting members (default 3)")
    parser.add_argument("--observers", type=int, default=0, help="further members that may not vote")
    parser.add_argument(
        "--tick", type=int, default=200, help="milliseconds (default 200; ZooKeeper's examples have 2000)"
    )
    parser.add_argument("--words", default="srvr", help="4lw.commands.whitelist (default srvr, as ZooKeeper's)")
    parser.add_argument("--leader-serves-no", action="store_true", help="the leader takes no clients")
    parser.add_argument("--apart", action="store_true", help="no member knows of another: each stands alone")
    parser.add_argument(
        "--client-cert", action="store_true", help=f"also serve TLS on port {TLS_PORT}, to clients with a certificate"
    )
    parser.add_argument(
        "--set", action="append", default=[], metavar="KEY=VALUE", help="one more line of every zoo.cfg"
    )


def prepare(options):
    options.version = _VERSION
    kafka.prepare(options)


def up(keeper, options):
    names = keeper.fresh_names("zookeeper", options.members + options.observers)
    addresses = {name: keeper.network.add_host(name) for name in names}
    servers = []
    if not options.apart:
        servers = [
            f"server.{number}={address}:2888:3888" + (":observer" if number > options.members else "")
            for number, address in enumerate(addresses.values(), 1)
        ]

    def is_ready(address):
        # With leaderServes=no, the leader is the one server that does not serve.
        others = set(addresses.values()) - {address}
        return _serves(address) or (options.leader_serves_no and all(map(_serves, others)))

    for number, name in enumerate(names, 1):
        process = _process(keeper, options, name, number, servers)
        process.ready = lambda name=name: is_ready(addresses[name])
        keeper.start(process)
    keeper.await_ready(*names)
    return names


def _process(keeper, options, name, number, servers):
    directory, address = keeper.data_folder(name), keeper.network.hosts[name]["address"]
    with open(os.path.join(directory, "myid"), "w", encoding="ascii") as file:
        file.write(f"{number}\n")
    path = os.path.join(directory, "zoo.cfg")
    with open(path, "w", encoding="utf-8") as file:
        file.write(
            "\n".join(
                [
                    f"tickTime={options.tick}",
                    "initLimit=20",
                    "syncLimit=5",
                    f"dataDir={directory}",
                    f"clientPort={PORT}",
                    f"clientPortAddress={address}",
                    f"4lw.commands.whitelist={options.words}",
                    "admin.enableServer=false",
                    *servers,
                    *(_tls_settings(keeper, directory) if options.client_cert else []),
                    *options.set,
                ]
            )
            + "\n"
        )
    command = [
        "java",
        "-Xmx96m",
        *kafka.jvm_flags(options.jars),
        "-Dzookeeper.forceSync=no",
        f"-Dzookeeper.leaderServes={'no' if options.leader_serves_no else 'yes'}",
        "org.apache.zookeeper.server.quorum.QuorumPeerMain",
        path,
    ]
    process = keeper.process(name, "zookeeper", name, command)
    process.facts = {"address": address, "port": PORT, "data": directory}
    return process


def _tls_settings(keeper, directory):
    files = keeper.make_certificates()
    return [
        f"secureClientPort={TLS_PORT}",
        "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
        "ssl.keyStore.location=" + certificates.combined(files["server"], os.path.join(directory, "server.pem")),
        f"ssl.trustStore.location={files['ca']}",
        "ssl.trustStore.type=PEM",
        "ssl.hostnameVerification=false",
    ]


def _serves(address):
    """Whether it belongs to a quorum."""
    try:
        with socket.create_connection((address, PORT), timeout=1) as connection:
            connection.sendall(b"srvr")
            return b"Mode: " in connection.makefile("rb").read()
    except OSError as problem:
        raise ask.NotReady(str(problem)) from None
