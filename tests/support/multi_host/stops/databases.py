"""Random set-ups of Redis and the SQL databases."""

import contextlib
import json
import pathlib
import re

from support.conformance.column import wait
from support.conformance.columns import redis
from support.lab.qwlab import ask, patroni
from support.multi_host.campaign import clusters, connections
from support.multi_host.clients import sql
from support.multi_host.stops.cluster import RandomCluster


class Redis(RandomCluster, clusters.Redis):
    """The helpers are Sentinels."""

    reconnects, notice_seconds = True, 6

    @staticmethod
    def draw(chance):
        members = chance.choice((2, 3, 3))
        sentinels, quorum = chance.choice(((3, 2), (3, 2), (3, 2), (3, 3), (2, 1), (5, 2), (0, 0)))
        return {
            "members": members,
            "helpers": sentinels,
            "quorum": quorum,
            "min_replicas": chance.choice((0, 0, 0, 1, members - 1)),
            "priority_0": chance.choice((0, 0, 0, 1)),
        }

    def lab_arguments(self):
        return (
            f"{self.up} --replicas {self.size - 1} --sentinels {self.chosen['helpers']} "
            f"--quorum {self.chosen['quorum']} --set appendonly=yes --set min-replicas-max-lag=3"
        )

    def prepare_clients(self):
        for number, name in enumerate(self.names):
            self.command(name, "CONFIG", "SET", "min-replicas-to-write", self.chosen["min_replicas"])
            if number >= self.size - self.chosen["priority_0"]:
                self.command(name, "CONFIG", "SET", "replica-priority", 0)
            self.command(name, "CONFIG", "REWRITE")

    def keys(self):
        minimum = self.chosen["min_replicas"]
        return super().keys() | ({"min_replicas_to_write": minimum} if minimum else {})

    def sentinel_addresses(self):
        return [self.address(name) for name in self.sentinels]


class _ShardedConnection(connections.Connection):
    """Each record goes to all three shards."""

    _KEYS = "abc"

    def _open(self):
        self._servers = {}

    def _send(self, address, words):
        if address not in self._servers:
            self._servers[address] = self.enter_context(ask.Redis(address, 6379))
        return self._servers[address].ask(*words)

    def _routed(self, *words):
        try:
            return self._send(self.address, words)
        except ask.NotReady as error:
            if moved := re.match(r"MOVED \d+ ([\d.]+):", str(error)):
                return self._send(moved[1], words)
            raise

    def write(self, number):
        for key in self._KEYS:
            self._routed("SADD", key, number)

    def stored(self):
        return set.intersection(*(set(map(int, self._routed("SMEMBERS", key))) for key in self._KEYS))


class RedisCluster(RandomCluster, redis.RedisCluster):
    name, connection_type = "cache", _ShardedConnection
    notice_seconds, own_damage = 7, ("forbid_failover",)

    @staticmethod
    def draw(chance):
        return {"members": chance.choice((3, 6, 6, 6, 6, 9))}

    def lab_arguments(self):
        return f"{self.up} --replicas {self.size // 3 - 1} --set appendonly=yes"

    def forbid_failover(self, name):
        self.command(name, "CONFIG", "SET", "cluster-replica-no-failover", "yes")


class Postgres(RandomCluster, clusters.Postgres):
    """Nothing promotes a standby."""

    outage_seconds, own_damage = 20, ("pause_replay",)
    secret = "orders.password"  # Patroni may be using postgres.password.

    @staticmethod
    def draw(chance):
        members = chance.choice((2, 3, 3))
        lists = ("", "*", "ANY 1 (*)", f"ANY {members - 1} (*)", '"postgres-2"', 'FIRST 1 ("postgres-3", "postgres-2")')
        return {"members": members, "synchronous": chance.choice(lists)}

    def lab_arguments(self):
        return f"postgres --standbys {self.size - 1} --password lab --set wal_sender_timeout=6s"

    def prepare_clients(self):
        super().prepare_clients()
        sql(self.addresses()[0], f"ALTER SYSTEM SET synchronous_standby_names = '{self.chosen['synchronous']}'")
        sql(self.addresses()[0], "SELECT pg_reload_conf()")

    def pause_replay(self, name):
        sql(self.address(name), "SELECT pg_wal_replay_pause()")


