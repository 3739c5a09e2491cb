#!/usr/bin/env tests/python
"""What MongoDB shows without the write check. These tests have recordings in tests/replay/evidence."""

import contextlib

from integration.mongodb.mongodb_cluster import MongoCluster, eventually, of
from support.default_daemons import ROUNDS_UNTIL_A_PAGE, DefaultDaemons, clients, deep
from support.lab.qwlab import mongodb
from support.lab.qwlab.mongodb_wire import Client
from support.waiting import PATIENCE, until
from support.watching import main


@contextlib.contextmanager
def application(address, count, user="shop", **concern):
    """Each client keeps its connection. Unlike `shop`, the user `lab` bypasses a write block."""
    insert = {"insert": "rows", "documents": [{}], "writeConcern": concern or {"w": 1}}
    with contextlib.ExitStack() as running:
        for _ in range(count):
            client = running.enter_context(Client(address, mongodb.PORT, ("admin", user, user), timeout=300))
            running.enter_context(clients(1, lambda client=client: client.run(insert, "lab")))
        yield


@deep
class Evidence(MongoCluster, DefaultDaemons):
    def start(self, *options):
        self.start_set(*options)
        shop = {"createUser": "shop", "pwd": "shop", "roles": ["readWriteAnyDatabase"]}
        mongodb.run(self.primary(), shop)
        return self.primary()

    def watch_as(self, name):
        return self.start_daemon(
            name, "mongodb", self.addresses, username="quorumwatch", password_file="mongodb.password"
        )

    @contextlib.contextmanager
    def locked(self, address):
        with mongodb.connect(address) as backup:
            backup.run({"fsync": 1, "lock": True})
            try:
                yield
            finally:
                backup.run({"fsyncUnlock": 1})

    def test_lock(self):
        primary = self.start("--members", "1")
        daemon = self.watch_as("routine")
        with self.locked(primary):
            daemon.rounds(ROUNDS_UNTIL_A_PAGE)
        with application(primary, 3), self.locked(primary):
            daemon.rounds(6)
        daemon.expect_quiet()
        self.stop_daemon("routine")

        daemon = self.watch_as("hung")
        with application(primary, 3), self.locked(primary):
            # A write that the lock catches before its commit raises CommitsHang, which is then the only page.
            daemon.expect_text("writes wait for a lock, such as that of fsyncLock")
            until(daemon.fired, PATIENCE, "the page")
            daemon.rounds(ROUNDS_UNTIL_A_PAGE)
            self.assertIn(daemon.fired(), ({"WritesFailing"}, {"CommitsHang"}))
        daemon.expect_resolved()

    def test_write_block(self):
        primary = self.start("--members", "1")
        mongodb.run(primary, {"setUserWriteBlockMode": 1, "global": True})
        daemon = self.watch_as("migration")
        with application(primary, 1, user="lab"):
            daemon.rounds(ROUNDS_UNTIL_A_PAGE)
        daemon.expect_quiet()
        self.stop_daemon("migration")

        daemon = self.watch_as("forgotten")
        with application(primary, 1):
            self.await_page(daemon, "WritesFailing", "setUserWriteBlockMode")
            mongodb.run(primary, {"setUserWriteBlockMode": 1, "global": False})
            daemon.expect_resolved()

    def test_arbiter(self):
        primary = self.start("--members", "2", "--arbiters", "1")
        secondary = self.name_of(next(address for address in self.addresses[:2] if address != primary))
        daemon = self.watch_as("daemon")
        self.lab("kill", secondary)
        with application(primary, 1):
            daemon.rounds(ROUNDS_UNTIL_A_PAGE)
        self.assertEqual(daemon.values('q_service_up{operation="write"}'), [])
        with application(primary, 1, w="majority", wtimeout=1000):
            self.await_page(daemon, "WritesFailing", "request a majority time out")
        self.stop_daemon("daemon")

        daemon = self.watch_as("waiting")
        with application(primary, 4, w="majority"):
            try:
                self.await_page(daemon, "WritesFailing", "wait for the majority")
            finally:
                self.lab("start", secondary)

    def roll_back(self, daemon, meanwhile=lambda name: None, **concern):
        """Cuts the primary off while clients write. Returns the former primary, once it has rolled back."""
        self.await_replication()
        old = self.primary()
        with application(old, 2, **concern):
            daemon.rounds(7)
            self.lab("cut", self.name_of(old))
            eventually(lambda: not mongodb.primaries([old]), "the primary to step down")
        mongodb.write(self.primary(but=old))
        meanwhile(self.name_of(old))
        self.lab("heal", self.name_of(old))
        self.await_replication()
        return old

    def test_rollback(self):
        self.start()
        daemon = self.watch_as("majority")
        old = self.roll_back(daemon, w="majority")
        daemon.expect_values(f"q_mongodb_rollbacks_total{of(old)}", 1)
        with application(self.primary(), 2):
            daemon.rounds(4)
            mongodb.run(self.primary(), {"replSetStepDown": 15})
        self.await_replication()
        daemon.rounds(3)
        self.assertEqual(daemon.values("q_discarded_writes"), [])
        self.stop_daemon("majority")

        def restart_daemon(_):
            self.stop_daemon("acknowledged")
            self.watch_as("acknowledged")

        daemon = self.watch_as("acknowledged")
        old = self.roll_back(daemon, restart_daemon)
        self.await_page(daemon, "DivergedWrites", old)
        restart_daemon(None)
        daemon.expect_values(f"q_discarded_writes{of(old)}", 1)
        self.stop_daemon("acknowledged")

        daemon = self.watch_as("crash")
        old = self.roll_back(daemon, lambda name: (self.lab("kill", name), self.lab("start", name)))
        self.await_page(daemon, "DivergedWrites", old)


if __name__ == "__main__":
    main()
