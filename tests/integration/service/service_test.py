#!/usr/bin/env tests/python
"""Servers that answer every probe, but do not do their clients' work. The conformance suite has the disk faults."""

import contextlib
import json
import re
import struct
import subprocess
from pathlib import Path

from support.lab.qwlab import ask
from support.pasting import BLOCKS
from support.waiting import PATIENCE, until
from support.watching import Watching, main


def target(system, hosts, port, keys=""):
    return f"  - {{system: {system}, name: cluster, members: {json.dumps([f'{host}:{port}' for host in hosts])}, {keys}}}\n"


class Service(Watching):
    def test_an_etcd_member_that_has_skipped_writes_is_named(self):
        hosts = self.servers("etcd", "--pre-vote")
        daemon = self.watch(target("etcd", hosts, 2379))
        daemon.expect_values("q_member_diverged", 0, 0, 0)
        self.assertNotIn("Writes are not verified", daemon.page())

        # The database has no consistent index before its first write.
        ask.post(hosts[2], 2379, "/v3/kv/put", {"key": "YQ=="}, timeout=30)
        # SIGINT hands the leadership over, so the other members keep working.
        self.lab("kill", "--in-order", "etcd-3")
        for _ in range(20):
            until(
                lambda: ask.post(hosts[0], 2379, "/v3/kv/put", {"key": "YQ=="}, timeout=5),
                PATIENCE,
                "a write",
                ignoring=ask.NotReady,
            )
        applied = struct.pack(
            ">Q", int(ask.post(hosts[0], 2379, "/v3/maintenance/status", timeout=30)["raftAppliedIndex"])
        )
        database = Path(self.path("lab/data/etcd-3/member/snap/db"))
        database.write_bytes(re.sub(rb"(?s)(?<=consistent_index).{8}", lambda _: applied, database.read_bytes()))
        self.lab("start", "etcd-3")
        daemon.expect_alert("MemberDiverged", f"{hosts[2]}:2379")
        daemon.expect_values("q_member_diverged", 0, 0, 1)

    def test_redis_at_its_memory_limit_pages_without_the_write_check(self):
        (host,) = self.servers("redis", "--replicas", "0", "--sentinels", "0")
        daemon = self.watch(target("redis", [host], 6379))
        daemon.expect_values("q_probe_success", 1)
        with ask.Redis(host, 6379, timeout=30) as redis:
            redis.ask("CONFIG", "SET", "maxmemory", "1")
            daemon.expect_alert("WritesFailing", "maxmemory is reached")
            redis.ask("CONFIG", "SET", "maxmemory", "0")
        daemon.expect_values("q_service_outage_seconds")

    def test_redis_that_lacks_a_required_replica_pages_while_that_replica_hangs(self):
        hosts = self.servers("redis", "--replicas", "2", "--sentinels", "0")
        daemon = self.watch(target("redis", hosts, 6379))
        daemon.expect_values("q_replication_link_up", 1, 1)
        with ask.Redis(hosts[0], 6379, timeout=30) as redis:
            self.lab("stop", "redis-3")
            daemon.expect_values("q_member_up == 0", 0)
            redis.ask("CONFIG", "SET", "min-replicas-to-write", "2")

            def write_and_get_alerts():
                with contextlib.suppress(ask.NotReady):
                    redis.ask("INCR", "orders")
                return daemon.alerts("WritesFailing")

            until(write_and_get_alerts, PATIENCE, "an alert for the refused writes")
        daemon.expect_text("NOREPLICAS")

    def test_a_nats_stream_that_is_gone_is_a_gap_but_a_lost_quorum_fails_writes(self):
        hosts = self.servers("nats")
        targets = target("nats", hosts, 8222, "write_check: true")
        daemon = self.watch(targets)
        daemon.expect_values('q_target_incomplete{part="write_check", reason="missing"}', 1)
        self.variables = {"NATS_HOST": hosts[0]}
        self.paste("nats-write-check")
        daemon.expect_values('q_service_up{operation="write"}', 1)
        delete = BLOCKS["sh nats-write-check"].replace("CREATE UPDATE", "DELETE").replace("created", "success")
        self.shell(delete.replace("exec 3", "stream=; exec 3"))
        daemon.expect_values('q_target_incomplete{part="write_check", reason="missing"}', 1)
        daemon.expect_values("q_service_outage_seconds")

        self.paste("nats-write-check")
        self.lab("kill", "daemon", "nats-2", "nats-3")
        self.watch(targets).expect_values('q_service_up{operation="write"}', 0)

    def test_postgres_without_its_synchronous_standby_pages_once(self):
        hosts = self.servers("postgres", "--sync")
        self.variables = {"PGHOST": hosts[0], "PGUSER": "postgres"}
        self.shell("psql -Xc 'CREATE ROLE quorumwatch LOGIN IN ROLE pg_monitor'")
        self.paste("postgres-write-check")
        daemon = self.watch(target("postgres", hosts, 5432, "username: quorumwatch, write_check: true"))
        daemon.expect_values('q_service_up{operation="write"}', 1)
        once = subprocess.run(
            [self.daemon, "once", "--config.file=" + self.path("quorumwatch.yml")],
            capture_output=True,
            text=True,
            check=False,
        )
        self.assertIn("writes: verified", once.stdout, once.stderr)

        self.lab("kill", "postgres-2")
        daemon.expect_alert("WritesFailing", "commits are blocked waiting for synchronous standbys")
        until(lambda: daemon.values("q_postgres_commits_hanging > 0"), PATIENCE, "a hanging commit")
        daemon.expect_values('q_problem{code="commits_hang"}', 1)
        self.assertIn(daemon.values("q_postgres_commits_hanging > 0"), ([1], [2]), "one write and its confirmation")
        self.lab("start", "postgres-2")
        daemon.expect_values('q_service_up{operation="write"}', 1)


if __name__ == "__main__":
    main()
