"""Starts a Redis Cluster: the first nodes are its masters."""

from . import ask, redis
from .command import run


def add_arguments(parser):
    redis.add_arguments(parser)
    parser.add_argument("--shards", type=int, default=3)
    parser.set_defaults(replicas=1, down_after=2000)


def up(keeper, options):
    replicas, count = options.replicas, options.shards * (1 + options.replicas)
    options.replicas = options.sentinels = 0
    # A replica that has never received anything does not stand for election.
    options.set += ["cluster-enabled=yes", f"cluster-node-timeout={options.down_after}", "repl-ping-replica-period=1"]
    certificates = keeper.make_certificates() if options.tls or options.client_cert else None
    client = ["redis-cli", *(["--pass", options.password] if options.password else [])]
    if certificates:
        options.set.append("tls-cluster=yes")
        client += [
            "--tls",
            "--cacert",
            certificates["ca"],
            "--cert",
            certificates["client"]["cert"],
            "--key",
            certificates["client"]["key"],
        ]
    names = [redis.up(keeper, options)[0] for _ in range(count)]
    addresses = [keeper.network.hosts[name]["address"] for name in names]
    run(
        [
            *client,
            "--cluster",
            "create",
            *(f"{address}:{redis.PORT}" for address in addresses),
            "--cluster-replicas",
            str(replicas),
            "--cluster-yes",
        ]
    )
    context = ask.tls_context(certificates) if certificates else None
    for address in addresses:
        keeper.wait(
            lambda address=address: _ready(address, count - options.shards, context, options.password),
            f"{address} to know the whole cluster",
        )
    keeper.await_ready(*names)
    return names


def _ready(address, replicas, context, password):
    with ask.Redis(address, redis.PORT, context, password) as node:
        return (
            "cluster_state:ok" in node.ask("CLUSTER", "INFO")
            and node.ask("CLUSTER", "NODES").count("slave") == replicas
            and (replicas == 0 or int(node.info("replication")["master_repl_offset"]) > 0)
        )
