"""Checks the words and colours that the dashboards display with the data in the demo's Prometheus. Used by dashboards_test.py."""

import json
import re
import time
import urllib.parse
import urllib.request

from support import dashboards
from support.waiting import PATIENCE, until

HEALTHY = "healthy"
GREY = "#808080"
MESH_PAGES = ("/target/etcd/stretched", "/target/nodes/mesh", "/target/clocks/reference", "/target/host/localhost")
# For each state of the demo: the dashboard, the panel or annotation, and patterns for the name, text and colour of an item that it must display.
EXPECTED = {
    HEALTHY: [
        ("overview", "Verdict", "redis sessions / data", "none", "green"),
        ("overview", "Split brain", "split brain", "no", "green"),
        ("overview", "Clusters", r"\d / Value #D", r"[\d.]+ m?s", "transparent"),
        ("overview", "Unreachable targets", "unreachable", "0", "green"),
        # The table has room for only some of the demo's hosts.
        ("overview", "Hosts by target", r".* / \w+ \S+", "ok", "green"),
        ("overview", "Read and write checks", "etcd control-plane .* read", "ok", "green"),
        ("overview", "Leaders", "0 / target", "sessions", ""),
        ("leader-elections", "Leadership claims", "control-plane .*", "leader", "green"),
        ("leader-elections", "Leadership claims", "control-plane .*", "no", GREY),
        ("leader-elections", "Sentinel failover readiness", "sessions .*", "ready", "green"),
        ("split-brain", "Split brain by kind", "redis sessions unfenced", "no", "green"),
        ("replication-lag", "Replication link", "sessions .*", "up", "green"),
        ("clock-skew", "Clock state", "time .*", "in sync", "green"),
        ("self", "Members", "etcd control-plane .*", "up", "green"),
        ("cluster", "Details", "Replication lag", "1", "text"),
        ("replication-lag", "Rows with data", "PostgreSQL", "PostgreSQL", "text"),
        ("self", "Configuration", "quorumwatch", "loaded", "green"),
    ],
    "etcd-alarm": [("leader-elections", "etcd alarms", "control-plane / alarm", "NOSPACE", "")],
    "redis-full": [
        ("overview", "Read and write checks", "redis sessions .* write", "FAILING", "red"),
        ("overview", "Failing checks", "redis / reason", ".*maxmemory.*", ""),
    ],
    "etcd-kill": [
        ("overview", "Leader changes", "Election in etcd control-plane", r"Cause: \w+", "blue"),
        ("overview", "Hosts by target", ".* / etcd control-plane", "NO REPLY", "red"),
        ("self", "Members", "etcd control-plane .*", "DOWN", "red"),
    ],
    "redis-split": [
        ("overview", "Verdict", "redis sessions / data", "CONFIRMED", "red"),
        ("overview", "Health", "health", "CRITICAL", "red"),
        ("overview", "Clusters", "4 / target", "sessions", ""),
        ("overview", "Split brain", "split brain", "YES", "red"),
        ("overview", "Firing alerts", "critical / alertname", "QuorumwatchSplitBrain", ""),
        ("split-brain", "Split brain by kind", "redis sessions unfenced", "SPLIT", "red"),
    ],
    "postgres-split": [
        ("split-brain", "Diverged writes", "postgres .*", r"[\d.]+ (B|KiB|MiB)", "red"),
        ("overview", "Current incidents", "5 / text", ".* accept writes.*", ""),
        ("overview", "Incidents", "Incident", "postgres orders", "orange"),
    ],
    "kafka-stall": [("consumer-lag", "Status", ".* shipping .*", "stalled", "orange")],
    "link-loss": [("round-trip", "Confirmed packet loss", ".* to 10.63.0.2 .*", "LOSS", "orange")],
    "clock-step": [
        ("clock-skew", "Clock state", "time .*", "SKEWED", "red"),
        ("overview", "Skewed clocks", r"clocks( \(critical\))?", r"[1-9]\d*", "red"),
        ("overview", "Hosts by target", ".* / clocks time", "CLOCK SKEWED", "red"),
        ("overview", "Current incidents", ".*", "The clock of host .* ahead.*", ""),
    ],
    "postgres-cut": [
        ("replication-lag", "Replication link", ".*", "DOWN", "red"),
        ("replication-lag", "Links down", "postgres .*", "1", "orange"),
    ],
    "kafka-broker": [("consumer-lag", "Brokers", ".*", "DOWN", "red")],
    "link-delay": [("overview", "Response time (p99)", "10.63.0.2 / .*", r"[\d.]+ m?s", "#.*")],
}


