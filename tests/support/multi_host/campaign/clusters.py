"""The clusters of the conformance suite on shared machines, each with a client that writes and reads through any member."""

import base64
import contextlib
import json
import os
import socket
import subprocess
import threading

from support.conformance.column import Column
from support.conformance.columns import consul, etcd, kafka, mongodb, mysql, nats, postgres, rabbitmq, redis, zookeeper
from support.lab.qwlab import ask
from support.lab.qwlab import mongodb as mongod
from support.lab.qwlab.consul import TOKEN
from support.lab.qwlab.rabbitmq import GUEST
from support.multi_host.clients import sql

FAILURES = (ask.NotReady, OSError, subprocess.SubprocessError, AssertionError)
_TLS = {"tls": {"ca_file": "lab/certs/ca.crt"}}


class Cluster(Column):
    """Comes last among the bases, so that a column's own methods take precedence."""

    name = ""  # of the target
    tls = False

    def set_up(self, machines, homes, plan):
        self.folder, self.daemon, self.variables = str(machines.directory), machines.program, {}
        self.tls, self.has_write_check = plan.tls, plan.write_check
        self.has_disks = plan.uses(resource="disk", mode="full") or plan.uses(resource="disk", mode="frozen")
        self.up = f"--share {','.join(homes * 2)} {self.up_options(machines, plan)}"
        self.start()

    def up_options(self, machines, plan):
        return self.up

    def start(self):
        self.written_through = None
        super().start()
        self.settle()
        if self.has_write_check:
            self.prepare_write_check()

    def processes(self):
        return self.names

    def wipe(self):
        self.lab("remove", *self.processes())
        self.start()

    def start_process(self, name):
        """Does not wait for the member to join."""
        self.start_member(name)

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

    def use(self, number):
        """Whether a client can write and read through some member."""
        for name in sorted(self.names, key=lambda member: member != self.written_through):
            with contextlib.suppress(*FAILURES):
                self.use_through(name)
                self.written_through = name
                return True
        return False

    def use_through(self, name):
        # The data does not compress and does not fit in one packet.
        self.write_through(name, os.urandom(1200).hex())
        self.read_through(name)

    def read_through(self, name):
        pass

    def is_whole(self):
        """Whether all members work. It may raise one of FAILURES instead."""
        for name in self.names:
            self.use_through(name)
        return True

    def recover(self):
        """What an operator does after a repair, besides starting the servers that have exited."""

    def count_lost_writes(self):
        return 0

    def back_up(self):
        self.shell(
            f"tar --warning=no-file-changed --warning=no-file-removed -czf {self.name}.tar.gz lab/data/{self.names[-1]} || [ $? = 1 ]"
        )


class Etcd(etcd.Etcd, Cluster):
    name = "control"

    def write_through(self, name, data):
        # A simple token is valid only on members that were running when it was issued.
        address = self.address(name)
        self.token = ask.post(address, 2379, "/v3/auth/authenticate", {"name": "root", "password": "lab"}, timeout=3)[
            "token"
        ]
        super().write_through(name, data)

    def read_through(self, name):
        ask.post(self.address(name), 2379, "/v3/kv/range", {"key": "bG9hZA=="}, token=self.token, timeout=3)

    def back_up(self):
        self.shell(f"ETCDCTL_ENDPOINTS={self.members()[0]} etcdctl snapshot save etcd.snapshot")


