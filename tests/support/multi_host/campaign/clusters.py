"""The clusters of the conformance suite, in several sizes and on shared machines."""

import contextlib
import itertools
import math
import pathlib
import signal
import time

from support.conformance.column import Column, wait
from support.conformance.columns import consul, etcd, kafka, mongodb, mysql, nats, postgres, rabbitmq, redis, zookeeper
from support.lab.qwlab import ask, patroni
from support.lab.qwlab import mongodb as mongod
from support.lab.qwlab.rabbitmq import GUEST
from support.multi_host.campaign import connections
from support.multi_host.clients import sql
from support.pasting import BLOCKS

_TLS = {"tls": {"ca_file": "lab/certs/ca.crt"}}


class Cluster(Column):
    """Comes last among the bases, so that a column's own methods take precedence."""

    name = ""  # of the target
    connection_type = connections.Connection
    listening_ports = ()
    has_one_writer = False  # whether only the leader may accept a client's write
    deletes_consumed = False
    consumer_idle_seconds = 5  # without a message, after which the consumer reconnects

    def set_up(self, machines, homes, plan):
        self.folder, self.daemon, self.variables = str(machines.directory), machines.program, {}
        self.size, self.tls, self.has_write_check = len(homes), plan.tls, plan.write_check
        self.has_disks = plan.uses(resource="disk", mode="full") or plan.uses(resource="disk", mode="frozen")
        self.up = f"--share {','.join(homes * 2)} {self.up_options(machines, plan)}"
        self.record_numbers = itertools.count(1)
        self.start()
        # The clients also need these during a wipe, when the lab does not know the servers.
        self.machine_of = dict(zip(self.processes(), homes * 2, strict=False))
        self._member_addresses = {name: self.address(name) for name in self.names}

    def up_options(self, machines, plan):
        return f"{self.up} --members {self.size}"

    def restart(self, name):
        """A campaign follows the clock instead of the lab's barrier."""
        self.stop_member(name)
        time.sleep(4)
        self.start_member(name)

    def start(self):
        super().start()
        self.prepare_clients()
        if self.has_write_check:
            self.prepare_write_check()

    def prepare_clients(self):
        """Creates what the clients write to."""

    def processes(self):
        return self.names

    def wipe(self):
        self.lab("remove", *self.processes())
        self.start()

    def start_flags(self, name):
        """For `lab start`, after a fault."""
        return []

    def settings(self):
        """The target, as a user would configure it."""
        keys = {
            key: value
            for key, value in self.keys().items()
            if key not in ("events", "queues") and (key != "streams" or self.system != "nats")
        }
        return {
            "system": self.system,
            "name": self.name,
            **keys,
            **({"write_check": True} if self.has_write_check else {}),
        }

    def leaders(self):
        return self.names if self.size == 1 else super().leaders()

    def candidates(self, last_used):
        """The members that a client tries, in order."""
        return sorted(self._member_addresses, key=lambda name: name != last_used)

    def connect_to(self, name):
        return self.connection_type(self._member_addresses[name])

    def is_whole(self, serving):
        """Whether all members work, given one that serves clients. It may raise one of FAILURES instead."""
        for name in self.names:
            with self.connect_to(name) as connection:
                connection.write(next(self.record_numbers))
        return True

    def recover(self):
        """What an operator does after a repair, besides starting the servers that have exited."""

    def undo_promotion(self, name):
        self.replace(name)

    def back_up(self):
        self.shell(
            "tar --warning=no-file-changed --warning=no-file-removed "
            f"-czf {self.name}.tar.gz lab/data/{self.names[-1]} || [ $? = 1 ]"
        )


class Etcd(etcd.Etcd, Cluster):
    name, connection_type, listening_ports = "control", connections.Etcd, (2379, 2380)

    def back_up(self):
        self.shell(f"ETCDCTL_ENDPOINTS={self.members()[0]} etcdctl snapshot save etcd.snapshot")


