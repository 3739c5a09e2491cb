#!/usr/bin/env tests/python
"""What Redis shows without the write check. These tests have recordings in tests/replay/evidence."""

import contextlib
import socket
from pathlib import Path

from support import barrier
from support.default_daemons import ROUNDS_UNTIL_A_PAGE, DefaultDaemons, clients, deep
from support.lab.qwlab import ask
from support.watching import main


def command(address, *words):
    with ask.Redis(address, 6379, timeout=3) as server:
        return server.ask(*words)


@contextlib.contextmanager
def blocked(address, *commands):
    with contextlib.ExitStack() as sockets:
        for line in commands:
            sockets.enter_context(socket.create_connection((address, 6379))).sendall(line.encode() + b"\r\n")
        yield


@deep
class Evidence(DefaultDaemons):
    def test_pause(self):
        paused, idle, briefly = (self.servers("redis", "--replicas", "0", "--sentinels", "0")[0] for _ in range(3))
        hung = self.start_daemon("hung", "redis", [paused])
        workers = self.start_daemon("workers", "redis", [idle])
        failover = self.start_daemon("failover", "redis", [briefly])
        with (
            blocked(idle, *["BLPOP jobs 0"] * 3, "XREAD BLOCK 0 STREAMS events $", "BLPOP other 600"),
            clients(3, lambda: command(paused, "INCR", "visits")),
            clients(3, lambda: command(briefly, "INCR", "visits")),
        ):
            command(paused, "CLIENT", "PAUSE", 600_000, "WRITE")
            command(briefly, "CLIENT", "PAUSE", 40_000, "WRITE")
            workers.rounds(4)
            command(idle, "CONFIG", "RESETSTAT")
            self.await_page(hung, "WritesFailing", "CLIENT PAUSE")
            self.stop_daemon("hung")
            hung = self.start_daemon("hung", "redis", [paused])
            for _ in range(ROUNDS_UNTIL_A_PAGE):
                self.assertEqual([alert["state"] for alert in hung.alerts("WritesFailing")], ["firing"])
                hung.rounds(1)
            command(paused, "CLIENT", "UNPAUSE")
            hung.expect_resolved()
            workers.expect_quiet()
            failover.expect_quiet()

    def test_cluster(self):
        addresses = self.servers("redis-cluster", "--down-after", "15000")
        names = {node["address"]: name for name, node in self.lab("show")["nodes"].items()}
        seed = next(address for address in addresses if command(address, "ROLE")[0] == "slave")
        first = min(command(seed, "CLUSTER", "SLOTS"))[2][0]
        for address in addresses:
            command(address, "CONFIG", "SET", "maxmemory-policy", "volatile-lru")
        command(first, "MSET", *(f"{{bar}}{number // 2}" for number in range(200)))
        daemon = self.start_daemon("seed", "redis", [seed])
        daemon.expect_values("count(q_member_up == 1)", 6)

        self.lab("kill", names[seed])
        self.stop_daemon("seed")
        daemon = self.start_daemon("seed", "redis", [seed])
        daemon.expect_values("count(q_member_up == 1)", 5)
        daemon.rounds(8)
        self.assertEqual(daemon.fired(), set())
        self.stop_daemon("seed")
        self.lab("start", names[seed])

        daemon = self.start_daemon("empty", "redis", addresses)
        command(first, "SAVE")
        self.restart(names[first])
        daemon.rounds(6)
        self.assertEqual((command(first, "DBSIZE"), daemon.values("q_cluster_reset")), (100, []))
        Path(self.path("lab/data"), names[first], "dump.rdb").unlink()
        self.restart(names[first])
        self.await_page(daemon, "ClusterReset", "")
        daemon.expect_values('q_cluster_reset{scope="0-5460"}', 1)

    def test_a_cache_restarts_empty(self):
        (address,) = self.servers("redis", "--replicas", "0", "--sentinels", "0")
        (name,) = self.lab("show")["nodes"]
        command(address, "EVAL", "for key = 1, 500 do redis.call('SET', key, 'page', 'EX', 3600) end", 0)
        command(address, "SAVE")
        daemon = self.start_daemon("cache", "redis", [address])
        daemon.rounds(3)
        self.lab("kill", name)
        Path(self.path("lab/data"), name, "dump.rdb").unlink()
        with barrier.same_step():
            self.lab("start", name)
        daemon.rounds(ROUNDS_UNTIL_A_PAGE)
        self.assertEqual(command(address, "DBSIZE"), 0)
        daemon.expect_quiet()

    def restart(self, name):
        """Within the node timeout, so that the node stays a master."""
        self.lab("kill", name)
        with barrier.same_step():
            self.lab("start", name)


if __name__ == "__main__":
    main()