class Redis(redis.Redis, Cluster):
    name, disk_options = "sessions", ""

    def up_options(self, machines, plan):
        return f"{self.up} --set appendonly=yes" + (
            f" --binary {machines.redis_with_clocks()}" if plan.uses(resource="clock") else ""
        )

    def prepare(self):
        self.unsettled = set()  # the writes that were acknowledged while two servers accepted writes
        super().prepare()

    def processes(self):
        return self.names + self.sentinels

    def primary_by_sentinel(self):
        for sentinel in list(self.sentinels):
            try:
                with ask.Redis(self.address(sentinel), 26379, timeout=0.5) as server:
                    address = server.ask("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")[0]
                return next(name for name in self.names if self.address(name) == address)
            except ask.NotReady:
                self.sentinels = [*(other for other in self.sentinels if other != sentinel), sentinel]
        return None

    def use(self, number):
        """One client follows Sentinel, and one stays with its server for as long as that accepts writes."""
        accepted = []
        for name in dict.fromkeys(filter(None, (self.written_through, self.primary_by_sentinel()))):
            with contextlib.suppress(ask.NotReady), ask.Redis(self.address(name), 6379, timeout=2) as server:
                server.ask("SET", "order", os.urandom(1200).hex())
                server.ask("SADD", "writes", f"{number} {name}")
                server.ask("GET", "order")
                accepted.append(name)
        if len(accepted) > 1:
            self.unsettled.update(f"{number} {name}" for name in accepted)
        self.written_through = accepted[0] if accepted else None
        return bool(accepted)

    def count_lost_writes(self):
        return len(self.unsettled - set(self.command(self.primary_by_sentinel(), "SMEMBERS", "writes")))

    def is_whole(self):
        return self.command(self.primary_by_sentinel(), "INFO", "replication").count("state=online") == 2

    def back_up(self):
        self.shell(f"redis-cli -h {self.address(self.leader())} --rdb redis.rdb")


class Postgres(postgres.Postgres, Cluster):
    name = "orders"

    def up_options(self, machines, plan):
        return self.up if plan.tls else self.up.replace(" --tls", "")

    def keys(self):
        return {key: value for key, value in super().keys().items() if key != "tls" or self.tls}

    def write_through(self, name, data):
        # With a short timeout, abandoned sessions on a frozen disk would use up max_connections.
        sql(self.address(name), f"insert into lab values ('{data}')", timeout=30)

    def read_through(self, name):
        sql(self.address(name), "select from lab limit 1")

    def is_whole(self):
        sql(
            self.address(self.written_through),
            "select 1 / (count(*) = 2)::int from pg_stat_replication where replay_lag is null or replay_lag < '2 s'",
        )
        return True

    def back_up(self):
        self.shell(
            f"pg_basebackup -d 'host={self.addresses()[0]} user=postgres sslmode=disable' -D postgres.backup --checkpoint=fast --max-rate=2M"
        )


class _Mysql(Cluster):
    name = "shop"

    def settings(self):
        return super().settings() | (_TLS if self.tls else {})

    def read_through(self, name):
        self.query(name, "SELECT max(id) FROM lab.large")

    def query(self, name, statement):
        return subprocess.run(
            ["mariadb", "--no-defaults", "-h", self.address(name), "-ulab", "-plab", "-Be", statement],
            capture_output=True,
            text=True,
            timeout=3,
            check=True,
        ).stdout

    def back_up(self):
        self.shell(
            f"mariadb-dump --no-defaults -h {self.addresses()[-1]} -ulab -plab --all-databases --single-transaction >mysql.dump"
        )


class Mariadb(mysql.Mariadb, _Mysql):
    def is_whole(self):
        return all(
            "Seconds_Behind_Master: 0\n" in self.query(name, "SHOW REPLICA STATUS\\G")
            for name in self.names
            if name != self.written_through
        )


class Galera(mysql.Galera, _Mysql):
    def start_process(self, name):
        self.lab("start", name)

    def leaders(self):
        """The node that the client uses."""
        return self.names[:1]


class Consul(consul.Consul, Cluster):
    name = "services"

    def read_through(self, name):
        ask.get(self.address(name), 8500, "/v1/kv/load", {"X-Consul-Token": TOKEN}, timeout=3)

    def write_through(self, name, data):
        super().write_through(name, json.dumps(data))

    def is_whole(self):
        return (
            super().is_whole()
            and sum(server["Voter"] for server in self.request("GET", "operator/raft/configuration")["Servers"]) == 3
        )

    def back_up(self):
        self.shell("consul snapshot save consul.snapshot")


class Zookeeper(zookeeper.Zookeeper, Cluster):
    name = "coordination"


class Mongodb(mongodb.Mongodb, Cluster):
    name = "catalog"

    def settings(self):
        return super().settings() | (_TLS if self.tls else {})

    def use_through(self, name):
        with mongod.connect(self.address(name), timeout=3) as client:
            client.run(
                {"insert": "rows", "documents": [{"data": os.urandom(1200).hex()}], "writeConcern": {"w": "majority"}},
                "lab",
            )
            client.run({"find": "rows", "limit": 1}, "lab")

    def is_whole(self):
        members = mongod.run(self.address(self.written_through), {"replSetGetStatus": 1}, timeout=3)["members"]
        return sorted(member["state"] for member in members) == [1, 2, 2]


