#!/usr/bin/env tests/python
"""Asks the demo's Prometheus every query of the shipped dashboards, at rest and while things are broken: each must return something,
and the panel that is for a break must show it. dashboards/live.py checks the words and colours that the panels display.

    QW_BUILD_DIR=build/release tests/e2e/dashboards_test.py
"""
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import urllib.parse
import urllib.request

from e2e.dashboards.live import HEALTHY, LivePanels
from e2e.demo_test import DEMO, SKIPPED, ended_within, log_of, output, started
from support import dashboards, panel_display
from support.paths import LAB
from support.waiting import until

# What Grafana would put there for this demo, which is scraped each second and has run for some minutes.
WINDOWS = {"__rate_interval": "15s", "__range": "3m", "__interval": "15s", "limit": "100"}
# What returns nothing while all is well, by its place in any dashboard, and the break that it needs.
NEEDS = {
    "annotation 'Leader changes'": "etcd-kill",
    "annotation 'Firing alerts'": "redis-split",
    "annotation 'Incidents'": "redis-split",
    "overview: panel 'Firing alerts' A": "redis-split",
    "overview: panel 'Failing checks' A": "redis-full",
    "split-brain: panel 'Overlap duration' A": "redis-split",
    "split-brain: panel 'Diverged writes' A": "postgres-split",
    "consumer-lag: panel 'Worst partitions' A": "kafka-stall",
    # Counted from the first member that does not answer on.
    "self: panel 'Failed member probes' A": "etcd-kill",
    "leader-elections: panel 'etcd alarms' A": "etcd-alarm",
    "replication-lag: panel 'Synchronous commits' A": "postgres-synchronous",
    "replication-lag: panel 'Synchronous commits' B": "postgres-synchronous",
}
# What is needed and is no break of the demo: the panel that is for it, how it is brought about, and how it ends. The variables are those of
# deploy/demo/env.
BY_HAND = {
    "etcd-alarm": (("leader-elections", "etcd alarms", 1), """
        id=$(curl -sf "$ETCD_MEMBER/v3/maintenance/status" -d '{}' | grep -o '"member_id":"[0-9]*"' | tr -dc 0-9)
        curl -sf "$ETCD_MEMBER/v3/maintenance/alarm" -d '{"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": "'"$id"'"}'
        """, 'etcdctl alarm disarm'),
    "postgres-synchronous": (("replication-lag", "Synchronous commits", 1),
                             """psql "$PG_PRIMARY" -Xc "alter system set synchronous_standby_names = '*'" -c "select pg_reload_conf()" """,
                             'psql "$PG_PRIMARY" -Xc "alter system reset synchronous_standby_names" -c "select pg_reload_conf()"'),
    "redis-full": (("overview", "Failing checks", 1),
                   'for node in $REDIS_NODES; do redis-cli -u "redis://$node" config set maxmemory 1; done',
                   'for node in $REDIS_NODES; do redis-cli -u "redis://$node" config set maxmemory 0; done'),
}
# By break: the panels that are for it, and the value that they must reach. Those of a round hold at the same time.
SHOWS = [
    {
        "etcd-kill": [("overview", "Elections", 0.5), ("leader-elections", "Elections", 0.5)],
        "redis-split": [("overview", "Split brain", 1), ("split-brain", "Split brain by kind", 1),
                        ("split-brain", "Claimed and confirmed leaders", 2)],
        "postgres-split": [("split-brain", "Diverged writes", 1)],
        "kafka-stall": [("consumer-lag", "Status", 8)],
        "link-loss": [("round-trip", "Packet loss", 0.05), ("round-trip", "Confirmed packet loss", 1)],
        "clock-step": [("overview", "Skewed clocks", 1), ("clock-skew", "Clock state", 2), ("clock-skew", "Clock steps", 0.5)],
    },
    {
        "postgres-cut": [("overview", "Max replication lag", 2), ("replication-lag", "Links down", 1)],
        "kafka-rebalance": [("consumer-lag", "Rebalances", 0.5)],
        "kafka-broker": [("consumer-lag", "Unhealthy partitions", 1), ("self", "Failed member probes", 0.5)],
        "link-delay": [("overview", "Response time (p99)", 0.03), ("round-trip", "Response time (median)", 0.03)],
        # Not beside clock-step: of three clocks no two would agree, and nobody is out of step with a majority.
        "clock-skew": [("overview", "Minimum clock offset", 0.2), ("clock-skew", "Clock outliers", 1)],
        "cpu-starved-peer": [("round-trip", "Peer and send delay", 0.005)],
    },
]

# A busy machine makes ways and peers slow by itself: that these panels show nothing before the break cannot be asked for.
NOISY = ("link-delay", "cpu-starved-peer")


