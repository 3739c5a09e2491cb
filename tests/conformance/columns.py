"""What each system contributes to the conformance suite: how the lab starts it, and the target that watches it."""
import signal
from dataclasses import dataclass, field


@dataclass(frozen=True)
class Column:
    lab: str  # the arguments of `lab up`
    keys: str  # the target's keys; {members} and {controllers} stand for the nodes' addresses
    outage: slice = field(default_factory=lambda: slice(0, 2))  # the nodes without which no client is served
    stop_signal: signal.Signals = signal.SIGTERM  # shuts a node down cleanly
    tls: str | None = None  # further arguments of `lab up` that enable TLS
    login: tuple[str, str] | None = None  # further arguments of `lab up` and further keys that require a password
    secret: str = "lab"  # the password, which the file `secret` holds
    skips: dict[str, str] = field(default_factory=dict)  # scenario: why it does not apply


_MYSQL = "system: mysql, members: [{members}], username: lab, password_file: secret"
_PASSWORD = "password_file: secret"
_ONE_SERVER = dict.fromkeys(("member_killed", "rolling_restart"), "the lab has one server, so losing it is an outage")

COLUMNS = {
    "cassandra": Column("cassandra", "system: cassandra, members: [{members}]", outage=slice(0, 3)),
    "consul": Column("consul", "system: consul, members: [{members}]"),
    "etcd": Column("etcd --pre-vote", "system: etcd, members: [{members}]", tls="--tls",
                   skips={"wrong_password": "etcd reports its status without a login"}),
    "galera": Column("mysql --galera", _MYSQL),
    "kafka": Column("kafka --fast", "system: kafka, bootstrap: [{members}], controllers: [{controllers}]", tls="--tls",
                    login=("--sasl", f"sasl: {{mechanism: PLAIN, username: monitor, {_PASSWORD}}}"), secret="lab-monitor"),
    "mariadb": Column("mysql", _MYSQL, outage=slice(0, 1), tls="--tls", login=("", "")),
    "nats": Column("nats", "system: nats, members: [{members}]"),
    "postgres": Column("postgres --standbys 2", "system: postgres, members: [{members}], username: monitor", outage=slice(0, 1),
                       stop_signal=signal.SIGINT, tls="--tls", login=("--password lab", _PASSWORD)),
    # With Mnesia and classic queues, a single node keeps serving.
    "rabbitmq": Column("rabbitmq", "system: rabbitmq, members: [{members}], username: guest, password_file: secret", secret="guest", login=("", ""),
                       outage=slice(0, 3)),
    "redis": Column("redis --sentinels 0", "system: redis, members: [{members}]", outage=slice(0, 1), tls="--tls",
                    login=("--password lab", _PASSWORD)),
    "redis_cluster": Column("redis-cluster", "system: redis, members: [{members}], shards: all"),
    "temporal": Column("temporal", "system: temporal, members: [{members}], task_queues: [jobs]", outage=slice(0, 1), skips=_ONE_SERVER),
    "zookeeper": Column("zookeeper", "system: zookeeper, members: [{members}]"),
}
