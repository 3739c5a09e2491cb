#!/usr/bin/env tests/python
"""Redis as a job queue: a real Celery worker on a list, and streams that are trimmed or emptied by their workers.

QW_REDIS_BINARY selects another Redis or Valkey."""

import json
import time

from support.lab.qwlab import ask
from support.pasting import printed
from support.waiting import PATIENCE, until
from support.watching import Watching, main

TASKS = """
import celery
app = celery.Celery("tasks", broker="redis://{address}/1")

@app.task
def work():
    pass
"""


class RedisQueues(Watching):
    def setUp(self):
        super().setUp()
        (self.address,) = self.servers("redis", "--replicas", "0", "--sentinels", "0")
        self.variables = {"REDIS_NODES": f"{self.address}:6379"}
        self.paste("redis")
        self.redis = self.enterContext(ask.Redis(self.address, 6379, timeout=30))

    def start_worker(self, name):
        self.lab(
            "run",
            name,
            "--",
            "python3.15",
            "-m",
            "celery",
            "--workdir",
            self.folder,
            "-A",
            "tasks",
            "worker",
            "--pool",
            "solo",
            "--without-mingle",
        )

    def send_tasks(self, count):
        self.shell(f"python3.15 -c 'import tasks; [tasks.work.delay() for _ in range({count})]'")

    def test_lists(self):
        self.paste("redis-lists")
        self.write("tasks.py", TASKS.format(address=self.address))
        self.send_tasks(5)
        self.start_worker("worker")
        self.redis.ask("SELECT", 1)
        until(lambda: self.redis.ask("LLEN", "celery") == 0, PATIENCE, "the worker to take the tasks")
        self.redis.ask("SELECT", 0)
        target = printed("redis-lists", [self.address]) + "  consumer_window: 3s\n"
        target += "  consumers: [{match: db1/celery, thresholds: {consumer_lag_critical: 5s}}]\n"
        daemon = self.watch(target, interval="500ms")
        daemon.expect_text("the backlog of the list db1/celery is unknown")
        daemon.expect_values("q_consumer_lag_messages")
        daemon.expect_quiet()

        self.lab("kill", "worker")
        self.send_tasks(7)
        daemon.expect_values('q_consumer_lag_messages{topic="db1/celery"}', 7)
        daemon.expect_page("ConsumerLagLong", 'Its status is "stopped"')
        topics = [alert["labels"]["topic"] for alert in daemon.alerts() if "topic" in alert["labels"]]
        self.assertEqual(topics, ["db1/celery"])
        self.start_worker("second-worker")
        daemon.expect_values("q_consumer_lag_messages", 0)
        daemon.expect_resolved()

        self.redis.ask("RPUSH", "queue:default", "first")
        daemon.expect_values('q_consumer_status{topic="queue:default", status="stopped"}', 1)
        daemon.rounds(2)
        lag = 'q_consumer_lag_seconds{topic="queue:default"}'
        (before,) = daemon.values(lag)
        self.lab("kill", "daemon")
        self.redis.ask("RPUSH", "queue:default", "second")
        daemon = self.watch(target, interval="500ms")
        (after,) = until(lambda: daemon.values(lag), PATIENCE, "the first probe")
        self.assertGreater(after, before - 1, "a restart must not reset the time without progress")

        self.redis.ask(
            "LPUSH", "queue:default", json.dumps({"jid": "1", "enqueued_at": time.time() - 3600}, separators=(",", ":"))
        )
        daemon.expect_values('floor(q_consumer_lag_seconds{topic="queue:default"} / 3600)', 1)
        self.redis.ask("SET", "queue:default", "text")
        daemon.expect_text("the list queue:default is not monitored: the key is not a list")
        self.redis.ask("ACL", "SETUSER", "quorumwatch", "-select")
        daemon.expect_text(r"the list db1/celery is not monitored: the user lacks \+select")

    def test_streams_in_another_database(self):
        self.paste("redis-streams")
        self.redis.ask("ACL", "SETUSER", "quorumwatch", "+select")
        self.redis.ask("SELECT", 2)
        self.redis.ask("XGROUP", "CREATE", "jobs", "workers", 0, "MKSTREAM")
        self.redis.ask("XADD", "jobs", f"{int(time.time() - 86400) * 1000}-0", "job", 0)
        self.redis.ask("XREADGROUP", "GROUP", "workers", "old-pod", "STREAMS", "jobs", ">")
        self.redis.ask("XADD", "jobs", "MAXLEN", 1, "*", "job", 1)
        self.add_event(0)
        daemon = self.watch(
            printed("redis-streams", [self.address])
            .replace("[jobs]", "[{key: jobs, database: 2}]")
            .replace("topic: videos", "topic: videos, database: 2, missing_after: 0s"),
            interval="500ms",
        )
        daemon.expect_values('q_consumer_lag_messages{topic="db2/jobs"}', 2)
        daemon.expect_values("floor(q_consumer_lag_seconds / 3600)", 0)  # the day-old pending entry was trimmed

        # Between two probes, 10 unread entries are trimmed and the group reads on.
        self.atomically(
            *[("XADD", "jobs", "MAXLEN", 200, "*", "job", number) for number in range(209)],
            ("XREADGROUP", "GROUP", "workers", "pod", "COUNT", 1, "STREAMS", "jobs", ">"),
        )
        daemon.expect_values("q_consumer_unacknowledged_messages", 2)
        if "redis_version:7.0" in self.redis.ask("INFO", "server"):
            daemon.expect_values("q_consumer_lost_messages_total", 9)  # a lower bound
        self.assertLessEqual(daemon.values("q_consumer_lag_messages"), [202])

        for number, sent in ((1, 1), (2, 1), (1, 2), (2, 2)):
            self.add_event(number, "ts_ms", sent)
        daemon.expect_values('q_events_duplicated_total{topic="db2/videos"}', 2)
        # A fast worker deletes its entry before the check reads it.
        first = int(time.time() + 60) * 1000
        self.atomically(
            *[("XADD", "videos", f"{first}-{number}", *event(number)) for number in (3, 4, 5)],
            ("XDEL", "videos", f"{first}-4"),
        )
        daemon.expect_values("q_events_skips_total", 1)
        daemon.rounds(2)
        for kind in ("missing", "out_of_order", "id_collisions"):
            daemon.expect_values(f"q_events_{kind}_total", 0)
        daemon.expect_values("q_target_incomplete")

    def add_event(self, number, *more):
        self.redis.ask("XADD", "videos", "*", *event(number), *more)

    def atomically(self, *commands):
        for command in (("MULTI",), *commands, ("EXEC",)):
            self.redis.ask(*command)


def event(number):
    return "video", "v", "body", json.dumps({"seq": number, "id": number})


if __name__ == "__main__":
    main()
