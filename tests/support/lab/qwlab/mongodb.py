"""Starts a MongoDB replica set or sharded cluster with access control. The user lab, with the password lab, is root."""

import os
from pathlib import Path

from . import ask, conda
from .mongodb_wire import Client

PORT = 27017
VERSION = "8.3.7"
# The smallest package that includes a shell.
_SHELL_VERSION = "4.2.15"
_KEY = "lab0key0of0the0members"
_ROOT = {"createUser": "lab", "pwd": "lab", "roles": ["root"]}


def add_arguments(parser):
    parser.add_argument("--members", type=int, default=3, help="data-bearing voters of each replica set (default 3)")
    parser.add_argument("--arbiters", type=int, default=0)
    parser.add_argument("--majority", action="store_true", help="the default write concern, even with an arbiter")
    parser.add_argument(
        "--delayed", type=int, metavar="SECONDS", help="one more member, which is hidden, has no vote and is delayed"
    )
    parser.add_argument(
        "--shards", type=int, default=0, help="a sharded cluster: this many replica sets, a config server and a mongos"
    )
    parser.add_argument("--standalone", action="store_true", help="one server without replication")
    parser.add_argument("--election-timeout", type=int, default=10000, metavar="MS")
    parser.add_argument("--tls", action="store_true", help="clients may use TLS")
    parser.add_argument(
        "--client-cert", action="store_true", help="clients that use TLS must present a certificate (implies --tls)"
    )
    parser.add_argument(
        "--version",
        default=os.environ.get("QW_MONGODB_VERSION", VERSION),
        help=f"default: $QW_MONGODB_VERSION, or {VERSION}",
    )


def prepare(options):
    options.programs = os.path.dirname(conda.program("mongodb", options.version, "mongod"))


def shell():
    """A command that takes the arguments of mongosh, which conda-forge does not have, and logs in as root."""
    return f"{conda.program('mongodb', _SHELL_VERSION, 'mongo')} --quiet --norc -u lab -p lab --authenticationDatabase admin"


def connect(address, timeout=30):
    """Logs in with the members' key, which also works on arbiters and on servers without data."""
    return Client(address, PORT, ("local", "__system", _KEY), timeout=timeout)


def run(address, command, database="admin", timeout=30):
    with connect(address, timeout) as client:
        return client.run(command, database)


def hello(address):
    with Client(address, PORT, timeout=2) as client:
        return client.run({"isMaster": 1})


def primaries(addresses):
    """Those that accept writes. Servers that do not respond are left out."""

    def is_primary(address):
        try:
            return hello(address)["ismaster"]
        except ask.NotReady:
            return False

    return list(filter(is_primary, addresses))


def write(address, w="majority", wait_ms=30000):
    run(
        address, {"insert": "rows", "documents": [{}], "writeConcern": {"w": w, "wtimeout": wait_ms}}, "lab", timeout=60
    )


def up(keeper, options):
    if options.standalone:
        (name,) = keeper.fresh_names("mongodb", 1)
        address = _start(keeper, options, name, "mongod", [])
        keeper.await_ready(name)
        keeper.wait(lambda: run(address, _ROOT), f"{name} to create the user")
        return [name]
    if not options.shards:
        return _start_set(keeper, options, "mongodb", "rs0", _settings_of_members(options))
    (config,) = names = _start_set(keeper, options, "mongodb-config", "settings", [{}], "--configsvr")
    router = _start(
        keeper, options, "mongodb-router", "mongos", [f"--configdb=settings/{_address(keeper, config)}:{PORT}"]
    )
    keeper.await_ready("mongodb-router")
    for shard in (f"shard{number + 1}" for number in range(options.shards)):
        members = _start_set(keeper, options, f"mongodb-{shard}", shard, _settings_of_members(options), "--shardsvr")
        seed = f"{shard}/{_address(keeper, members[0])}:{PORT}"
        keeper.wait(lambda seed=seed: _add_shard(router, seed), f"{shard} to be added", 120)
        names += members
    return ["mongodb-router", *names]


def _add_shard(router, seed):
    """mongos does not accept the members' key from a client."""
    with Client(router, PORT, ("admin", "lab", "lab"), timeout=60) as client:
        return client.run({"addShard": seed})


