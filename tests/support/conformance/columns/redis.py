import contextlib

from support import barrier, runbook_pages
from support.conformance.column import Column, QueueColumn, wait
from support.lab.qwlab import ask


class _Redis(Column):
    system, secret = "redis", "redis.password"
    accounts = ()  # the blocks of the README that create the account
    write_check, failover_seconds, disk_options = True, 3, "--set appendonly=yes"

    def command(self, name, *words):
        with ask.Redis(self.address(name), self.node(name)["port"], timeout=30) as server:
            return server.ask(*words)

    @contextlib.contextmanager
    def saved(self, name):
        """Stop the server in this block. It would lose what it received while the barrier waited after the snapshot."""
        barrier.wait(self.path("lab"))
        self.command(name, "SAVE")
        with barrier.same_step():
            yield

    def grant(self):
        self.variables = {"REDIS_NODES": " ".join(self.members())}
        for block in self.accounts:
            self.paste(block)
        for name in self.names:
            self.command(name, "CONFIG", "REWRITE")

    def prepare_write_check(self):
        self.variables = {"REDIS_NODES": " ".join(self.members())}
        self.paste("redis-write-check")
        for name in self.names:
            self.command(name, "CONFIG", "REWRITE")

    def write_through(self, name, data):
        with ask.Redis(self.address(name), self.node(name)["port"], timeout=3) as server:
            server.ask("SET", "bar", data)  # In a Redis Cluster, the key is in the first shard.

    def exhaust_connections(self, clients):
        name = self.leader()
        server = clients.enter_context(ask.Redis(self.address(name), self.node(name)["port"], timeout=30))
        clients.callback(server.ask, "CONFIG", "SET", *server.ask("CONFIG", "GET", "maxclients"))
        server.ask("CONFIG", "SET", "maxclients", 1)

    @contextlib.contextmanager
    def holding_writes(self):
        name = self.leader()
        self.command(name, "CLIENT", "PAUSE", 3_600_000, "WRITE")
        yield
        self.command(name, "CLIENT", "UNPAUSE")

    def deny(self, permission):
        for name in self.names:
            self.command(name, "ACL", "SETUSER", "quorumwatch", permission)


class Redis(_Redis, QueueColumn):
    setup, up = "a primary, 2 replicas and 3 Sentinels, and a stream", "redis --down-after 3000 --sentinels-apart"
    accounts, named, permission, split_brain = ("redis", "redis-streams"), "jobs", "(?i)xinfo", True
    rebuilt_after = ("rolling_restart", "failover", "outage", "partition", "routine")
    skips = {"writes_held": "The pause also holds up the messages of the Sentinels, which then replace the primary."}

    def prepare(self):
        self.names, self.sentinels = self.names[:3], self.names[3:]
        self.variables = {"SENTINELS": " ".join(f"{self.address(name)}:26379" for name in self.sentinels)}
        self.shell("cp redis.password sentinel.password")
        self.paste("sentinel")
        for name in self.sentinels:
            self.command(name, "SENTINEL", "FLUSHCONFIG")
        self.grant()
        self.restore()

    def store_data(self):
        self.command(self.leader(), "MSET", *(f"key-{number // 2}" for number in range(200)))

    def keys(self):
        return {
            "members": self.members(),
            "sentinels": [f"{self.address(name)}:26379" for name in self.sentinels],
            "streams": [self.named],
            "username": "quorumwatch",
            "password_file": self.secret,
            "sentinel_username": "quorumwatch",
            "sentinel_password_file": self.secret,
        }

    def tls_keys(self):
        return {key: value for key, value in super().tls_keys().items() if not key.startswith("sentinel")}

    def stop_member(self, name):
        with self.saved(name):
            super().stop_member(name)

    def fail_over(self):
        old = self.leader()
        wait(lambda: self.command(self.sentinels[0], "SENTINEL", "FAILOVER", "mymaster"), "the failover to begin")
        wait(lambda: self.command(old, "ROLE")[0] == "slave", "the old primary to follow")

    def switch_over(self):
        """The planned failover of the manual. The new primary becomes the first of `names`."""
        blocks = runbook_pages.pages()["QuorumwatchUnplannedElections"].blocks
        self.variables = {
            "REDIS_CLI": "redis-cli",
            "SENTINELS": " ".join(self.keys()["sentinels"]),
            "SENTINEL_MASTER": "mymaster",
        }
        self.shell(next(block.text for block in blocks if block.drill == "switch"))
        self.names = sorted(self.names, key=lambda name: self.command(name, "ROLE")[0] != "master")

    def replace(self, name):
        self.stop_member(name)
        self.erase(name, "redis.conf")
        self.start_member(name)

    def outage(self):
        self.lab("kill", *self.sentinels[:2], self.leader())

    def partition(self):
        old = self.leader()
        self.lab("cut", old)
        promoted = wait(
            lambda: [name for name in self.names if name != old and self.command(name, "ROLE")[0] == "master"],
            "a new primary",
        )
        for name in (old, *promoted):
            self.command(name, "SET", "written-on", name)

    def delete(self):
        self.command(self.leader(), "DEL", self.named)

    def restore(self):
        self.command(self.leader(), "XGROUP", "CREATE", self.named, "workers", "$", "MKSTREAM")

    def revoke(self):
        self.deny("-xinfo")


