#!/usr/bin/env tests/python
"""The daemon and a real Prometheus with the exported rules send the same alerts about broken Redis servers."""

import json
import re
import subprocess
import unittest

from support.daemon import LocalDaemon
from support.paths import DAEMON
from support.ports import free_port
from support.prometheus_guide import Alertmanagers, get_json
from support.waiting import PATIENCE, until

ALERTS = ["MemberUnanswered", "NoLeader", "ReplicationLinkDown", "SplitBrain", "TargetDown"]
FIGURE = re.compile(r"(about |over |at least )?[\d.,]+ (ms|second|minute|byte|kB)s?")


class BothSenders(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.site = self.enterContext(Alertmanagers())
        self.site.start(1)

    def redis(self, *flags):
        port = str(free_port())
        self.site.run(f"redis-{port}", "redis-server", "--port", port, "--bind", "127.0.0.1", "--save", "", *flags)
        return f"127.0.0.1:{port}"

    def start_senders(self, targets):
        folder, address = self.site.folder, f"127.0.0.1:{free_port()}"
        scraped = {"job": "quorumwatch", "instance": "mon-1:10979"}
        overrides = {name: {"for": "0s"} for name in ALERTS}
        overrides["ReplicationLinkDown"]["labels"] = {"severity": "critical", "owner": "{{ $labels.target }}-team"}
        config = {
            "targets": [{"system": "redis", "interval": "1s"} | target for target in targets],
            "alertmanagers": self.site.urls,
            "alerting": {"external_labels": {"sender": "daemon", "daemon": "mon-1"}, "resend_interval": "2s"},
            "rules": {"overrides": overrides, "scrape_labels": scraped, "external_url": "http://mon-1:10979"},
        }
        (folder / "quorumwatch.yml").write_text(json.dumps(config))
        exported = subprocess.check_output(
            [DAEMON, "rules", f"--config.file={folder}/quorumwatch.yml"], timeout=PATIENCE
        )
        (folder / "rules.yml").write_bytes(exported)
        daemon = LocalDaemon(folder, folder / "quorumwatch.yml")
        self.addCleanup(daemon.stop)

        def static(url, labels):
            return [{"targets": [url.removeprefix("http://")], "labels": labels}]

        prometheus = {
            "global": {"scrape_interval": "2s", "evaluation_interval": "2s", "external_labels": {"daemon": "mon-1"}},
            "rule_files": ["rules.yml"],
            "alerting": {"alertmanagers": [{"static_configs": static(self.site.urls[0], {})}]},
            "scrape_configs": [{"job_name": "quorumwatch", "static_configs": static(daemon.url, scraped)}],
        }
        (folder / "prometheus.yml").write_text(json.dumps(prometheus))
        flags = [f"--config.file={folder}/prometheus.yml", f"--storage.tsdb.path={folder}/tsdb"]
        self.site.run(
            "prometheus", "prometheus", f"--web.listen-address={address}", "--rules.alert.resend-delay=1s", *flags
        )

    def sent_by(self, sender):
        """The labels and the texts of the alerts, without their figures. Only the daemon links to an incident."""
        found = {}
        for alert in get_json(f"{self.site.urls[0]}/api/v2/alerts"):
            labels = alert["labels"]
            if (
                labels.pop("sender", "prometheus") == sender
                and labels["alertname"].removeprefix("Quorumwatch") in ALERTS
            ):
                texts = alert["annotations"].items()
                found[frozenset(labels.items())] = {
                    name: FIGURE.sub("N", text) for name, text in texts if name != "incident_url"
                }
        return found

    def test_the_labels_are_equal_and_the_texts_differ_only_in_their_figures(self):
        dead = free_port()
        orphan = self.redis("--replicaof", "127.0.0.1", str(dead))
        self.start_senders(
            [
                {"name": "down", "members": [f"127.0.0.1:{free_port()}"], "labels": {"team": "payments", "code": "p1"}},
                {"name": "orphan", "members": [orphan, f"127.0.0.1:{dead}"]},
                {"name": "split", "members": [self.redis(), self.redis()]},
            ]
        )

        def names():
            return sorted({dict(labels)["alertname"].removeprefix("Quorumwatch") for labels in self.sent_by("daemon")})

        until(lambda: names() == ALERTS, PATIENCE, names, pause=1)
        until(
            lambda: self.sent_by("daemon") == self.sent_by("prometheus") and names() == ALERTS,
            PATIENCE,
            lambda: self.assertEqual(self.sent_by("daemon"), self.sent_by("prometheus")),
            pause=1,
        )


if __name__ == "__main__":
    unittest.main(verbosity=2)
