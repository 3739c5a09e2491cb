"""Repair drills: cause a fault on real servers, take the steps that the daemon serves, and check the outcome."""

import html
import itertools
import json
import os
import re
import subprocess
import tempfile
import threading
import unittest
import urllib.parse
from pathlib import Path

from support import labs, runbook_pages
from support.daemon import LocalDaemon
from support.paths import DAEMON
from support.waiting import PATIENCE, until

PAGES = runbook_pages.pages()
LOSS = {"DivergedWrites": "it reports the discarded writes for 15 minutes"}
DEAD = {"MemberUnanswered": "the old primary stays down", "ClockUnproved": "the last reading of its clock ages"}


class Application:
    """Writes numbered rows to one server until it is stopped."""

    def __init__(self, write):
        self._write, self._stopping, self._error = write, threading.Event(), None
        write()
        self._thread = threading.Thread(target=self._run)
        self._thread.start()

    def _run(self):
        try:
            while not self._stopping.wait(0.2):
                self._write()
        except Exception as error:
            self._error = error

    def stop(self):
        """Fails if any write has failed."""
        self._stopping.set()
        self._thread.join()
        if self._error:
            raise self._error


class Drill(unittest.TestCase):
    """A subclass sets the attributes below, and defines insert(server, number) and rows(server)."""

    system = title = ""
    port = 0
    has_links = True  # the replicas report their links
    administrator = ""  # shell code that logs in
    shell = ("bash",)

    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-drill-")))
        self.home.chmod(0o755)
        self.work = self.home / "work"
        self.work.mkdir()
        self.work.chmod(0o777)
        self.addCleanup(self.lab, "down")
        self.settings = {}  # further keys of the configuration
        self.numbers, self.written, self.names, self.pages = itertools.count(1), set(), {}, {}

    def lab(self, *words):
        """An address stands for the server that has it."""
        return labs.lab(str(self.home / "lab"), *(self.names.get(word, word) for word in words))

    def up(self, *words):
        names = self.lab("up", *words)["started"]
        nodes = self.lab("show")["nodes"]
        self.names |= {nodes[name]["address"]: name for name in names}
        return [nodes[name]["address"] for name in names]

    def member(self, server):
        return f"{server}:{self.port}"

    def watch(self, servers, *other_targets, **keys):
        target = {"system": self.system, "name": "shop", "members": list(map(self.member, servers)), **keys}
        config = {
            "defaults": {"interval": "1s", "timeout": "1s"},
            **self.settings,
            "targets": [target, *other_targets],
            "rules": {"builtin": True, "interval": "1s"},
        }
        (self.home / "quorumwatch.yml").write_text(json.dumps(config))
        self.daemon = LocalDaemon(self.home, self.home / "quorumwatch.yml")
        self.addCleanup(self.daemon.stop)
        if self.has_links:
            self.daemon.expect_values('q_replication_link_up{target="shop"}', *[1] * (len(servers) - 1))
        self.daemon.expect_values('q_leader_claim{target="shop"}', 1, *[0] * (len(servers) - 1))

    def write(self, server):
        number = next(self.numbers)
        self.insert(server, number)
        self.written.add(number)

    def application(self, server):
        application = Application(lambda: self.write(server))
        self.addCleanup(application.stop)
        return application

    def replicated(self, *servers):
        expected = set(self.written)
        until(
            lambda: all(expected <= self.rows(server) for server in servers),
            PATIENCE,
            "the rows to be replicated",
            ignoring=AssertionError,
        )

    def expect_page(self, path, *texts):
        """Waits until the page has all texts, and returns it."""

        def read():
            page = self.daemon.get(path)
            return all(text in page for text in texts) and page

        return until(read, PATIENCE, lambda: f"{path} to show {texts}: {self.daemon.alerts()}")

    def report(self):
        return subprocess.check_output([DAEMON, "report", f"--storage.path={self.home}"], text=True)

    def first_step(self, alert, text):
        until(
            lambda: any(text in active["annotations"]["first_step"] for active in self.daemon.alerts(alert)),
            PATIENCE,
            lambda: f"the first step of {alert} to say '{text}': {self.daemon.alerts()}",
        )

    def open_runbook(self, alert, *texts, **labels):
        query = urllib.parse.urlencode({"system": self.system, "target": "shop", **labels})
        self.pages[alert] = self.expect_page(f"/runbooks/Quorumwatch{alert}?{query}", *texts)

    def expect_recommendation(self, server):
        """The alert, the incident report, the cluster's page and the runbook all say to keep this server."""
        advice = f"Keep {self.member(server)}"
        self.first_step("SplitBrain", advice + ", which")
        until(lambda: "First step: " + advice in self.report(), PATIENCE, self.report, pause=0.5)
        page = self.expect_page(f"/target/{self.system}/shop", "Keep this primary")
        self.assertEqual(re.search(r'(?s)"tree new".*?<strong>(.*?)<', page)[1], self.member(server))
        self.open_runbook("SplitBrain", f"<strong>{advice}.")

    def expect_no_recommendation(self):
        """For a split brain in which clients write to both sides."""
        self.daemon.expect_values('q_split_brain_side_info{state="undecided",reason=~"is receiving writes.*"}', 1, 1)
        self.first_step("SplitBrain", "you must choose")
        self.assertNotIn("tree new", self.expect_page(f"/target/{self.system}/shop", "you must choose"))
        self.open_runbook("SplitBrain", "you must choose.</strong>")
        self.assertNotRegex(self.pages["SplitBrain"], r"export \w+_(OLD|NEW)=")

    def paste(self, alert, step, variables):
        """Runs a block of the open runbook as a terminal would: a line that fails does not stop the next."""
        page = self.pages[alert]
        (text,) = (
            block.text
            for block in PAGES["Quorumwatch" + alert].blocks
            if (block.subsection, block.drill) == (self.title, step)
        )
        self.assertIn(text, html.unescape(page))
        setup = html.unescape(re.search(r'(?s)<p id="variables">.*?<code>(export.*?)</code></pre>', page)[1])
        script = "\n".join([setup, self.administrator, *(f"{name}={value}" for name, value in variables.items()), text])
        return subprocess.run(
            [*self.shell, "-c", script],
            cwd=self.work,
            env={"PATH": os.environ["PATH"]},
            text=True,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            timeout=PATIENCE,
            check=False,
        )

    def take(self, alert, step, **variables):
        done = self.paste(alert, step, variables)
        self.assertEqual(done.returncode, 0, done.stdout)

    def expect_refusal(self, alert, step, reason, **variables):
        done = self.paste(alert, step, variables)
        self.assertRegex(done.stdout, f"{reason}.*: nothing was done\n$")
        self.assertEqual(done.returncode, 1)

    def assert_repaired(self, primary, replicas, saved=frozenset(), **allowed):
        """Clients are served, every row is in the cluster or in `saved`, replication works and the alerts end."""
        self.write(primary)
        kept = self.rows(primary)
        self.assertEqual(self.written - kept - saved, set())
        until(
            lambda: all(self.rows(replica) == kept for replica in replicas),
            PATIENCE,
            "the replicas to match the primary",
            ignoring=AssertionError,
        )
        self.daemon.expect_resolved(**allowed)
        if "DivergedWrites" in allowed:
            self.first_step("DivergedWrites", "no server needs a repair")
            self.assertNotIn("leader is", self.daemon.alerts("DivergedWrites")[0]["annotations"]["description"])
        until(
            lambda: not re.search("First step: .*(Stop|Copy|choose)", self.report()), PATIENCE, self.report, pause=0.5
        )
        self.open_runbook("SplitBrain", "not active")
        self.assertNotRegex(self.pages["SplitBrain"], r"export \w+_OLD=")
