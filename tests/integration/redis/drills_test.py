#!/usr/bin/env -S PYTHONPATH=tests /usr/bin/python3 -B
"""Repair drills for Redis, with and without Sentinel."""

import contextlib
import subprocess

from support import drills, watching
from support.lab.qwlab import ask
from support.waiting import PATIENCE, until

DATABASE = 3


def redis(server, *words):
    try:
        with ask.Redis(server, 6379, timeout=PATIENCE) as connection:
            connection.ask("SELECT", DATABASE)
            return connection.ask(*words)
    except ask.NotReady as error:
        raise AssertionError(error) from None


def sentinel(server, *words):
    with ask.Redis(server, 26379, timeout=PATIENCE) as connection:
        return connection.ask("SENTINEL", *words)


class RedisDrill(drills.Drill):
    system, title, port = "redis", "Redis", 6379
    shell = ("sh",)

    def insert(self, server, number):
        redis(server, "SADD", "orders", number)

    def rows(self, server):
        return set(map(int, redis(server, "SMEMBERS", "orders")))

    def start(self, replicas, sentinels=0, *options):
        nodes = self.up(
            "redis", "--replicas", str(replicas), "--sentinels", str(sentinels), "--sentinels-apart", *options
        )
        servers, self.sentinels = nodes[: replicas + 1], nodes[replicas + 1 :]
        self.write(servers[0])
        self.replicated(*servers)
        self.watch(servers, **({"sentinels": self.sentinels} if sentinels else {}))
        return servers

    def sides(self, old, new):
        return {"REDIS_OLD": self.member(old), "REDIS_NEW": self.member(new)}

    def saved_rows(self):
        """Loads the copy into an empty server."""
        socket = self.work / "socket"
        server = subprocess.Popen(
            [
                "redis-server",
                "--port",
                "0",
                "--unixsocket",
                socket,
                "--dir",
                self.work,
                "--dbfilename",
                "redis-old.rdb",
            ],
            stdout=subprocess.DEVNULL,
        )
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)
        command = ["redis-cli", "-s", socket, "-n", str(DATABASE), "smembers", "orders"]
        return until(
            lambda: set(map(int, subprocess.run(command, capture_output=True, check=False).stdout.split())),
            PATIENCE,
            "the copy to load",
            ignoring=ValueError,
        )

    def repair(self):
        self.take("SplitBrain", "stop")
        self.take("SplitBrain", "copy")
        self.take("SplitBrain", "discard")


class Manual(RedisDrill):
    def test_mistaken_promotion(self):
        primary, stray = self.start(1)
        application = self.application(primary)
        redis(stray, "REPLICAOF", "NO", "ONE")
        self.expect_recommendation(primary)
        self.expect_refusal("SplitBrain", "stop", "only REDIS_OLD is receiving writes", **self.sides(primary, stray))
        self.repair()
        application.stop()
        self.assert_repaired(primary, [stray])
        self.expect_refusal("SplitBrain", "stop", "not two primaries", **self.sides(primary, stray))

    def test_promotion_that_is_undone_without_the_runbook(self):
        primary, stray = self.start(1)
        redis(stray, "REPLICAOF", "NO", "ONE")
        self.write(primary)
        self.daemon.expect_alert("DivergedWrites")
        redis(stray, "REPLICAOF", primary, 6379)
        self.assert_repaired(primary, [stray])

    def test_failover_with_a_late_write(self):
        old, new = self.start(1)
        redis(new, "REPLICAOF", "NO", "ONE")
        self.write(old)
        application = self.application(new)
        self.expect_recommendation(new)
        self.expect_refusal("SplitBrain", "discard", "no intact copy")
        self.take("SplitBrain", "copy")
        self.write(old)
        self.expect_refusal("SplitBrain", "discard", "no intact copy")
        self.take("SplitBrain", "stop")
        self.take("SplitBrain", "copy")
        copy = self.work / "redis-old.rdb"
        copy.write_bytes(copy.read_bytes()[:-10])
        self.expect_refusal("SplitBrain", "discard", "no intact copy")
        self.take("SplitBrain", "copy")
        self.take("SplitBrain", "discard")
        application.stop()
        self.assert_repaired(new, [old], self.saved_rows(), **drills.LOSS)

    def test_writes_on_both_sides(self):
        """The older primary is kept, and the promoted one has a replica."""
        primary, promoted, replica = self.start(2)
        redis(promoted, "REPLICAOF", "NO", "ONE")
        redis(replica, "REPLICAOF", promoted, 6379)
        staying, moving = self.application(primary), self.application(promoted)
        self.expect_no_recommendation()
        moving.stop()
        until(lambda: self.rows(replica) == self.rows(promoted), PATIENCE, "replication", ignoring=AssertionError)
        self.open_runbook("ReplicationLinkDown", member=self.member(replica))
        self.expect_refusal(
            "ReplicationLinkDown", "repoint", "data that the primary lacks", REDIS_LEADER=self.member(primary)
        )
        sides = self.sides(promoted, primary)
        redis(promoted, "CONFIG", "SET", "repl-ping-replica-period", 1)
        self.take("SplitBrain", "stop", **sides)
        self.take("SplitBrain", "copy", **sides)
        offset = redis(promoted, "ROLE")[1]
        until(lambda: redis(promoted, "ROLE")[1] != offset, PATIENCE, "a ping to the replica")
        self.take("SplitBrain", "discard", **sides)
        staying.stop()
        self.assert_repaired(primary, [promoted, replica], self.saved_rows(), **drills.LOSS)
        self.daemon.expect_alert("DivergedWrites", f"only to {self.member(promoted)}")

    def test_dead_primary(self):
        primary, behind, best = self.start(2)
        self.open_runbook("NoLeader")
        self.expect_refusal("NoLeader", "promote", "is a primary", REDIS_NEW=self.member(best))
        redis(behind, "REPLICAOF", primary, 1)
        self.write(primary)
        self.replicated(best)
        self.lab("kill", primary)
        self.daemon.expect_values("q_replication_link_up", 0, 0)
        self.expect_refusal("NoLeader", "promote", "has data that REDIS_NEW lacks", REDIS_NEW=self.member(behind))
        self.take("NoLeader", "promote", REDIS_NEW=self.member(best))
        self.replicated(behind)

        redis(behind, "REPLICAOF", primary, 6379)
        self.open_runbook("ReplicationLinkDown", "export REDIS_LEADER", member=self.member(behind))
        self.take("ReplicationLinkDown", "repoint")
        self.assert_repaired(best, [behind], **drills.DEAD)


