#!/usr/bin/env tests/python
"""Every file that the daemon stores survives damage, a newer format, I/O errors and a wrong clock.

Each test applies one fault to all rows of FILES, in a copy of a release's storage directory."""

import dataclasses
import datetime
import gzip
import os
import re
import shutil
import struct
import subprocess
import sys
import time
import unittest
from collections.abc import Callable
from pathlib import Path

from e2e.compat.installation import Installation, enter_own_network

WRONG_CLOCK = Path(__file__).resolve().parents[1] / "support/multi_host/wrong_clock.c"
YEAR = 365 * 86400
HISTORY_SLOT = 300
GARBAGE = b"\xff\0 not a record\n"


def has_alerts(site):
    starts = [alert["activeAt"] for alert in site.alerts() if alert["labels"]["alertname"] == "TargetDown"]
    # Only a restored alert is older than the test.
    return any(0 < site.created - datetime.datetime.fromisoformat(start).timestamp() < YEAR for start in starts)


def has_history(site):
    has_page = '"target":"up"' in site.get("/api/v1/targets")
    return has_page and "yesterday:6379" in site.get("/target/redis/up?range=7d")


def has_pods(site):
    return 'member="cache-0:6379"' in site.get("/metrics")


def has_bookmark(site):
    return (site.metric("quorumwatch_lock_held"), site.metric("quorumwatch_lock_in_use")) == (0, 1)


def has_journal(site):
    return "2026-12-30T12:16:36.148403532Z" in site.get("/api/v1/journal?since=1700000000")


def has_recording(site):
    replayed = site.command("replay", "--storage.path=storage", "--since=7000d", "--config.file=replay.yml")
    return re.search(r"TargetDown .*2026-12-30", replayed.stdout)


@dataclasses.dataclass
class Stored:
    name: str
    is_in_use: Callable  # whether the daemon has the stored content
    is_replaced: bool = True  # as a whole, rather than appended to
    has_records: bool = True


FILES = [
    Stored("alerts.state", has_alerts, has_records=False),
    Stored("history", has_history),
    Stored("pods.state", has_pods),
    Stored("bookmarks/redis-8fe2044b2886f79e", has_bookmark),
    Stored("journal/00000001.jsonl", has_journal, is_replaced=False),
    Stored("recording/00000001.rec.gz", has_recording, is_replaced=False),
]
REPLACED = [file for file in FILES if file.is_replaced]


