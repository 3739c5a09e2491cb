#!/usr/bin/env tests/python
"""Draws every dashboard in Chromium from recorded faults, and compares what it displays with what the daemon said.

tests/e2e/dashboards/drawing_test.py             also saves the pictures in .cache/screenshots/dashboards
QW_UPDATE_GOLDEN=1 tests/e2e/dashboards/drawing_test.py Installation.test_the_overview_fits_two_screens
                                                 renews docs/images/grafana-overview.png
"""

import functools
import json
import os
import re
import subprocess
import sys
import unittest
import urllib.parse
from pathlib import Path

from e2e.dashboards import recording
from support import browser, dashboard_viewer, dashboards, panel_display, prometheus
from support.paths import ROOT

PICTURES = Path(ROOT, ".cache/screenshots/dashboards")
BOARDS = dashboards.load()
MOMENTS = ("healthy", "fault")
SECONDS = {"ns": 1e-9, "µs": 1e-6, "ms": 1e-3, "s": 1, "min": 60, "mins": 60}


def leave_network_of_labs():
    """Chromium aborts its requests whenever an address of its network changes, as when another test starts a lab."""
    try:
        os.unshare(os.CLONE_NEWNET)
    except PermissionError:
        return  # No lab can start either.
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)


def setUpModule():
    global VIEWER
    leave_network_of_labs()
    VIEWER = dashboard_viewer.Viewer()
    unittest.addModuleCleanup(VIEWER.close)
    PICTURES.mkdir(parents=True, exist_ok=True)


def start_prometheus(case, series):
    server = prometheus.Server("prometheus")
    case.addClassCleanup(server.stop)
    series = list(series)
    for start in range(0, len(series), 5000):
        server.load(series[start : start + 5000])
    return server


def url_of(board, moment, minutes=15, **variables):
    end = 1000 * recording.time_of(moment)
    selection = {f"var-{name}": value for name, value in variables.items()}
    return f"/d/quorumwatch-{board}?" + urllib.parse.urlencode(
        {"from": end - 60_000 * minutes, "to": end, **selection}, doseq=True
    )


def draw(server, url, picture, all_rows=False):
    drawing = VIEWER.draw(server, url, all_rows)
    VIEWER.screenshot(PICTURES / f"{picture}.png")
    return drawing


def seconds(item):
    number, unit = item["text"].split()
    return float(number) * SECONDS[unit]


def texts(items):
    return {item["name"]: item["text"] for item in items}


class DrawingCase(unittest.TestCase):
    maxDiff = None

    def assert_readable(self, drawing):
        self.assertEqual([(one["title"], one["error"]) for one in drawing.panels if "error" in one], [])
        self.assertEqual(drawing.clipped, [])


