"""Drills: cause a fault on real servers, repair it with their own tools in the runbook's order, and check the outcome."""

import html
import itertools
import json
import os
import re
import subprocess
import tempfile
import threading
import unittest
from pathlib import Path

from support import labs, runbook_pages
from support.daemon import LocalDaemon
from support.paths import DAEMON
from support.waiting import PATIENCE, until

PAGES = runbook_pages.pages()
LOSS = {"DivergedWrites": "it reports the discarded writes for 15 minutes"}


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
    """A subclass sets the attributes below, and defines insert(server, number) and rows(server).

    For hold_and_compare(), it also defines hold(server), undo_hold(server) and changes(server), which is a
    value that every write to the server changes.
    """

    system = title = ""
    refusal = ""  # the error that a client of a held server gets
    port = 0

    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-drill-")))
        self.home.chmod(0o755)
        self.work = self.home / "work"
        self.work.mkdir()
        self.work.chmod(0o777)
        self.addCleanup(self.lab, "down")
        self.settings = {}  # further keys of the configuration
        self.numbers, self.written, self.names = itertools.count(1), set(), {}
        self.procedure = " ".join(PAGES["QuorumwatchSplitBrain"].procedures()[self.title].split())
        self.remaining_steps = self.procedure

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

    def open_runbook(self, alert, *texts):
        return self.expect_page(f"/runbooks/Quorumwatch{alert}?system={self.system}&target=shop", *texts)

    def node(self, server):
        return self.lab("show")["nodes"][self.names[server]]

    def step(self, *phrases):
        """Fails unless the procedure for a split brain has these phrases after those of the previous step."""
        for phrase in phrases:
            self.assertIn(phrase, self.remaining_steps)
            self.remaining_steps = self.remaining_steps.partition(phrase)[2]

    def command(self, beginning):
        """The first command in the procedure's prose that begins with this text."""
        return re.search(f"`({re.escape(beginning)}[^`]*)`", self.procedure)[1]

    def compare(self, variables):
        """Pastes the served variables, an administrator's `variables` and the runbook's comparison into a shell."""
        blocks = PAGES["QuorumwatchSplitBrain"].blocks
        (text,) = (block.text for block in blocks if (block.kind, block.subsection) == ("compare", self.title))
        page = self.open_runbook("SplitBrain", "_SIDE_A=")
        self.assertIn(text, html.unescape(page))
        setup = html.unescape(re.search(r'(?s)<p id="variables">.*?<code>(export.*?)</code></pre>', page)[1])
        return subprocess.run(
            ["sh", "-c", f"{setup}export {variables}\n{text}"],
            cwd=self.work,
            env={"PATH": os.environ["PATH"]},
            capture_output=True,
            text=True,
            timeout=PATIENCE,
            check=False,
        )

    def differences(self, variables):
        """The lines that the comparison lists under each server."""
        done = self.compare(variables)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        parts = re.split(r"(?m)^Only on ([0-9.]+).*\n", done.stdout)
        return {server: set(lines.split()) for server, lines in zip(parts[1::2], parts[2::2], strict=True)}

    def assert_held(self, server):
        rows = self.rows(server)
        self.assertRaisesRegex(AssertionError, self.refusal, self.write, server)
        self.daemon.rounds(3)
        self.assertRaisesRegex(AssertionError, self.refusal, self.write, server)
        self.assertEqual(self.rows(server), rows)

    def hold_and_compare(self, held, other, variables, unreadable):
        """Holds one side, compares the sides, and undoes the hold. With `unreadable`, the comparison cannot read the data."""
        rows = self.rows(held)
        self.hold(held)
        self.assert_held(held)
        self.write(other)

        before = self.changes(held), self.changes(other)
        own = {held: rows - self.rows(other), other: self.rows(other) - rows}
        self.assertTrue(all(own.values()))
        self.assertEqual(self.differences(variables), {server: set(map(str, own[server])) for server in own})
        failed = self.compare(f"{variables} {unreadable}")
        self.assertNotEqual(failed.returncode, 0)
        self.assertEqual(failed.stdout, "", "an error must not look like a side without data of its own")
        self.assertEqual((self.changes(held), self.changes(other)), before)

        self.undo_hold(held)
        self.assertEqual(self.rows(held), rows)
        until(lambda: self.write(held) or True, PATIENCE, "the server to accept writes", ignoring=AssertionError)

    def run_tool(self, *command):
        done = subprocess.run(command, cwd=self.work, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def start_server(self, server, *options):
        """Returns the rows that the server has when it is ready."""
        self.lab("start", server, *options)
        rows = self.rows(server)
        self.assertTrue(rows, f"{server} has started without rows")
        return rows

    def diverge(self, old, new):
        """Writes to both primaries until the alert fires. Returns the application, which stays on `new`."""
        moving, staying = self.application(old), self.application(new)
        until(
            lambda: any(alert["state"] == "firing" for alert in self.daemon.alerts("SplitBrain")),
            PATIENCE,
            lambda: f"the split brain to page: {self.daemon.alerts()}",
        )
        self.daemon.rounds(3)
        moving.stop()
        self.assertTrue(self.rows(old) - self.rows(new))
        return staying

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
        # A split brain can be reported for two minutes, however soon it is repaired.
        until(lambda: not self.daemon.alerts("SplitBrain"), 120 + PATIENCE, "the split brain to end", pause=0.5)
        self.daemon.expect_resolved(**allowed)
        if "DivergedWrites" in allowed:
            self.first_step("DivergedWrites", "no server needs a repair")
            self.assertNotIn("leader is", self.daemon.alerts("DivergedWrites")[0]["annotations"]["description"])
        until(
            lambda: not re.search("First step: .*(Stop|Copy|choose)", self.report()), PATIENCE, self.report, pause=0.5
        )
        self.assertNotRegex(self.open_runbook("SplitBrain", "not active"), r"export \w+_(DISCARD|OLD)=")