def _address(keeper, name):
    return keeper.network.hosts[name]["address"]


def _settings_of_members(options):
    delay = "slaveDelay" if options.version.startswith("4.") else "secondaryDelaySecs"
    delayed = [{"hidden": True, "priority": 0, "votes": 0, delay: options.delayed}] if options.delayed else []
    return [{}] * options.members + [{"arbiterOnly": True}] * options.arbiters + delayed


def _start_set(keeper, options, stem, set_name, members, role=None):
    names = keeper.fresh_names(stem, len(members))
    addresses = [
        _start(keeper, options, name, "mongod", [f"--replSet={set_name}", "--oplogSize=16", *filter(None, [role])])
        for name in names
    ]
    keeper.await_ready(*names)
    config = {
        "_id": set_name,
        "configsvr": role == "--configsvr",
        "settings": {"electionTimeoutMillis": options.election_timeout},
        "members": [
            {"_id": number, "host": f"{address}:{PORT}", **more}
            for number, (address, more) in enumerate(zip(addresses, members, strict=True))
        ],
    }
    if options.election_timeout < 10000:
        config["settings"]["heartbeatIntervalMillis"] = options.election_timeout // 5
    run(addresses[0], {"replSetInitiate": config}, timeout=120)
    keeper.wait(lambda: primaries(addresses), f"{set_name} to elect a primary", 120)
    primary = primaries(addresses)[0]
    run(primary, _ROOT, timeout=120)
    if options.majority and not options.version.startswith("4.2"):  # 4.2 has no such setting.
        run(primary, {"setDefaultRWConcern": 1, "defaultWriteConcern": {"w": "majority"}})
    if role == "--configsvr" and options.arbiters:
        # Without it, mongos refuses a shard that has an arbiter.
        run(primary, {"setDefaultRWConcern": 1, "defaultWriteConcern": {"w": 1}})
    voters = [address for address, more in zip(addresses, members, strict=True) if not more]
    keeper.wait(lambda: all(map(_has_joined, voters)), f"the secondaries of {set_name}", 120)
    return names


def _has_joined(address):
    """A secondary knows its primary about a second before it has replicated the user."""
    with Client(address, PORT, ("admin", "lab", "lab")) as client:
        return "primary" in client.run({"isMaster": 1})


def _private_file(keeper, name, content):
    path = Path(keeper.folder, name)
    path.touch(0o600)
    path.write_bytes(content)
    return path


def _start(keeper, options, name, program, flags):
    address = keeper.network.add_host(name)
    key = _private_file(keeper, f"{name}.key", _KEY.encode())
    parameters = {"diagnosticDataCollectionEnabled": "false", "scramSHA256IterationCount": 5000}
    if program == "mongod":
        flags = [*flags, f"--dbpath={keeper.data_folder(name)}", "--wiredTigerCacheSizeGB=0.25"]
        parameters["ttlMonitorEnabled"] = "false"
    if not options.version.startswith("4."):
        parameters[
            "mongosShutdownTimeoutMillisForSignaledShutdown"
            if program == "mongos"
            else "shutdownTimeoutMillisForSignaledShutdown"
        ] = 3000
    elif program == "mongod":
        flags.append("--enableFreeMonitoring=off")
    if options.tls or options.client_cert:
        certificates = keeper.make_certificates()
        both = _private_file(
            keeper, f"{name}.pem", b"".join(Path(certificates["server"][part]).read_bytes() for part in ("cert", "key"))
        )
        flags = [*flags, "--tlsMode=allowTLS", f"--tlsCertificateKeyFile={both}", f"--tlsCAFile={certificates['ca']}"]
        if not options.client_cert:
            flags.append("--tlsAllowConnectionsWithoutCertificates")
    process = keeper.process(
        name,
        "mongodb",
        name,
        [
            os.path.join(options.programs, program),
            f"--bind_ip={address}",
            f"--port={PORT}",
            "--nounixsocket",
            f"--keyFile={key}",
            *flags,
            *(f"--setParameter={setting}={value}" for setting, value in parameters.items()),
        ],
    )
    process.facts = {"address": address, "port": PORT}
    process.ready = lambda: hello(address)
    keeper.start(process)
    return address
