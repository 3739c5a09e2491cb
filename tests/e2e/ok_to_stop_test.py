#!/usr/bin/env tests/python
"""`quorumwatch ok-to-stop` with three real etcd voters, whose loopback addresses stand for hosts."""

import json
import re
import signal
import subprocess
import tempfile
import threading
import unittest
import urllib.error
from pathlib import Path

from support.daemon import LocalDaemon
from support.measured import Program
from support.paths import DAEMON
from support.ports import free_port
from support.waiting import PATIENCE, until

ADDRESSES = ("127.0.0.1", "127.0.0.2", "127.0.0.3")
YES, UNKNOWN, BAD_USAGE, NO = range(4)


class OkToStop(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="qw-stop-")))
        peers = {address: f"http://{address}:{free_port()}" for address in ADDRESSES}
        members = [f"{address}:{free_port()}" for address in ADDRESSES]
        cls.target = {
            "system": "etcd",
            "name": "store",
            "members": members,
            "interval": "1s",
            "timeout": "900ms",
        }
        cls.servers = []
        for address, member in zip(ADDRESSES, members, strict=True):
            command = [
                "etcd",
                f"--name={address}",
                f"--data-dir={cls.folder / address}",
            ]
            command += [
                f"--listen-client-urls=http://{member}",
                f"--advertise-client-urls=http://{member}",
            ]
            command += [
                f"--listen-peer-urls={peers[address]}",
                f"--initial-advertise-peer-urls={peers[address]}",
            ]
            command += ["--initial-cluster=" + ",".join(map("=".join, peers.items()))]
            cls.servers.append(Program(command, cls.folder / f"{address}.log"))
            cls.addClassCleanup(cls.servers[-1].stop)

    def start_daemon(self, *flags, **settings):
        folder = Path(tempfile.mkdtemp(dir=self.folder))
        config = {"targets": [self.target], "rules": {"interval": "1s"}} | settings
        (folder / "q.yml").write_text(json.dumps(config), encoding="utf-8")
        self.daemon = LocalDaemon(folder, folder / "q.yml", *flags)
        self.addCleanup(self.daemon.stop)
        return self.daemon

    def check(self, *words):
        command, env = (
            [DAEMON, "ok-to-stop", *words],
            {"QUORUMWATCH_URL": self.daemon.url},
        )
        return subprocess.run(command, env=env, capture_output=True, text=True, timeout=200, check=False)

    def expect(self, code, *words):
        done = self.check(*words)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def expect_permanent_risk(self, *hosts):
        until(
            lambda: "add --accept='store:quorum'" in self.check(*hosts).stdout,
            PATIENCE,
            lambda: str(self.check(*hosts)),
        )

    def test_a_failure_just_before_the_request_counts(self):
        self.start_daemon()
        text = self.expect(YES, "localhost", "--wait=1m")
        self.assertRegex(
            text,
            r"(?s)^yes +etcd store: no known obstacle.*localhost runs etcd store 127.*not a lock",
        )

        frozen = self.servers[2].process
        self.addCleanup(frozen.send_signal, signal.SIGCONT)
        frozen.send_signal(signal.SIGSTOP)
        self.assertIn(self.check(ADDRESSES[0], "--accept=store").returncode, (NO, UNKNOWN))
        self.expect(YES, ADDRESSES[2], "--wait=1m")
        self.assertEqual(self.daemon.values("q_single_point_of_failure"), [])
        threading.Timer(3, frozen.send_signal, [signal.SIGCONT]).start()
        self.expect(YES, ADDRESSES[0], "--wait=1m")

    def test_two_voters_on_one_host(self):
        daemon = self.start_daemon(hosts={"db-1": ADDRESSES[1:]})
        daemon.expect_alert("SinglePointOfFailure", "the loss of db-1.")
        self.expect_permanent_risk("db-1")
        report = json.loads(self.expect(YES, ADDRESSES[1], "--accept=store", "--json", "--wait=1m"))
        self.assertTrue(report["clusters"][0]["accepted"])
        self.assertRegex(
            daemon.get("/hosts?q=db-1"),
            r"(?s)Stopping db-1.*amtool silence add[^\n]*worsened=",
        )

        self.assertIn("cannot identify this host", self.expect(UNKNOWN, "127.0.0.9"))
        self.expect(BAD_USAGE, "db-1:2379")
        self.expect(BAD_USAGE)
        for query, status in (
            ("host=db-1", 409),
            ("host=127.0.0.9", 503),
            ("host=", 400),
        ):
            with self.assertRaisesRegex(urllib.error.HTTPError, str(status)):
                daemon.get("/api/v1/ok-to-stop?" + query)

    def test_the_hosts_page_gives_the_answer_of_the_command(self):
        # The daemon knows 127.0.0.5 only from another target, and cannot tell whether it also runs a voter.
        other = {
            "system": "certificates",
            "name": "web",
            "members": [f"127.0.0.5:{free_port()}"],
        }
        hosts = {"db-1": [*ADDRESSES[1:], "127.0.0.4"]}
        for settings in ({"hosts": hosts}, {"hosts": hosts | {"web-1": ["127.0.0.5"]}}):
            daemon = self.start_daemon(targets=[self.target, other], **settings)
            self.expect(YES, ADDRESSES[0], "--wait=1m")
            answers = set()
            for host in (
                *ADDRESSES,
                "localhost",
                "127.0.0.4",
                "127.0.0.5",
                *settings["hosts"],
            ):
                answer = json.loads(self.check(host, "--json").stdout)["answer"]
                page = daemon.get(f"/hosts?q={host}")
                self.assertEqual(re.search(r'"answer \w+">\S+ (\w+)<', page)[1], answer, host)
                self.assertIn("<h3>Stopping ", page)
                answers.add(answer)
            self.assertLessEqual({"yes", "no"}, answers)
        self.assertIn("unknown", answers)

    def test_a_waiver_names_its_risk(self):
        self.start_daemon()
        self.expect_permanent_risk(*ADDRESSES)
        self.expect(YES, *ADDRESSES, "--accept=store:quorum", "--wait=1m")
        other = self.check(*ADDRESSES, "--accept=store:quorum-unverified")
        self.assertEqual((other.returncode, other.stderr), (NO, ""))
        self.assertIn("caution", self.check(*ADDRESSES, "--accept=store").stderr)

    def test_an_incomplete_entry_in_hosts_allows_no_stop(self):
        self.start_daemon(hosts={"db-1": ["127.0.0.9"], "db-2": ADDRESSES[:2]})
        self.assertIn('MACHINE: ["127.0.0.3"]', self.expect(UNKNOWN, "db-1"))

    def test_a_target_of_another_daemon(self):
        port, peers = free_port(), ADDRESSES[1:]
        daemons = [
            self.start_daemon(
                f"--web.listen-address={address}:{port}",
                targets=[self.target | {"placement": "one_node"}],
                placement={
                    "peers": peers,
                    "self": address,
                    "port": port,
                    "interval": "2s",
                },
            )
            for address in peers
        ]

        def owner_first():
            owners = [daemon for daemon in daemons if json.loads(daemon.get("/api/v1/targets"))["targets"]]
            return len(owners) == 1 and sorted(daemons, key=lambda daemon: daemon not in owners)

        owner, self.daemon = until(owner_first, PATIENCE, "one daemon to probe the target")
        self.assertIn("etcd store: no known obstacle", self.expect(YES, ADDRESSES[0], "--wait=1m"))
        self.expect_permanent_risk(*peers)
        owner.stop()
        self.assertIn(self.check(*peers).returncode, (NO, UNKNOWN))


if __name__ == "__main__":
    unittest.main(verbosity=2)
