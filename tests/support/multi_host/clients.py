"""Applications that write to the estate's clusters once a second."""

import base64
import contextlib
import itertools
import os
import socket
import struct
import threading
import time

from support.lab.qwlab import ask

# Does not compress and does not fit in one packet, so replication sends full-size packets.
_PAYLOAD = base64.b64encode(os.urandom(1400)).decode()


def sql(address, statement, timeout=10):
    """Runs the statement as the superuser. Raises NotReady unless it succeeds."""
    startup, query = struct.pack("!I", 3 << 16) + b"user\0postgres\0\0", statement.encode() + b"\0"
    try:
        with socket.create_connection((address, 5432), timeout=2) as server:
            server.settimeout(timeout)
            server.sendall(
                struct.pack("!I", len(startup) + 4)
                + startup
                + b"Q"
                + struct.pack("!I", len(query) + 4)
                + query
                + b"X\0\0\0\4"
            )
            reply = server.makefile("rb").read()
    except OSError as problem:
        raise ask.NotReady(str(problem)) from None
    while reply:
        end = 1 + int.from_bytes(reply[1:5])
        if reply.startswith(b"C"):
            return
        if reply.startswith(b"E"):
            raise ask.NotReady(reply[5:end].partition(b"\0M")[2].partition(b"\0")[0].decode())
        reply = reply[end:]
    raise ask.NotReady("connection closed")


class Clients:
    """`addresses` starts with that of the PostgreSQL primary. `etcd(address, path, body)` sends a request to etcd."""

    def __init__(self, addresses, etcd):
        self._addresses, self._etcd = addresses, etcd
        self._stopped = threading.Event()
        self._attempts = {}

    def start(self, large_writes):
        """Writes about 2 kB a second to each cluster, or only increments a counter in Redis."""
        writers = {"redis": lambda: self._write_redis("INCR", "orders")}
        if large_writes:
            writers = {
                "etcd": self._write_etcd,
                "redis": lambda: self._write_redis("SET", "order", _PAYLOAD),
                "postgres": self._write_postgres,
            }
        for system, write in writers.items():
            threading.Thread(
                target=self._repeat, args=(write, self._attempts.setdefault(system, [])), daemon=True
            ).start()

    def stop(self):
        self._stopped.set()

    def report(self, start, end):
        """One line for each system, about the writes between two monotonic times."""
        for system, attempts in self._attempts.items():
            during = [(at, error) for at, error in attempts if start <= at <= end]
            succeeded = [at for at, error in during if error is None]
            gap = max(later - earlier for earlier, later in itertools.pairwise([start, *succeeded, end]))
            errors = [f"; last error: {error[:120]}" for _, error in during if error is not None]
            yield f"{system}: {len(succeeded)} of {len(during)} writes succeeded, longest gap {gap:.0f} s" + "".join(
                errors[-1:]
            )

    def _repeat(self, write, attempts):
        while not self._stopped.wait(1):
            try:
                write()
                attempts.append((time.monotonic(), None))
            except ask.NotReady as problem:
                attempts.append((time.monotonic(), str(problem)))

    def _write_etcd(self):
        body = {"key": base64.b64encode(b"order").decode(), "value": base64.b64encode(_PAYLOAD.encode()).decode()}
        for address in self._addresses[:0:-1]:
            with contextlib.suppress(ask.NotReady):
                return self._etcd(address, "/v3/kv/put", body)
        return self._etcd(self._addresses[0], "/v3/kv/put", body)

    def _write_redis(self, *command):
        """Like clients on both sides of a partition, writes to every Redis that accepts it."""
        errors = []
        for address in self._addresses:
            try:
                with ask.Redis(address, 6379, timeout=0.5) as server:
                    server.ask(*command)
            except ask.NotReady as problem:
                errors.append(problem)
        if len(errors) == len(self._addresses):
            raise errors[0]

    def _write_postgres(self):
        # With a short timeout, abandoned sessions on a frozen disk would use up max_connections.
        sql(self._addresses[0], f"insert into lab values ('{_PAYLOAD}')", timeout=60)
