#!/usr/bin/env -S PYTHONPATH=tests /usr/bin/python3 -B
"""Where the lag of a Redis replica is, and what `status` shows after a failover."""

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


if __name__ == "__main__":
    watching.main()
