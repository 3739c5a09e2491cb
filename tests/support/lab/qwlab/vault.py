"""Starts an unsealed Vault cluster with Raft storage and TLS. `show` has each node's `root_token` and `unseal_key`."""

import json
from pathlib import Path

from . import ask, conda

PORT = 8200
VERSION = "2.0.1"


def add_arguments(parser):
    parser.add_argument("--members", type=int, default=3, help="voters (default 3)")


def prepare(options):
    options.binary = conda.program("vault", VERSION, "vault")


def request(certificates, address, method, path, body=None, token=""):
    """`path` is below /v1/sys/."""
    return ask.exchange(
        method,
        address,
        PORT,
        f"/v1/sys/{path}",
        body and json.dumps(body),
        {"X-Vault-Token": token},
        ask.tls_context(certificates),
        90,
    )


def up(keeper, options):
    names = keeper.fresh_names("vault", options.members)
    certificates = keeper.make_certificates()
    first, *others = addresses = [keeper.network.add_host(name) for name in names]
    for name, address in zip(names, addresses, strict=True):
        keeper.start(_process(keeper, options, name, address))
    keeper.await_ready(*names)
    secrets = request(certificates, first, "PUT", "init", {"secret_shares": 1, "secret_threshold": 1})
    token, key = secrets["root_token"], secrets["keys"][0]
    request(certificates, first, "PUT", "unseal", {"key": key})
    keeper.wait(lambda: request(certificates, first, "GET", "leader")["is_self"], f"{first} to be active")
    for address in others:
        request(
            certificates,
            address,
            "POST",
            "storage/raft/join",
            {
                "leader_api_addr": f"https://{first}:{PORT}",
                "leader_ca_cert": Path(certificates["ca"]).read_text(encoding="ascii"),
            },
        )
        request(certificates, address, "PUT", "unseal", {"key": key})

    def voters():
        return sum(
            server["voter"]
            for server in request(certificates, first, "GET", "storage/raft/configuration", token=token)["data"][
                "config"
            ]["servers"]
        )

    keeper.wait(lambda: voters() == len(names), "all nodes to be voters")
    for name in names:
        keeper.processes[name].facts |= {"root_token": token, "unseal_key": key}
    return names


def _process(keeper, options, name, address):
    directory, pair = Path(keeper.data_folder(name)), keeper.certificates["server"]
    (directory / "vault.json").write_text(
        json.dumps(
            {
                "disable_mlock": True,
                "api_addr": f"https://{address}:{PORT}",
                "cluster_addr": f"https://{address}:{PORT + 1}",
                "storage": {"raft": {"path": str(directory), "node_id": name, "performance_multiplier": "2"}},
                "listener": {
                    "tcp": {"address": f"{address}:{PORT}", "tls_cert_file": pair["cert"], "tls_key_file": pair["key"]}
                },
            }
        )
    )
    process = keeper.process(
        name, "vault", name, ["env", f"HOME={directory}", options.binary, "server", f"-config={directory}/vault.json"]
    )
    process.facts = {"address": address, "port": PORT}
    process.ready = lambda: request(keeper.certificates, address, "GET", "seal-status")
    return process
