import contextlib
import os
import socket

from support import barrier
from support.conformance.column import wait
from support.conformance.columns import redis
from support.conformance.harmless.column import Bound, Harmless
from support.lab.qwlab import ask

_CONNECTIONS = "One to each server, and one more to each primary"


class _Redis(Harmless):
    has_aof = False

    def info(self, name, section):
        with ask.Redis(self.address(name), 6379, timeout=30) as server:
            return server.info(section)

    def follow_manual(self):
        self.variables = {"REDIS_NODES": " ".join(self.members())}
        super().follow_manual()
        for name in self.names:
            self.command(name, "CONFIG", "REWRITE")

    def write_through(self, name, data):
        super().write_through(name, data[:16])

    def kill(self, name):
        with self.saved(name):
            super().kill(name)

    def seed(self):
        self.command(self.leader(), "SET", "{bar}order", "paid")

    def application_state(self):
        leader = self.leader()
        keys = set(self.command(leader, "KEYS", "*")) - {"bar"}
        if self.has_aof:
            keys.discard("quorumwatch:write-check:0")
        return keys, self.command(leader, "GET", "{bar}order")

    def assert_replicating(self):
        def is_replicated():
            with ask.Redis(self.address(self.leader()), 6379, timeout=30) as server:
                server.ask("SET", "bar", "replicated")
                return server.ask("WAIT", self.replicas, 2000) >= self.replicas

        wait(is_replicated, "the write on all replicas")

    @contextlib.contextmanager
    def downstream(self):
        """A subscriber to all keyspace notifications."""
        leader = self.leader()
        self.command(leader, "CONFIG", "SET", "notify-keyspace-events", "KA")
        with socket.create_connection((self.address(leader), 6379), 30) as subscriber, subscriber.makefile() as lines:
            subscriber.sendall(b"PSUBSCRIBE *keyspace*\r\n")
            lines.readline()
            yield
            self.assert_replicating()
            keys = (line.strip().partition(":")[2] for line in lines if line.startswith("__keyspace"))
            notified = set(iter(lambda: next(keys), "bar"))
        self.assertEqual(notified, {"quorumwatch:write-check:0"} if self.has_aof else set())

    def footprint(self):
        leader = self.leader()
        persistence = self.info(leader, "persistence")
        return {
            "connections": self.daemon_connections(),
            "keys": self.command(leader, "DBSIZE"),
            "changes": int(persistence["rdb_changes_since_last_save"]),
            "AOF bytes": int(persistence.get("aof_current_size", 0)),
        }

    def rotate_password(self):
        """Repeats the manual's first block, which must keep the grants of the others."""
        self.write(self.secret, os.urandom(8).hex())
        self.paste("redis")
        for name in self.names:
            self.command(name, "CLIENT", "KILL", "USER", "quorumwatch")
            self.command(name, "CONFIG", "REWRITE")

    @contextlib.contextmanager
    def down(self, name):
        """The host loses power, so connections time out."""
        self.kill(name)
        with barrier.same_step():
            self.lab("cut", name)
            self.lab("cut", name, "--from", *self.fleet.daemons)
        yield
        self.heal()

    @contextlib.contextmanager
    def blocked_writes(self):
        leader = self.leader()
        self.command(leader, "CLIENT", "PAUSE", 600_000, "WRITE")
        yield leader


def _bounds_without_aof(connections):
    unchanged = dict.fromkeys(("keys", "changes", "AOF bytes"), Bound("changes no key"))
    return unchanged | {"connections": Bound(_CONNECTIONS, fixed=3 * connections)}


