#!/usr/bin/env tests/python
"""The advice in a Redis split brain."""

from support import sides, watching
from support.lab.qwlab import ask
from support.waiting import PATIENCE, until


def redis(server, *words):
    with ask.Redis(server, 6379, timeout=PATIENCE) as connection:
        return connection.ask(*words)


class Redis(sides.Sides):
    system, title, port = "redis", "Redis", 6379

    def start(self):
        old, new = self.up("redis", "--replicas", "1", "--sentinels", "0")
        redis(old, "SET", "session", 1)
        until(lambda: redis(new, "EXISTS", "session"), PATIENCE, "the key to be replicated")
        self.watch_pair(old, new)
        return old, new

    def test_one_key_outweighs_any_traffic(self):
        old, new = self.start()
        redis(new, "REPLICAOF", "NO", "ONE")
        self.daemon.rounds(4, lambda: redis(old, "INCR", "heartbeat"))
        self.expect_kept(old)

        redis(new, "SET", "order", 1)
        self.daemon.rounds(13, lambda: redis(old, "INCR", "heartbeat"))
        self.assert_no_side_is_kept()
        self.expect_advice("you must choose", "B of log")
        self.expect_sides_on_incident_page("you must choose")

        redis(new, "REPLICAOF", new, 6379)
        self.daemon.expect_alert("ReplicationLinkDown", new)
        self.assert_no_side_is_kept()

    def test_sentinel_decides_only_while_nothing_is_lost(self):
        """The Sentinel's timeout is long, so that a busy machine causes no failover."""
        options = ("--sentinels", "1", "--sentinels-apart", "--fast", "--down-after", "600000")
        primary, stray, sentinel = self.up("redis", "--replicas", "1", *options)
        self.watch_pair(primary, stray, sentinels=[sentinel])
        self.lab("cut", "redis-2")
        redis(stray, "REPLICAOF", "NO", "ONE")
        self.expect_kept(primary)
        redis(stray, "SET", "order", 1)
        self.expect_advice("you must choose", "will demote this side on contact")

    def test_primary_that_restarts_empty(self):
        old, new = self.start()
        self.lab("kill", "redis-1")
        redis(new, "REPLICAOF", "NO", "ONE")
        self.lab("start", "redis-1")
        self.daemon.expect_values("q_leader_claim", 1, 1)
        self.assertFalse(redis(old, "EXISTS", "session"))
        self.daemon.rounds(6, lambda: redis(old, "INCR", "heartbeat"))
        self.assert_no_side_is_kept()
        self.expect_advice("you must choose", "no common history")


if __name__ == "__main__":
    watching.main()
