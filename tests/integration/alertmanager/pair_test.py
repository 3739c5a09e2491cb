#!/usr/bin/env tests/python
"""Two clustered Alertmanagers with the routes and the times of deploy/alertmanager.yml."""

import json
import shutil
import tempfile
import unittest
import urllib.request
from datetime import UTC, datetime
from pathlib import Path

from support.measured import Program
from support.paths import ROOT
from support.ports import free_port
from support.receivers import Receivers
from support.waiting import PATIENCE, until

TEAMS = {"pager": "platform", "payments-pager": "payments"}


class Pair(unittest.TestCase):
    def setUp(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-pair-")))
        self.receivers = self.enterContext(Receivers())
        shipped = Path(ROOT, "deploy/alertmanager.yml").read_text(encoding="utf-8")
        (folder / "routes.yml").write_text(shipped.replace("https://hooks.example", f"http://{self.receivers.http}"))
        shutil.copy(Path(ROOT, "deploy/quorumwatch.tmpl"), folder)
        self.addresses, peers = ([f"127.0.0.1:{free_port()}" for _ in range(2)] for _ in range(2))
        for number, (address, own) in enumerate(zip(self.addresses, peers, strict=True)):
            command = [
                "prometheus-alertmanager",
                f"--config.file={folder}/routes.yml",
                f"--storage.path={folder}/{number}",
                f"--web.listen-address={address}",
                f"--cluster.listen-address={own}",
                *(f"--cluster.peer={peer}" for peer in peers),
            ]
            self.addCleanup(Program(command, folder / f"{number}.log").stop)
        until(self.is_clustered, PATIENCE, "the cluster to form", pause=1, ignoring=OSError)

    def request_both(self, path, body=None):
        replies = []
        for address in self.addresses:
            request = urllib.request.Request(f"http://{address}{path}", body, {"Content-Type": "application/json"})
            with urllib.request.urlopen(request, timeout=PATIENCE) as reply:
                replies.append(reply.read().decode())
        return replies

    def is_clustered(self):
        states = [json.loads(reply)["cluster"] for reply in self.request_both("/api/v2/status")]
        return all(state["status"] == "ready" and len(state["peers"]) == 2 for state in states)

    def has_nothing_to_send(self):
        return all("alertmanager_dispatcher_aggregation_groups 0\n" in page for page in self.request_both("/metrics"))

    def send(self, **times):
        labels = {"alertname": "QuorumwatchTargetDown", "severity": "critical", "system": "redis"}
        alerts = [{"labels": labels | {"target": team, "team": team}, **times} for team in TEAMS.values()]
        self.request_both("/api/v2/alerts", json.dumps(alerts).encode())

    def test_a_recovery_does_not_page_again(self):
        began = datetime.now(UTC).isoformat()
        self.send(startsAt=began)
        until(lambda: all(map(self.receivers.messages, TEAMS)), PATIENCE, "the pages")
        self.send(startsAt=began, endsAt=datetime.now(UTC).isoformat())
        until(self.has_nothing_to_send, 2 * PATIENCE, "both Alertmanagers to drop their groups", pause=1)
        for receiver in TEAMS:
            statuses = [message["status"] for message in self.receivers.messages(receiver)]
            self.assertEqual(statuses, ["firing", "resolved"], receiver)


if __name__ == "__main__":
    unittest.main(verbosity=2)
