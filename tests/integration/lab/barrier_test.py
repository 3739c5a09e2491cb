#!/usr/bin/env tests/python
"""The lab's barrier and its checks of readiness, with real servers and a real daemon."""

import json
import os
import signal
from pathlib import Path
from unittest import mock

from support import barrier
from support.daemon import LocalDaemon
from support.lab.qwlab import ask, etcd, postgres
from support.watching import Watching, main


class Barrier(Watching):
    def setUp(self):
        super().setUp()
        (address,) = self.servers("redis", "--replicas", "0", "--sentinels", "0")
        self.target = {"system": "redis", "name": "cache", "members": [address], "interval": "1s", "timeout": "1s"}

    def lab_daemon(self):
        return self.watch(f"- {json.dumps(self.target)}\n")

    def local_daemon(self):
        config = Path(self.path("local.yml"))
        config.write_text(json.dumps({"targets": [self.target]}))
        daemon = LocalDaemon(self.folder, config)
        self.addCleanup(daemon.stop)
        return daemon

    def test_every_daemon_observes_every_step(self):
        daemons = [self.lab_daemon(), self.local_daemon()]
        for verb in ("kill", "start", "stop", "cont", "kill"):
            self.lab(verb, "redis-1")
        for daemon in daemons:
            daemon.expect_values("q_probe_success", 0)
            (changes,) = daemon.values("changes(q_probe_success[10m])")
            # A busy machine can make a further probe fail.
            self.assertGreaterEqual(changes, 5)

    def test_a_server_command_is_observed_before_the_next_fault(self):
        daemon = self.lab_daemon()
        with ask.Redis(self.target["members"][0], 6379, timeout=30) as redis:
            redis.ask("REPLICAOF", "127.0.0.1", 1)
        self.lab("kill", "redis-1")
        self.assertEqual(daemon.values("min_over_time(q_leader_claim[10m])"), [0])

    def test_the_parts_of_one_step_do_not_wait(self):
        with mock.patch.object(self.lab_daemon(), "has_probed_since") as has_probed:
            with barrier.same_step():
                self.lab("kill", "redis-1")
            has_probed.assert_not_called()
            self.lab("start", "redis-1")
            has_probed.assert_called_once()

    def test_a_daemon_in_the_lab_is_left_out_while_it_cannot_respond(self):
        daemon = self.lab_daemon()
        for fault, repair in ((["stop"], "cont"), (["cut", "--from-monitor"], "heal")):
            self.lab(*fault, "daemon")
            with mock.patch.object(daemon, "has_probed_since") as has_probed:
                self.lab(repair, "daemon")
                has_probed.assert_not_called()
                self.lab("heal")
                has_probed.assert_called_once()
        self.lab("kill", "daemon")
        self.lab("kill", "redis-1")

    def test_a_local_daemon_is_left_out_while_it_cannot_respond(self):
        daemon = self.local_daemon()
        with mock.patch.object(daemon, "has_probed_since") as has_probed:
            daemon.process.send_signal(signal.SIGSTOP)
            os.waitid(os.P_PID, daemon.pid, os.WSTOPPED)
            self.lab("kill", "redis-1")
            daemon.process.send_signal(signal.SIGCONT)
            daemon.stop()
            self.lab("start", "redis-1")
            has_probed.assert_not_called()


class Readiness(Watching):
    def test_a_restarted_server_accepts_its_first_query(self):
        (address,) = self.servers("postgres", "--standbys", "0")
        self.lab("kill", "postgres-1")
        self.lab("start", "postgres-1")
        self.assertEqual(postgres.sql(address, "select 1"), "1")

    def test_only_a_member_with_a_quorum_is_waited_for(self):
        _, second, _ = self.servers("etcd", "--pre-vote", "--election-timeout", "3000")
        self.lab("kill", "etcd-1", "etcd-2", "etcd-3")
        self.lab("start", "--no-wait", "etcd-1")
        self.lab("start", "etcd-2")
        self.assertIn("leader", ask.post(second, etcd.CLIENT_PORT, "/v3/maintenance/status", timeout=30))


if __name__ == "__main__":
    main()
