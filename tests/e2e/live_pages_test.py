#!/usr/bin/env tests/python
"""Pages that stay open in a real browser follow an outage of a real Redis, from its wait to its end, without a reload."""

import json
import os
import sys
import tempfile
import unittest
import urllib.error
from pathlib import Path

from support import browser
from support.daemon import LocalDaemon
from support.measured import Program
from support.ports import free_port
from support.silences import create_silence
from support.waiting import PATIENCE, eventually, until

PHONE = {"width": 390, "height": 844}
DOWN = "QuorumwatchTargetDown"


class LivePages(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-live-pages-")))
        config = {"route": {"receiver": "none"}, "receivers": [{"name": "none"}]}
        (self.folder / "alertmanager.yml").write_text(json.dumps(config))
        address = f"127.0.0.1:{free_port()}"
        self.alertmanager = f"http://{address}"
        flags = [f"--config.file={self.folder}/alertmanager.yml", f"--storage.path={self.folder}/alertmanager"]
        self.start("prometheus-alertmanager", *flags, "--cluster.listen-address=", f"--web.listen-address={address}")
        self.port = str(free_port())
        self.redis = self.start_redis()
        target = {"system": "redis", "name": "sessions", "members": [f"127.0.0.1:{self.port}"]}
        config = {"targets": [target], "alertmanagers": [self.alertmanager]}
        (self.folder / "quorumwatch.yml").write_text(json.dumps(config))
        self.daemon = LocalDaemon(self.folder, self.folder / "quorumwatch.yml")
        self.addCleanup(self.daemon.stop)
        self.daemon.expect_values("q_probe_success", 1)

    def start(self, *command):
        program = Program(command, self.folder / "servers.log")
        self.addCleanup(program.stop)
        return program

    def start_redis(self):
        return self.start("redis-server", "--port", self.port, "--bind", "127.0.0.1", "--save", "")

    def open(self, path, **size):
        page = self.enterContext(browser.Browser(**size))
        page.open(self.daemon.url + path)
        page.run("window.isSamePage = true")
        return page

    def expect(self, page, text, selector="main"):
        until(lambda: text in page.text(selector), PATIENCE, lambda: f"{text!r} in:\n{page.text(selector)}")
        self.assertTrue(page.run("window.isSamePage"), "the page was loaded again")

    def link(self, page, text):
        found = f"[...document.links].find((link) => link.innerText === {json.dumps(text)})"
        return page.run(f"((link) => ({{url: link.href, bottom: link.getBoundingClientRect().bottom}}))({found})")

    def test_an_outage(self):
        alert = self.open(f"/alert/{DOWN}")
        search = self.open("/search?q=redis/sessions")
        runbook = self.open(f"/runbooks/{DOWN}?system=redis&target=sessions")
        self.expect(alert, "No alerts are pending or firing")
        self.expect(search, "healthy")
        self.expect(runbook, "this alert is not active")
        variables = self.daemon.page("/runbooks/QuorumwatchNotificationsFail")
        self.assertIn(f"ALERTMANAGER_URL='{self.alertmanager}'", variables)

        self.redis.stop()
        self.expect(alert, "Waiting: it has lasted", "#alerts")
        self.expect(alert, "1 firing, 0 pending.", "#alerts")
        self.expect(runbook, "firing since")
        self.expect(search, "Open incidents")
        self.assertNotIn("No alerts", self.daemon.page("/alerts?q=etcd"))

        path = search.run("document.querySelector('#incidents td a').pathname")
        incident = self.open(path, **PHONE)
        self.expect(incident, "Silence this alert")
        self.assertIn("redis sessions", incident.run("document.title"))
        for text in ("Open the runbook", "Silence this alert", "Open the report"):
            self.assertLess(self.link(incident, text)["bottom"], 2 * PHONE["height"], text)
        self.assertLessEqual(incident.run("document.documentElement.scrollWidth"), PHONE["width"])

        # The section around the selected first step changes with the silence.
        incident.run("getSelection().selectAllChildren(document.querySelector('#wrong .step')); scrollTo(0, 200)")
        selected = incident.run("getSelection().toString()")
        self.assertIn("First step", selected)
        create_silence(self.alertmanager, "Silence: " + self.link(incident, "Silence this alert")["url"])
        self.expect(incident, "silenced in Alertmanager")
        self.assertEqual(incident.run("getSelection().toString()"), selected)
        self.assertGreater(incident.run("scrollY"), 0)

        report = self.daemon.get(self.link(incident, "Open the report")["url"].removeprefix(self.daemon.url))
        self.assertRegex(report, r"Incident:\*\* redis sessions: .*critical")
        self.assertRegex(report, rf"{DOWN}.*still firing \| after ")

        self.start_redis()
        self.expect(incident, "(no longer observed)", "#wrong")
        self.expect(incident, "ended after", "#wrong")
        self.expect(alert, "No alerts are pending or firing")
        for page in (alert, search, runbook, incident):
            self.assertEqual(page.complaints, [])

        self.daemon.stop()
        for page in (alert, search, runbook, incident):
            self.expect(page, "this page may be stale", "#connection")

    def test_parameters(self):
        def names(query):
            return [target["target"] for target in json.loads(self.daemon.get("/api/v1/targets?" + query))["targets"]]

        for query in ("target=sessions", "target=redis/sessions", "system=redis"):
            self.assertEqual(names(query), ["sessions"], query)
        for query in ("target=orders", "system=etcd&target=sessions"):
            self.assertEqual(names(query), [], query)

        replay = "/replay/QuorumwatchReplicationLag?threshold="
        # A replay that takes long shows its progress first.
        tried = "With replication_lag: 1m30s, this alert would not have fired"
        eventually(lambda: self.assertIn(tried, self.daemon.page(replay + "90s")))
        eventually(lambda: self.assertIn("With the current rules,", self.daemon.page(replay)))
        for path, code, text in (
            (replay + "90", 400, "must be a duration"),
            ("/target/redis/orders", 404, "<nav"),
            ("/alert/QuorumwatchTargetDwn", 404, f"did you mean &#39;{DOWN}&#39;"),
        ):
            with self.assertRaises(urllib.error.HTTPError) as refused:
                self.daemon.get(path)
            with refused.exception as reply:
                body = reply.read().decode()
            self.assertEqual(reply.code, code, path)
            self.assertIn(text, body)
            self.assertNotIn("No alerting rules", body)


if __name__ == "__main__":
    if not browser.program():
        print("NOT TESTED: Chromium is not installed; run tests/packages")
        sys.exit(1 if os.environ.get("CI") else 77)
    unittest.main(verbosity=2)
