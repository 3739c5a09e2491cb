"""Runs the habits. A client that fails starts again, as it would under a service manager."""

import contextlib
import json
import threading
import time

from support.untidy.habits import AWAY, BUSY, CLIENTS_START, END, IDLE, SKIPPING, WORKING


class Timeline:
    """The time of the habits, and the log of what happened."""

    def __init__(self, log, speed):
        self.log, self.speed, self.stopped = log, speed, threading.Event()
        self.zero = time.monotonic() - CLIENTS_START * 60 / speed
        self.lock = threading.Lock()

    def now(self):
        return (time.monotonic() - self.zero) * self.speed / 60

    def running(self):
        # The clients outlive the daemon, which must not observe their end.
        return not self.stopped.is_set()

    def sleep(self, seconds):
        self.stopped.wait(seconds / self.speed)

    def sleep_until(self, minute):
        self.sleep(max(0, min(minute, END) - self.now()) * 60)

    def note(self, event, **details):
        with self.lock, open(self.log, "a", encoding="utf-8") as log:
            print(json.dumps({"minute": round(self.now(), 2), "event": event} | details), file=log)

    def start_client(self, name, client, *arguments):
        def supervise():
            while self.running():
                try:
                    client(self, *arguments)
                except Exception as error:  # Each client library has its own errors.
                    self.note("client failed", client=name, error=repr(error))
                    self.stopped.wait(2)

        thread = threading.Thread(target=supervise, daemon=True)
        thread.start()
        return thread


def produce(timeline, connect, habits):
    broker = connect()
    due = dict.fromkeys((habit.name for habit in habits), CLIENTS_START)
    while timeline.running():
        now = timeline.now()
        for habit in habits:
            rate = habit.messages_per_minute(now)
            while rate and due[habit.name] <= now:
                broker.send(habit.name)
                # After a delay, the producer catches up by at most 3 seconds.
                due[habit.name] = max(due[habit.name], now - 0.05) + 1 / rate
        timeline.sleep(0.5)


def consume(timeline, broker, habit):
    """One connection of a consumer, after the time for which the consumer is away."""
    while timeline.running() and habit.state(timeline.now()) is AWAY:
        timeline.sleep(1)
    has_unfinished = False
    with contextlib.closing(broker.consumer(habit)) as consumer:
        while timeline.running() and (state := habit.state(timeline.now())) is not AWAY:
            if state is SKIPPING:
                consumer.pause_one_partition()
            if state is IDLE or (state is BUSY and has_unfinished):
                # The other client libraries keep an idle connection open by themselves.
                if hasattr(consumer, "keep_alive"):
                    consumer.keep_alive()
                timeline.sleep(1)
            elif has_unfinished and state in (WORKING, SKIPPING):
                timeline.sleep(habit.seconds_per_message)
                consumer.finish()
                has_unfinished = False
            else:
                has_unfinished |= consumer.take()