class Nats(nats.Nats, Cluster):
    name = "bus"

    def read_through(self, name):
        self.publish(name, "$JS.API.STREAM.MSG.GET.load", json.dumps({"last_by_subj": "load"}))


class Rabbitmq(rabbitmq.Rabbitmq, Cluster):
    name = "broker"

    def use_through(self, name):
        """Clients use AMQP. A resource alarm blocks those, but not the management API."""
        import pika  # Only the runs with RabbitMQ need it.

        parameters = pika.ConnectionParameters(
            self.address(name), heartbeat=2, socket_timeout=3, stack_timeout=3, blocked_connection_timeout=3
        )
        try:
            with pika.BlockingConnection(parameters) as connection:
                # A call has no timeout, and waits for as long as the queue has no leader.
                deadline = threading.Timer(3, connection._impl._transport._sock.shutdown, [socket.SHUT_RDWR])
                deadline.start()
                try:
                    channel = connection.channel()
                    channel.confirm_delivery()
                    if not self.written_through:
                        channel.queue_declare("load", durable=True, arguments={"x-queue-type": "quorum"})
                    channel.basic_publish(
                        "", "load", os.urandom(1200).hex(), pika.BasicProperties(delivery_mode=2), mandatory=True
                    )
                    channel.basic_get("load", auto_ack=True)
                finally:
                    deadline.cancel()
        except (pika.exceptions.AMQPError, pika.adapters.utils.connection_workflow.AMQPConnectorException) as error:
            raise ask.NotReady(repr(error)) from error

    def partitioned(self):
        def has_partitions(name):
            nodes = ask.get(self.address(name), 15672, "/api/nodes?columns=name,partitions", GUEST, timeout=5)
            return any(node.get("partitions") for node in nodes if node["name"] == f"rabbit@{self.address(name)}")

        return [name for name in self.names if self.running(name) < 3 or has_partitions(name)]

    def is_whole(self):
        return super().is_whole() and not self.partitioned()

    def recover(self):
        """Mnesia stays split until a node restarts."""
        if split := self.partitioned():
            name = min(split, key=self.running)
            self.lab("kill", name)
            self.lab("start", name)


class Kafka(kafka.Kafka, Cluster):
    name = "events"
    _producer = None

    def up_options(self, machines, plan):
        return self.up if plan.tls else self.up.replace(" --tls", "")

    def keys(self):
        return {key: value for key, value in super().keys().items() if key != "tls" or self.tls}

    def prepare(self):
        super().prepare()
        if "consumer" in self.lab("show")["nodes"]:
            self.lab("kill", "consumer")
        self.run("consumer", *self.command("--quiet consume orders --group billing"))
        self._producer = None

    def _client(self):
        import confluent_kafka  # Only the runs with Kafka need it.

        self._producer = self._producer or confluent_kafka.Producer(
            {
                "bootstrap.servers": ",".join(self.members("peer_port")),
                "acks": "all",
                "message.timeout.ms": 3000,
                "socket.timeout.ms": 3000,
                "request.timeout.ms": 3000,
                "topic.metadata.refresh.interval.ms": 5000,
                "log_level": 0,
            }
        )
        return self._producer

    def use(self, number):
        """Every partition must accept a message."""
        producer, errors = self._client(), []
        for partition in range(3):
            producer.produce(
                "orders",
                base64.b64encode(os.urandom(1800)),
                partition=partition,
                on_delivery=lambda error, _: errors.append(error),
            )
        producer.flush(5)
        # Comparing a KafkaError with == leaves an exception pending, which would end the client's thread.
        return len(errors) == 3 and all(error is None for error in errors)

    def is_whole(self):
        partitions = self._client().list_topics("orders", timeout=3).topics["orders"].partitions.values()
        return all(len(partition.isrs) == 3 for partition in partitions)


CLUSTERS = {
    cluster.__name__.lower(): cluster
    for cluster in (Etcd, Redis, Postgres, Mariadb, Galera, Consul, Zookeeper, Mongodb, Nats, Rabbitmq, Kafka)
}