class Redis(redis.Redis, Cluster):
    """With three or more members, each machine also runs a Sentinel."""

    name, connection_type, listening_ports = "sessions", connections.Redis, (6379,)
    has_one_writer, disk_options = True, ""

    def up_options(self, machines, plan):
        sizes = f"--replicas {self.size - 1} --sentinels {self.size if self.size > 2 else 0}"
        binary = f"--binary {machines.redis_with_clocks()}" if plan.uses(resource="clock") else ""
        return f"{self.up} {sizes} --set appendonly=yes --set maxclients=200 {binary}"

    def prepare(self):
        self.names, self.sentinels = self.names[: self.size], self.names[self.size :]
        self.variables = {"SENTINELS": " ".join(f"{self.address(name)}:26379" for name in self.sentinels)}
        self.shell("cp redis.password sentinel.password")
        self.paste("sentinel")
        for name in self.sentinels:
            self.command(name, "SENTINEL", "FLUSHCONFIG")
        self.grant()
        self.restore()

    def keys(self):
        return {key: value for key, value in super().keys().items() if self.sentinels or "sentinel" not in key}

    def processes(self):
        return self.names + self.sentinels

    def sentinel_addresses(self):
        return self._member_addresses.values()

    def candidates(self, last_used):
        """The primary according to the Sentinel with the newest configuration."""
        if not self.sentinels:
            return super().candidates(last_used)
        views = []
        for address in self.sentinel_addresses():
            with contextlib.suppress(ask.NotReady), ask.Redis(address, 26379, timeout=0.4) as sentinel:
                fields = sentinel.ask("SENTINEL", "MASTER", "mymaster")
                primary, _ = sentinel.ask("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")
                views.append((int(fields[fields.index("config-epoch") + 1]), primary))
        return [name for name, address in self._member_addresses.items() if views and address == max(views)[1]]

    def is_whole(self, serving):
        return self.command(serving, "INFO", "replication").count("state=online") == self.size - 1

    def stop_member(self, name):
        super().stop_member(name)
        if self.sentinels:
            wait(lambda: set(self.candidates(None)) - {name}, "another primary")

    def fail_over(self):
        """SENTINEL FAILOVER would lose the writes of the clients that stay connected to the old primary."""
        self.restart(self.leader())

    def promote(self, name):
        self.command(name, "REPLICAOF", "NO", "ONE")

    def undo_promotion(self, name):
        if not self.sentinels:
            self.command(name, "REPLICAOF", self.addresses()[0], 6379)

    def back_up(self):
        self.shell(f"redis-cli -h {self.address(self.leader())} --rdb redis.rdb")


class Postgres(postgres.Postgres, Cluster):
    name, connection_type, listening_ports = "orders", connections.Postgres, (5432,)
    has_one_writer = True

    def up_options(self, machines, plan):
        up = self.up if plan.tls else self.up.replace(" --tls", "")
        return f"{up} --standbys {self.size - 1} --set max_connections=100 --set wal_retrieve_retry_interval=5s"

    def prepare_clients(self):
        sql(self.addresses()[0], "CREATE TABLE writes (number int, data text)")

    def keys(self):
        return {key: value for key, value in super().keys().items() if key != "tls" or self.tls}

    def is_whole(self, serving):
        sql(
            self.address(serving),
            f"SELECT 1 / (count(*) = {self.size - 1})::int FROM pg_stat_replication "
            "WHERE state = 'streaming' AND (replay_lag IS NULL OR replay_lag < '2 s')",
        )
        return True

    def promote(self, name):
        sql(self.address(name), "SELECT pg_promote()", timeout=60)

    def back_up(self, user="postgres"):
        self.shell(
            f"pg_basebackup -d 'host={self.addresses()[0]} user={user} sslmode=disable' -D postgres.backup "
            "--checkpoint=fast --max-rate=2M"
        )


class Patroni(Postgres):
    """Its etcd runs on the pager's machine. A frozen process is Patroni alone: PostgreSQL keeps running."""

    name, listening_ports, stop_signal = "accounts", (5432, patroni.PORT), signal.SIGTERM

    def up_options(self, machines, plan):
        return f"patroni --members {self.size}"

    def start(self):
        self.lab("up", "--share", "pager", "etcd", "--members", "1")
        super().start()

    def prepare(self):
        self.variables = {"PGHOST": self.addresses()[0], "PGUSER": "postgres", "PGSSLMODE": "disable"}
        self.paste("postgres")
        self._control("edit-config --set postgresql.remove_data_directory_on_diverged_timelines=true")

    def keys(self):
        members = [f"{address}:5432" for address in self.addresses()]
        return {"members": members, "username": "quorumwatch", "password_file": self.secret}

    def _control(self, words):
        self.shell(f"patronictl -c lab/data/{self.names[0]}/patroni.yml {words} --force")

    def fail_over(self):
        self._control(f"switchover --leader {self.leader()} --candidate {self.follower()}")

    def replace(self, name):
        self._control(f"reinit lab {name} --wait")

    def back_up(self):
        super().back_up("replicator")


class _Mysql(Cluster):
    name, connection_type, listening_ports = "shop", connections.Mysql, (3306, 4567)

    def up_options(self, machines, plan):
        return f"{super().up_options(machines, plan)} --durable"

    def prepare_clients(self):
        self.sql(
            self.names[0],
            "CREATE TABLE lab.writes (number int PRIMARY KEY, data text); "
            "CREATE USER client; GRANT INSERT, SELECT ON lab.writes TO client",
        )

    def settings(self):
        return super().settings() | (_TLS if self.tls else {})

    def back_up(self):
        self.shell(
            f"mariadb-dump --no-defaults -h {self.addresses()[-1]} -ulab -plab --all-databases --single-transaction "
            ">mysql.dump"
        )


