"""The applications that use a cluster. What they experience is the truth against which the alerts are scored."""

import bisect
import contextlib
import itertools
import threading
import time
from typing import NamedTuple

from support.multi_host.campaign.connections import FAILURES

# A consumer fails while a message has waited for this long.
_LONGEST_WAIT_SECONDS = 10
# A member counts as accepting writes between two writes that are at most this far apart.
_WRITING_GAP_SECONDS = 3


class Write(NamedTuple):
    number: int
    acknowledged: float
    member: str


def two_writer_periods(writes):
    """The periods in which two members both acknowledged writes."""
    periods, latest = [], {}
    for write in sorted(writes, key=lambda write: write.acknowledged):
        period = latest.get(write.member)
        if period and write.acknowledged - period[1] <= _WRITING_GAP_SECONDS:
            period[1] = write.acknowledged
        else:
            latest[write.member] = [write.acknowledged] * 2
            periods.append(latest[write.member])
    overlaps = ([later[0], min(earlier[1], later[1])] for earlier, later in itertools.combinations(periods, 2))
    return [[start, end] for start, end in overlaps if start < end]


def waiting_seconds(writes, progress, at):
    """The age of a consumer's backlog. `progress` has the time of each delivery, and the highest number until then."""
    deliveries = bisect.bisect(progress, at, key=lambda entry: entry[0])
    highest = progress[deliveries - 1][1] if deliveries else 0
    return max([0, *(at - write.acknowledged for write in writes if write.number > highest)])


class _Client(threading.Thread):
    def __init__(self, cluster, stopped):
        super().__init__(daemon=True)
        self._cluster, self._stopped = cluster, stopped
        self._connection = None
        self.member = None  # of the last successful request
        self.last_error = ""

    def _disconnect(self):
        if self._connection:
            self._connection.close()
        self._connection = None

    def _try_members(self, request, preferred=None):
        """Whether `request` succeeded on the open connection, or on a new connection to any member."""
        if self._connection and self._try(request, self.member):
            return True
        if preferred and self._try(request, preferred):
            return True
        return any(self._try(request, member) for member in self._cluster.candidates(self.member))

    def _try(self, request, member):
        try:
            self._connection = self._connection or self._cluster.connect_to(member)
            request(member)
        except FAILURES as error:
            self.last_error = f"{member}: {error}"
            self._disconnect()
            return False
        self.member = member
        return True


class Writer(_Client):
    """Writes a record every `period` seconds."""

    period = 1

    def __init__(self, cluster, stopped, site, machine, *, reconnects):
        super().__init__(cluster, stopped)
        self._site, self._machine, self._reconnects = site, machine, reconnects
        self.attempts, self.writes = [], []
        self.directed_to = None  # a member that new connections try first

    def run(self):
        if self._machine != "outside":
            self._site.move_thread_to(self._machine)
        while not self._stopped.wait(self.period):
            if self._machine in self._site.offline:
                continue
            start = time.time()
            served = self._try_members(self._write, self.directed_to)
            if self._machine not in self._site.offline:
                self.attempts.append((round(start, 2), round(time.time(), 2), served))
            if self._reconnects:
                self._disconnect()
        self._disconnect()

    def _write(self, member):
        number = next(self._cluster.record_numbers)
        self._connection.write(number)
        self.writes.append(Write(number, time.time(), member))

    def is_served(self, since):
        return any(start > since and served for start, _, served in self.attempts[-1:])

    def experience(self, began, ended):
        attempts = [attempt for attempt in self.attempts if attempt[1] >= began and attempt[0] <= ended]
        return {"kind": "write", "machine": self._machine, "reconnects": self._reconnects, "attempts": attempts}


class Consumer(_Client):
    """Consumes the writers' records. It disconnects if its `fault` is "dead", and stays connected if it is "frozen"."""

    def __init__(self, cluster, stopped, writes):
        super().__init__(cluster, stopped)
        self._writes, self._progress = writes, []
        self._last_activity = time.time()
        self.consumed = set()
        self.fault = None

    def run(self):
        while not self._stopped.wait(1.5 if self.fault else 0):
            if self.fault == "dead":
                self._disconnect()
            elif self.fault != "frozen" and not self._try_members(self._consume):
                time.sleep(1)
        self._disconnect()

    def _consume(self, _):
        number, now = self._connection.consume(), time.time()
        if number is not None:
            self.consumed.add(number)
            self._progress.append((now, max(self.consumed)))
            self._last_activity = now
        elif now - self._last_activity > self._cluster.consumer_idle_seconds:
            self._last_activity = now
            raise TimeoutError("no message has arrived")

    def _keeps_up(self, at):
        return waiting_seconds(self._writes(), self._progress, at) <= _LONGEST_WAIT_SECONDS

    def is_served(self, since):
        return any(at > since for at, _ in self._progress[-1:]) and self._keeps_up(time.time())

    def experience(self, began, ended):
        attempts = [(at, at, self._keeps_up(at)) for at in range(int(began), int(ended) + 1)]
        return {"kind": "consume", "machine": "outside", "reconnects": False, "attempts": attempts}


class Clients:
    """All clients of one cluster."""

    def __init__(self, cluster, site, machine, *, has_consumer):
        self._cluster, self._stopped = cluster, threading.Event()
        self.reconnecting = Writer(cluster, self._stopped, site, "outside", reconnects=True)
        self._writers = [Writer(cluster, self._stopped, site, home, reconnects=False) for home in ("outside", machine)]
        self._writers.append(self.reconnecting)
        self.consumer = Consumer(cluster, self._stopped, self._writes) if has_consumer else None
        self._all = [*self._writers, *([self.consumer] if has_consumer else [])]
        for client in self._all:
            client.start()

    def _writes(self):
        return [write for writer in self._writers for write in writer.writes]

    def are_served(self, since):
        self._require_running()
        return all(client.is_served(since) for client in self._all)

    def last_errors(self):
        return {client.last_error for client in self._all} - {""}

    def _require_running(self):
        if not all(client.is_alive() for client in self._all):
            raise RuntimeError(f"a client of {self._cluster.name} has crashed, which would count as an outage")

    def finish(self, began, ended):
        """Stops the clients, and returns their part of the run's record."""
        self._require_running()
        self._stopped.set()
        for client in self._all:
            client.join(20)
        lost = self._lost_writes(ended)
        return {
            "clients": [client.experience(began, ended) for client in self._all],
            "lost_writes": None if lost is None else len(lost),
            "lost_between": [min(lost), max(lost)] if lost else None,
            "two_writers": two_writer_periods(self._writes()) if self._cluster.has_one_writer else [],
        }

    def _lost_writes(self, ended):
        """When each missing record was acknowledged. None if no member can be read."""
        for member in self._cluster.candidates(self.reconnecting.member):
            with contextlib.suppress(*FAILURES), self._cluster.connect_to(member) as connection:
                # A member that accepts a write is not a stale replica.
                connection.write(next(self._cluster.record_numbers))
                kept = connection.stored() | (self.consumer.consumed if self._cluster.deletes_consumed else set())
                return [at for number, at, _ in self._writes() if number not in kept and at < ended]
        return None