class StoredFiles(unittest.TestCase):
    def setUp(self):
        self.site = self.enterContext(Installation("0.3.0"))
        self.site.created = time.time()
        self.site.start_redis()
        self.site.redis("DEL", "leader")
        folder = self.site.folder

        # A wrong clock would reject the client's certificate.
        (folder / "web.yml").write_text("tls_server_config: {cert_file: cert.pem, key_file: key.pem}")
        (folder / "replay.yml").write_text("targets: []\nrules: {builtin: false, files: [rules.yml]}")

        slot = int(time.time()) // HISTORY_SLOT
        (self.site.storage / "history").write_text(
            f"quorumwatch-history 1\nuntil\t{(slot - 10) * HISTORY_SLOT}\ntarget\tredis\tup\n"
            f"leader\tyesterday:6379\nrun\t{slot - 500}\t400\t1\t1\t0\t1\n"
        )

    def path(self, file):
        return self.site.storage / file.name

    def contents(self):
        return {file.name: self.path(file).read_bytes() for file in FILES}

    def set_aside(self, file):
        (path,) = self.site.storage.glob(file.name + ".corrupt-*")
        return path

    def expect_in_use(self, files):
        for file in files:
            self.site.wait_for(lambda file=file: file.is_in_use(self.site), f"the content of {file.name}")

    def expect_logged(self, pattern):
        self.site.wait_for(lambda: re.search(pattern, self.site.log()), pattern)

    def stop(self, rounds=1):
        self.site.wait_for(lambda: self.site.rounds() >= rounds, "probe rounds")
        self.assertEqual(self.site.stop(), 0, self.site.log())

    def save_and_stop(self):
        # The history is saved only after its first sample, which takes up to 5 s.
        self.stop(rounds=8)

    def test_the_table_is_complete_and_its_checks_need_the_files(self):
        shutil.rmtree(self.site.storage)
        self.site.start()
        self.site.wait_for(lambda: self.site.rounds() >= 3, "probe rounds")
        self.assertEqual([file.name for file in FILES if file.is_in_use(self.site)], [])
        self.site.redis("SET", "leader", "worker-1")
        self.save_and_stop()
        # The lock has no content to keep.
        self.assertCountEqual(os.listdir(self.site.storage), ["lock", *(file.name.split("/")[0] for file in FILES)])

    def test_damage_costs_only_the_damaged_records(self):
        for file in FILES:
            intact = self.path(file).read_bytes()
            if file.name.endswith(".gz"):
                self.path(file).write_bytes(intact[:100] + GARBAGE + intact + intact[:100])
            else:
                self.path(file).write_bytes(intact.replace(b"\n", b"\n" + GARBAGE, 1) + b"cut sho")
        (self.site.storage / "lock").write_bytes(GARBAGE)
        damaged = self.contents()
        readable = [file for file in FILES if file.has_records]

        self.site.start()
        self.expect_in_use(readable)
        self.expect_logged("skipped corrupt journal lines")
        for file in REPLACED:
            self.expect_logged(f"is corrupt.*{file.name}")
            self.expect_logged(f"aside.*{file.name}")

        # The readable records must not depend on a later save.
        self.site.daemon.kill()
        self.site.daemon.wait()
        self.site.start()
        self.expect_in_use(readable)
        for file in FILES:
            original = self.set_aside(file) if file.is_replaced else self.path(file)
            self.assertTrue(original.read_bytes().startswith(damaged[file.name]), file.name)

    def test_a_newer_format_is_not_overwritten(self):
        for file in FILES:
            content = self.path(file).read_bytes()
            if file.is_replaced:
                self.path(file).write_bytes(content.replace(b" 1\n", b" 2\n", 1))
            elif file.name.endswith(".gz"):
                self.path(file).write_bytes(gzip.compress(b"quorumwatch-recording 2\nunknown\n", mtime=0) + content)
            else:
                self.path(file).write_bytes(b'{"version":2}\n' + content)
        newer = self.contents()

        self.site.redis("SET", "leader", "worker-1")
        self.site.start()
        self.expect_in_use(file for file in FILES if not file.is_replaced)
        for file in REPLACED:
            self.expect_logged(f"newer format.*{file.name}")
        self.save_and_stop()

        for file in FILES:
            self.assertTrue(self.path(file).read_bytes().startswith(newer[file.name]), file.name)
            self.assertEqual(Path(f"{self.path(file)}.v1").exists(), file.is_replaced, file.name)

        self.site.redis("DEL", "leader")
        self.site.start()
        self.site.wait_for(lambda: has_bookmark(self.site), "the bookmark that was saved beside the newer file")

    def test_an_oversize_file_is_read_within_bounded_memory(self):
        for file in REPLACED:
            os.truncate(self.path(file), 1 << 30)
        self.site.start()
        self.expect_in_use(FILES)

        for file in REPLACED:
            self.expect_logged(f"too large.*{file.name}")
            self.assertEqual(self.set_aside(file).stat().st_size, 1 << 30)
        status = Path(f"/proc/{self.site.daemon.pid}/status").read_text(encoding="utf-8")
        self.assertLess(int(re.search(r"VmHWM:\s*(\d+)", status)[1]), 200 << 10)

    def test_a_failed_read_is_repeated(self):
        # strace counts the calls of each thread, so it can fail the first read of only one file in a run.
        for file in REPLACED:
            self.site.start("strace", "-Dfo", os.devnull, "-P", self.path(file), "-e", "inject=read:error=EIO:when=1")
            self.expect_logged(f"retrying.*{file.name}.*Input/output error")
            self.expect_in_use([file])
            self.stop()

    def check_wrong_clock(self, seconds):
        library, offset = self.site.folder / "wrong_clock.so", self.site.folder / "offset"
        subprocess.run(["cc", "-DWITH_CLOCK_GETTIME", "-shared", "-fPIC", "-o", library, WRONG_CLOCK], check=True)
        offset.write_bytes(struct.pack("q", seconds))
        wrapper = ("env", f"LD_PRELOAD={library}", f"QW_CLOCK_AHEAD={offset}")
        # Only a journal file that has a successor can expire.
        (self.site.storage / "journal/00000002.jsonl").touch()

        self.site.start(*wrapper)
        self.save_and_stop()
        self.assertIn("the clock is far from the time of the stored history", self.site.log())
        self.assertEqual("the clock is far ahead of the stored files" in self.site.log(), seconds > 0)

        self.site.start(*wrapper)
        self.site.wait_for(self.site.rounds, "a probe round")
        with open(offset, "r+b") as mapped:
            mapped.write(struct.pack("q", 0))
        self.expect_in_use(FILES)
        self.save_and_stop()

        self.site.start()
        self.expect_in_use(FILES)

    def test_a_clock_that_is_years_ahead_loses_nothing(self):
        self.check_wrong_clock(5 * YEAR)

    def test_a_clock_that_is_years_behind_loses_nothing(self):
        self.check_wrong_clock(-5 * YEAR)


if __name__ == "__main__":
    if missing := [
        tool for tool in ("redis-server", "openssl", "unshare", "ip", "strace", "cc") if not shutil.which(tool)
    ]:
        print("needs " + ", ".join(missing))
        sys.exit(77)
    enter_own_network()
    unittest.main(verbosity=2)
