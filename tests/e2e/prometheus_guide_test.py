#!/usr/bin/env tests/python
"""The route and the shadow mode of docs/production.md, with a real Alertmanager and Prometheus.

tests/deep/senders runs both senders with real faults and the printed intervals."""

import json
import re
import subprocess
import unittest
import urllib.parse

import yaml

from support import dashboards
from support.daemon import LocalDaemon
from support.paths import DAEMON
from support.ports import free_port
from support.prometheus_guide import Alertmanagers, daemon_settings, get_json
from support.waiting import PATIENCE, until


class Guide(unittest.TestCase):
    def setUp(self):
        self.site = self.enterContext(Alertmanagers())
        self.site.start(1)
        self.folder = self.site.folder

    def output(self, *command):
        return subprocess.check_output(command, cwd=self.folder, text=True, timeout=PATIENCE)

    def configure(self, config):
        (self.folder / "quorumwatch.yml").write_text(json.dumps(config | {"alertmanagers": self.site.urls}))

    def start_daemon(self):
        daemon = LocalDaemon(self.folder, self.folder / "quorumwatch.yml")
        self.addCleanup(daemon.stop)
        return daemon

    def test_only_the_heartbeat_leaves_the_existing_routes(self):
        for labels, receiver in {
            "alertname=KubeAPIDown severity=critical": "pager",
            "alertname=Watchdog severity=none": "tickets",
            "alertname=QuorumwatchWatchdog severity=none": "dead-mans-switch",
            "alertname=QuorumwatchReplicationLag severity=warning": "tickets",
            "alertname=QuorumwatchNoLeader severity=critical target=orders": "pager",
            "alertname=QuorumwatchNoLeader severity=critical target=orders team=other": "pager",
            "alertname=QuorumwatchNoLeader severity=critical target=orders team=payments": "payments-pager",
            "alertname=QuorumwatchReplicationLag severity=warning target=orders team=payments": "payments-tickets",
            "alertname=QuorumwatchDiskFault severity=critical host=db-1 team=payments": "payments-pager",
            "alertname=OrdersFail severity=critical team=payments": "payments-pager",
            "alertname=OrdersSlow severity=warning team=payments": "payments-tickets",
        }.items():
            chosen = self.output(
                "amtool", "config", "routes", "test", "--config.file=alertmanager.yml", *labels.split()
            )
            self.assertEqual(chosen.strip(), receiver, labels)

    def test_a_shadow_daemon_pages_until_prometheus_scrapes_it(self):
        address = f"127.0.0.1:{free_port()}"
        down = {"system": "redis", "name": "sessions", "members": ["127.0.0.1:1"]}
        self.configure(daemon_settings(address) | {"targets": [down]})
        (self.folder / "rules.yml").write_text(self.output(DAEMON, "rules", "--config.file=quorumwatch.yml"))
        alertmanagers = [url.removeprefix("http://") for url in self.site.urls]
        config = {
            "global": {"scrape_interval": "3s", "evaluation_interval": "3s"},
            "rule_files": ["rules.yml"],
            "alerting": {"alertmanagers": [{"static_configs": [{"targets": alertmanagers}]}]},
            "scrape_configs": [{"job_name": "quorumwatch", "file_sd_configs": [{"files": ["daemons.json"]}]}],
        }
        (self.folder / "prometheus.yml").write_text(json.dumps(config))
        flags = [f"--config.file={self.folder}/prometheus.yml", f"--storage.tsdb.path={self.folder}/tsdb"]
        self.site.run("prometheus", "prometheus", f"--web.listen-address={address}", *flags)
        until(
            lambda: get_json(f"http://{address}/api/v1/alertmanagers")["data"]["activeAlertmanagers"],
            PATIENCE,
            "Prometheus",
            ignoring=OSError,
        )

        daemon = self.start_daemon()
        page, *_ = until(lambda: self.site.pages("redis sessions"), PATIENCE, "the daemon's page")
        self.assertRegex(page["payload"]["custom_details"]["firing"], r"(?s)^Problem: \w.*\nFirst step: \w")
        daemon.expect_text("accepted by Alertmanager")

        (self.folder / "daemons.json").write_text(json.dumps([{"targets": [daemon.url.removeprefix("http://")]}]))
        daemon.expect_text("leaves notifications to Prometheus")
        self.check_the_first_screen(address)

        def copies():
            listed = get_json(f"{self.site.urls[0]}/api/v2/alerts?filter=alertname=QuorumwatchTargetDown")
            return {alert["labels"].get("sender"): alert for alert in listed}

        until(lambda: len(copies()) == 2, PATIENCE, copies)
        own, of_prometheus = (copies()[sender] for sender in ("daemon", None))
        self.assertEqual((own["labels"]["fault"], of_prometheus["labels"]["fault"]), ("redis sessions: outage",) * 2)
        for name in ("summary", "symptom"):
            self.assertEqual(own["annotations"][name], of_prometheus["annotations"][name])

    def check_the_first_screen(self, prometheus):
        def values(title, **variables):
            panel = next(p for p in dashboards.panels(dashboards.load()["overview"]) if p["title"] == title)
            query = urllib.parse.quote(dashboards.fill(panel["targets"][0]["expr"], variables))
            result = get_json(f"http://{prometheus}/api/v1/query?query={query}")["data"]["result"]
            return [series["value"][1] for series in result]

        for title in ("Health", "Current incidents", "Clusters"):
            until(lambda title=title: "4" in values(title), PATIENCE, f"{title} to be critical without a site label")
            self.assertEqual(values(title, cluster="staging"), [])
        self.assertEqual(values("Max consumer lag"), [], "unknown while the target is down")

    def test_the_daemon_exports_no_series_that_prometheus_records_itself(self):
        groups = yaml.load(self.output(DAEMON, "rules"), yaml.CSafeLoader)["groups"]
        shipped = [rule for group in groups if group["name"] != "quorumwatch-scrapes" for rule in group["rules"]]
        own = ["quorumwatch:elections:own", "quorumwatch:members:up"]
        names = [*{rule["record"] for rule in shipped if "record" in rule}, *own, "team:own"]
        rules = [{"record": name, "expr": "vector(1)"} for name in names]
        (self.folder / "rules.yml").write_text(json.dumps({"groups": [{"name": "recorded", "rules": rules}]}))
        self.configure(
            {
                "targets": [],
                "rules": {"builtin": False, "files": ["rules.yml"], "interval": "1s", "scrape_labels": {"job": "a"}},
            }
        )
        daemon = self.start_daemon()
        until(lambda: daemon.metric("team:own"), PATIENCE, "the user's own series")
        self.assertCountEqual(re.findall(r"(?m)^quorumwatch:[\w:]+", daemon.get("/metrics")), own)


if __name__ == "__main__":
    unittest.main(verbosity=2)
