#!/usr/bin/env tests/python
"""Repairs a Redis split brain in the runbook's order, and runs the runbook's planned failover."""

import contextlib
import html
import json
import os
import re
import subprocess
import unittest

from support import barrier, drills, watching
from support.lab.qwlab import ask
from support.paths import DAEMON
from support.waiting import PATIENCE, until

DATABASE = 3
deep = unittest.skipUnless(os.environ.get("QW_DEEP"), "set QW_DEEP=1")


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
    refusal = "NOREPLICAS"

    def info(self, server, section, field):
        return int(re.search(rf"{field}[:=](\d+)", redis(server, "INFO", section))[1])

    def changes(self, server):
        return self.info(server, "persistence", "rdb_changes_since_last_save")

    def hold(self, server):
        self.before_hold = redis(server, "CONFIG", "GET", "min-replicas-to-write")[1]
        redis(server, *self.command("CONFIG SET min-replicas-to-write 99").split())
        self.assertRaisesRegex(AssertionError, self.refusal, redis, server, *self.command("DEL").split())

    def undo_hold(self, server):
        redis(
            server, *self.command("CONFIG SET min-replicas-to-write VALUE").replace("VALUE", self.before_hold).split()
        )
        redis(server, "CONFIG", "REWRITE")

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

    def repair(self, old, new, *replicas):
        self.hold(old)
        self.step("CLIENT PAUSE 3600000 WRITE")
        redis(old, "CLIENT", "PAUSE", 3600000, "WRITE")

        self.step("--rdb FILE", "redis-check-rdb FILE")
        self.run_tool("redis-cli", "-h", old, "--rdb", "redis-old.rdb")
        self.run_tool("redis-check-rdb", "redis-old.rdb")

        self.step("On `$REDIS_KEEP`, run `CONFIG REWRITE`")
        redis(new, "CONFIG", "REWRITE")

        self.step("REPLICAOF HOST PORT", "CONFIG REWRITE")
        for server in (old, *replicas):
            redis(server, "REPLICAOF", new, 6379)
            redis(server, "CONFIG", "REWRITE")

        self.step("CLIENT UNPAUSE", "CLIENT KILL TYPE normal", "undo its hold", "network")
        redis(old, "CLIENT", "UNPAUSE")
        redis(old, "CLIENT", "KILL", "TYPE", "normal")
        self.undo_hold(old)
        self.lab("heal")

        self.step("master_link_status:up")
        until(lambda: "master_link_status:up" in redis(old, "INFO", "replication"), PATIENCE, "the link")


class Manual(RedisDrill):
    def test_split_brain(self):
        old, replica, new = self.start(2)
        redis(new, "REPLICAOF", "NO", "ONE")
        self.diverge(old, new).stop()
        # The first hold is on the side that turns out to be KEEP.
        self.hold_and_compare(new, old, f"REDIS_DB={DATABASE} REDIS_READ='smembers orders'", "REDIS_READ='get orders'")
        redis(old, "SET", "stray", 1)
        self.assertEqual(self.differences(f"REDIS_DB={DATABASE}"), {old: {"stray"}, new: set()})
        application = self.application(new)
        self.repair(old, new, replica)
        application.stop()
        self.assert_repaired(new, [old, replica], self.saved_rows(), **drills.LOSS)

        redis(new, "SAVE")
        for server, role in ((new, "master"), (old, "slave")):
            self.lab("kill", server)
            with barrier.same_step():
                self.start_server(server)
            self.assertEqual(redis(server, "ROLE")[0], role)
            self.assertEqual(redis(server, "CONFIG", "GET", "min-replicas-to-write")[1], "0")

    @deep
    def test_promotion_that_is_undone_without_the_runbook(self):
        primary, stray = self.start(1)
        redis(stray, "REPLICAOF", "NO", "ONE")
        self.write(primary)
        self.daemon.expect_alert("DivergedWrites")
        redis(stray, "REPLICAOF", primary, 6379)
        self.assert_repaired(primary, [stray])


