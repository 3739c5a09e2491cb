#!/usr/bin/env tests/python
"""Workers of RabbitMQ, Redis Streams, NATS and Temporal meet a poison message, hang and die; nodes are cut off."""

import os
import subprocess

from support.lab.qwlab import ask
from support.pasting import printed
from support.paths import ROOT
from support.waiting import PATIENCE, until
from support.watching import Watching, main

CLIENT = os.path.join(ROOT, "tests/support/lab/queue-client")
WINDOW = "consumer_window: 10s"
DECLARED = (
    "consumers: [{topic: jobs, purpose: work, thresholds: {consumer_lag_critical: 20s}},"
    " {topic: capped, purpose: work}, {topic: orders, thresholds: {consumer_lag: 10s}}]"
)


class Queues(Watching):
    def client(self, system, *words):
        subprocess.run([CLIENT, system, self.at[system][0], *words], check=True, timeout=120)

    def work(self, system, queue, *how):
        self.lab("run", f"{system}-{queue}", "--", CLIENT, system, self.at[system][0], queue, "work", *how)

    def redis(self, *options):
        addresses = self.servers("redis", "--sentinels", "0", *options)
        self.variables["REDIS_NODES"] = " ".join(f"{address}:6379" for address in addresses)
        self.paste("redis")
        self.paste("redis-streams")
        return addresses

    def test_workers(self):
        self.at = {system: self.servers(system) for system in ("rabbitmq", "nats", "temporal")} | {
            "redis": self.redis("--replicas", "0")
        }
        self.variables |= {"RABBITMQ_URL": f"http://{self.at['rabbitmq'][0]}:15672", "RABBITMQ_ADMIN": "guest:guest"}
        self.paste("rabbitmq")
        self.declare()
        flows = (
            printed("rabbitmq", self.at["rabbitmq"])
            + printed("nats", self.at["nats"])
            + printed("temporal", self.at["temporal"])
        )
        daemon = self.watch(
            flows.replace("}", f", {WINDOW}, {DECLARED}, timeout: 3s}}")
            + printed("redis-streams", self.at["redis"])
            + f"  {WINDOW}\n  {DECLARED}\n",
            interval="3s",
        )
        daemon.expect_values(
            'count by (system) (q_consumer_lag_messages{topic="jobs", consumer_group!~"activity|mirror.*"} == 0)',
            1,
            1,
            1,
            1,
        )
        daemon.expect_values('q_leaders{scope=~"jobs|orders"}', 1, 1)
        daemon.expect_text("can access 1 of 2 virtual hosts and has no permissions on shop")
        daemon.expect_quiet(
            ConsumerLagging="the worker of `orders` hangs from the start",
            MonitoringIncomplete="the account has no permission on the virtual host `shop`",
        )
        self.poison(daemon)
        self.death(daemon)
        self.assert_metrics_are_sound(daemon)
        self.losses(daemon)
        self.alarms(daemon)
        self.cut(daemon)

    def declare(self):
        def dead_letters_to(queue):
            return 'x-dead-letter-exchange=""', f'x-dead-letter-routing-key="{queue}"'

        self.shell('curl -fsS -u "$RABBITMQ_ADMIN" -X PUT "$RABBITMQ_URL/api/vhosts/shop"')
        self.client("rabbitmq", "failed", "declare")
        self.client("rabbitmq", "later", "declare", "x-message-ttl=3600000", *dead_letters_to("jobs"))
        self.client("rabbitmq", "orders", "declare", 'x-queue-type="quorum"')
        for queue in ("failed", "later", "orders"):
            self.client("rabbitmq", queue, "send", "4")
        self.work("rabbitmq", "orders", "hang")
        for system in self.at:
            self.client(
                system,
                "jobs",
                "declare",
                *{"rabbitmq": dead_letters_to("failed"), "nats": ["num_replicas=3"]}.get(system, []),
            )
            self.work(system, "jobs")
            self.client(system, "jobs", "send", "3")
        self.client("nats", "copy", "declare", 'mirror={"name": "jobs"}')
        # The management API counts messages some seconds late, which would look like a growing dead-letter queue.
        until(
            lambda: (
                '"messages":4,' in self.shell('curl -fsS -u "$RABBITMQ_ADMIN" "$RABBITMQ_URL/api/queues/%2F/failed"')
            ),
            PATIENCE,
            "the count",
        )

    def poison(self, daemon):
        for system in self.at:
            self.client(system, "jobs", "send", "1", "poison")
            self.client(system, "jobs", "send", "7")
        daemon.expect_values('q_consumer_status{status="poison", topic="jobs"} == 1', 1, 1, 1, 1)
        daemon.expect_text(
            "jobs: poison; a message is redelivered repeatedly and never acknowledged; 7 more queued behind it"
        )
        daemon.expect_text(r"\(workflow poison-\w+, delivered \d+ times\)")
        daemon.expect_text("orders: stalled; 4 messages are pending, including 1 delivered but not acknowledged")
        daemon.expect_values('q_consumer_lag_messages{consumer_group="mirror copy"}', 0)
        daemon.expect_values('count(ALERTS{alertname="QuorumwatchConsumerPoisoned"})', 4)
        daemon.expect_alert("ConsumerLagging", "orders")
        expected = {"ConsumerPoisoned", "ConsumerLagging", "ConsumerLagLong", "MonitoringIncomplete"}
        self.assertLessEqual(daemon.fired(), expected)

    def death(self, daemon):
        for system in self.at:
            self.lab("kill", f"{system}-jobs")
            self.client(system, "jobs", "send", "5")
        daemon.expect_values('q_consumer_status{status="stopped", topic="jobs"} == 1', 1, 1, 1, 1)
        until(lambda: len(daemon.alerts("ConsumerLagLong")) >= 4, PATIENCE, daemon.page)
        self.assertCountEqual(
            [(alert["labels"]["system"], alert["labels"]["topic"]) for alert in daemon.alerts("ConsumerLagLong")],
            [(system, "jobs") for system in self.at],
        )
        self.assertEqual({alert["labels"]["severity"] for alert in daemon.alerts("ConsumerLagLong")}, {"critical"})
        daemon.expect_values('q_consumer_lag_messages{system="rabbitmq", topic="jobs"}', 13)
        daemon.expect_values('count(q_consumer_lag_seconds{topic="jobs"} > 5 < 600)', 4)
        daemon.expect_values('q_consumer_dead_letters{state="parked"}', 4)

    def losses(self, daemon):
        self.client("rabbitmq", "rejected", "declare")
        self.work("rabbitmq", "rejected", "drop")
        self.lab("run", "feeder", "--", CLIENT, "rabbitmq", self.at["rabbitmq"][0], "rejected", "feed", "0.2")
        self.client("rabbitmq", "temporary", "declare", "x-expires=3600000")
        self.client("rabbitmq", "temporary", "send", "2")
        self.client("nats", "orphan", "declare", 'mirror={"name": "missing"}')
        self.client("nats", "capped", "declare", "max_msgs=5")
        daemon.expect_values('q_consumer_lost_messages_total{topic="capped"}', 0)
        self.client("nats", "capped", "send", "12")
        daemon.expect_values('q_consumer_lost_messages_total{topic="capped"}', 7)
        daemon.expect_page("MessagesLost", "at least")
        daemon.expect_alert("QueueUnattended", "temporary")
        daemon.expect_alert("QueueUnavailable", 'mirror "orphan"')
        daemon.expect_alert("ConsumerFailing", "rejected")
        daemon.expect_text(r"failed dead_letters \(inferred\) 4 .*later delay \(inferred\) 4")
        self.lab("kill", "feeder")

    def alarms(self, daemon):
        daemon.expect_values("count by (system) (q_alarm_active == 0)", 6, 9)
        self.client("nats", "small", "declare", "max_msgs=2", 'discard="new"')
        self.client("nats", "small", "send", "2")
        daemon.expect_alert("AlarmActive", "stream_full")

    def cut(self, daemon):
        self.lab("cut", "rabbitmq-3")
        self.lab("cut", "nats-3")
        daemon.expect_values(
            'q_quorum_failures_tolerated and q_quorum_members == 3 unless q_quorum_members{system="rabbitmq", scope=""}',
            0,
            0,
            0,
        )
        daemon.expect_alert("QuorumAtRisk")
        daemon.expect_text(rf"(possible network partition\)|other nodes as down): rabbit@{self.at['rabbitmq'][2]}")
        if not os.environ.get("QW_RABBITMQ_VERSION"):
            self.lab("heal")
            daemon.expect_alert("SplitBrain", "rabbitmq")
        daemon.expect_values(
            'max_over_time(q_split_brain{kind="unfenced"}[1h]) == 1 unless q_split_brain{system="rabbitmq", scope=""}'
        )
        self.assertFalse(daemon.fired() & {"ClusterIdentitySplit", "EpochRegression"})

    def test_streams_are_counted_by_ids(self):
        first, second = self.redis("--replicas", "1")
        with ask.Redis(first, 6379, timeout=30) as master, ask.Redis(second, 6379, timeout=30) as replica:
            ids = [master.ask("XADD", "jobs", "*", "n", number) for number in range(200)]
            for group, start in (("done", "0"), ("middle", ids[149]), ("slow", "0"), ("test", "0")):
                master.ask("XGROUP", "CREATE", "jobs", group, start)
            master.ask("XREADGROUP", "GROUP", "done", "a", "STREAMS", "jobs", ">")
            master.ask("XACK", "jobs", "done", *ids)
            master.ask("XREADGROUP", "GROUP", "slow", "pod-7", "COUNT", 10, "STREAMS", "jobs", ">")
            daemon = self.watch(
                printed("redis-streams", [first]).replace(":6379]", f", {second}]")
                + "  consumer_window: 1s\n"
                + "  consumers: [{match: slow, purpose: work, thresholds: {consumer_lag_critical: 5s}}]\n",
                interval="1s",
            )
            daemon.expect_values("q_consumer_lag_messages", 0, 50, 200, 200)
            daemon.expect_text("slow on jobs: stopped; .*?pod-7 has held a message for")
            daemon.expect_page("ConsumerLagLong", "slow")
            daemon.expect_values('q_consumer_status{status="uncommitted"} == 1', 1, 1)
            master.ask("XTRIM", "jobs", "MAXLEN", 100)
            daemon.expect_values("q_consumer_lost_messages_total", 0, 90)
            daemon.expect_page("MessagesLost")

            master.ask("FAILOVER")
            daemon.expect_values(f'q_leader_claim{{member="{second}:6379"}}', 1)
            daemon.expect_values("q_consumer_lag_messages", 0, 50, 100, 110)
            replica.ask("ACL", "SETUSER", "quorumwatch", "-xrange")
            replica.ask("XGROUP", "CREATE", "jobs", "late", ids[120])
            replica.ask("XGROUP", "CREATECONSUMER", "jobs", "late", "b")
            daemon.expect_values('count(q_consumer_lag_seconds{consumer_group="late"} > 0)', 1)
            daemon.expect_values('q_consumer_lag_messages{consumer_group="late"}')
            daemon.expect_values('q_consumer_lost_messages_total{consumer_group="done"}', 0)
            daemon.expect_text("XRANGE: NOPERM")
            replica.ask("ACL", "SETUSER", "quorumwatch", "+xrange")
            self.abandon(daemon, replica)

    def abandon(self, daemon, server):
        def take(consumer):
            entry = server.ask("XADD", "jobs", "*", "n", 0)
            server.ask("XREADGROUP", "GROUP", "done", consumer, "STREAMS", "jobs", ">")
            return entry

        take("dead")
        until(
            lambda: server.ask("XACK", "jobs", "done", take("a")) and daemon.alerts("MessagesAbandoned"),
            PATIENCE,
            daemon.page,
        )


if __name__ == "__main__":
    main()
