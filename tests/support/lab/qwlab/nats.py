"""Starts NATS servers with JetStream. Clients connect at port 4222."""

import json
import os
from pathlib import Path

from . import ask

PORT = 8222
_ACCOUNTS = """no_auth_user: shop
accounts {
  shop: {jetstream: enabled, users: [{user: shop, password: shop}]}
  include accounts.conf
}
"""


def add_arguments(parser):
    parser.add_argument("--members", type=int, default=3, help="servers (default 3); one alone is no cluster")
    parser.add_argument("--tls", action="store_true", help="the client port and the monitoring port require TLS")
    parser.add_argument(
        "--accounts",
        action="store_true",
        help="anonymous clients use the account shop; accounts.conf and extra.conf are included",
    )
    parser.add_argument(
        "--binary",
        default=os.environ.get("QW_NATS_BINARY", "nats-server"),
        help="default: $QW_NATS_BINARY, or Debian's",
    )


def up(keeper, options):
    names = keeper.fresh_names("nats", options.members)
    addresses = {name: keeper.network.add_host(name) for name in names}
    certificates = keeper.make_certificates() if options.tls else None
    context = ask.tls_context(certificates) if certificates else None
    for name, address in addresses.items():
        directory = Path(keeper.data_folder(name))
        settings = {
            "server_name": name,
            "listen": f"{address}:4222",
            "http": f"{address}:{PORT}",
            "jetstream": {"store_dir": str(directory)},
        }
        if certificates:
            settings["https"] = settings.pop("http")
            settings["tls"] = {"cert_file": certificates["server"]["cert"], "key_file": certificates["server"]["key"]}
        if len(names) > 1:
            settings["cluster"] = {
                "name": "lab",
                "listen": f"{address}:6222",
                "routes": [f"nats://{other}:6222" for other in addresses.values()],
            }
        (directory / "nats.conf").write_text(
            "".join(f"{key}: {json.dumps(value)}\n" for key, value in settings.items())
            + (_ACCOUNTS + "include extra.conf\n" if options.accounts else "")
        )
        for included in ("accounts.conf", "extra.conf") if options.accounts else ():
            (directory / included).touch()
        process = keeper.process(name, "nats", name, [options.binary, "-c", str(directory / "nats.conf")])
        process.facts = {"address": address, "port": PORT}
        process.ready = lambda address=address: _serves(address, context, is_clustered=len(names) > 1)
        keeper.start(process)
    keeper.await_ready(*names)
    if len(names) > 1:
        keeper.wait(lambda: _has_all_peers(addresses.values(), context), "the meta leader to have all its peers")
    return names


def _meta_group(address, context):
    return ask.get(address, PORT, "/jsz", {}, context=context).get("meta_cluster", {})


def _serves(address, context, is_clustered):
    """/healthz can succeed before a meta leader is elected, while JetStream still drops requests without a reply."""
    ask.get(address, PORT, "/healthz", {}, context=context)
    return not is_clustered or _meta_group(address, context).get("leader")


def _has_all_peers(addresses, context):
    groups = [_meta_group(address, context) for address in addresses]
    current = max(sum(peer["current"] for peer in group.get("replicas", [])) for group in groups)
    return all(group.get("leader") for group in groups) and current >= len(groups) - 1