class RedisCluster(_Redis):
    setup, up = "Redis Cluster with 3 shards of 2 nodes, and a lock", "redis-cluster --down-after 3000"
    accounts, named, permission, leader_scope = ("redis", "redis-cluster"), "jobs:leader", r"cluster\|nodes", "0-5460"
    skips = {
        "wiped": "A wiped Redis Cluster has no slots, so `tests/integration/redis/evidence_test.py` empties one shard instead."
    }

    def prepare(self):
        self.grant()
        self.restore()

    def keys(self):
        return {
            "members": self.members(),
            "shards": "all",
            "username": "quorumwatch",
            "password_file": self.secret,
            "locks": [self.named],
        }

    def tls_keys(self):
        """The other nodes would be discovered at their plain ports."""
        return super().tls_keys() | {"shards": "given", "locks": []}

    def routed(self, words):
        self.shell(f"redis-cli -e -c -h {self.addresses()[0]} {words}")

    def write_once(self):
        self.routed("incr load-$RANDOM")

    def follower(self):
        leader = self.address(self.leader())
        return wait(
            lambda: [name for name in self.names if self.command(name, "ROLE")[:2] == ["slave", leader]], "a replica"
        )[0]

    def stop_member(self, name):
        with self.saved(name):
            super().stop_member(name)

    def fail_over(self):
        new = self.follower()
        self.command(new, "CLUSTER", "FAILOVER")
        wait(lambda: self.command(new, "ROLE")[0] == "master", "the replica to take over")

    def replace(self, name):
        leader, old = self.leader(), self.command(name, "CLUSTER", "MYID")
        self.stop_member(name)
        for other in set(self.names) - {name}:
            self.command(other, "CLUSTER", "FORGET", old)
        self.erase(name, "redis.conf")
        self.start_member(name)
        wait(lambda: self.command(name, "CLUSTER", "MEET", self.address(leader), 6379), "the new node")
        wait(
            lambda: self.command(name, "CLUSTER", "REPLICATE", self.command(leader, "CLUSTER", "MYID")),
            "the new node to replicate",
        )

    def outage(self):
        self.lab("kill", self.follower(), self.leader())

    def heal(self):
        super().heal()
        # A node that was killed has lost its keys.
        wait(
            lambda: all("cluster_state:ok" in self.command(name, "CLUSTER", "INFO") for name in self.names),
            "all slots to be served",
        )
        self.restore()

    def delete(self):
        self.routed(f"del {self.named}")

    def restore(self):
        self.routed(f"set {self.named} job-1")

    def revoke(self):
        self.deny("-cluster|nodes")
