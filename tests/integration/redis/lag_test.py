#!/usr/bin/env tests/python
"""What the alerts and `status` say about a Redis replica that lags, cannot synchronize or is not promoted."""

import contextlib
import subprocess

from integration.redis.sides_test import redis
from support import sides, watching
from support.lab.qwlab import ask
from support.paths import DAEMON
from support.waiting import PATIENCE, until


class RedisLag(sides.Sides):
    system, title, port = "redis", "Redis", 6379

    def test_paused_replica_has_received_the_data(self):
        primary, replica = self.up("redis", "--replicas", "1", "--sentinels", "0")
        self.watch_pair(primary, replica)
        redis(replica, "CLIENT", "PAUSE", 600_000, "WRITE")
        self.expect_lag("unapplied", lambda: redis(primary, "INCR", "orders"))

    def test_status_shows_the_failover_and_the_refused_writes(self):
        old, new = self.up("redis", "--replicas", "1", "--sentinels", "0")
        self.watch_pair(old, new)
        redis(old, "FAILOVER")

        def status():
            with contextlib.suppress(ask.NotReady):
                redis(old, "INCR", "orders")
            environment = {"QUORUMWATCH_URL": self.daemon.url}
            return subprocess.check_output([DAEMON, "status", "shop"], env=environment, text=True)

        until(lambda: f"refuses their writes: {old}:6379." in status(), 2 * PATIENCE, status, pause=1)
        self.assertRegex(status(), rf"(?s)^Health: healthy.*Last 15 minutes:.*shop: {new}:6379: became leader")

    def test_missing_primary_says_why_no_replica_is_promoted(self):
        options = ("--sentinels", "1", "--sentinels-apart", "--fast", "--set", "replica-priority=0")
        primary, replica, sentinel = self.up("redis", "--replicas", "1", *options)
        self.watch_pair(primary, replica, sentinels=[sentinel])
        self.lab("kill", "redis-1")
        self.daemon.expect_alert("NoLeader", "will not promote this replica, because its replica-priority is 0")

    def test_broken_link_says_that_the_synchronization_keeps_restarting(self):
        primary, replica = self.up("redis", "--replicas", "1", "--sentinels", "0")
        self.watch_pair(primary, replica)
        redis(primary, "MSET", *(word for key in range(100) for word in (key, 1)))
        for setting, value in (
            ("rdb-key-save-delay", 50_000),
            ("repl-diskless-sync-delay", 0),
            ("repl-backlog-size", "16kb"),
            ("client-output-buffer-limit", "replica 64kb 0 0"),
        ):
            redis(primary, "CONFIG", "SET", setting, value)

        def is_explained():
            redis(primary, "SET", "blob", "x" * 200_000)
            return "full synchronization again and again" in str(self.daemon.alerts("ReplicationLinkDown"))

        until(is_explained, 2 * PATIENCE, self.daemon.alerts, pause=0.2)


if __name__ == "__main__":
    watching.main()
