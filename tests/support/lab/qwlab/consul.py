"""Starts the servers of a Consul datacenter. The default is the oldest supported version, or without conda-forge what ../build-go has built."""

import glob
import json
import os

from . import ask, conda
from .errors import NotToBeHad

PORT, TLS_PORT = 8500, 8501
TOKEN = "6fbe1b2c-0000-4000-8000-6c61626c6162"


def add_arguments(parser):
    parser.add_argument("--members", type=int, default=3, help="voting servers (default 3)")
    parser.add_argument("--multiplier", type=int, default=1, help="raft_multiplier: 1 is quick, 5 Consul's default")
    parser.add_argument("--acl", action="store_true", help=f"every request needs a token; {TOKEN} has all permissions")
    parser.add_argument(
        "--client-cert", action="store_true", help=f"also serve HTTPS on port {TLS_PORT}, to clients with a certificate"
    )
    parser.add_argument("--clients", type=int, default=0, help="agents that are no servers")
    parser.add_argument(
        "--on-line", action="store_true", help="in the namespaces of `up nodes`, connected over its delay line"
    )
    parser.add_argument(
        "--binary", default=os.environ.get("QW_CONSUL_BINARY"), help="default: $QW_CONSUL_BINARY, or Consul 1.7"
    )


def prepare(options):
    try:
        binary = options.binary or conda.program("consul", "1.7.3", "consul")
    except NotToBeHad as problem:
        binary = next(iter(sorted(glob.glob(os.path.join(conda.CACHE, "consul-*", "consul")))), None)
        if not binary:
            raise NotToBeHad(f"{problem}; tests/support/lab/build-go consul builds it, in 5 minutes") from None
    options.binary = os.path.realpath(binary)


def up(keeper, options):
    names = keeper.fresh_names("consul", options.members + options.clients)
    homes = dict(zip(names, keeper.line.names if options.on_line else names, strict=True))
    addresses = {
        name: keeper.network.hosts[home]["address"] if options.on_line else keeper.network.add_host(name)
        for name, home in homes.items()
    }
    for number, name in enumerate(names):
        keeper.start(_process(keeper, options, name, homes, number < options.members))
    keeper.await_ready(*names)
    if options.acl:
        keeper.wait(lambda: _get(addresses[names[0]], "/v1/agent/self", TOKEN), "the token to be known")
        # Consul 1.7 starts in the legacy ACL mode, which has no policies.
        for name in names[: options.members]:
            keeper.wait(
                lambda name=name: _get(addresses[name], "/v1/acl/policies", TOKEN), f"{name} to accept ACL policies"
            )
    return names


def _process(keeper, options, name, homes, serves):
    hosts = {other: keeper.network.hosts[home] for other, home in homes.items()}
    addresses = {other: host["line" if options.on_line else "address"] for other, host in hosts.items()}
    directory = keeper.data_folder(name)
    settings = {
        "node_name": name,
        "data_dir": directory,
        "bind_addr": addresses[name],
        "client_addr": hosts[name]["address"],
        "retry_join": [address for other, address in addresses.items() if other != name],
        "retry_interval": "1s",
        "server": serves,
        "disable_update_check": True,
        "log_level": "warn",
        "performance": {"raft_multiplier": options.multiplier},
        "ports": {"dns": -1, "grpc": -1, "https": -1},
        "connect": {"enabled": False},
    }
    if serves:
        settings["bootstrap_expect"] = options.members
    if options.acl:
        settings["primary_datacenter"] = "dc1"
        settings["acl"] = {"enabled": True, "default_policy": "deny", "tokens": {"master": TOKEN, "agent": TOKEN}}
    if options.client_cert:
        certificates = keeper.make_certificates()
        settings["ports"]["https"] = TLS_PORT
        settings |= {
            "ca_file": certificates["ca"],
            "cert_file": certificates["server"]["cert"],
            "key_file": certificates["server"]["key"],
            "verify_incoming_https": True,
        }
    path = os.path.join(directory, "consul.json")
    with open(path, "w", encoding="utf-8") as file:
        json.dump(settings, file)
    process = keeper.process(name, "consul", homes[name], [options.binary, "agent", "-config-file", path])
    process.facts = {"address": hosts[name]["address"], "port": PORT}
    process.ready = lambda: _get(hosts[name]["address"], "/v1/status/leader")
    return process


def _get(address, path, token=""):
    return ask.get(address, PORT, path, {"X-Consul-Token": token} if token else {})
