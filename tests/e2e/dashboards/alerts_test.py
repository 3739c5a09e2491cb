#!/usr/bin/env -S PYTHONPATH=tests /usr/bin/python3 -B
"""Checks that the panels agree with the alerts, whether or not Prometheus has the series ALERTS.

tests/e2e/dashboards/alerts_test.py
"""

import os
import sys
import unittest

from e2e.dashboards.scenarios import Scenarios, sample
from support import dashboards, panel_display, prometheus

MAIN = {"system": "redis", "target": "main"}
OTHER = {"system": "etcd", "target": "other"}
BILLING = {**MAIN, "consumer_group": "billing", "topic": "jobs"}
MISSING = "Prometheus lacks the ALERTS series. See the status page of the daemon."


def daemon(firing, instance="a:10979", **levels):
    """A daemon with a healthy target, and a target whose health has these levels."""
    samples = [sample("quorumwatch_alerts", firing, state="firing", instance=instance)]
    for target, health in ((MAIN, levels), (OTHER, {})):
        samples.append(sample("quorumwatch_probe_success", 1, instance=instance, **target))
        for impact in ("outage", "data", "blind", "degraded"):
            samples.append(
                sample("quorumwatch_health", health.get(impact, 0), impact=impact, instance=instance, **target)
            )
    return samples


def alert(name, severity, state="firing", **labels):
    return sample("ALERTS", 1, alertname=f"Quorumwatch{name}", severity=severity, alertstate=state, **labels)


def problem(code, severity, text, **labels):
    return [
        sample("quorumwatch_problem", 2, code=code, **labels),
        sample("quorumwatch_problem_info", 1, code=code, severity=severity, text=text, **labels),
    ]


SPLIT = [*daemon(1, data=2), *problem("split_brain", "critical", "Two primaries.", **MAIN)]
SCENARIOS = {
    "healthy": daemon(0),
    "not scraped": [],
    "split": SPLIT,
    "split, two daemons": [
        *SPLIT,
        *daemon(1, "b:10979", data=2),
        *problem("split_brain", "critical", "Two primaries.", instance="b:10979", **MAIN),
    ],
    "split, other daemon down": [*SPLIT, alert("DaemonNotScraped", "critical", instance="")],
    "split, unrelated alert": [*SPLIT, sample("ALERTS", 1, alertname="HighCpu", alertstate="firing")],
    "split, ALERTS of the daemon": [*SPLIT, alert("SplitBrain", "critical", **MAIN)],
    "split, ALERTS of Prometheus": [*SPLIT, alert("SplitBrain", "critical", instance="", **MAIN)],
    "five threshold alerts": daemon(5, outage=2),
    "alert about the daemon": daemon(1),
    "own alert": [*daemon(1), sample("ALERTS", 1, alertname="Own", alertstate="firing")],
    "Prometheus is later": [
        *daemon(1, degraded=2),
        alert("ConsumerLagging", "warning", "pending", instance="", **BILLING),
    ],
}


def setUpModule():
    global SHOWN
    server = prometheus.Server("prometheus")
    unittest.addModuleCleanup(server.stop)
    display = panel_display.Display()
    unittest.addModuleCleanup(display.close)
    SHOWN = Scenarios(SCENARIOS, server, display)


class MissingAlerts(unittest.TestCase):
    def count(self, scenario, **variables):
        ((text, _),) = SHOWN.stat(scenario, "overview", "Firing alerts", **variables)
        return text

    def test_the_count_falls_back_to_the_daemon(self):
        for scenario, count in {
            "healthy": "0",
            "not scraped": "not monitored, or no data",
            "split": "1",
            "split, two daemons": "1",
            "split, other daemon down": "2",
            "split, unrelated alert": "1",
            "five threshold alerts": "5",
            "alert about the daemon": "1",
            "own alert": "0",
            "Prometheus is later": "1",
        }.items():
            with self.subTest(scenario):
                self.assertEqual(self.count(scenario), count)

    def test_the_list_falls_back_to_the_verdict_and_says_so(self):
        for scenario, rows in {
            "healthy": ["no alerts firing, or no data"],
            "split": ["critical split_brain redis main", f"unknown {MISSING}"],
            "five threshold alerts": ["unknown confirmed problem redis main", f"unknown {MISSING}"],
            "alert about the daemon": [f"unknown {MISSING}"],
        }.items():
            with self.subTest(scenario):
                self.assertCountEqual(SHOWN.rows(scenario, "overview", "Firing alerts"), rows)

    def test_nothing_is_added_if_prometheus_has_the_alerts(self):
        for scenario in ("split, ALERTS of the daemon", "split, ALERTS of Prometheus"):
            with self.subTest(scenario):
                self.assertEqual(self.count(scenario), "1")
                self.assertEqual(self.count(scenario, target="other"), "0")
                self.assertEqual(
                    SHOWN.rows(scenario, "overview", "Firing alerts"), ["critical QuorumwatchSplitBrain redis main"]
                )
                self.assertEqual(
                    SHOWN.rows(scenario, "overview", "Current incidents"), ["CRITICAL redis main Two primaries."]
                )

    def test_a_possible_page_is_neither_healthy_nor_a_warning(self):
        for scenario, board, state in [
            ("split", "overview", ("CRITICAL", "red")),
            ("five threshold alerts", "overview", ("PROBLEM", "purple")),
            ("five threshold alerts", "cluster", ("PROBLEM", "purple")),
            ("alert about the daemon", "overview", ("PROBLEM", "purple")),
            ("alert about the daemon", "cluster", ("healthy", "green")),
            ("own alert", "overview", ("healthy", "green")),
            ("Prometheus is later", "overview", ("warning", "orange")),
        ]:
            with self.subTest(scenario, board=board):
                self.assertEqual(SHOWN.stat(scenario, board, "Health"), [state])
        scenario = "five threshold alerts"
        self.assertEqual(SHOWN.rows(scenario, "overview", "Clusters"), ["PROBLEM redis main", "healthy etcd other"])
        self.assertEqual(SHOWN.rows(scenario, "cluster", "Current incidents"), [f"PROBLEM redis main {MISSING}"])

    def test_the_graphs_of_every_dashboard_mark_the_page(self):
        for board in SHOWN.boards:
            with self.subTest(board):
                marks = SHOWN.items("split", board, "Firing alerts", "annotation")
                self.assertIn(("split_brain", "Severity: critical [redis] [main]"), [mark[:2] for mark in marks])
        (mark,) = SHOWN.items("five threshold alerts", "overview", "Incidents", "annotation")
        self.assertEqual(mark.text.strip(), f"redis main: {MISSING}")

    def test_every_query_that_reads_alerts_has_a_fallback(self):
        for name, board in SHOWN.boards.items():
            for query in dashboards.queries(name, board):
                if "ALERTS{" in query.expression:
                    self.assertIn("quorumwatch_alerts{", query.expression, str(query))


if __name__ == "__main__":
    try:
        panel_display.install()
    except panel_display.Unavailable as error:
        print(f"NOT TESTED: {error}")
        sys.exit(1 if os.environ.get("CI") else dashboards.SKIPPED)
    unittest.main()
