#!/usr/bin/env tests/python
"""A daemon whose own disk is the fault must page as fast as a healthy one.

Three daemons watch the same real Redis pair and notify a real Alertmanager. The storage of one is frozen (fsfreeze) while it serves two slow
queries, that of another is full, and the third is the control."""

import contextlib
import json
import os
import signal
import subprocess
import sys
import threading
import time
import urllib.parse
from pathlib import Path

from support.daemon import LocalDaemon
from support.pager import Pager
from support.waiting import PATIENCE, eventually, until
from support.watching import Watching, main

INTERVAL = 2
# Takes minutes of CPU time, with few samples in memory.
SLOW_QUERY = (
    "sum_over_time(sum_over_time(sum_over_time(vector(1)[1h:1s])[1h:1s])[1h:1s])"
    + " + sum_over_time(sum_over_time(vector(1)[1d:1s])[1d:1s])"
)
# This rule has too many alerts for the event loop, so every evaluation needs a worker.
LARGE_RULE = {
    "groups": [
        {
            "name": "large",
            "rules": [
                {
                    "alert": "Large",
                    "for": "1d",
                    "expr": 'label_replace({__name__=~"quorumwatch_.+"}, "metric", "$1", "__name__", "(.+)") * 0',
                }
            ],
        }
    ]
}


def run(*command):
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)


class StorageFaults(Watching):
    def mount(self, name, *source):
        directory = self.path(name + "-storage")
        os.mkdir(directory)
        if subprocess.run(["mount", *source, directory], check=False).returncode != 0 and not os.environ.get("CI"):
            self.skipTest("this machine cannot mount " + " ".join(source))
        self.assertTrue(os.path.ismount(directory))
        self.addCleanup(run, "umount", "--lazy", directory)
        return directory

    @contextlib.contextmanager
    def frozen(self, directory):
        """A process that writes to a frozen file system cannot be killed, so the thaw must happen even if this test is."""
        with subprocess.Popen(
            ["sh", "-c", 'read -r _; fsfreeze --unfreeze "$0"', directory],
            stdin=subprocess.PIPE,
            start_new_session=True,
        ):
            run("fsfreeze", "--freeze", directory)
            yield

    def start(self, name, storage):
        os.mkdir(self.path(name))
        # The history of the lock is kept in a bookmarks file.
        target = {"system": "redis", "name": name, "members": self.members, "locks": ["lock"]}
        self.write(
            name + ".yml",
            json.dumps(
                {
                    "defaults": {"interval": f"{INTERVAL}s"},
                    "targets": [target],
                    "rules": {"builtin": True, "files": ["large.yml"]},
                    "alertmanagers": [{"url": f"http://{self.alertmanager}:9093"}],
                }
            ),
        )
        daemon = LocalDaemon(self.path(name), self.path(name + ".yml"), "--storage.path=" + storage, stores=False)
        self.addCleanup(daemon.stop)
        return daemon

    def keep_querying(self, daemon):
        """Keeps two slow queries running until the event that it returns is set."""
        ended = threading.Event()
        self.addCleanup(ended.set)

        def query():
            while not ended.is_set() and daemon.process.poll() is None:
                with contextlib.suppress(OSError):
                    daemon.get("/api/v1/query?" + urllib.parse.urlencode({"query": SLOW_QUERY}), timeout=PATIENCE)
                ended.wait(0.05)

        for _ in range(2):
            threading.Thread(target=query, daemon=True).start()
        return ended

    def redis(self, index, *command):
        run("redis-cli", "-e", "-h", self.members[index], *command)

    def seconds_until_paged(self, names):
        began, paged = time.monotonic(), {}
        self.redis(1, "replicaof", "no", "one")

        def all_paged():
            for index in (0, 1):
                self.redis(index, "incr", "counter")
            for name in names:
                if self.pager.alerts("pager", alertname="QuorumwatchSplitBrain", target=name):
                    paged.setdefault(name, time.monotonic() - began)
            return len(paged) == len(names)

        until(all_paged, PATIENCE, lambda: f"only these daemons have paged: {paged}", pause=0.2)
        return paged

    def test_pages_with_frozen_or_full_storage(self):
        self.members = self.servers("redis", "--replicas", "1", "--sentinels", "0")
        self.pager = self.enterContext(Pager(self.lab("show")["monitor"]))
        self.write("alertmanager.yml", self.pager.routes())
        self.write("large.yml", json.dumps(LARGE_RULE))
        self.alertmanager = self.lab(
            "run",
            "alertmanager",
            "--",
            "prometheus-alertmanager",
            "--config.file=" + self.path("alertmanager.yml"),
            "--cluster.listen-address=",
            "--storage.path=" + self.path("alertmanager"),
        )["address"]
        run("mkfs.ext4", "-q", self.path("image"), "32M")
        storage = {
            "control": self.path("control"),
            "frozen": self.mount("frozen", "-o", "loop", self.path("image")),
            "full": self.mount("full", "-t", "tmpfs", "-o", "size=1m", "none"),
        }
        daemons = {name: self.start(name, directory) for name, directory in storage.items()}
        for daemon in daemons.values():
            daemon.expect_values("q_leaders", 1)
        frozen = daemons["frozen"]

        with contextlib.suppress(OSError):
            Path(storage["full"], "filler").write_bytes(bytes(2 << 20))
        with self.frozen(storage["frozen"]):
            queries_ended = self.keep_querying(frozen)
            self.redis(0, "set", "lock", "holder", "ex", "3600")
            # The queries have taken their workers, and the write of the bookmarks has not returned.
            until(
                lambda: "storage directory does not respond" in frozen.get("/api/v1/targets"),
                PATIENCE,
                "a warning about the bookmarks",
            )
            eventually(
                lambda: self.assertGreater(frozen.metric(r'quorumwatch_worker_oldest_job_seconds{kind="disk"}'), 5)
            )
            eventually(
                lambda: self.assertGreater(frozen.metric(r'quorumwatch_worker_oldest_job_seconds{kind="http"}'), 0)
            )

            paged = self.seconds_until_paged(daemons)
            print("seconds until the page:", {name: round(seconds, 1) for name, seconds in paged.items()})
            queries_ended.set()
            for name, daemon in daemons.items():
                # Each daemon has its own phase for probe rounds and for rule evaluation.
                self.assertLess(paged[name], paged["control"] + 2 * INTERVAL, name)
                self.assertEqual(daemon.values("min_over_time(q_probe_success[5m])"), [1], name)

            self.assertIn("reloaded", frozen.get("/-/reload", method="POST"))
            frozen.process.send_signal(signal.SIGTERM)
            until(lambda: "stopped" in Path(frozen.log).read_text(encoding="utf-8"), 10, "the daemon to stop")
        self.assertEqual(frozen.process.wait(PATIENCE), 0, Path(frozen.log).read_text(encoding="utf-8"))
        self.assertEqual(daemons["full"].stop(), 0)


if __name__ == "__main__":
    if os.geteuid() == 0 and not os.environ.get("QW_PRIVATE_MOUNTS"):
        os.execvpe(
            "unshare", ["unshare", "--mount", sys.executable, "-B", *sys.argv], os.environ | {"QW_PRIVATE_MOUNTS": "1"}
        )
    main()