class Patroni(RandomCluster, clusters.Patroni):
    """The helpers are the members of its etcd cluster."""

    notice_seconds, outage_seconds, own_damage = 25, 50, ("pause", "forbid_failover")
    _LOCK = "/service/lab/leader"

    @staticmethod
    def draw(chance):
        modes = ((), (), ("synchronous_mode",), ("synchronous_mode", "synchronous_mode_strict"), ("failsafe_mode",))
        return {
            "members": chance.choice((2, 2, 3)),
            "helpers": chance.choice((1, 3, 3, 3)),
            "modes": chance.choice(modes),
        }

    def lab_arguments(self):
        return f"patroni --members {self.size}"

    def start(self):
        self.store = self.lab("up", "etcd", "--pre-vote", "--members", str(self.chosen["helpers"]))["started"]
        clusters.Cluster.start(self)

    def prepare(self):
        self.variables = {"PGHOST": self.addresses()[0], "PGUSER": "postgres", "PGSSLMODE": "disable"}
        self.paste("postgres")
        settings = dict.fromkeys(self.chosen["modes"], True)
        self._request(self.names[0], "PATCH", "/config", settings | {"postgresql": {"use_pg_rewind": True}})
        if "synchronous_mode" in settings:
            wait(
                lambda: "sync_standby" in str(self._request(self.names[0], "GET", "/cluster")), "a synchronous standby"
            )

    def processes(self):
        return self.names + self.store

    def targets(self):
        store = [f"{self.address(name)}:2379" for name in self.store]
        manager = {"tls": {"ca_file": "lab/certs/ca.crt"}, "lock": {"target": "etcd/store", "scope": self._LOCK}}
        return [
            self.settings(),
            {"system": "patroni", "name": "patroni", "members": self.addresses(), **manager},
            {"system": "etcd", "name": "store", "members": store, "locks": [self._LOCK]},
        ]

    def judged_targets(self):
        return [self.name, "patroni"]

    def pause(self, name):
        self._request(name, "PATCH", "/config", {"pause": True})

    def forbid_failover(self, name):
        path = pathlib.Path(self.path(f"lab/data/{name}/patroni.yml"))
        path.write_text(json.dumps(json.loads(path.read_text()) | {"tags": {"nofailover": True}}))
        with contextlib.suppress(ask.NotReady):  # The response is 202, without JSON.
            self._request(name, "POST", "/reload")
        wait(lambda: self._request(name, "GET", "/patroni").get("tags"), "the tag")

    def _request(self, name, *request):
        return patroni.request(self.lab("show")["certificates"], self.address(name), *request)


class Mariadb(RandomCluster, clusters.Mariadb):
    """Nothing promotes a replica."""

    outage_seconds, own_damage = 20, ("stop_replication",)

    @staticmethod
    def draw(chance):
        members = chance.choice((2, 3))
        return {"members": members, "semi_sync": chance.randrange(members), "timeout": chance.choice((2, 3600))}

    def lab_arguments(self):
        return f"mysql --durable --members {self.size}"

    def prepare_clients(self):
        super().prepare_clients()
        for name in self.names[1 : 1 + self.chosen["semi_sync"]]:
            self.sql(name, "SET GLOBAL rpl_semi_sync_slave_enabled = 1; STOP REPLICA; START REPLICA")
        if self.chosen["semi_sync"]:
            self.sql(self.names[0], f"SET GLOBAL rpl_semi_sync_master_timeout = {self.chosen['timeout']}000")
            self.sql(self.names[0], "SET GLOBAL rpl_semi_sync_master_enabled = 1")

    def stop_replication(self, name):
        self.sql(name, "STOP REPLICA")


class Galera(RandomCluster, clusters.Galera):
    own_damage = ("stop_member",)

    @staticmethod
    def draw(chance):
        return {"members": chance.choice((2, 3, 3, 3)), "first_weight": chance.choice((1, 1, 2, 3))}

    def lab_arguments(self):
        return f"mysql --galera --durable --members {self.size}"

    def prepare_clients(self):
        super().prepare_clients()
        self.sql(self.names[0], f"SET GLOBAL wsrep_provider_options = 'pc.weight={self.chosen['first_weight']}'")
