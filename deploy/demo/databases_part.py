"""The demo's MariaDB, Galera and Cassandra, and what can be broken about them."""

import os
import time

import demo
import stage

from qwlab import cassandra, mysql

PARTS = """\
mysql-1 mysql-2                         with --databases: a MariaDB source and its replica
galera-1 galera-2 galera-3              with --databases: a Galera cluster
cassandra-1 cassandra-2 cassandra-3     with --cassandra: a Cassandra cluster"""
_LOGIN = ", username: lab, password_file: mysql.password"


def start() -> None:
    demo.lab("up", "mysql", "--members", "2")
    demo.lab("up", "mysql", "--galera")
    stage.write(os.path.join(demo.FOLDER, "mysql.password"), "lab")


def targets(shown: stage.Shown) -> str:
    """Its lines in the daemon's configuration."""
    lines = ""
    for part, system, name, more in (
        ("mysql", "mysql", "shop", _LOGIN),
        ("galera", "mysql", "galera", _LOGIN),
        ("cassandra", "cassandra", "ring", ""),
    ):
        if members := ", ".join(
            node["address"] for called, node in shown["nodes"].items() if called.startswith(part + "-")
        ):
            lines += f"  - {{system: {system}, name: {name}, members: [{members}], interval: 2s, timeout: 2s{more}}}\n"
    return lines


def split(shown: stage.Shown) -> str:
    replica = demo.address_of(shown, "mysql-2", "--databases")
    demo.lab("cut", "mysql-2")
    mysql.sql(replica, "SET GLOBAL read_only = 0;" + "INSERT INTO lab.t VALUES ();" * 3)
    return "mysql-2 was partitioned from its source, made writable and given 3 transactions. mysql-1 is still writable too."


def cut_galera(shown: stage.Shown) -> str:
    demo.address_of(shown, "galera-3", "--databases")
    demo.lab("cut", "galera-3")
    return (
        "galera-3 was partitioned from its peers. It still responds, but rejects queries because it is in the minority."
    )


def change_schema(shown: stage.Shown) -> str:
    first = demo.address_of(shown, "cassandra-1", "--cassandra")
    demo.lab("cut", "cassandra-3")
    cassandra.cql(
        first,
        f"CREATE KEYSPACE made_{int(time.time())} WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': 1}}",
    )
    return "cassandra-3 was partitioned from its peers and missed a schema change."


# Name: (what it does, the metric to watch, how to break it).
BREAKS = {
    "mysql-split": (
        "isolates the replica and writes to it (run --databases)",
        'quorumwatch_split_brain.*{.*system="mysql"',
        split,
    ),
    "galera-cut": ("partitions one node from the others (run --databases)", "quorumwatch_member_serving", cut_galera),
    "cassandra-schema": (
        "changes the schema while a node is partitioned (run --cassandra)",
        "quorumwatch_cassandra_schema_odd",
        change_schema,
    ),
}


def heal(shown: stage.Shown) -> list[str]:
    if "mysql-2" not in shown["nodes"]:
        return []
    source, replica = (shown["nodes"][name]["address"] for name in ("mysql-1", "mysql-2"))
    if mysql.sql(replica, "SELECT @@read_only") == "1":
        return []
    mysql.sql(replica, "STOP REPLICA; DROP DATABASE lab; RESET MASTER")
    mysql.follow(replica, source)
    return ["mysql-2 was rebuilt as a replica of mysql-1"]
