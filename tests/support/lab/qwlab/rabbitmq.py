"""Starts a RabbitMQ cluster with its management API. The user guest, with the password guest, may do all."""

import base64
import os
from pathlib import Path

from . import ask, conda
from .process import ALL_OR_NONE

PORT, TLS_PORT = 15672, 15671
GUEST = {"Authorization": "Basic " + base64.b64encode(b"guest:guest").decode()}


def add_arguments(parser):
    parser.add_argument("--members", type=int, default=3, help="nodes (default 3)")
    parser.add_argument(
        "--version",
        default=os.environ.get("QW_RABBITMQ_VERSION"),
        help="from conda-forge (default: $QW_RABBITMQ_VERSION, or Debian's)",
    )
    parser.add_argument(
        "--client-cert",
        action="store_true",
        help=f"also serve the API over TLS on port {TLS_PORT}, to clients with a certificate",
    )
    parser.add_argument(
        "--set", action="append", default=[], metavar="KEY=VALUE", help="one more line of every rabbitmq.conf"
    )
    parser.add_argument("--tick", type=int, default=8, help="net_ticktime in seconds (default 8; RabbitMQ's is 60)")
    parser.add_argument("--plugin", action="append", default=[], help="one more plugin to enable")


def prepare(options):
    options.binary = (
        conda.program("rabbitmq-server", options.version, "rabbitmq-server")
        if options.version
        else "/usr/lib/rabbitmq/bin/rabbitmq-server"
    )


def up(keeper, options):
    names = keeper.fresh_names("rabbitmq", options.members)
    addresses = {name: keeper.network.add_host(name) for name in names}
    first = addresses[names[0]]
    # The first node must be up before the others join it.
    for group, count in ((names[:1], 1), (names[1:], len(names))):
        for name in group:
            keeper.start(_process(keeper, options, name, first))
        keeper.await_ready(*group)
        for name in names[:count]:
            keeper.wait(
                lambda name=name, count=count: _running(addresses[name]) == count, f"{name} to see {count} nodes", 180
            )
    return names


def _process(keeper, options, name, first):
    directory, address = Path(keeper.data_folder(name)), keeper.network.hosts[name]["address"]
    (directory / ".erlang.cookie").write_text("lab")
    (directory / ".erlang.cookie").chmod(0o400)
    (directory / "plugins").write_text("[" + ",".join(["rabbitmq_management", *options.plugin]) + "].\n")
    (directory / "rabbitmq.conf").write_text(
        "\n".join(
            [
                "loopback_users = none",
                "cluster_formation.peer_discovery_backend = classic_config",
                *(
                    f"cluster_formation.classic_config.nodes.{number} = rabbit@{peer}"
                    for number, peer in enumerate({first, address}, 1)
                ),
                *(_tls_settings(keeper.make_certificates()) if options.client_cert else []),
                *options.set,
            ]
        )
        + "\n"
    )
    settings = {
        "USE_LONGNAME": "true",
        "NODENAME": f"rabbit@{address}",
        "MNESIA_BASE": directory / "mnesia",
        "LOG_BASE": directory,
        "LOGS": "-",
        "CONFIG_FILE": directory / "rabbitmq.conf",
        "ENABLED_PLUGINS_FILE": directory / "plugins",
        "CONF_ENV_FILE": "/dev/null",
        "SERVER_ADDITIONAL_ERL_ARGS": f"+S 1:1 -kernel net_ticktime {options.tick}",
    }
    command = [
        *ALL_OR_NONE,
        "env",
        f"--chdir={directory}",  # Mnesia dumps its state there when it fails.
        f"HOME={directory}",
        f"PATH={os.path.dirname(options.binary)}:/usr/bin:/bin",
        *(f"RABBITMQ_{key}={value}" for key, value in settings.items()),
        options.binary,
    ]
    process = keeper.process(name, "rabbitmq", name, command)
    process.family = True
    process.facts = {"address": address, "port": PORT}
    process.ready = lambda: ask.get(address, PORT, "/api/whoami", GUEST)
    return process


def _tls_settings(certificates):
    settings = {
        "port": TLS_PORT,
        "cacertfile": certificates["ca"],
        "certfile": certificates["server"]["cert"],
        "keyfile": certificates["server"]["key"],
        "verify": "verify_peer",
        "fail_if_no_peer_cert": "true",
    }
    return [f"management.tcp.port = {PORT}", *(f"management.ssl.{key} = {value}" for key, value in settings.items())]


def _running(address):
    return sum(node["running"] for node in ask.get(address, PORT, "/api/nodes?columns=running", GUEST))
