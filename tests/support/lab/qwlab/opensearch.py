"""Starts an OpenSearch cluster from conda-forge's package, which has no security plugin. Failure detection keeps its default timeouts."""

import fcntl
import json
import shutil
import subprocess
import tempfile
import time
from pathlib import Path

from . import ask, conda, jvm
from .command import run

PORT = 9200
VERSION = "3.5.0"
# The server refuses to run as root. In a user namespace it has another ID and can still read the checkout.
NOT_AS_ROOT = ["unshare", "--map-user=1000", "--map-group=1000"]
LOGGING = (
    "appender.out.type = Console\nappender.out.name = out\nappender.out.layout.type = PatternLayout\n"
    "appender.out.layout.pattern = %d %p %c{1} %m%n\nrootLogger.level = info\nrootLogger.appenderRef.out.ref = out\n"
)
# The disk of a test machine may be nearly full, and its vm.max_map_count is not ours to raise.
SETTINGS = {
    "cluster.name": "lab",
    "node.processors": 1,
    "node.store.allow_mmap": False,
    "cluster.routing.allocation.disk.threshold_enabled": False,
}


def add_arguments(parser):
    parser.add_argument("--members", type=int, default=3, help="nodes that may be elected (default 3)")
    parser.add_argument(
        "--data-nodes", type=int, default=0, help="further nodes that only hold data; the others then hold none"
    )
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE", help="a setting of every node")


def prepare(options):
    prefix = Path(conda.program("opensearch", VERSION, "opensearch")).parent.parent
    options.prefix = str(prefix)
    with open(f"{prefix}.lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (prefix / "lab").exists():
            _make_home(prefix)


def request(address, method, path, body=None, headers=None, context=None):
    """The reply as JSON."""
    return ask.exchange(
        method,
        address,
        PORT,
        path,
        body and json.dumps(body),
        {"Content-Type": "application/json", **(headers or {})},
        context,
        60,
    )


def up(keeper, options):
    names = keeper.fresh_names("opensearch", options.members + options.data_nodes)
    addresses = {name: keeper.network.add_host(name) for name in names}
    eligible = names[: options.members]
    for name, address in addresses.items():
        _route_transport(keeper.network.hosts[name]["namespace"], address)
        settings = {
            "node.name": name,
            "http.host": address,
            "transport.host": _loopback(address),
            "discovery.seed_hosts": [_loopback(addresses[node]) for node in eligible],
            **dict(setting.split("=", 1) for setting in options.set),
        }
        if name in eligible:
            settings["cluster.initial_cluster_manager_nodes"] = eligible
        if options.data_nodes:
            settings["node.roles"] = ["cluster_manager" if name in eligible else "data"]
        directory, prefix = Path(keeper.data_folder(name)), Path(options.prefix)
        process = keeper.process(
            name, "opensearch", name, _command(prefix, directory, settings, f"-XX:SharedArchiveFile={prefix}/lab.jsa")
        )
        process.facts = {"address": address, "port": PORT}
        # Only a node that has joined a cluster manager answers this request.
        process.ready = lambda address=address: request(address, "GET", "/_cluster/health")
        keeper.start(process)
    keeper.await_ready(*names)
    for name, address in addresses.items():
        keeper.wait(
            lambda address=address: request(address, "GET", "/_cluster/health")["number_of_nodes"] == len(names),
            f"{name} to join",
            300,
        )
    return names


def _loopback(address):
    return "127.1.0." + address.rpartition(".")[2]


def _route_transport(namespace, address):
    """On any other address than loopback, a node demands the limits of a production host, such as 65,535 files.
    So the nodes know each other as 127.1.0.N, which is translated to their lab addresses, where `cut` applies."""
    rules = f"""table ip transport {{
        chain sent {{ type nat hook output priority -100; ip daddr 127.1.0.0/24 ip daddr != {_loopback(address)} \
            dnat to ip daddr & 0.0.0.255 | {address.rpartition(".")[0]}.0; }}
        chain leaving {{ type nat hook postrouting priority 100; oifname != lo ip saddr 127.0.0.0/8 snat to {address}; }}
        chain received {{ type nat hook prerouting priority -100; tcp dport 9300 dnat to {_loopback(address)}; }}
    }}"""
    run(["ip", "netns", "exec", namespace, "sysctl", "net.ipv4.conf.all.route_localnet=1"])
    run(["ip", "netns", "exec", namespace, "nft", rules])


def _command(prefix, directory, settings, archive):
    """Writes the node's configuration. bin/opensearch would start three more JVMs first."""
    (directory / "config").mkdir(exist_ok=True)
    (directory / "config/opensearch.yml").write_text(
        json.dumps(SETTINGS | settings | {"path.data": f"{directory}/data", "path.logs": f"{directory}/logs"})
    )
    (directory / "config/log4j2.properties").write_text(LOGGING)
    home = prefix / "libexec/opensearch"
    return [
        *NOT_AS_ROOT,
        f"{prefix}/lib/jvm/bin/java",
        "-Xmx256m",
        *jvm.FLAGS,
        archive,
        "-Dlog4j2.disable.jmx=true",
        f"-Djava.io.tmpdir={directory}",
        f"-Dopensearch.path.home={prefix}/lab",
        f"-Dopensearch.path.conf={directory}/config",
        "-Dopensearch.distribution.type=tar",
        "-cp",
        f"{home}/lib/*:{home}/agent/*",
        "org.opensearch.bootstrap.OpenSearch",
    ]


def _make_home(prefix):
    """A home directory with only the HTTP module, and an archive of the classes that a node loads to make starts cheaper."""
    for part in ("modules", "plugins", "lib", "bin"):
        (prefix / "lab" / part).mkdir(parents=True)
    shutil.copytree(prefix / "libexec/opensearch/modules/transport-netty4", prefix / "lab/modules/transport-netty4")
    with tempfile.TemporaryDirectory() as directory, open(f"{directory}/log", "wb") as log:
        command = _command(
            prefix, Path(directory), {"discovery.type": "single-node"}, f"-XX:ArchiveClassesAtExit={prefix}/lab.jsa"
        )
        with subprocess.Popen(
            ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "-", *command], stdout=log, stderr=log
        ) as node:
            deadline = time.monotonic() + 300
            while (
                node.poll() is None
                and time.monotonic() < deadline
                and b"recovered [0] indices" not in Path(log.name).read_bytes()
            ):
                time.sleep(0.5)
            node.terminate()
