#!/usr/bin/env tests/python
"""Two teams share a daemon. The daemon and a real Prometheus evaluate the shipped rules, and one Alertmanager routes by team."""

import http.server
import json
import signal
import subprocess
import threading
import time
import urllib.request

from support.lab.qwlab import ask
from support.paths import ROOT
from support.ports import free_port
from support.waiting import PATIENCE, eventually, until
from support.watching import Watching, main

MINUTE, HOUR = 60, 3600
DAEMON = """
defaults: {{interval: 1s}}
targets:
  - system: redis
    name: jobs
    members: [{redis}]
    streams: [payments, exports, archive]
    labels: {{team: payments}}
    thresholds: {{consumer_lag_critical: {critical}}}
    consumers:
      - {{match: 'nightly-.*', thresholds: {{consumer_lag: 6h, consumer_lag_critical: 7h}}, consumer_window: 26h, labels: {{team: data}}}}
rules:
  builtin: false
  files: ["{root}/dashboards/alerts/consumers.rules.yml"]
  interval: 1s
  scrape_labels: {{job: quorumwatch, instance: "{daemon}"}}
alertmanagers: [{{url: "http://{alertmanager}"}}]
alerting: {{watchdog: false}}
"""
PROMETHEUS = """
global: {{scrape_interval: 1s, evaluation_interval: 1s}}
rule_files: ["{root}/dashboards/alerts/consumers.rules.yml"]
scrape_configs: [{{job_name: quorumwatch, static_configs: [{{targets: ["{daemon}"]}}]}}]
alerting: {{alertmanagers: [{{static_configs: [{{targets: ["{alertmanager}"]}}]}}]}}
"""
ALERTMANAGER = """
route:
  receiver: other
  group_by: [team]
  group_wait: 1s
  group_interval: 1s
  routes:
    - {{matchers: ['team="payments"'], receiver: payments}}
    - {{matchers: ['team="data"'], receiver: data}}
receivers:
  - {{name: other, webhook_configs: [{{url: "http://{pager}/", send_resolved: false}}]}}
  - {{name: payments, webhook_configs: [{{url: "http://{pager}/", send_resolved: false}}]}}
  - {{name: data, webhook_configs: [{{url: "http://{pager}/", send_resolved: false}}]}}
"""


def free_address():
    return f"127.0.0.1:{free_port()}"


