#!/usr/bin/env tests/python
"""Checks that the panels agree with the alerts, whether or not Prometheus has the series ALERTS.

tests/e2e/dashboards/alerts_test.py
"""

import os
import sys
import tomllib
import unittest
from pathlib import Path

from e2e.dashboards.scenarios import Scenarios, sample
from support import dashboards, panel_display, prometheus
from support.paths import ROOT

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


def alert(name, severity, alertstate="firing", **labels):
    return sample("ALERTS", 1, alertname=f"Quorumwatch{name}", severity=severity, alertstate=alertstate, **labels)


def problem(code, severity, text, **labels):
    return [
        sample("quorumwatch_problem", 2, code=code, **labels),
        sample("quorumwatch_problem_info", 1, code=code, severity=severity, text=text, precision="about", **labels),
    ]


def waiting(code, text, **labels):
    """A problem whose alert is not due yet, or is folded under its cause."""
    return [
        sample("quorumwatch_problem", 1, code=code, **labels),
        sample("quorumwatch_problem_info", 1, code=code, text=text, **labels),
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


def lag(seconds, critical=None, **labels):
    labels = {**BILLING, **labels}
    samples = [sample("quorumwatch_consumer_lag_seconds", seconds, **labels)]
    if critical:
        samples.append(sample("quorumwatch_threshold_consumer_lag_critical_seconds", critical, **labels))
    return samples


REPLICA = {**MAIN, "member": "b:6379"}
# An alert, the measurement that it judges, their labels, and the numbers that must have the alert's colour.
JUDGED = [
    (
        "ConsumerLagLong",
        "consumer_lag_seconds",
        BILLING,
        ["overview/Max consumer lag", "cluster/Max consumer lag", "consumer-lag/Oldest unconsumed message"],
    ),
    ("ConsumerStopped", "consumer_lag_seconds", BILLING, ["overview/Max consumer lag"]),
    ("RetentionOvertakes", "consumer_retention_seconds", BILLING, ["consumer-lag/Retention headroom"]),
    (
        "ReplicationLag",
        "replication_lag_seconds",
        REPLICA,
        ["overview/Max replication lag", "replication-lag/Max replication lag"],
    ),
    (
        "NoLeader",
        "leader_absent_seconds",
        MAIN,
        ["overview/Longest without a leader", "leader-elections/Time without a leader"],
    ),
    ("SplitBrain", "leaders", MAIN, ["leader-elections/Leaders"]),
    ("HeavyPacketLoss", "rtt_loss_ratio", REPLICA, ["round-trip/Max packet loss"]),
    ("RoundTripSlow", "member_rtt_seconds", REPLICA, ["overview/Max round-trip time"]),
    ("ClocksApart", "clock_state", {**MAIN, "state": "proved_skewed"}, ["overview/Skewed clocks"]),
]
# An override can give an alert any severity.
COLOURS = {"critical": "red", "page": "red", "warning": "orange", "ticket": "orange", "info": "text"}
SCENARIOS |= {
    f"{name} as {severity}": [*daemon(1), sample(f"quorumwatch_{metric}", 0, **labels), alert(name, severity, **labels)]
    for name, metric, labels, _ in JUDGED
    for severity in COLOURS
}
# The verdict's codes for these alerts. They give the colour if Prometheus lacks ALERTS.
CODES = {
    "ConsumerLagLong": "consumer_lag_long",
    "ConsumerStopped": "consumer_stopped",
    "RetentionOvertakes": "retention_overtakes",
    "ReplicationLag": "replication_lag",
    "NoLeader": "no_leader",
    "SplitBrain": "split_brain",
    "HeavyPacketLoss": "heavy_packet_loss",
    "ClocksApart": "clocks_apart",
}
SCENARIOS |= {
    f"{name} as {severity} without ALERTS": [
        *daemon(1),
        sample(f"quorumwatch_{metric}", 0, **labels),
        *problem(CODES[name], severity, "A problem.", **labels),
    ]
    for name, metric, labels, _ in JUDGED
    if name in CODES
    for severity in COLOURS
}
SYSTEMS = {
    path.parent.name: tomllib.loads(path.read_text(encoding="utf-8")).get("signals", {})
    for path in Path(ROOT, "probes").rglob("system.toml")
}
SCENARIOS["every system"] = [sample("quorumwatch_probe_success", 1, system=name, target=name) for name in SYSTEMS]
SCENARIOS["signals"] = [
    sample("quorumwatch_probe_success", 1, **MAIN),
    sample("quorumwatch_probe_success", 0, system="etcd", target="down"),
    sample("quorumwatch_split_brain", 0, kind="unfenced", **MAIN),
    sample("quorumwatch_replication_lag_seconds", 12, **REPLICA),
    sample("quorumwatch_clock_offset_seconds", -2.5, source="all", **REPLICA),
    sample("quorumwatch_clock_bound_seconds", 0.5, source="all", **REPLICA),
    *(sample(f"quorumwatch_{name}", 0.015, **REPLICA) for name in ("rtt_seconds", "rtt_p99_seconds")),
]
# A graph, its measurement and threshold gauge, their labels, and the colour of the threshold's line.
GRAPHS = [
    ("cluster/Consumer lag", "consumer_lag_seconds", "consumer_lag_seconds", BILLING, "orange"),
    ("cluster/Replication lag", "replication_lag_seconds", "replication_lag_seconds", REPLICA, "orange"),
    ("consumer-lag/Lag in seconds", "consumer_lag_seconds", "consumer_lag_critical_seconds", BILLING, "red"),
    (
        "consumer-lag/Retention headroom by topic",
        "consumer_retention_seconds",
        "retention_margin_seconds",
        BILLING,
        "red",
    ),
    ("replication-lag/Lag in seconds", "replication_lag_seconds", "replication_lag_critical_seconds", REPLICA, "red"),
    (
        "replication-lag/WAL retained by replication slots",
        "postgres_slot_retained_bytes",
        "slot_retained_bytes",
        REPLICA,
        "orange",
    ),
    ("locks/Leader without progress", "leader_stalled_seconds", "leader_stalled_seconds", REPLICA, "red"),
    ("databases/Stale reads at ONE", "cassandra_stale_seconds", "stale_reads_seconds", REPLICA, "orange"),
]
SCENARIOS |= {
    graph: [sample(f"quorumwatch_{metric}", 40, **labels), sample(f"quorumwatch_threshold_{gauge}", 50, **labels)]
    for graph, metric, gauge, labels, _ in GRAPHS
}
SCENARIOS |= {
    "short lag pages": [
        *daemon(1, outage=2),
        *lag(12, critical=10),
        *lag(7200, critical=float("inf"), consumer_group="nightly"),
        alert("ConsumerLagLong", "critical", **BILLING),
        alert("ConsumerLagging", "warning", **BILLING),
    ],
    "one group is reported and one waits": [
        *daemon(1, degraded=2),
        alert("ConsumerLagging", "warning", **BILLING),
        *lag(700),
        *problem("consumer_lagging", "warning", "billing is behind.", **BILLING),
        *lag(650, consumer_group="mail"),
        *waiting("consumer_lagging", "mail is behind.", **BILLING | {"consumer_group": "mail"}),
    ],
    "short lag is pending": [
        *daemon(0, outage=1),
        *lag(12, critical=10),
        alert("ConsumerLagLong", "critical", "pending", **BILLING),
    ],
    "no leader without ALERTS": [
        *daemon(1, outage=2),
        sample("quorumwatch_leader_absent_seconds", 12, **MAIN),
        sample("quorumwatch_leaders", 0, **MAIN),
        *problem("no_leader", "critical", "No primary.", **MAIN),
    ],
}


def clock(offset, is_skewed):
    return [
        *daemon(0),
        sample("quorumwatch_clock_state", int(is_skewed), state="proved_skewed", **REPLICA),
        sample("quorumwatch_clock_offset_seconds", offset, source="all", **REPLICA),
        sample("quorumwatch_clock_skew_seconds", abs(offset), bound="lower", **MAIN),
    ]


OUTLIER = problem("clock_outlier", "warning", "The clock differs.", **REPLICA)
SCENARIOS |= {
    "clock in sync": clock(-0.001, False),
    "clock between the thresholds": [*clock(0.2, False), *OUTLIER],
    "skewed clock without a critical threshold": [*clock(2, True), *OUTLIER],
    "skewed clock pages": [*clock(2, True), *OUTLIER, *problem("member_clock_skewed", "critical", "Ahead.", **REPLICA)],
    "skewed clock is folded": [*clock(2, True), *waiting("member_clock_skewed", "Ahead.", **REPLICA)],
    "skewed clock with an override": [*clock(2, True), *problem("member_clock_skewed", "warning", "Ahead.", **REPLICA)],
    "own clock": [*clock(0.2, False), *problem("own_clock_outlier", "warning", "The clock is behind.", **MAIN)],
}


def claims(*values):
    return [
        sample("quorumwatch_leader_claim", value, member=f"m{number}", **MAIN) for number, value in enumerate(values)
    ]


SCENARIOS |= {
    "two pages": [*SPLIT, alert("SplitBrain", "critical", **MAIN), alert("ConsumerLagLong", "critical", **BILLING)],
    "dead host": [
        *daemon(1, outage=2),
        *problem("no_leader", "critical", "No primary.", **MAIN),
        *(sample("quorumwatch_cause_info", 1, cause="host_unreachable", host="node-1", **one) for one in (MAIN, OTHER)),
    ],
    "many old groups and one page": [
        *lag(12),
        *problem("consumer_stopped", "critical", "billing has stopped.", **BILLING),
        *(one for number in range(8) for one in lag(7200, consumer_group=f"old-{number}")),
    ],
    "lagging replica": [*daemon(1, degraded=2), alert("ReplicationLag", "warning", **REPLICA)],
    "one leader": [*daemon(0), *claims(1, 0), sample("quorumwatch_leaders", 1, **MAIN)],
    "election": [*daemon(0, outage=1), *claims(0, 0), sample("quorumwatch_leaders", 0, **MAIN)],
    "leader not probed": [*daemon(0), *claims(0, 0)],
    "transfer": [*daemon(0), *claims(1, 1)],
    "two leaders": [*SPLIT, *claims(1, 1), sample("quorumwatch_split_brain", 1, kind="unfenced", **MAIN)],
    "stalled": [
        sample("quorumwatch_consumer_status", int(status == "stalled"), status=status, **BILLING)
        for status in ("ok", "stalled", "stopped")
    ],
    "data and outage": [
        *SPLIT,
        alert("SplitBrain", "critical", **MAIN),
        alert("LeaderStalled", "critical", **OTHER),
        alert("NotificationsFail", "critical"),
    ],
    "kafka": [
        sample(f"quorumwatch_{metric}", 1, system="kafka", target="events")
        for metric in ("probe_success", "kafka_broker_up", "consumer_status", "consumer_lag_seconds")
    ],
    "unreachable": [sample("quorumwatch_probe_success", 0, **MAIN)],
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
        rows = [" ".join(row.split()[:3]) for row in SHOWN.rows(scenario, "overview", "Clusters")]
        self.assertEqual(rows, ["PROBLEM redis main", "healthy etcd other"])
        self.assertEqual(SHOWN.rows(scenario, "cluster", "Current incidents", target="main"), [f"PROBLEM {MISSING}"])

    def test_the_graphs_of_every_dashboard_mark_the_page(self):
        for board in SHOWN.boards:
            with self.subTest(board):
                marks = SHOWN.items("split", board, "Firing alerts", "annotation")
                self.assertIn(("split_brain", "Severity: critical [redis] [main]"), [mark[:2] for mark in marks])
        (mark,) = SHOWN.items("five threshold alerts", "overview", "Incidents", "annotation")
        self.assertEqual(mark.text, "redis main [five threshold alerts]")

    def test_every_query_that_reads_alerts_has_a_fallback(self):
        for name, board in SHOWN.boards.items():
            for query in dashboards.queries(name, board):
                # A number that only takes its colour from ALERTS has no colour without them.
                if "ALERTS{" in query.expression and "{{severity}}" not in query.legend:
                    self.assertIn("quorumwatch_alerts{", query.expression, str(query))


class SignalTable(unittest.TestCase):
    def test_each_target_has_a_row_with_its_values(self):
        self.assertEqual(
            SHOWN.rows("signals", "overview", "Clusters"),
            [
                "unconfirmed etcd down unknown unknown unknown unknown unknown",
                "healthy redis main not measured no 12 s not measured not measured 2 s",
            ],
        )

    def test_a_response_time_is_no_round_trip_time(self):
        self.assertEqual(
            SHOWN.stat("signals", "overview", "Max round-trip time", target="main"), [("not monitored", "text")]
        )

    def test_a_signal_that_a_system_cannot_have_is_blank(self):
        cells = [item.text for item in SHOWN.items("every system", "overview", "Clusters", "table")]
        columns = [cells[start : start + len(SYSTEMS)] for start in range(0, len(cells), len(SYSTEMS))]
        for index, key in ((4, "leader"), (6, "replication_lag"), (7, "consumer_lag")):
            applies = {name for name, text in zip(columns[2], columns[index], strict=True) if text.strip()}
            self.assertEqual(applies, {name for name, signals in SYSTEMS.items() if key in signals}, key)


class Colours(unittest.TestCase):
    def test_a_number_has_the_colour_of_its_alert(self):
        for name, _, _, panels in JUDGED:
            for panel in panels:
                for severity, colour in COLOURS.items():
                    with self.subTest(name, panel=panel, severity=severity):
                        shown = SHOWN.stat(f"{name} as {severity}", *panel.split("/"))
                        self.assertEqual([one for _, one in shown], [colour])

    def test_each_group_has_its_own_colour(self):
        panel = ("short lag pages", "consumer-lag", "Oldest unconsumed message")
        self.assertEqual(SHOWN.stat(*panel), [("12 s", "red"), ("2 hours", "text")])
        self.assertEqual(SHOWN.stat(*panel, consumer_group="nightly"), [("2 hours", "text")])

    def test_without_alerts_the_colour_comes_from_the_verdict(self):
        for name, _, _, panels in (row for row in JUDGED if row[0] in CODES):
            for panel in panels:
                for severity, colour in COLOURS.items():
                    with self.subTest(name, panel=panel, severity=severity):
                        shown = SHOWN.stat(f"{name} as {severity} without ALERTS", *panel.split("/"))
                        self.assertEqual([one for _, one in shown], [colour])
        self.assertEqual(
            SHOWN.stat("no leader without ALERTS", "overview", "Longest without a leader"), [("12 s", "red")]
        )

    def test_a_waiting_problem_has_no_colour(self):
        shown = SHOWN.stat("one group is reported and one waits", "consumer-lag", "Oldest unconsumed message")
        self.assertEqual([colour for _, colour in shown], ["text", "orange"])

    def test_a_skewed_clock_is_red_only_if_its_offset_pages(self):
        for scenario, colour in {
            "skewed clock without a critical threshold": "orange",
            "skewed clock pages": "red",
            "skewed clock is folded": "red",
            "skewed clock with an override": "orange",
        }.items():
            for board in ("overview", "clock-skew"):
                with self.subTest(scenario, board=board):
                    self.assertEqual(SHOWN.stat(scenario, board, "Skewed clocks"), [("1", colour)])

    def test_outliers_are_counted_from_the_warning_threshold(self):
        none, one = [("0", "green")], [("1", "orange")]
        titles = ("Skewed clocks", "Clock outliers", "Skewed quorumwatch hosts")
        for scenario, counts in {
            "clock in sync": [none, none, none],
            "clock between the thresholds": [none, one, none],
            "own clock": [none, none, one],
        }.items():
            with self.subTest(scenario):
                self.assertEqual([SHOWN.stat(scenario, "clock-skew", title) for title in titles], counts)

    def test_a_signal_without_a_firing_alert_has_no_colour(self):
        for scenario, text in {"short lag is pending": "12 s", "healthy": "not monitored", "split": "unknown"}.items():
            with self.subTest(scenario):
                self.assertEqual(SHOWN.stat(scenario, "overview", "Max consumer lag"), [(text, "text")])

    def test_a_graph_shows_the_configured_threshold(self):
        for graph, *_, colour in GRAPHS:
            with self.subTest(graph):
                value, threshold = SHOWN.items(graph, *graph.split("/"), "timeseries")
                self.assertEqual((value.text[:2], threshold.text[:2], threshold.color), ("40", "50", colour))

    def test_a_disabled_threshold_has_no_line(self):
        lines = SHOWN.items("short lag pages", "cluster", "Consumer lag", "timeseries")
        self.assertCountEqual(
            [line.name for line in lines], ["billing jobs", "nightly jobs", "billing jobs (critical threshold)"]
        )


class Lists(unittest.TestCase):
    def test_an_incident_names_its_group_or_member(self):
        for scenario, texts in {
            "two pages": ["Two primaries.", "QuorumwatchConsumerLagLong billing jobs"],
            "lagging replica": ["QuorumwatchReplicationLag b:6379"],
            "one group is reported and one waits": ["billing is behind."],
        }.items():
            with self.subTest(scenario):
                rows = SHOWN.rows(scenario, "overview", "Current incidents")
                self.assertCountEqual([row.partition(" redis main ")[2] for row in rows], texts)
                marks = SHOWN.items(scenario, "overview", "Incidents", "annotation")
                self.assertEqual([mark.text for mark in marks], [f"redis main [{scenario}]"])

    def test_a_cause_and_its_symptoms_are_one_mark(self):
        marks = SHOWN.items("dead host", "overview", "Incidents", "annotation")
        self.assertEqual([mark.text.split()[:2] for mark in marks], [["host_unreachable", "node-1"]])

    def test_a_list_has_the_pages_before_longer_lags(self):
        for board, title in (("overview", "Slowest consumers"), ("consumer-lag", "Oldest unconsumed message")):
            with self.subTest(board):
                shown = SHOWN.stat("many old groups and one page", board, title)
                self.assertEqual(shown, [("12 s", "red")] + [("2 hours", "text")] * 4)

    def test_a_risk_to_data_comes_before_the_other_pages(self):
        first, *others = SHOWN.rows("data and outage", "overview", "Current incidents")
        self.assertEqual(first, "CRITICAL redis main Two primaries.")
        self.assertCountEqual(
            others, ["CRITICAL etcd other QuorumwatchLeaderStalled", "CRITICAL QuorumwatchNotificationsFail"]
        )

    def test_a_timeline_shows_the_current_status(self):
        items = SHOWN.items("stalled", "consumer-lag", "Status", "state-timeline")
        self.assertEqual([item[:3] for item in items], [("main billing jobs", "stalled", "orange")])

    def test_a_cluster_stays_in_the_list_of_leaders(self):
        for scenario, rows in {
            "one leader": ["leader redis main m0"],
            "election": ["no leader redis main"],
            "no leader without ALERTS": ["NO LEADER redis main"],
            "leader not probed": ["unknown redis main"],
            "unreachable": ["unknown redis main"],
            "transfer": ["several redis main m0", "several redis main m1"],
            "two leaders": ["SPLIT BRAIN redis main m0", "SPLIT BRAIN redis main m1"],
        }.items():
            with self.subTest(scenario):
                self.assertCountEqual(SHOWN.rows(scenario, "overview", "Leaders"), rows)


class Navigation(unittest.TestCase):
    def test_the_cluster_dashboard_links_to_what_its_system_has(self):
        links = {item.name: item.links for item in SHOWN.items("kafka", "cluster", "Details", "stat")}
        (brokers,) = (one for one in dashboards.panels(SHOWN.boards["consumer-lag"]) if one["title"] == "Brokers")
        url = "/d/quorumwatch-consumer-lag?${__url_time_range}&${__all_variables}"
        self.assertEqual(links, {"Consumer lag": [url], "Kafka brokers": [f"{url}&viewPanel={brokers['id']}"]})

    def test_a_dashboard_says_at_the_top_whether_it_applies(self):
        def answer(scenario, board):
            return [text.partition(".")[0] for text, _ in SHOWN.stat(scenario, board, "Rows with data")]

        for board in SHOWN.boards.keys() - {"overview", "cluster", "self"}:
            with self.subTest(board):
                first = SHOWN.boards[board]["panels"][0]
                self.assertEqual((first["title"], first["gridPos"]["y"]), ("Rows with data", 0))
                rows = ["Current state", "Kafka brokers", "Lag and status"] if board == "consumer-lag" else ["None"]
                self.assertEqual(answer("kafka", board), rows)
                self.assertEqual(answer("unreachable", board), ["Unknown"])


if __name__ == "__main__":
    try:
        panel_display.install()
    except panel_display.Unavailable as error:
        print(f"NOT TESTED: {error}")
        sys.exit(1 if os.environ.get("CI") else dashboards.SKIPPED)
    unittest.main()