class Installation(DrawingCase):
    @classmethod
    def setUpClass(cls):
        cls.server = start_prometheus(cls, recording.installation())

    @classmethod
    @functools.cache
    def drawn(cls, board, moment):
        """A healthy dashboard is drawn as it opens. During the faults, all rows are open."""
        variables = {"system": "kafka", "target": "streams"} if board == "cluster" else {}
        return draw(cls.server, url_of(board, moment, **variables), f"{board}-{moment}", all_rows=moment == "fault")

    def clusters(self, moment):
        return {
            (row["system"]["text"], row["target"]["text"]): row
            for row in self.drawn("overview", moment).items("Clusters")
        }

    def test_every_dashboard_is_drawn_without_errors_or_clipped_texts(self):
        for board in BOARDS:
            for moment in MOMENTS:
                with self.subTest(board, moment=moment):
                    self.assert_readable(self.drawn(board, moment))

    def test_the_overview_fits_two_screens(self):
        drawing = draw(self.server, url_of("overview", "fault"), "overview")
        self.assertLessEqual(drawing.height, 2 * dashboard_viewer.SCREEN[1])
        if os.environ.get("QW_UPDATE_GOLDEN"):
            picture = Path(ROOT, "docs/images/grafana-overview.png")
            picture.write_bytes((PICTURES / "overview.png").read_bytes())
            browser.shrink(picture)

    def test_each_target_has_the_state_of_the_verdict(self):
        words = {"healthy": ("healthy", "green"), "warning": ("warning", "orange"), "critical": ("CRITICAL", "red")}
        for moment in MOMENTS:
            for target in recording.verdict(moment)["targets"]:
                with self.subTest(target["name"], moment=moment):
                    state = self.clusters(moment)[target["system"], target["name"]]["state"]
                    self.assertEqual((state["text"], state["color"]), words[target["state"]])

    def test_the_signals_are_the_numbers_that_the_daemon_exported(self):
        for moment in MOMENTS:
            for column, metric in (
                ("replication lag", "replication_lag_seconds"),
                ("consumer lag", "consumer_lag_seconds"),
            ):
                exported = recording.values_at(moment, f"quorumwatch_{metric}")
                self.assertTrue(exported)
                for key in {(labels["system"], labels["target"]) for labels, _ in exported}:
                    with self.subTest(column, target=key, moment=moment):
                        worst = max(value for labels, value in exported if (labels["system"], labels["target"]) == key)
                        self.assertAlmostEqual(seconds(self.clusters(moment)[key][column]), worst, delta=worst / 100)
        fault = self.clusters("fault")
        self.assertEqual(fault["postgres", "orders"]["leader elections"]["text"], "NO LEADER")
        self.assertEqual(self.clusters("healthy")["postgres", "orders"]["leader elections"]["text"], "0")
        self.assertEqual(fault["redis", "sessions"]["leader elections"]["text"], "1")
        self.assertEqual(fault["redis", "sessions"]["split brain"]["text"], "YES")

    def test_only_the_wrong_clock_has_skew(self):
        """All servers share this machine's clock, although some reveal it only with a large error."""
        offsets = recording.values_at("healthy", "quorumwatch_clock_offset_seconds", source="all")
        self.assertGreater(max(abs(value) for _, value in offsets), 0.001)
        for moment, expected in (("healthy", {}), ("fault", {("clocks", "time"): 0.75})):
            cells = {
                key: row["clock skew"]
                for key, row in self.clusters(moment).items()
                if row["clock skew"]["text"][:1].isdigit()
            }
            self.assertEqual(
                {key: round(seconds(cell), 2) for key, cell in cells.items() if seconds(cell) > 0.001}, expected
            )

    def test_every_page_is_in_the_list_of_incidents(self):
        rows = self.drawn("overview", "fault").items("Current incidents")
        paging = {
            (one["system"], one["name"]) for one in recording.verdict("fault")["targets"] if one["state"] == "critical"
        }
        self.assertGreater(len(paging), 3)
        listed = {(row["system"]["text"], row["target"]["text"]) for row in rows if row["state"]["text"] == "CRITICAL"}
        self.assertLessEqual(paging, listed)
        self.assertEqual(rows[0]["state"]["text"], "CRITICAL")

    def test_each_fault_is_on_its_dashboard(self):
        for board, title, kind, *patterns in [
            ("overview", "Split brain by target", "stat", "redis sessions", "YES", "red"),
            ("overview", "Slowest consumers", "stat", r"streams shipping orders \(critical\)", r"[\d.]+ mins", "red"),
            ("overview", "Largest clock skew (at least)", "stat", "time .*", r"7[45]\d ms", ".*"),
            ("overview", "Most elections", "stat", "etcd control-plane", "1", ""),
            ("cluster", "Health", "stat", "health", "CRITICAL", "red"),
            ("cluster", "Members", "state-timeline", ".*", "DOWN", "red"),
            (
                "leader-elections",
                "Time without a leader",
                "stat",
                r"postgres orders \(critical\)",
                r"6\.\d+ mins",
                "red",
            ),
            ("split-brain", "Split brain by kind", "state-timeline", "redis sessions unfenced", "SPLIT", "red"),
            ("replication-lag", "Links down", "stat", "postgres orders", "1", "orange"),
            ("consumer-lag", "Status", "state-timeline", "streams shipping orders", "stalled", "orange"),
            ("consumer-lag", "Brokers", "state-timeline", "streams .*", "DOWN", "red"),
            ("round-trip", "Confirmed packet loss", "state-timeline", "node-1:10979 to 10.63.0.2 .*", "LOSS", "orange"),
            ("clock-skew", "Clock state", "state-timeline", "time .*", "SKEWED", "red"),
            ("locks", "Leader without lock", "state-timeline", "transcode .*", "WITHOUT LOCK", "red"),
            ("queues", "Unacknowledged messages", "timeseries", "jobs .*", r"\d+", ".*"),
            ("databases", "Serving", "state-timeline", "galera .*", "NOT SERVING", "red"),
            ("infrastructure", "Usable servers", "timeseries", "front etcd usable", "2", ".*"),
            ("self", "Members", "state-timeline", "etcd control-plane .*", "DOWN", "red"),
        ]:
            with self.subTest(board, title=title):
                shown = [
                    (one["name"], one["text"], one["color"]) for one in self.drawn(board, "fault").items(title, kind)
                ]
                self.assertTrue(any(all(map(re.fullmatch, patterns, one, strict=False)) for one in shown), shown)

    def test_one_incident_is_one_mark(self):
        marks = [mark for mark in self.drawn("overview", "fault").marks if mark["title"] == "Incident"]
        subjects = [mark["text"] for mark in marks]
        self.assertCountEqual(subjects, set(subjects))
        # The dead primary of PostgreSQL is an outage with a known cause. The split brain of Redis has none.
        self.assertEqual([one for one in subjects if "postgres" in one], ["process_unresponsive postgres-1"])
        self.assertEqual([one for one in subjects if "sessions" in one], ["redis sessions"])
        self.assertLessEqual(
            max(mark["end"] - mark["start"] for mark in marks), 60, "a long mark would tint the graphs"
        )
        self.assertEqual(self.drawn("overview", "healthy").marks, [])

    def test_a_dashboard_says_which_rows_have_data(self):
        rows = self.drawn("infrastructure", "healthy").items("Rows with data")
        self.assertEqual([row["text"] for row in rows], ["HAProxy"])
        drawing = draw(self.server, url_of("infrastructure", "healthy", system="etcd"), "nothing-to-show")
        (line,) = drawing.items("Rows with data")
        self.assertIn("does not apply", line["text"])

    def test_three_targets_are_readable(self):
        url = url_of("overview", "fault", target=["control-plane", "sessions", "orders"])
        drawing = draw(self.server, url, "overview-3-targets")
        self.assert_readable(drawing)
        self.assertEqual(len(drawing.items("Clusters")), 3)

    def test_a_link_works_without_a_site(self):
        (link,) = self.clusters("fault")["postgres", "orders"]["target"]["links"]
        drawing = draw(self.server, link, "cluster-postgres")
        self.assertEqual(texts(drawing.items("Health")), {"health": "CRITICAL"})
        self.assertEqual(sorted(texts(drawing.items("Members")).values()), ["DOWN", "up"])