class Teams(Watching):
    def get(self, server, path):
        with urllib.request.urlopen(f"http://{self.at[server]}{path}", timeout=30) as reply:
            return reply.read().decode()

    def launch(self, server, *command):
        process = subprocess.Popen(command, cwd=self.folder)
        self.addCleanup(lambda: (process.kill(), process.wait()))

        def is_ready():
            try:
                return self.get(server, "/-/ready")
            except OSError:
                return False

        until(is_ready, PATIENCE, f"{server} to be ready")
        return process

    def start_pager(self):
        """The list to which each notification is appended, as (receiver, alert name, consumer group)."""
        pages = []

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                pages.extend(
                    (body["receiver"], alert["labels"]["alertname"], alert["labels"]["consumer_group"])
                    for alert in body["alerts"]
                )
                self.send_response(200)
                self.end_headers()

            def log_message(self, *arguments):
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(lambda: (server.shutdown(), server.server_close()))
        self.at["pager"] = f"127.0.0.1:{server.server_port}"
        return pages

    def fill_streams(self, address):
        """The ID of a stream entry is its time. `billing` keeps working through its backlog; the nightly jobs have run once and left."""

        def work(redis, stream, group):
            ((_, entries),) = redis.ask("XREADGROUP", "GROUP", group, "worker", "COUNT", 1, "STREAMS", stream, ">")
            redis.ask("XACK", stream, group, entries[0][0])

        with ask.Redis(address, 6379, timeout=30) as redis:
            for stream, group, age in (
                ("payments", "billing", 3 * MINUTE),
                ("exports", "nightly-export", 5 * HOUR),
                ("archive", "nightly-archive", 8 * HOUR),
            ):
                for number in range(1, 1001):
                    redis.ask("XADD", stream, f"{int(time.time() - age) * 1000}-{number}", "n", number)
                redis.ask("XGROUP", "CREATE", stream, group, "0")
                work(redis, stream, group)
                if group != "billing":
                    redis.ask("XGROUP", "DELCONSUMER", stream, group, "worker")
        done = threading.Event()

        def bill():
            with ask.Redis(address, 6379, timeout=30) as redis:
                while not done.wait(1):
                    work(redis, "payments", "billing")

        worker = threading.Thread(target=bill)
        worker.start()
        self.addCleanup(lambda: (done.set(), worker.join()))

    def alerts(self, server, state):
        found = json.loads(self.get(server, "/api/v1/alerts"))["data"]["alerts"]
        return sorted(
            (alert["labels"] for alert in found if alert["state"] == state), key=lambda labels: labels["consumer_group"]
        )

    def expect_both_to_fire_for(self, *groups):
        for server in ("daemon", "prometheus"):
            until(
                lambda server=server: (
                    [alert["consumer_group"] for alert in self.alerts(server, "firing")] == list(groups)
                ),
                PATIENCE,
                lambda server=server: f"{server} fires {self.alerts(server, 'firing')}, not for {groups}",
            )
        # The daemon adds this label when it sends an alert, as it does the external labels.
        sent = [labels | {"fault": "redis jobs: consumer lag long"} for labels in self.alerts("daemon", "firing")]
        self.assertEqual(sent, self.alerts("prometheus", "firing"))

    def test_each_team_is_paged_once_at_its_own_threshold(self):
        (redis,) = self.servers("redis", "--sentinels", "0", "--replicas", "0")
        self.fill_streams(redis)
        self.at = {"root": ROOT, "redis": f"{redis}:6379"} | {
            server: free_address() for server in ("daemon", "prometheus", "alertmanager")
        }
        pages = self.start_pager()
        self.write("alertmanager.yml", ALERTMANAGER.format(**self.at))
        self.write("prometheus.yml", PROMETHEUS.format(**self.at))
        self.write("quorumwatch.yml", DAEMON.format(critical="2m", **self.at))
        self.launch(
            "alertmanager",
            "prometheus-alertmanager",
            "--config.file=alertmanager.yml",
            "--storage.path=alertmanager",
            "--cluster.listen-address=",
            "--log.level=warn",
            f"--web.listen-address={self.at['alertmanager']}",
        )
        self.launch(
            "prometheus",
            "prometheus",
            "--config.file=prometheus.yml",
            "--storage.tsdb.path=prometheus",
            "--log.level=warn",
            f"--web.listen-address={self.at['prometheus']}",
        )
        daemon = self.launch(
            "daemon", self.daemon, "run", "--config.file=quorumwatch.yml", f"--web.listen-address={self.at['daemon']}"
        )

        self.expect_both_to_fire_for("billing", "nightly-archive")
        until(lambda: len(pages) >= 2, PATIENCE, lambda: f"pages: {pages}")
        self.assertNotIn("nightly-export", [alert["consumer_group"] for alert in self.alerts("daemon", "pending")])
        eventually(lambda: self.assertIn("lag exceeds the threshold of 2m", self.get("daemon", "/target/redis/jobs")))
        self.assertEqual(
            [
                line
                for line in self.get("daemon", "/metrics").splitlines()
                if 'target="jobs"' in line and 'team="' not in line
            ],
            [],
        )
        until(
            lambda: (
                "prometheus_notifications_sent_total{" in (text := self.get("prometheus", "/metrics"))
                and f'prometheus_notifications_sent_total{{alertmanager="http://{self.at["alertmanager"]}/api/v2/alerts"}} 0\n'
                not in text
            ),
            PATIENCE,
            "Prometheus to notify Alertmanager",
        )
        self.assertEqual(len(json.loads(self.get("alertmanager", "/api/v2/alerts"))), 2)
        self.assertCountEqual(
            pages,
            [
                ("payments", "QuorumwatchConsumerLagLong", "billing"),
                ("data", "QuorumwatchConsumerLagLong", "nightly-archive"),
            ],
        )

        # One changed line reaches both evaluators, and the target keeps running.
        def round_number():
            return json.loads(self.get("daemon", "/api/v1/targets"))["targets"][0]["round"]

        before = round_number()
        self.write("quorumwatch.yml", DAEMON.format(critical="1h", **self.at))
        daemon.send_signal(signal.SIGHUP)
        self.expect_both_to_fire_for("nightly-archive")
        self.assertGreater(round_number(), before)


if __name__ == "__main__":
    main()
