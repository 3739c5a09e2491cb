"""Configures collectd to read the servers of a benchmark. It draws no conclusions, so its cost is the floor for a monitor."""

from pathlib import Path

HOST_PLUGINS = ("cpu", "memory", "load", "df", "disk", "interface")
QUEUE_KEYS = ("messages", "messages_ready", "messages_unacknowledged", "consumers")
POSTGRES_QUERIES = {
    "backends": "SELECT count(*) AS value FROM pg_stat_activity",
    "commits": "SELECT sum(xact_commit) AS value FROM pg_stat_database",
    "standbys": "SELECT count(*) AS value FROM pg_stat_replication",
}


def plugin(name: str, settings: str) -> str:
    return f"LoadPlugin {name}\n<Plugin {name}>\n{settings}</Plugin>\n"


def servers(kind: str, members: list[str], settings: str = "") -> str:
    addresses = (member.split(":") for member in members)
    return "".join(
        f'<{kind} "{host}">\nHost "{host}"\nPort "{port}"\n{settings}</{kind}>\n' for host, port in addresses
    )


def postgres(members: list[str]) -> str:
    queries = "".join(
        f'<Query {name}>\nStatement "{statement}"\n<Result>\nType gauge\nInstancePrefix {name}\nValuesFrom value\n</Result>\n</Query>\n'
        for name, statement in POSTGRES_QUERIES.items()
    )
    settings = "User monitor\n" + "".join(f"Query {name}\n" for name in POSTGRES_QUERIES)
    databases = "".join(
        f'<Database postgres>\nInstance "{host}"\nHost "{host}"\nPort "{port}"\n{settings}</Database>\n'
        for host, port in (member.split(":") for member in members)
    )
    return plugin("postgresql", queries + databases)


def rabbitmq(member: str) -> str:
    keys = "".join(f'<Key "*/{key}">\nType gauge\n</Key>\n' for key in QUEUE_KEYS)
    url = f"http://{member}/api/queues?columns={','.join(QUEUE_KEYS)}"
    return plugin("curl_json", f'<URL "{url}">\nInstance queues\nUser guest\nPassword guest\n{keys}</URL>\n')


def haproxy(member: str) -> str:
    match = '<Match>\nRegex ",(UP|no check),"\nDSType DeriveInc\nType derive\n</Match>\n'
    return plugin("curl", f'<Page haproxy>\nURL "http://{member}/stats;csv"\n{match}</Page>\n')


def collectd_command(program: str, folder: str, at: dict[str, list[str]], port: int) -> list[str]:
    """Writes the configuration for the mixed workload. The metrics are served on `port`."""
    prefix = Path(program).resolve().parents[1]
    config = Path(folder, "collectd.conf")
    config.write_text(
        f'Interval 5\nFQDNLookup false\nBaseDir "{folder}"\nPluginDir "{prefix}/lib/collectd"\nTypesDB "{prefix}/share/collectd/types.db"\n'
        + "".join(f"LoadPlugin {name}\n" for name in HOST_PLUGINS)
        + plugin("redis", servers("Node", at["redis"]))
        + postgres(at["postgres"])
        + plugin("mysql", servers("Database", at["mysql"], "User lab\nPassword lab\n"))
        + haproxy(at["haproxy"][0])
        + rabbitmq(at["rabbitmq"][0])
        + plugin("write_prometheus", f'Host "127.0.0.1"\nPort {port}\n'),
        encoding="utf-8",
    )
    return [program, "-f", "-C", str(config)]