class Redis(_Redis, redis.Redis):
    setup, up = "3 hosts, each with a data node and a Sentinel", "redis --down-after 3000"
    setup_blocks = ("sh redis", "sh redis-streams", "sh redis-write-check")
    replicas, bounds = 2, _bounds_without_aof(connections=7)
    true_pages = {"old_leader": {"SplitBrain": "The old primary accepts writes until a Sentinel demotes it."}}

    def keys(self):
        return super().keys() | {"sentinel_password_file": "sentinel.password"}

    @contextlib.contextmanager
    def downstream(self):
        """Also a writable replica at another site, which has a target of its own."""
        (standby,) = self.lab("up", "redis", "--replicas", "0", "--sentinels", "0")["started"]
        self.command(standby, "CONFIG", "SET", "replica-read-only", "no")
        self.command(standby, "REPLICAOF", self.address(self.follower()), 6379)
        with super().downstream():
            yield [self.checked_target({"members": [self.address(standby)]}) | {"name": "standby"}]
        wait(lambda: self.command(standby, "GET", "bar") == "replicated", "the write on the standby")
        self.lab("remove", standby)

    @contextlib.contextmanager
    def serving_tls(self):
        """The proxies serve only the data nodes."""
        with super().serving_tls() as (keys, directory):
            yield {key: value for key, value in keys.items() if not key.startswith("sentinel")}, directory

    def member_states(self):
        yield from super().member_states()
        yield "a Sentinel misses a failover", self.isolated_sentinel(self.leader())

    @contextlib.contextmanager
    def isolated_sentinel(self, host):
        self.kill(host)
        with barrier.same_step():
            self.lab("cut", host)
        yield
        self.heal()

    @contextlib.contextmanager
    def returned_leader(self):
        """The Sentinels cannot demote the old primary while their user lacks REPLICAOF."""
        old = self.leader()
        self.command(old, "ACL", "SETUSER", "default", "-slaveof", "-replicaof")
        self.command(old, "CONFIG", "REWRITE")
        self.kill(old)
        wait(self.accepts_write, "a new primary")
        self.fleet.await_checks()
        self.start_member(old)
        self.assertEqual(self.command(old, "ROLE")[0], "master")
        yield
        self.assertEqual(self.command(old, "ROLE")[0], "master")
        self.assertNotIn("cmdstat_set", self.info(old, "commandstats"))
        self.command(old, "ACL", "SETUSER", "default", "+@all")
        self.settle()


class RedisAof(Redis):
    setup, up, has_aof = "the same with an append-only file", Redis.up + " --set appendonly=yes", True
    bounds = Redis.bounds | {
        "keys": Bound("one key on each primary", fixed=1),
        "changes": Bound("counts as one change", per_check=1),
        "AOF bytes": Bound("under 100 bytes for each check", per_check=100),
    }


class RedisCluster(_Redis, redis.RedisCluster):
    setup_blocks = ("sh redis", "sh redis-cluster", "sh redis-write-check")
    replicas, bounds = 1, _bounds_without_aof(connections=9)

    def keys(self):
        return super().keys() | {"locks": []}

    @contextlib.contextmanager
    def serving_tls(self):
        """The other nodes would be discovered at their plain ports."""
        leader = self.names.index(self.leader())
        with super().serving_tls() as (keys, directory):
            yield keys | {"shards": "given", "members": [keys["members"][leader]]}, directory

    @contextlib.contextmanager
    def down(self, name):
        """Every shard must still be verified, not just those that have both nodes."""
        with super().down(name):
            wait(lambda: set(self.fleet.totals('q_service_up{operation="write"}')) == {3}, "a check of each shard")
            yield

    @contextlib.contextmanager
    def returned_leader(self):
        """No client writes to the frozen primary, which would execute that write when it resumes."""
        old, new = self.leader(), self.follower()
        changes = self.info(old, "persistence")["rdb_changes_since_last_save"]
        self.hang(old)
        with barrier.same_step():
            self.lab("cut", old)
        wait(lambda: self.command(new, "ROLE")[0] == "master", "a new primary")
        self.fleet.await_checks()
        self.lab("cont", old)
        yield
        self.assertEqual(self.info(old, "persistence")["rdb_changes_since_last_save"], changes)
        self.heal()