class StoppedSentinels(RedisDrill):
    def test_nothing_advises_starting_the_sentinels_during_a_split_brain(self):
        """They would demote one primary, and erase its writes."""
        own_step, deferral = "start it with its existing data", "redis shop has a split brain, so follow the runbook"
        old, new = self.start(1, 3)
        for stopped in self.sentinels[:2]:
            self.lab("kill", stopped)
        self.daemon.expect_values('ALERTS{alertname="QuorumwatchQuorumLost",alertstate="firing"}', 1)
        self.first_step("QuorumLost", own_step)

        redis(new, "REPLICAOF", "NO", "ONE")
        self.write(old)
        self.write(new)
        self.daemon.expect_alert("SplitBrain")
        self.first_step("QuorumLost", deferral)

        def views():
            health = self.daemon.get("/api/v1/health")
            paths = [incident["path"] for incident in json.loads(health)["incidents"]]
            paths += ["/", "/metrics", "/api/v1/alerts", "/target/redis/shop"]
            status = subprocess.run(
                [DAEMON, "status"],
                env={"QUORUMWATCH_URL": self.daemon.url},
                capture_output=True,
                text=True,
                check=False,
            )
            self.assertIn("First step:", status.stdout, status.stderr)
            return {"health": health, "status": status.stdout, **{path: self.daemon.get(path) for path in paths}}

        def harmful():
            return [name for name, text in views().items() if own_step in " ".join(text.split())]

        until(lambda: not harmful(), PATIENCE, lambda: f"{harmful()} to withdraw the advice")
        self.assertIn(deferral, self.daemon.get("/metrics"))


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

    def test_held_primary_keeps_responding_to_the_sentinel(self):
        """A Sentinel sends PUBLISH and PING on one connection, so a hold that blocked PUBLISH would cause a failover."""
        primary, replica = self.start_pair()
        self.hold(primary)

        def published():
            return self.info(primary, "commandstats", "cmdstat_publish:calls")

        before = published()
        until(lambda: published() >= before + 3, PATIENCE, "the Sentinel's messages")
        self.assert_held(primary)
        state = sentinel(self.sentinels[0], "MASTER", "mymaster")
        self.assertEqual([state[state.index(key) + 1] for key in ("ip", "flags")], [primary, "master"])
        self.undo_hold(primary)
        self.write(primary)
        self.replicated(primary, replica)

    @deep
    def test_mistaken_promotion(self):
        """The Sentinel repairs this itself, as soon as it reaches the server."""
        primary, stray = self.start_pair()
        application = self.application(primary)
        self.lab("cut", stray)
        redis(stray, "REPLICAOF", "NO", "ONE")
        redis(stray, "PUBLISH", "heartbeat", "extends the log, but is no data")
        self.daemon.expect_alert("SplitBrain")
        self.lab("heal")
        application.stop()
        self.assert_repaired(primary, [stray])

    @deep
    def test_split_brain(self):
        old, new = self.start_pair()
        self.fail_over(old, new)
        application = self.diverge(old, new)
        self.repair(old, new)
        application.stop()
        self.assert_repaired(new, [old], self.saved_rows(), **drills.LOSS)

    @deep
    def test_split_brain_in_which_the_sentinel_is_overruled(self):
        new, old = self.start_pair()
        self.fail_over(new, old)
        application = self.diverge(old, new)
        self.step("SENTINEL REMOVE", "SENTINEL MONITOR")
        sentinel(self.sentinels[0], "REMOVE", "mymaster")
        sentinel(self.sentinels[0], "MONITOR", "mymaster", new, 6379, 1)
        self.repair(old, new)
        application.stop()
        self.assert_repaired(new, [old], self.saved_rows(), **drills.LOSS)

    def switch(self):
        """Pastes the served variables and the planned failover into a shell."""
        (text,) = (block.text for block in drills.PAGES["QuorumwatchUnplannedElections"].blocks if block.drill)
        self.assertIn(text, html.unescape(self.page))
        setup = html.unescape(re.search(r'(?s)<p id="variables">.*?<code>(export.*?)</code></pre>', self.page)[1])
        return subprocess.run(
            ["sh", "-c", setup + text],
            env={"PATH": os.environ["PATH"]},
            text=True,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            timeout=PATIENCE,
            check=False,
        )

    def expect_refusal(self, reason):
        done = self.switch()
        self.assertRegex(done.stdout, f"{reason}.*: nothing was done\n$")
        self.assertEqual(done.returncode, 1)

    def start_for_switch(self):
        """The Sentinel keeps its default periods, with which it is slow to demote a primary."""
        servers = self.start(2, 1, "--down-after", "600000")
        self.page = self.open_runbook("UnplannedElections", "export SENTINELS")
        return servers

    def test_planned_failover_keeps_every_acknowledged_write(self):
        old, *replicas = self.start_for_switch()

        def write_regardless():
            with contextlib.suppress(AssertionError):  # A replica rejects the write.
                self.write(old)

        application = drills.Application(write_regardless)
        self.addCleanup(application.stop)
        done = self.switch()
        self.assertEqual(done.returncode, 0, done.stdout)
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
        self.expect_refusal("down or lagging")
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
        self.expect_refusal("the Sentinel refused the failover")
        application.stop()
        self.write(primary)
        self.replicated(primary, *replicas)


if __name__ == "__main__":
    watching.main()
