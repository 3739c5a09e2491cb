#!/usr/bin/env tests/python
"""Checks the text and colours of the panels for given query results, including those that the demo never produces.

tests/e2e/dashboards/display_test.py
"""

import os
import sys
import unittest

from support import dashboards, panel_display

BOARDS = dashboards.load()
STATUS_URL = "http://status.example"
GREY = "#808080"


def series(value, **labels):
    return {"metric": labels, "value": [1_700_000_000, str(value)]}


def every_panel(*types):
    found = [
        (f"{name}: {panel['title']}", panel)
        for name, board in BOARDS.items()
        for panel in dashboards.panels(board)
        if panel["type"] in types
    ]
    assert found, f"no panel has the type {types}"
    return found


def find(board, title, kind):
    (panel,) = (panel for name, panel in every_panel(kind) if name == f"{board}: {title}")
    return panel


class Panels(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.display = panel_display.Display()
        cls.addClassCleanup(cls.display.close)

    def items(self, panel, *result):
        """The items if the panel's first query returns `result`, and the other queries return nothing."""
        return self.display.panel(panel, [result] + [[]] * (len(panel["targets"]) - 1), {"status_url": STATUS_URL})

    def shown(self, panel, *result):
        return [(item.text, item.color) for item in self.items(panel, *result)]

    def cells(self, panel, *result):
        return {item.name: (item.text, item.color) for item in self.items(panel, *result)}

    def annotation(self, name, **labels):
        (annotation,) = (
            annotation for annotation in BOARDS["overview"]["annotations"]["list"] if annotation["name"] == name
        )
        (item,) = self.display.annotation(annotation, [series(1, **labels)])
        return item.name, item.text

    def test_every_state_of_every_timeline_has_its_word_and_colour(self):
        for name, panel in every_panel("state-timeline"):
            with self.subTest(name):
                words = panel["fieldConfig"]["defaults"]["mappings"][0]["options"]
                self.assertEqual(
                    self.shown(panel, *map(series, words)), [(word["text"], word["color"]) for word in words.values()]
                )

    def test_a_timeline_shows_a_member_that_goes_down(self):
        history = {
            "metric": {"system": "etcd", "target": "main", "member": "a:2379"},
            "values": [[0, "1"], [15, "1"], [30, "0"]],
        }
        self.assertEqual(
            [item[:3] for item in self.items(find("self", "Members", "state-timeline"), history)],
            [("etcd main a:2379", "up", "green"), ("etcd main a:2379", "DOWN", "red")],
        )

    def test_followers_are_grey(self):
        self.assertEqual(
            self.shown(find("leader-elections", "Leadership claims", "state-timeline"), series(0), series(1)),
            [("no", GREY), ("leader", "green")],
        )

    def test_a_stat_without_data_is_neither_good_nor_bad(self):
        for name, panel in every_panel("stat"):
            for result in ([], [series("NaN")]):
                with self.subTest(name, result=result):
                    self.assertEqual(
                        self.shown(panel, *result), [(panel["fieldConfig"]["defaults"]["noValue"], "text")]
                    )

    def test_stats_have_units_and_the_colours_of_their_alerts(self):
        for board, title, value, expected in [
            ("overview", "Split brain", 0, ("no", "green")),
            ("overview", "Split brain", 0.5, ("unknown", "orange")),
            ("overview", "Split brain", 1, ("YES", "red")),
            ("overview", "Max replication lag", 0.25, ("250 ms", "text")),
            ("overview", "Max replication lag", 7200, ("2 hours", "text")),
            ("overview", "Unreachable targets", 0, ("0", "green")),
            ("overview", "Unreachable targets", 2, ("2", "red")),
            ("leader-elections", "Failures tolerated", -1, ("-1", "red")),
            ("replication-lag", "Links down", 1, ("1", "orange")),
            ("split-brain", "Diverged writes", 2048, ("2 KiB", "red")),
            ("self", "Configuration", 0, ("NOT LOADED", "orange")),
        ]:
            with self.subTest(title, value=value):
                self.assertEqual(self.shown(find(board, title, "stat"), series(value)), [expected])

    def test_every_unit_is_known(self):
        # Grafana appends an unknown unit to the number. These units are also their own symbols.
        symbols = {"s", "ppm"}
        for name, panel in every_panel("stat", "timeseries", "heatmap"):
            unit = panel["fieldConfig"]["defaults"].get("unit")
            if unit and unit not in symbols:
                with self.subTest(name):
                    self.assertNotIn(unit, self.items(panel, series(3))[0].text)

    def test_the_lines_of_a_graph_have_different_colours(self):
        for name, panel in every_panel("timeseries"):
            with self.subTest(name):
                first, second = self.items(panel, series(1, target="a"), series(1, target="b"))
                self.assertNotEqual(first.color, second.color)

    def test_the_flow_control_threshold_is_that_of_its_alert(self):
        steps = find("databases", "Flow control", "timeseries")["fieldConfig"]["defaults"]["thresholds"]["steps"]
        self.assertEqual([(step["value"], step["color"]) for step in steps], [(None, "green"), (0.25, "orange")])

    def test_the_host_grid_shows_every_state(self):
        states = [
            ("NO REPLY", "red"),
            ("ok", "green"),
            ("PARTITIONED", "red"),
            ("CLOCK SKEWED", "red"),
            ("DISK FAULT", "red"),
            ("LINK FAULT", "orange"),
        ]
        # The hosts have the same names as the values, which the mappings must not replace.
        result = [series(value, host=str(value), column="etcd main") for value in range(len(states))]
        cells = self.cells(
            find("overview", "Hosts by target", "table"), *result, series(1, host="0", column="redis cache")
        )
        self.assertEqual([cells[f"{value} / etcd main"] for value in range(len(states))], states)
        self.assertEqual(cells["0 / host\\column"], ("0", ""))
        self.assertEqual(cells["1 / redis cache"], ("-", "transparent"))

    def test_a_matrix_colours_only_measured_cells(self):
        for board, title, text in [
            ("overview", "Response time (p99)", "1 ms"),
            ("round-trip", "Response time matrix (p99)", "1 ms"),
            ("round-trip", "Packet loss", "0.100%"),
        ]:
            with self.subTest(title):
                cells = self.cells(
                    find(board, title, "table"),
                    series(0, member="a", instance="x"),
                    series(0.001, member="b", instance="y"),
                )
                self.assertEqual(cells["a / member\\instance"], ("a", ""))
                self.assertEqual(cells["a / y"], ("-", "transparent"))
                self.assertEqual(cells["b / y"][0], text)
                self.assertNotEqual(cells["b / y"][1], "red", "the highest value of a healthy network is not a fault")

    def test_the_colour_of_packet_loss_does_not_depend_on_other_links(self):
        panel = find("round-trip", "Packet loss", "table")
        link = series(0.1, member="a", instance="x")
        cells = [self.cells(panel, link, series(other, member="b", instance="x")) for other in (0, 0.5)]
        self.assertEqual(cells[0]["a / x"], cells[1]["a / x"])
        self.assertEqual(len({cells[0]["a / x"][1], cells[0]["b / x"][1], cells[1]["b / x"][1]}), 3)

    def test_the_alert_table_shows_labels_unchanged_and_links_to_the_runbook(self):
        panel = find("overview", "Firing alerts", "table")
        self.assertEqual(self.shown(panel), [("no alerts firing, or no data", "")])
        items = self.items(
            panel,
            series(1, severity="critical", alertname="QuorumwatchNoLeader", target="007"),
            series(1, severity="warning", alertname="QuorumwatchLoopLag"),
        )
        self.assertEqual(
            [item.text for item in items],
            ["critical", "warning", "QuorumwatchNoLeader", "QuorumwatchLoopLag", "007", ""],
        )
        self.assertEqual(items[2].links, [f"{STATUS_URL}/runbooks/QuorumwatchNoLeader"])

    def test_the_first_screen_has_the_verdict_and_the_signals(self):
        for board in ("overview", "cluster"):
            # A row of the grid is 38 pixels high.
            panels = [p for p in dashboards.panels(BOARDS[board]) if p["gridPos"]["y"] + p["gridPos"]["h"] <= 16]
            self.assertEqual(panels[7]["title"], "Clusters" if board == "overview" else "Current incidents")
            self.assertEqual([panel["type"] for panel in panels[:7]], ["stat"] * 7)
            for panel in panels[1:7]:
                self.assertEqual(self.shown(panel, series(-1)), [("not monitored", "text")])

    def test_the_worst_incident_comes_first(self):
        rows = [series(2, text="lag"), series(5, text="split"), series(3, text="host")]
        self.assertEqual(
            self.shown(find("overview", "Current incidents", "table"), *rows),
            [("CRITICAL", "red"), ("cause", "blue"), ("warning", "orange"), ("split", ""), ("host", ""), ("lag", "")],
        )

    def test_no_table_replaces_a_label_with_a_state(self):
        for name, panel in every_panel("table"):
            with self.subTest(name):
                labels = dict.fromkeys(("system", "member", "host", "row", "impact", "column", "instance"), "0")
                items = self.items(panel, series(1, **labels))
                self.assertIn("0", [item.text for item in items])

    def test_a_cluster_links_to_its_dashboard(self):
        items = self.items(
            find("overview", "Clusters", "table"), series(0, cluster="eu", system="etcd", target="eu/main")
        )
        self.assertIn("/d/quorumwatch-cluster?var-cluster=eu&var-system=etcd&var-target=eu%2Fmain&", items[-1].links[0])

    def test_a_leader_links_to_its_target(self):
        items = self.items(
            find("overview", "Leaders", "table"), series(1, system="etcd", target="eu/main", member="a:2379")
        )
        self.assertEqual([link for item in items for link in item.links], [f"{STATUS_URL}/target/etcd/eu%2Fmain"])

    def test_annotations_leave_out_missing_labels(self):
        self.assertEqual(
            self.annotation("Leader changes", system="etcd", target="main", cause="planned"),
            ("Election in etcd main", "Cause: planned"),
        )
        self.assertEqual(
            self.annotation("Firing alerts", alertname="QuorumwatchLoopLag", severity="warning"),
            ("QuorumwatchLoopLag", "Severity: warning"),
        )
        self.assertEqual(
            self.annotation(
                "Firing alerts", alertname="QuorumwatchNoLeader", severity="critical", system="etcd", target="main"
            ),
            ("QuorumwatchNoLeader", "Severity: critical [etcd] [main]"),
        )


if __name__ == "__main__":
    try:
        panel_display.install()
    except panel_display.Unavailable as problem:
        print(f"NOT TESTED: {problem}")
        sys.exit(1 if os.environ.get("CI") else dashboards.SKIPPED)
    unittest.main()
