"""Starts ClickHouse servers that replicate through the lab's ZooKeeper, which must be up. The macro {replica} is a server's name."""

import shutil
import urllib.request
from pathlib import Path

from . import ask, zookeeper
from .errors import LabError, NotToBeHad

PORT = 8123
_CONFIG = """<yandex>
  <logger><level>warning</level><console>1</console></logger>
  <listen_host>{address}</listen_host>
  <http_port>{port}</http_port>
  <tcp_port>9000</tcp_port>
  <interserver_http_host>{address}</interserver_http_host>
  <interserver_http_port>9009</interserver_http_port>
  <path>{directory}/data/</path>
  <users_config>users.xml</users_config>
  <mark_cache_size>16777216</mark_cache_size>
  <zookeeper><node><host>{zookeeper}</host><port>{zookeeper_port}</port></node></zookeeper>
  <macros><replica>{name}</replica></macros>
</yandex>
"""
_USERS = """<yandex>
  <profiles><default><background_pool_size>2</background_pool_size></default></profiles>
  <quotas><default/></quotas>
  <users><default>
    <password/><networks><ip>::/0</ip></networks><profile>default</profile><quota>default</quota>
  </default></users>
</yandex>
"""


def add_arguments(parser):
    parser.add_argument("--members", type=int, default=2, help="servers (default 2)")


def prepare(options):
    options.binary = shutil.which("clickhouse-server") or shutil.which("clickhouse-server", path="/usr/sbin")
    if not options.binary:
        raise NotToBeHad("clickhouse-server is not installed (tests/packages installs it where the release has it)")


def sql(address: str, statement: str) -> str:
    try:
        with urllib.request.urlopen(f"http://{address}:{PORT}/", statement.encode(), timeout=30) as reply:
            return reply.read().decode().strip()
    except OSError as problem:
        raise ask.NotReady(f"{statement}: {problem}") from None


def up(keeper, options):
    if "zookeeper-1" not in keeper.processes:
        raise LabError("ClickHouse needs ZooKeeper: run `up zookeeper` first")
    names = keeper.fresh_names("clickhouse", options.members)
    addresses = {name: keeper.network.add_host(name) for name in names}
    for name, address in addresses.items():
        directory = Path(keeper.data_folder(name))
        (directory / "users.xml").write_text(_USERS)
        (directory / "config.xml").write_text(
            _CONFIG.format(
                name=name,
                address=address,
                port=PORT,
                directory=directory,
                zookeeper=keeper.processes["zookeeper-1"].facts["address"],
                zookeeper_port=zookeeper.PORT,
            )
        )
        process = keeper.process(name, "clickhouse", name, [options.binary, f"--config-file={directory}/config.xml"])
        process.facts = {"address": address, "port": PORT}
        process.ready = lambda address=address: sql(address, "SELECT 1") == "1"
        keeper.start(process)
    keeper.await_ready(*names)
    return names