class WithSentinel(RedisDrill):
    """The Sentinel's timeout is long, so that a busy machine causes no failover."""

    def start_pair(self):
        return self.start(1, 1, "--fast", "--down-after", "600000")

    def fail_over(self, old, new):
        self.lab("cut", old)
        until(
            lambda: sentinel(self.sentinels[0], "FAILOVER", "mymaster"),
            PATIENCE,
            "a replica to be eligible",
            ignoring=ask.NotReady,
        )
        until(lambda: new in sentinel(self.sentinels[0], "MASTER", "mymaster"), PATIENCE, "the failover to end")

    def test_mistaken_promotion(self):
        """The Sentinel repairs this itself, as soon as it reaches the server."""
        primary, stray = self.start_pair()
        application = self.application(primary)
        self.lab("cut", stray)
        redis(stray, "REPLICAOF", "NO", "ONE")
        redis(stray, "PUBLISH", "heartbeat", "extends the log, but is no data")
        self.expect_recommendation(primary)
        self.expect_refusal("SplitBrain", "stop", "do not name REDIS_NEW", **self.sides(primary, stray))
        self.lab("heal")
        application.stop()
        self.assert_repaired(primary, [stray])

    def test_failover(self):
        old, new = self.start_pair()
        self.fail_over(old, new)
        self.write(old)
        application = self.application(new)
        self.expect_recommendation(new)
        self.repair()
        self.lab("heal")
        application.stop()
        self.assert_repaired(new, [old], self.saved_rows(), **drills.LOSS)

    def test_failover_with_writes_on_both_sides(self):
        old, new = self.start_pair()
        self.fail_over(old, new)
        moving, staying = self.application(old), self.application(new)
        self.expect_no_recommendation()
        moving.stop()
        self.expect_recommendation(new)
        self.repair()
        self.lab("heal")
        staying.stop()
        self.assert_repaired(new, [old], self.saved_rows(), **drills.LOSS)

    def start_for_switch(self):
        """The Sentinel keeps its default periods, with which it is slow to demote a primary."""
        servers = self.start(2, 1, "--down-after", "600000")
        self.open_runbook("UnplannedElections", "export SENTINELS")
        return servers

    def test_planned_failover_keeps_every_acknowledged_write(self):
        old, *replicas = self.start_for_switch()

        def write_regardless():
            with contextlib.suppress(AssertionError):  # A replica rejects the write.
                self.write(old)

        application = drills.Application(write_regardless)
        self.addCleanup(application.stop)
        self.take("UnplannedElections", "switch")
        application.stop()
        role, new, *_ = redis(old, "ROLE")
        self.assertEqual(role, "slave")
        self.assert_repaired(new, [old, *replicas])
        self.daemon.expect_quiet()

    def test_planned_failover_is_refused_without_harm(self):
        primary, *replicas = self.start_for_switch()
        application = self.application(primary)
        self.lab("stop", replicas[0])
        self.write(primary)
        self.expect_refusal("UnplannedElections", "switch", "down or lagging")
        self.lab("cont", replicas[0])
        sentinel(self.sentinels[0], "DEBUG", "info-period", 500)
        for replica in replicas:
            redis(replica, "CONFIG", "SET", "replica-priority", 0)
        until(
            lambda: all(
                row[row.index("slave-priority") + 1] == "0"
                for row in sentinel(self.sentinels[0], "REPLICAS", "mymaster")
            ),
            PATIENCE,
            "the Sentinel to have no eligible replica",
        )
        self.expect_refusal("UnplannedElections", "switch", "the Sentinel refused the failover")
        application.stop()
        self.write(primary)
        self.replicated(primary, *replicas)

    def test_dead_primary_without_a_quorum(self):
        primary, *replicas = self.start(2, 1, "--fast", "--quorum", "2", "--down-after", "5000")
        # A replica is eligible for five of these periods after its last INFO, which comes once a second.
        sentinel(self.sentinels[0], "DEBUG", "ping-period", 1000)
        self.open_runbook("NoLeader")
        self.expect_refusal("NoLeader", "promote", "is a primary")
        self.lab("kill", primary)
        self.daemon.expect_values('q_sentinel_master_down{kind="subjective"}', 1)
        self.take("NoLeader", "promote")
        (new,) = until(
            lambda: set(replicas) & set(sentinel(self.sentinels[0], "MASTER", "mymaster")),
            PATIENCE,
            "the failover to end",
        )
        sentinel(self.sentinels[0], "SET", "mymaster", "quorum", 1)
        self.assert_repaired(new, replicas, **drills.DEAD)


if __name__ == "__main__":
    watching.main()