class Mariadb(mysql.Mariadb, _Mysql):
    has_one_writer = True

    def start_flags(self, name):
        return [] if name == self.names[0] else ["--flag=--read-only"]

    def is_whole(self, serving):
        position = self.sql(serving, "SELECT @@gtid_binlog_pos")
        replicas = set(self.names) - {serving}
        return all(self.sql(name, f"SELECT MASTER_GTID_WAIT('{position}', 2)") == "0" for name in replicas)


class Galera(mysql.Galera, _Mysql):
    def leaders(self):
        """The node that the clients use."""
        return self.names[:1]

    def recover(self):
        """If no primary component is left, the most advanced node forms a new one."""
        states = {}
        for name in self.names:
            with contextlib.suppress(ask.NotReady):
                rows = self.sql(name, "SHOW STATUS LIKE 'wsrep%'").splitlines()
                states[name] = dict(row.partition("\t")[::2] for row in rows)
        if states and all(state["wsrep_cluster_status"] != "Primary" for state in states.values()):
            newest = max(states, key=lambda name: int(states[name]["wsrep_last_committed"]))
            self.sql(newest, "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=yes'")


class Consul(consul.Consul, Cluster):
    name, connection_type, listening_ports = "services", connections.Consul, (8300, 8301, 8302, 8500)
    wipe = Cluster.wipe

    def prepare(self):
        """The daemons keep their token after a wipe. It must exist again before the write check is set up."""
        secret = pathlib.Path(self.path(self.secret))
        token = secret.exists() and secret.read_text().strip()
        super().prepare()
        if token:
            self.request("PUT", "acl/token", {"SecretID": token, "Policies": [{"Name": "quorumwatch"}]})

    def is_whole(self, serving):
        servers = self.request("GET", "operator/raft/configuration")["Servers"]
        return sum(server["Voter"] for server in servers) == self.size and super().is_whole(serving)

    def back_up(self):
        self.shell("consul snapshot save consul.snapshot")


class Zookeeper(zookeeper.Zookeeper, Cluster):
    name, connection_type, listening_ports = "coordination", connections.Zookeeper, (2181, 2888, 3888)


class Mongodb(mongodb.Mongodb, Cluster):
    name, connection_type, listening_ports = "catalog", connections.Mongodb, (mongod.PORT,)
    has_one_writer = True

    def settings(self):
        return super().settings() | (_TLS if self.tls else {})

    def is_whole(self, serving):
        members = mongod.run(self.address(serving), {"replSetGetStatus": 1}, timeout=3)["members"]
        return sorted(member["stateStr"] for member in members) == ["PRIMARY"] + ["SECONDARY"] * (self.size - 1)


class Nats(nats.Nats, Cluster):
    name, connection_type, listening_ports = "bus", connections.Nats, (4222, 6222, 8222)

    def prepare(self):
        self.client("declare", f"num_replicas={self.size}", 'subjects=["jobs.*"]')

    def prepare_write_check(self):
        self.variables = {"NATS_HOST": self.addresses()[0]}
        commands = BLOCKS["sh nats-write-check"].replace('"num_replicas": 3', f'"num_replicas": {self.size}')
        self.assertIn('"created"', self.shell(commands))

    def is_whole(self, serving):
        return super().is_whole(serving) and all(ask.get(address, 8222, "/healthz", {}) for address in self.addresses())


class Rabbitmq(rabbitmq.Rabbitmq, Cluster):
    name, connection_type, listening_ports = "broker", connections.Rabbitmq, (5672, 15672, 25672)
    deletes_consumed = True

    def partitioned(self):
        def has_partitions(name):
            nodes = ask.get(self.address(name), 15672, "/api/nodes?columns=name,partitions", GUEST, timeout=5)
            return any(node.get("partitions") for node in nodes if node["name"] == f"rabbit@{self.address(name)}")

        return [name for name in self.names if self.running(name) < self.size or has_partitions(name)]

    def is_whole(self, serving):
        return super().is_whole(serving) and not self.partitioned()

    def recover(self):
        """Mnesia stays split until a node restarts."""
        if split := self.partitioned():
            name = min(split, key=self.running)
            self.lab("kill", name)
            self.lab("start", name)


class Kafka(kafka.Kafka, Cluster):
    name, connection_type, listening_ports = "events", connections.Kafka, (9092, 9093, 9094)
    consumer_idle_seconds = math.inf  # librdkafka reconnects by itself.

    def up_options(self, machines, plan):
        return f"{self.up if plan.tls else self.up.replace(' --tls', '')} --nodes {self.size}"

    def keys(self):
        return {key: value for key, value in super().keys().items() if key != "tls" or self.tls}

    def client(self, words):
        if self.size == 1 and words.startswith("topic create"):
            words += " --copies 1 --set min.insync.replicas=1"
        super().client(words)

    def is_whole(self, serving):
        with self.connect_to(serving) as connection:
            return connection.fewest_in_sync() == self.size


CLUSTERS = {
    cluster.__name__.lower(): cluster
    for cluster in (Etcd, Redis, Postgres, Patroni, Mariadb, Galera, Consul, Zookeeper, Mongodb, Nats, Rabbitmq, Kafka)
}