def main():
    if os.geteuid() != 0:
        print("NOT TESTED: the demo needs root, for network namespaces")
        return 1 if os.environ.get("CI") else SKIPPED
    try:
        display = panel_display.Display()
    except panel_display.Unavailable as problem:
        print(f"NOT TESTED: {problem}")
        return 1 if os.environ.get("CI") else SKIPPED
    folder = tempfile.mkdtemp(prefix="qw-dashboards-")
    os.environ["QW_DEMO_DIR"] = folder
    process = subprocess.Popen([os.path.join(DEMO, "run"), "--no-build"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                               text=True, start_new_session=True)
    try:
        prometheus = started(process)
        nodes = json.loads(output([LAB, "--dir", folder, "show"]))["nodes"]
        with_kafka = "kafka-1" in nodes
        if not with_kafka:
            print("NOT TESTED: panels about Kafka, whose jars cannot be had here")
            assert not os.environ.get("CI"), "no Kafka on a CI machine"
        urls = [f"http://{nodes[daemon]['address']}:10979" for daemon in ("quorumwatch", "mesh-1")]
        live = LivePanels(display, dashboards.load(), prometheus, *urls, WINDOWS)
        hold(prometheus, with_kafka, live)
    except BaseException:
        print(f"daemon's log:\n{log_of(folder, 'quorumwatch')}")
        raise
    finally:
        if process.poll() is None:
            os.killpg(process.pid, signal.SIGINT)
            ended_within(process, 60)
        shutil.rmtree(folder, ignore_errors=True)
        display.close()
    print("the dashboards show the demo")
    return 0


def hold(prometheus, with_kafka, live):
    """All that is wanted of a running demo."""
    boards = dashboards.load()
    for name in ("locks", "queues", "databases", "infrastructure"):
        del boards[name]  # By default the demo has none of these.
    queries = [query for name, board in boards.items() for query in dashboards.queries(name, board)]
    # The demo's daemon reaches every member. tests/integration/multi_host/every_node_test.py runs these queries.
    queries = [query for query in queries if not any(name in query.expression for name in ("_leader_isolated{", "_leader_unfenced{"))]
    # By default the demo has neither OpenSearch nor MongoDB.
    queries = [query for query in queries if not any(name in query.expression for name in ("quorumwatch_shards_leaderless{", "quorumwatch_commits_hanging{"))]
    # The demo configures no thresholds. dashboards/alerts_test.py runs the queries for their lines.
    queries = [query for query in queries if not query.legend.endswith(" threshold)")]
    # The demo's daemon has no memory limit, and therefore neither of these gauges.
    queries = [query for query in queries if not any(name in query.expression for name in ("_memory_used_bytes{", "_memory_limit_bytes{"))]
    # These links and names appear only for the systems that have them. dashboards/live.py checks one of each.
    queries = [query for query in queries if not any(f"panel '{title}'" in query.place for title in ("Details", "Rows with data"))]
    if not with_kafka:
        queries = [query for query in queries if "_consumer_" not in query.expression and "_kafka_" not in query.expression]
    for place in NEEDS:
        assert any(place in str(query) for query in queries), f"{place}: no dashboard has it"
    at_rest = [query for query in queries if not need(query)]
    print(f"{len(queries)} queries, {len(at_rest)} of them at rest", flush=True)
    all_return(prometheus, at_rest, 90, "at rest")
    live.wait_for(HEALTHY)
    live.check_every_panel()
    show_by_hand(prometheus, queries, live)
    for shows in SHOWS:
        breaks = [name for name in shows if with_kafka or not name.startswith("kafka")]
        for name in breaks:
            for panel in [] if name in NOISY else shows[name]:
                until(lambda panel=panel: largest(prometheus, of_panel(queries, panel)) < panel[2], 60, f"{panel} to be calm")
        # Checked after each break: an election leaves the 15 s window while the other breaks are made.
        for name in breaks:
            output([os.path.join(DEMO, "break"), name])
            all_return(prometheus, [query for query in queries if need(query) == name], 60, "while broken")
            for panel in shows[name]:
                until(lambda panel=panel: largest(prometheus, of_panel(queries, panel)) >= panel[2], 60, f"{panel} to show {name}")
            live.wait_for(name)
        live.check_every_panel()
        output([os.path.join(DEMO, "heal")])


def show_by_hand(prometheus, queries, live):
    def in_demo(commands):
        output(["sh", "-ec", f'eval "$("{DEMO}/env")"\n{commands}'])

    for panel, begin, _ in BY_HAND.values():
        until(lambda panel=panel: largest(prometheus, of_panel(queries, panel)) < panel[2], 60, f"{panel} to be calm")
        in_demo(begin)
    for name, (panel, _, end) in BY_HAND.items():
        until(lambda panel=panel: largest(prometheus, of_panel(queries, panel)) >= panel[2], 60, f"{panel} to show {name}")
        live.wait_for(name)
        in_demo(end)


def of_panel(queries, panel):
    board, title, _ = panel
    found = [query for query in queries if query.board == board and f"panel '{title}' " in query.place]
    assert found, f"{board}: no panel '{title}'"
    return found


def need(query):
    """The break without which it returns nothing; nothing: none."""
    return next((name for place, name in NEEDS.items() if place in str(query)), None)


def all_return(prometheus, queries, seconds, when):
    """Each returns something within the time; not all at the same time, as some things come and go."""
    deadline = time.monotonic() + seconds
    while True:
        queries = [query for query in queries if not ask(prometheus, query)]
        if not queries:
            return
        assert time.monotonic() < deadline, f"{when}, within {seconds} s, nothing is returned to:\n" + "\n".join(
            f"{query}: {query.filled(WINDOWS)}" for query in queries)
        time.sleep(0.5)


def largest(prometheus, queries):
    values = [float(series["value"][1]) for query in queries for series in ask(prometheus, query)]
    return max(values, default=float("-inf"))


def ask(prometheus, query):
    address = f"{prometheus}/api/v1/query?query={urllib.parse.quote(query.filled(WINDOWS))}"
    with urllib.request.urlopen(address, timeout=10) as reply:
        return json.load(reply)["data"]["result"]


if __name__ == "__main__":
    sys.exit(main())