class LivePanels:
    def __init__(self, display, boards, prometheus, status_url, mesh_url, windows):
        self.mesh_url = mesh_url
        self.display, self.boards, self.prometheus, self.status_url, self.windows = (
            display,
            boards,
            prometheus,
            status_url,
            windows,
        )

    def wait_for(self, state):
        """Waits until each item that is expected in this state of the demo is displayed."""
        for expected in EXPECTED.get(state, []):
            self._wait_for_item(*expected)

    def check_every_panel(self):
        """Checks what must hold in any state, so the result does not depend on timing."""
        problems, links = [], set()
        for name, board in self.boards.items():
            for panel in dashboards.panels(board):
                items = self._panel(panel)
                problems += [
                    f"{name}: {panel['title']}: {item.name}: no word for {item.text}"
                    for item in _values_without_word(panel, items)
                ]
                links |= {link for item in items for link in item.links if not link.startswith("/d/")}
        assert not problems, "\n".join(problems)
        for link in sorted(links):
            assert link.startswith(self.status_url) and "$" not in link, f"the link {link} does not lead to the daemon"
            try:
                urllib.request.urlopen(self._at_its_daemon(link), timeout=PATIENCE).close()
            except OSError as problem:
                raise AssertionError(f"the link {link} is broken: {problem}") from None

    def items(self, board, title):
        """The items of all panels and annotations with this title."""
        board = self.boards[board]
        items = [item for panel in dashboards.panels(board) if panel["title"] == title for item in self._panel(panel)]
        for annotation in board["annotations"]["list"]:
            if annotation["name"] == title:
                items += self.display.annotation(annotation, self._query(annotation, time.time(), seconds=300))
        return items

    def _at_its_daemon(self, link):
        """A user who looks at the targets of the mesh daemons sets `Status page` to one of those."""
        path = link.removeprefix(self.status_url)
        return self.mesh_url + path if path in MESH_PAGES else link

    def _wait_for_item(self, board, title, *patterns):
        until(
            lambda: any(all(map(re.fullmatch, patterns, item, strict=False)) for item in self.items(board, title)),
            PATIENCE,
            lambda: f"{board}: {title} to display {patterns}. It displays {self.items(board, title)}",
            pause=0.5,
        )

    def _panel(self, panel):
        # Grafana sends all queries of a panel with the same time, by which a table merges their rows.
        now = time.time()
        return self.display.panel(
            panel, [self._query(target, now) for target in panel["targets"]], {"status_url": self.status_url}
        )

    def _query(self, target, now, seconds=10):
        query = dashboards.fill(target["expr"], self.windows)
        path, arguments = "query", {"query": query, "time": now}
        if not target.get("instant"):
            path, arguments = "query_range", {"query": query, "start": now - seconds, "end": now, "step": 2}
        with urllib.request.urlopen(
            f"{self.prometheus}/api/v1/{path}?{urllib.parse.urlencode(arguments)}", timeout=PATIENCE
        ) as response:
            return json.load(response)["data"]["result"]


def _is_measurement(panel, item):
    """Whether the item is in a column that has a unit. Negative values there stand for words, such as "not measured"."""
    titles = {
        field: title
        for transformation in panel.get("transformations", [])
        for field, title in transformation["options"].get("renameByName", {}).items()
    }
    with_unit = [
        override["matcher"].get("options")
        for override in panel["fieldConfig"].get("overrides", [])
        if any(setting["id"] == "unit" for setting in override["properties"])
    ]
    title = titles.get(item.name.rpartition(" / ")[2])
    return title is not None and title in with_unit and item.text[:1].isdigit()


def _values_without_word(panel, items):
    """In a panel that has words for its values, the items that are displayed as a number. In a table, only the coloured cells are values."""
    if panel["type"] == "stat" and panel["fieldConfig"]["defaults"].get("unit"):
        return []
    return [
        item
        for item in items
        if not _is_measurement(panel, item)
        if dashboards.has_words(panel) and item.color and re.match(r"-?(\d|Infinity)|NaN", item.text)
    ]