class ManyTargets(DrawingCase):
    @classmethod
    def setUpClass(cls):
        cls.server = start_prometheus(cls, recording.many_targets(200))
        cls.overview = draw(cls.server, url_of("overview", "fault", 5), "overview-200-targets")

    def test_names_are_readable(self):
        self.assertEqual(len(self.overview.items("Clusters")), 200)
        lists = [panel for panel in self.overview.panels if panel["type"] == "stat" and len(panel["items"]) > 1]
        self.assertEqual([len(panel["items"]) for panel in lists], [5] * 6)
        self.assert_readable(self.overview)
        drawing = draw(self.server, url_of("leader-elections", "fault", 5), "leader-elections-200-targets")
        self.assert_readable(drawing)
        self.assertLessEqual(max(panel["series"] for panel in drawing.panels), 100)

    def test_a_link_keeps_the_site_of_its_row(self):
        name = "checkout-sessions-001"
        rows = {row["site"]["text"]: row for row in self.overview.items("Clusters") if row["target"]["text"] == name}
        self.assertEqual(
            {site: row["state"]["text"] for site, row in rows.items()}, {"eu": "healthy", "us": "CRITICAL"}
        )
        drawing = VIEWER.draw(self.server, rows["eu"]["target"]["links"][0])
        self.assertEqual(texts(drawing.items("Health")), {"health": "healthy"})

    def test_an_entry_of_a_list_links_to_its_cluster(self):
        entry = self.overview.items("Split brain by target")[0]
        site, system, target = entry["name"].split()
        self.assertEqual((site, entry["text"]), ("us", "YES"))
        self.assertIn(
            f"/d/quorumwatch-cluster?var-cluster={site}&var-system={system}&var-target={target}&", entry["links"][0]
        )

    def test_the_menu_does_not_open_the_dashboard_for_one_cluster(self):
        (menu,) = (link for link in BOARDS["overview"]["links"] if link["type"] == "dashboards")
        listed = {name for name, board in BOARDS.items() if set(menu["tags"]) <= set(board["tags"])}
        self.assertEqual(listed, BOARDS.keys() - {"cluster"})


