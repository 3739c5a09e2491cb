#!/usr/bin/env tests/python
"""A minimal configuration pages: real Redis servers, the built-in rules, and a real Alertmanager with the shipped alertmanager.yml."""

import json
import os
import signal
import subprocess
import tempfile
import unittest
import urllib.request
from unittest import mock

import yaml

from support.daemon import LocalDaemon
from support.measured import Program
from support.pager import Pager
from support.paths import BUILD
from support.ports import free_port
from support.waiting import until

PATIENCE = 90
SPLIT_BRAIN = "QuorumwatchSplitBrain"


def redis(port, *command):
    return subprocess.run(["redis-cli", "-p", str(port), *command], capture_output=True, text=True, check=False).stdout


def get(url):
    """The response body, or an empty string while the server is not ready."""
    try:
        with urllib.request.urlopen(url, timeout=10) as reply:
            return reply.read().decode()
    except OSError:
        return ""


class Alerting(unittest.TestCase):
    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory(prefix="qw-alerting-"))
        self.config = os.path.join(self.folder, "quorumwatch.yml")
        self.pager = self.enterContext(Pager(patience=PATIENCE))
        self.write("alertmanager.yml", self.pager.routes())
        address = f"127.0.0.1:{free_port()}"
        self.alertmanager = "http://" + address
        self.start(
            "prometheus-alertmanager",
            f"--config.file={self.folder}/alertmanager.yml",
            f"--storage.path={self.folder}/alertmanager",
            "--cluster.listen-address=",
            f"--web.listen-address={address}",
        )
        until(lambda: get(self.alertmanager + "/-/ready"), PATIENCE, "Alertmanager did not start")

    def start(self, *command):
        program = Program(command, os.path.join(self.folder, "servers.log"))
        self.addCleanup(program.stop)
        return program

    def start_redis(self, *options):
        port = free_port()
        server = self.start(
            "redis-server",
            "--port",
            str(port),
            "--bind",
            "127.0.0.1",
            "--save",
            "",
            "--dir",
            self.folder,
            "--dbfilename",
            f"{port}.rdb",
            "--repl-diskless-sync-delay",
            "0",
            *options,
        )
        until(lambda: "PONG" in redis(port, "ping"), PATIENCE, "Redis did not start")
        return server, port

    def write(self, name, text):
        with open(os.path.join(self.folder, name), "w", encoding="utf-8") as file:
            file.write(text)

    def configure(self, targets, more=""):
        self.write("quorumwatch.yml", f"targets: [{targets}]\nalertmanagers: [{{url: '{self.alertmanager}'}}]\n{more}")

    def command(self, code, *words):
        done = subprocess.run(
            [os.path.join(BUILD, "quorumwatch"), *words, "--config.file=" + self.config],
            capture_output=True,
            text=True,
            check=False,
            timeout=PATIENCE,
        )
        self.assertEqual(code, done.returncode, done.stdout + done.stderr)
        return done

    def test_a_split_brain_pages_until_its_alert_is_disabled(self):
        primary_server, primary = self.start_redis()
        replica_server, replica = self.start_redis("--replicaof", "127.0.0.1", str(primary))
        until(
            lambda: "master_link_status:up" in redis(replica, "info", "replication"),
            PATIENCE,
            "the replica did not connect",
        )
        target = f"{{system: redis, name: sessions, members: ['127.0.0.1:{primary}', '127.0.0.1:{replica}']}}"
        self.configure(target)
        self.command(0, "once", "--fail-on=warning")
        daemon = LocalDaemon(self.folder, self.config)
        self.addCleanup(daemon.stop)
        self.pager.notified("dead-mans-switch", alertname="QuorumwatchWatchdog")

        redis(replica, "replicaof", "no", "one")

        def write_to_both():
            for port in (primary, replica):
                redis(port, "incr", "counter")
            return SPLIT_BRAIN in get(self.alertmanager + "/api/v2/alerts")

        until(write_to_both, PATIENCE, "no split brain alert")
        self.pager.notified("pager", alertname=SPLIT_BRAIN, target="sessions")
        self.assertEqual({"pager"}, {to for to, _, labels in self.pager.received if labels["alertname"] == SPLIT_BRAIN})
        self.assertIn("SPLIT BRAIN", self.command(0, "once").stdout)
        self.assertIn("critical: redis sessions", self.command(3, "once", "--fail-on=critical").stderr)

        self.configure(target, f"rules: {{overrides: {{{SPLIT_BRAIN}: {{labels: {{team: payments}}}}}}}}")
        daemon.get("/-/reload", method="POST")
        self.pager.notified("payments-pager", alertname=SPLIT_BRAIN)
        self.configure(target, f"rules: {{overrides: {{{SPLIT_BRAIN}: {{enabled: false}}}}}}")
        daemon.process.send_signal(signal.SIGHUP)
        self.pager.notified("payments-pager", "resolved", alertname=SPLIT_BRAIN)
        self.assertNotIn(f'"{SPLIT_BRAIN}"', daemon.get("/api/v1/rules"))

        # One member down is a warning. No leader is critical, and so is a failed probe, whose exit code would otherwise be 1.
        replica_server.stop()
        self.command(0, "once", "--fail-on=critical")
        self.command(3, "once", "--fail-on=warning")
        redis(primary, "replicaof", "127.0.0.1", str(replica))
        self.assertIn("no known leader", self.command(3, "once", "--fail-on=critical").stderr)
        primary_server.stop()
        self.command(1, "once")
        self.command(3, "once", "--fail-on=critical")

    def test_a_test_alert_takes_the_route_of_its_target(self):
        self.configure(
            "{system: host, name: plain}, {system: host, name: shop, labels: {team: payments}}, {system: host, name: muted}",
            "alerting:\n  external_labels: {site: east}\n  relabel: [{source_labels: [target], regex: muted, action: drop}]\n",
        )
        for target, flags, receiver in (
            ("plain", [], "tickets"),
            ("plain", ["--severity=critical"], "pager"),
            ("shop", [], "payments-tickets"),
            ("shop", ["--severity=critical"], "payments-pager"),
            ("plain", ["--label=team=payments"], "payments-tickets"),
        ):
            with self.subTest(receiver=receiver, flags=flags):
                done = self.command(0, "test-alert", target, *flags)
                self.assertIn(f"accepted, routed to {receiver}\n", done.stdout)
                self.assertIn(f'fault="host {target}: test alert', done.stdout)
                self.assertNotIn("does not group", done.stderr)
                self.pager.notified(
                    receiver, alertname="QuorumwatchTestAlert", system="host", target=target, site="east"
                )
        self.assertIn("alerting.relabel drops it", self.command(1, "test-alert", "muted").stderr)
        self.assertIn("did you mean 'plain'?", self.command(2, "test-alert", "plaim").stderr)
        self.configure("{system: host, name: plain}", "alerting: {group_label: harm}")
        self.assertIn("the route to tickets does not group by 'harm'", self.command(0, "test-alert", "plain").stderr)
        self.alertmanager += "/wrong-path"
        self.configure("{system: host, name: plain}")
        self.assertIn("HTTP 404", self.command(1, "test-alert", "plain").stderr)

    def test_a_test_alert_takes_the_route_of_its_consumer(self):
        entries = "[{match: 'pay-.*', labels: {team: payments}}, {topic: refunds, labels: {team: payments}}]"
        self.configure(
            f"{{system: kafka, name: events, bootstrap: ['127.0.0.1:1'], labels: {{team: core}}, consumers: {entries}}}"
        )
        for words, receiver in (
            (["pay-fraud"], "payments-tickets"),
            (["mail"], "tickets"),
            (["mail", "--label=topic=refunds"], "payments-tickets"),
            (["pay-fraud", "--label=team=core"], "tickets"),
        ):
            with self.subTest(words=words):
                printed = self.command(0, "test-alert", "events", *words).stdout
                self.assertIn(f"accepted, routed to {receiver}\n", printed)
                self.assertIn(f'consumer_group="{words[0]}"', printed)
                self.assertEqual("no entry of `consumers` matches" in printed, words == ["mail"])

    def test_a_failed_reload_is_quoted_and_a_daemon_resolves_only_its_own_alert(self):
        settings = (
            f"targets: []\nalertmanagers: ['{self.alertmanager}']\n"
            "alerting: {external_labels: {daemon: 'env:QW_TEST_DAEMON'}}\n"
            "rules: {interval: 1s, overrides: {ConfigNotLoaded: {for: 0s}}}\n"
        )
        self.write("quorumwatch.yml", settings)
        daemons = []
        for name in ("a", "b"):
            os.mkdir(directory := os.path.join(self.folder, name))
            with mock.patch.dict(os.environ, QW_TEST_DAEMON=name):
                daemons.append(LocalDaemon(directory, self.config))
            self.addCleanup(daemons[-1].stop)
            self.pager.notified("dead-mans-switch", daemon=name)

        self.write("quorumwatch.yml", settings + "jornal: {}\n")
        for name, daemon in zip("ab", daemons, strict=True):
            daemon.process.send_signal(signal.SIGHUP)
            self.pager.notified("tickets", alertname="QuorumwatchConfigNotLoaded", daemon=name)
        self.write("quorumwatch.yml", settings)
        daemons[0].process.send_signal(signal.SIGHUP)
        self.pager.notified("tickets", "resolved", alertname="QuorumwatchConfigNotLoaded", daemon="a")

        (left,) = json.loads(get(self.alertmanager + "/api/v2/alerts?filter=alertname=QuorumwatchConfigNotLoaded"))
        self.assertEqual(left["labels"]["daemon"], "b")
        self.assertRegex(left["annotations"]["description"], r"quorumwatch\.yml:5:1: .*unknown key 'jornal'")

    def test_prometheus_accepts_the_effective_rules(self):
        self.configure(
            "",
            "rules:\n  external_url: https://watch.example/\n  overrides:\n"
            "    QuorumwatchReplicationLag: {for: 5m, labels: {severity: critical}}\n    QuorumwatchClockUnproved: {enabled: false}\n"
            "    QuorumwatchRoundTripSlow: {for: 7m}\n",
        )
        printed = self.command(0, "rules").stdout
        self.write("effective.yml", printed)
        subprocess.run(
            ["promtool", "check", "rules", "--lint-fatal", os.path.join(self.folder, "effective.yml")],
            check=True,
            capture_output=True,
        )
        alerts = {rule.get("alert"): rule for group in yaml.safe_load(printed)["groups"] for rule in group["rules"]}
        self.assertNotIn("QuorumwatchClockUnproved", alerts)
        lag = alerts["QuorumwatchReplicationLag"]
        # The verdict applies the wait of this alert, so Prometheus must not wait again.
        self.assertEqual((None, "critical"), (lag.get("for"), lag["labels"]["severity"]))
        self.assertEqual("7m", alerts["QuorumwatchRoundTripSlow"]["for"])
        self.assertIn(
            "https://watch.example/runbooks/QuorumwatchReplicationLag?{{ with $labels.target }}system=",
            lag["annotations"]["runbook_url"],
        )


if __name__ == "__main__":
    unittest.main()
