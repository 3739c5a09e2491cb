#!/usr/bin/env tests/python
"""Five daemons share targets that one of them at a time asks: two are killed and come back, and the five are cut in two. Each target must
be asked all the time, by one daemon unless they cannot see each other, and its alert must stay the same one in a real Alertmanager.

    QW_BUILD_DIR=build/release tests/e2e/placement_test.py
"""
import datetime
import http.server
import json
import os
import shutil
import subprocess
import sys
import tempfile
import threading
import time
import unittest
import urllib.request

from support import labs
from support.paths import BUILD, DAEMON
from support.waiting import eventually, until

NODES = [f"node-{number}" for number in range(1, 6)]
TARGETS = [f"shop-{number}" for number in range(1, 9)]
INTERVAL = 2
REDIS, REPLICA, NOBODY, ALERTMANAGER = 6379, 6380, 6381, 9093


class Sink:
    """A second Alertmanager to every daemon, which remembers what came and when."""

    def __init__(self, address):
        self.taken = []
        sink = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                came = (datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=1)).isoformat()
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                sink.taken += [{**alert, "came": came} for alert in body]
                self.send_response(200)
                self.send_header("Content-Length", "0")
                self.end_headers()

            def log_message(self, *arguments):
                pass

        self.server = http.server.ThreadingHTTPServer((address, 0), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def ended(self):
        """A firing alert says until when it fires if nobody repeats it."""
        return [alert for alert in self.taken if "endsAt" in alert and alert["endsAt"] <= alert["came"]]


class Placement(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = tempfile.mkdtemp(prefix="qw-placement-")
        cls.addClassCleanup(shutil.rmtree, cls.folder, ignore_errors=True)
        cls.lab("up", "nodes", "--count", "5", "--delay", "0.2")
        cls.addClassCleanup(cls.lab, "down", "--remove")
        cls.hosts = cls.lab("show")["hosts"]
        cls.here = cls.hosts["node-1"]["address"].rsplit(".", 1)[0] + ".254"
        cls.processes = []
        cls.addClassCleanup(lambda: [process.kill() for process in cls.processes])
        cls.sink = Sink(cls.here)
        # A primary, and a replica whose link is down for good: that is the alert.
        cls.background("redis-server", "--port", str(REDIS), "--bind", cls.here, "--protected-mode", "no", "--save", "")
        cls.background("redis-server", "--port", str(REPLICA), "--bind", cls.here, "--protected-mode", "no", "--save", "",
                       "--replicaof", cls.here, str(NOBODY))
        cls.start_alertmanager()
        cls.configure()
        for node in NODES:
            cls.start(node)

    @classmethod
    def background(cls, *command):
        log = open(os.path.join(cls.folder, f"{os.path.basename(command[0])}-{len(cls.processes)}.log"), "w", encoding="utf-8")
        cls.addClassCleanup(log.close)
        cls.processes.append(subprocess.Popen(command, cwd=cls.folder, stdout=log, stderr=subprocess.STDOUT))

    @classmethod
    def start_alertmanager(cls):
        config = os.path.join(cls.folder, "alertmanager.yml")
        with open(config, "w", encoding="utf-8") as file:
            file.write("route: {receiver: nobody}\nreceivers: [{name: nobody}]\n")
        cls.background("prometheus-alertmanager", f"--config.file={config}", f"--storage.path={cls.folder}/alertmanager",
                       f"--web.listen-address={cls.here}:{ALERTMANAGER}", "--cluster.listen-address=")

    @classmethod
    def configure(cls):
        with open(os.path.join(cls.folder, "rules.yml"), "w", encoding="utf-8") as file:
            file.write("""\
groups:
  - name: lag
    rules:
      - alert: LinkDown
        expr: min without (instance, node, pod) (quorumwatch_replication_link_up) == 0
        for: 4s
        labels: {severity: warning}
        annotations: {summary: A replica has lost its leader.}
""")
        targets = "".join(f"  - {{system: redis, name: {name}, members: ['{cls.here}:{REDIS}', '{cls.here}:{REPLICA}'], placement: one_node}}\n"
                          for name in TARGETS)
        peers = ", ".join(cls.hosts[node]["line"] for node in NODES)
        for node in NODES:
            with open(os.path.join(cls.folder, f"{node}.yml"), "w", encoding="utf-8") as file:
                file.write(f"""\
defaults: {{interval: {INTERVAL}s, timeout: 500ms}}
placement: {{peers: [{peers}], interval: {INTERVAL}s}}
targets:
{targets}  - {{system: host, name: here}}
rules: {{builtin: false, files: [rules.yml], interval: 1s, scrape_labels: {{job: quorumwatch, instance: "{node}"}}}}
alertmanagers:
  - url: http://{cls.here}:{ALERTMANAGER}
  - url: http://{cls.here}:{cls.sink.server.server_port}
alerting: {{watchdog: false, resend_interval: 2s}}
""")

    @classmethod
    def start(cls, node):
        cls.lab("run", "--at", node, f"daemon-{node}", "--", DAEMON, "run", f"--config.file={cls.folder}/{node}.yml",
                "--web.listen-address=0.0.0.0:10979")

    @classmethod
    def lab(cls, *words):
        return labs.lab(os.path.join(cls.folder, "lab"), *words, build=BUILD)

    # What a daemon says.

    def get(self, node, path):
        with urllib.request.urlopen(f"http://{self.hosts[node]['address']}:10979{path}", timeout=3) as reply:
            return reply.read().decode()

    def said(self, node):
        """By target, what the daemon of a node says about who asks it; nothing where it does not answer."""
        try:
            return {one["target"]: one for one in json.loads(self.get(node, "/api/v1/placement"))["data"]["targets"]}
        except OSError:
            return {}

    def askers(self, nodes=NODES):
        """For each target the nodes that ask it and have ended a round since they took it."""
        out = {target: [] for target in TARGETS}
        for node in nodes:
            for target, one in self.said(node).items():
                if one.get("rounds", 0) > 0:
                    out[target].append(node)
        return out

    def owners(self, nodes=NODES):
        """The one asker of each target among these nodes, which they all agree about; nothing while they do not."""
        askers = self.askers(nodes)
        if any(len(who) != 1 for who in askers.values()):
            return None
        owners = {target: who[0] for target, who in askers.items()}
        for node in nodes:
            for target, one in self.said(node).items():
                expected = "" if owners[target] == node else self.hosts[owners[target]]["line"]
                if one["asked_by"] != expected:
                    return None
        return owners

    def alerts(self):
        """What Alertmanager holds as active: labels and begin."""
        with urllib.request.urlopen(f"http://{self.here}:{ALERTMANAGER}/api/v2/alerts?active=true", timeout=3) as reply:
            return sorted((json.dumps(alert["labels"], sort_keys=True), alert["startsAt"]) for alert in json.load(reply))

    @staticmethod
    def same(some, others):
        """The same labels, begun at the same time: a millisecond is what a time line of another daemon may differ by."""
        def began(alert):
            return datetime.datetime.fromisoformat(alert[1].replace("Z", "+00:00")).timestamp()

        return len(some) == len(others) and all(one[0] == other[0] and abs(began(one) - began(other)) < 0.05
                                                for one, other in zip(some, others))

    until = staticmethod(until)

    def settled(self, seconds=10 * INTERVAL):
        """All five agree, and all alerts fire."""
        owners = self.until(self.owners, seconds, lambda: f"one asker each: {self.askers()}")
        alerts = self.until(lambda: len(self.alerts()) == len(TARGETS) and self.alerts(), seconds, lambda: f"alerts: {self.alerts()}")
        for labels, _ in alerts:
            self.assertNotIn("instance", labels)
        return owners, alerts

    def watch_alerts(self, expected):
        """Looks on, ten times a second, until the function that it returns is called: that one fails if anything ever changed."""
        seen, stop, ended = [], threading.Event(), len(self.sink.ended())

        def look():
            while not stop.is_set():
                now = self.alerts()
                if not self.same(now, expected):
                    seen.append((time.monotonic(), now))
                stop.wait(0.1)

        thread = threading.Thread(target=look)
        thread.start()

        def over():
            stop.set()
            thread.join()
            self.assertEqual(seen[:1], [], f"of {expected}")
            self.assertEqual(self.sink.ended()[ended:], [], "a daemon told of an end")

        return over

    # The tests. Each starts and ends with five daemons that agree.

    def test_targets_are_spread_and_each_is_asked_by_one(self):
        owners, _ = self.settled()
        self.assertGreater(len(set(owners.values())), 1, owners)
        page = self.get("node-1", "/")
        self.assertIn("Target placement", page)
        self.assertIn("redis shop-1", page)
        metrics = [line for node in NODES for line in self.get(node, "/metrics").splitlines()
                   if line.startswith('quorumwatch_placement_here{system="redis",target="shop-1"}')]
        self.assertEqual(sorted(line.split()[-1] for line in metrics), ["0", "0", "0", "0", "1"])
        for node in NODES:
            mine = [target for target, owner in owners.items() if owner == node]
            shown = [target for target in TARGETS if f'quorumwatch_probe_success{{system="redis",target="{target}"}}' in self.get(node, "/metrics")]
            self.assertEqual(shown, mine, "only who asks has the series")

    def test_targets_of_killed_daemons_move_within_three_intervals_with_their_alerts(self):
        owners, alerts = self.settled()
        count = {node: list(owners.values()).count(node) for node in NODES}
        victims = sorted(NODES, key=lambda node: -count[node])[:2]
        orphans = [target for target, owner in owners.items() if owner in victims]
        self.assertGreater(len(orphans), 1)
        over = self.watch_alerts(alerts)
        began = time.monotonic()
        self.lab("kill", *(f"daemon-{node}" for node in victims))
        survivors = [node for node in NODES if node not in victims]
        self.until(lambda: all(self.askers(survivors)[target] for target in orphans), 10 * INTERVAL, lambda: f"{self.askers(survivors)}")
        took = time.monotonic() - began
        print(f"{len(orphans)} targets of two killed daemons were asked again after {took:.1f} s", file=sys.stderr)
        self.assertLess(took, 3 * INTERVAL, "three intervals")
        after = self.until(lambda: self.owners(survivors), 10 * INTERVAL, lambda: f"{self.askers(survivors)}")
        self.assertEqual({target: after[target] for target in TARGETS if target not in orphans},
                         {target: owners[target] for target in TARGETS if target not in orphans}, "no other moves")
        # Longer than the rule's `for`: an alert that began anew would show now.
        time.sleep(8)
        for node in victims:
            self.start(node)
        self.until(lambda: self.owners() == owners, 15 * INTERVAL, lambda: f"each target back: {self.askers()}, before {owners}")
        time.sleep(4)
        over()
        journal = json.loads(self.get(survivors[0], "/api/v1/journal?since=5m"))["data"]["events"]
        self.assertTrue([event for event in journal if event["what"] in ("taken", "let_go")] or
                        not any(after[target] == survivors[0] for target in orphans), journal)

    def test_the_time_without_a_leader_goes_on_at_a_take_over(self):
        pair = ("first", "second")
        for name in pair:
            self.hosts[name] = self.lab("host", name)
        with open(f"{self.folder}/pair.yml", "w", encoding="utf-8") as file:
            json.dump({"defaults": {"interval": "1s"}, "placement": {"peers": [self.hosts[name]["address"] for name in pair], "interval": "1s"},
                       "targets": [{"system": "redis", "name": "orphan", "members": [f"{self.here}:{REPLICA}", f"{self.here}:{NOBODY}"], "placement": "one_node"}]}, file)
        for name in pair:
            self.lab("run", "--at", name, name, "--", DAEMON, "run", f"--config.file={self.folder}/pair.yml", "--web.listen-address=0.0.0.0:10979")

        def absent(name):
            try:
                lines = self.get(name, "/metrics").splitlines()
            except OSError:
                return 0
            return sum(float(line.split()[-1]) for line in lines if line.startswith("quorumwatch_leader_absent_seconds"))

        asker = self.until(lambda: next((name for name in pair if absent(name) > 8), None), 60, lambda: "nobody misses a leader")
        self.lab("kill", asker)
        self.assertGreater(self.until(lambda: absent(pair[asker == "first"]), 30, lambda: "no take-over"), 8)

    def test_a_partition_makes_two_of_one_and_says_so(self):
        owners, alerts = self.settled()
        over = self.watch_alerts(alerts)
        sides = [NODES[:2], NODES[2:]]
        for one in sides[0]:
            for other in sides[1]:
                self.lab("link", one, other, "--loss", "1")
        for side in sides:
            self.until(lambda side=side: all(len(who) == 1 for who in self.askers(side).values()), 10 * INTERVAL,
                       lambda side=side: f"{side}: {self.askers(side)}")
        for target, owner in owners.items():
            kept = next(side for side in sides if owner in side)
            lost = next(side for side in sides if owner not in side)
            second = self.askers(lost)[target][0]
            said = self.until(lambda second=second, target=target: self.said(second).get(target, {}).get("status") == "perhaps_twice" and
                              self.said(second)[target], 5 * INTERVAL, f"{second} to say that {target} may be asked twice")
            self.assertIn(self.hosts[owner]["line"], said["silent"])
            self.assertEqual(self.said(owner)[target]["status"], "here", f"{owner} comes first, and need not know")
            self.assertEqual(self.askers(kept)[target], [owner])
            eventually(lambda second=second: self.assertIn(
                "unreachable and may also be probing", self.get(second, "/")))
            eventually(lambda second=second, target=target: self.assertIn(
                f'quorumwatch_placement_silent_peers{{system="redis",target="{target}"}}', self.get(second, "/metrics")))
        time.sleep(8)
        self.lab("heal")
        self.until(lambda: self.owners() == owners, 15 * INTERVAL, lambda: f"healed: {self.askers()}, before {owners}")
        time.sleep(4)
        over()


if __name__ == "__main__":
    if os.geteuid() != 0 or not all(map(shutil.which, ("ip", "nft", "redis-server", "prometheus-alertmanager"))):
        print("NOT TESTED: placement needs root, for network namespaces, redis-server and prometheus-alertmanager")
        sys.exit(1 if os.environ.get("CI") else 77)
    unittest.main(verbosity=2)