class ManyGroups(DrawingCase):
    def test_a_refresh_is_small(self):
        server = start_prometheus(self, recording.many_groups(3000))
        drawing = draw(server, url_of("consumer-lag", "fault", 60), "consumer-lag-3000-groups", all_rows=True)
        self.assert_readable(drawing)
        print(
            f"3,000 groups: {drawing.bytes} bytes, at most {max(one['series'] for one in drawing.panels)} series in a panel"
        )
        self.assertLess(drawing.bytes, 1_000_000)
        self.assertEqual([one["title"] for one in drawing.panels if one["series"] > 100], [])
        self.assertEqual([one["text"] for one in drawing.items("Status")], ["stalled"] * 10)
        self.assertEqual([one["color"] for one in drawing.items("Oldest unconsumed message")], ["red"] * 5)


class Elections(unittest.TestCase):
    """Each site has the recorded election of Redis, as another Prometheus would have stored it."""

    def test_one_election_is_one_bar(self):
        ((labels, values),) = (
            (labels, values)
            for labels, values in recording.scraped()
            if (labels["__name__"], labels.get("target")) == ("quorumwatch_leader_elections_total", "sessions")
            and values[-1]
        )
        self.assertEqual((values[0], values[-1]), (0, 1))
        at = values.index(1)
        sites = {
            f"every {every} from {first}": [recording.samples(values, every=every, first=first)]
            for every in (1, 2, 4)
            for first in range(every)
        }
        sites["failed scrapes"] = [recording.samples([*values[: at - 5], *[None] * 10, *values[at + 5 :]])]
        sites["restart before"] = [recording.samples([7] * 5 + values[5:])]
        sites["restart just before"] = [recording.samples([7] * at + values[at:])]
        sites["two daemons"] = [
            recording.samples(values),
            recording.samples([value + 3 for value in values], recording.START + 45),
        ]
        server = start_prometheus(
            self,
            (
                (labels | {"cluster": site, "instance": str(number)}, points)
                for site, daemons in sites.items()
                for number, points in enumerate(daemons)
            ),
        )
        (panel,) = (one for one in dashboards.panels(BOARDS["leader-elections"]) if one["title"] == "Elections")
        for site in sites:
            for step, shift in ((60, 0), (60, 15), (60, 30), (60, 45), (120, 0)):
                with self.subTest(site, step=step, shift=shift):
                    query = dashboards.fill(panel["targets"][0]["expr"], {"cluster": site, "__interval": f"{step}s"})
                    times = {"start": recording.START + shift, "end": recording.time_of("fault"), "step": step}
                    _, body = server.request(
                        "GET", "/api/v1/query_range?" + urllib.parse.urlencode({"query": query, **times})
                    )
                    (series,) = json.loads(body)["data"]["result"]
                    self.assertEqual([value for _, value in series["values"] if value != "0"], ["1"])


class Licences(unittest.TestCase):
    PERMISSIVE = frozenset(
        "0BSD Apache-2.0 BlueOak-1.0.0 BSD-2-Clause BSD-3-Clause CC0-1.0 ISC MIT Unlicense Zlib".split()
    )

    def test_every_library_has_a_permissive_licence(self):
        lock = (dashboard_viewer.SOURCE / "package-lock.json").read_text()
        self.assertNotRegex(lock, '"resolved": "http', "the lock file must name no registry")
        for path, package in json.loads(lock)["packages"].items():
            with self.subTest(path):
                if "license" in package:
                    choices = package["license"].strip("()").split(" OR ")
                    self.assertTrue(any(set(choice.split(" AND ")) <= self.PERMISSIVE for choice in choices), choices)
                elif not package.get("link"):
                    text = (dashboard_viewer.install().parent / path / "LICENSE").read_text()
                    self.assertIn("released into the public domain", text)


if __name__ == "__main__":
    try:
        dashboard_viewer.install()
    except panel_display.Unavailable as problem:
        print(f"NOT TESTED: {problem}")
        sys.exit(1 if os.environ.get("CI") else dashboards.SKIPPED)
    unittest.main()
