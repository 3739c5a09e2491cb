#!/usr/bin/env tests/python
"""Small or permitted inputs that expand: the real program refuses them, and stays within the chart's memory limit."""

import concurrent.futures
import contextlib
import gzip
import json
import socket
import socketserver
import struct
import subprocess
import sys
import tempfile
import threading
import unittest
import urllib.error
import urllib.parse
import urllib.request
from pathlib import Path

from support.daemon import LocalDaemon
from support.paths import DAEMON
from support.waiting import PATIENCE, until

LIMIT_MIB = 256
# A sanitizer multiplies the memory, so only the errors are checked there.
IS_SANITIZED = any(name in Path(DAEMON).read_bytes() for name in (b"__asan_init", b"__tsan_init"))
LARGE_LABEL = 'label_replace(%s, "a", "' + "x" * 30_000 + '", "", "")'
MANY_SERIES = 'max_over_time(count_values("t", vector(time()))[600s:1s])'
# A child inherits the peak memory of its parent, so a small process starts the command.
PEAK = """import resource, subprocess, sys
subprocess.run(sys.argv[1:], stderr=subprocess.STDOUT)
print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss, file=sys.stderr)"""


def nested(step, innermost, levels):
    for _ in range(levels):
        innermost = step % innermost
    return innermost


def http_reply(body):
    return b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n" % len(body) + body


class MemoryLimits(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-memory-")))

    def write(self, name, content):
        (self.folder / name).write_text(json.dumps(content))
        return self.folder / name

    def start(self, **config):
        daemon = LocalDaemon(self.folder, self.write("q.yml", {"targets": []} | config))
        self.addCleanup(daemon.stop)
        return daemon

    def check_peak(self, mebibytes, what=""):
        print(f"{mebibytes:.0f} MiB {what}")
        if not IS_SANITIZED:
            self.assertLess(mebibytes, LIMIT_MIB, what)

    def run_command(self, *words):
        """Its output, after checking its peak memory."""
        done = subprocess.run([sys.executable, "-c", PEAK, DAEMON, *words], capture_output=True, text=True, check=True)
        self.check_peak(int(done.stderr) / 1024, words[0])
        return done.stdout

    def members(self, count, respond):
        """The addresses of servers that call `respond(connection, request)` for each request."""

        class Handler(socketserver.BaseRequestHandler):
            def handle(self):
                with contextlib.suppress(OSError):
                    while request := self.request.recv(65536):
                        respond(self.request, request)

        addresses = []
        for _ in range(count):
            server = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler))
            server.daemon_threads = True
            threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
            self.addCleanup(server.shutdown)
            addresses.append(f"127.0.0.1:{server.server_address[1]}")
        return addresses

    def probe_once(self, **target):
        config = self.write(
            "q.yml",
            {"targets": [{"name": "a", "interval": "2m", "timeout": "2m"} | target]},
        )
        return self.run_command("once", config, "--output=json")

    def test_queries(self):
        daemon = self.start()

        def query(text):
            form = urllib.parse.urlencode({"query": text}).encode()
            try:
                with urllib.request.urlopen(daemon.url + "/api/v1/query", form, timeout=120) as reply:
                    return json.load(reply)["status"]
            except urllib.error.HTTPError as refusal:
                with refusal:
                    return json.load(refusal)["error"]

        seed = 'label_replace(vector(1), "a", "xxxxxxxxxx", "", "")'
        constant = 'max_over_time(count_values("t", vector(time()))[500s:1s] @ 1000)'
        joined = f'{constant} * on() group_left(v) count_values("v", vector(time()))'
        wide = 'label_replace(vector(1), "t", "0", "", "")'
        three_labels = f'label_join(label_join({LARGE_LABEL % wide}, "b", "", "a"), "c", "", "a")'
        for expected, text in (
            (
                "limit of 64 KiB",
                nested('label_join(%s, "a", "", "a", "a", "a", "a", "a", "a")', seed, 12),
            ),
            (
                "limit of 64 KiB",
                nested('label_replace(%s, "a", "$1$1$1$1$1$1", "a", "(.*)")', seed, 12),
            ),
            (
                "limit of 48 MiB",
                nested('label_join(%s, "b", "", "a")', LARGE_LABEL % MANY_SERIES, 10),
            ),
            (
                "limit of 48 MiB",
                f"{MANY_SERIES} * on() group_left(a, b, c) {three_labels}",
            ),
            (
                "limit of 48 MiB",
                "max_over_time(vector(" + nested("time() + (%s)", "1", 40) + ")[11d:1s])",
            ),
            (
                "capturing groups",
                f'label_replace({LARGE_LABEL % wide}, "b", "$1", "a", "{"(x?)" * 3000}.*")',
            ),
            ("too many samples", f"max_over_time(({joined})[600s:1s])"),
            ("success", " + ".join(["count_over_time(vector(1)[2d:1s])"] * 50)),
        ):
            with (
                self.subTest(text[:60]),
                concurrent.futures.ThreadPoolExecutor(4) as clients,
            ):
                # Two queries run at a time, and may exhaust their shared memory before their own limits.
                for result in clients.map(query, [text] * 4):
                    self.assertRegex(result, f"{expected}|not enough memory for this query")
                self.assertIn(expected, query(text))
                self.check_peak(daemon.take_peak(), expected)

    def test_clients_that_stall(self):
        daemon = self.start()
        address = urllib.parse.urlsplit(daemon.url)
        form = urllib.parse.urlencode({"query": LARGE_LABEL % MANY_SERIES}).encode()

        def stall():
            client = self.enterContext(socket.create_connection((address.hostname, address.port), timeout=120))
            client.sendall(b"POST /api/v1/query HTTP/1.1\r\nContent-Length: %d\r\n\r\n" % len(form) + form)
            return client.recv(12).split()[1]

        # Unread responses occupy the memory of the queries, until their connections time out.
        self.assertEqual({stall() for _ in range(16)}, {b"200", b"503"})
        self.assertEqual(daemon.values("vector(1)"), [1])
        until(lambda: stall() == b"200", PATIENCE, "the unread responses to be dropped", pause=1)
        self.check_peak(daemon.take_peak(), "unread responses")

        for _ in range(300):
            client = self.enterContext(socket.create_connection((address.hostname, address.port)))
            client.sendall(b"POST /api/v1/query HTTP/1.1\r\nContent-Length: 65000\r\n\r\n" + b"x" * 60_000)
        until(lambda: daemon.metric("quorumwatch_http_evicted_total") > 0, PATIENCE, "the oldest uploads to be closed")
        self.assertEqual(daemon.values("vector(1)"), [1])

    def test_a_template(self):
        text = '{{ $a := "x" }}{{ range 40 }}{{ $a = print $a $a }}{{ end }}'
        rule = {
            "alert": "Doubling",
            "expr": "vector(1)",
            "annotations": {"summary": text},
        }
        rules = self.write(
            "rules.yml",
            {"groups": [{"name": "doubling", "interval": "1s", "rules": [rule]}]},
        )
        daemon = self.start(rules={"files": [str(rules)]})
        until(
            lambda: "larger than 1 MiB" in daemon.get("/api/v1/alerts"),
            PATIENCE,
            "the template's error",
        )
        self.check_peak(daemon.take_peak())

    def test_json_from_many_members(self):
        reply = http_reply(b'{"a":[' + b"[0]," * 3_900_000 + b"0]}")
        members = self.members(20, lambda connection, _: connection.sendall(reply))
        daemon = self.start(targets=[{"system": "patroni", "name": "a", "members": members, "timeout": "5s"}])
        until(
            lambda: "limit of 64 MiB" in daemon.get("/api/v1/targets"),
            PATIENCE,
            "the limit to be reported",
        )
        self.check_peak(daemon.take_peak())

    def test_large_replies_wait_for_each_other(self):
        reply = http_reply(b'{"role":"replica","state":"running","a":"' + b"x" * 15_000_000 + b'"}')
        members = self.members(20, lambda connection, _: connection.sendall(reply))
        report = self.probe_once(system="patroni", members=members)
        self.assertEqual(report.count('"claim":"not_leader"'), 20, report[:2000])

    def test_queries_give_way_to_replies(self):
        def status(rows):
            row = b"[" + b"0," * 1000 + b"0],"
            return http_reply(b'{"role":"replica","state":"running","a":[' + row * rows + b"0]}")

        reply = status(7500)
        members = self.members(3, lambda connection, _: connection.sendall(reply))
        daemon = self.start(targets=[{"system": "patroni", "name": "a", "members": members, "timeout": "5s"}])
        form = urllib.parse.urlencode({"query": f'label_join({LARGE_LABEL % MANY_SERIES}, "b", "x", "t")'}).encode()

        def query(_):
            try:
                with urllib.request.urlopen(daemon.url + "/api/v1/query", form, timeout=120) as answer:
                    return answer.read() and answer.status
            except urllib.error.HTTPError as refusal:
                with refusal:
                    return refusal.status

        rounds = 'quorumwatch_probe_rounds_total{target="a"}'
        with concurrent.futures.ThreadPoolExecutor(6) as clients:
            while sum(daemon.values(rounds)) < 3:
                self.assertLessEqual(set(clients.map(query, range(24))), {200, 503})
        reply = status(1200)
        until(lambda: daemon.values("quorumwatch_member_up") == [1, 1, 1], PATIENCE, "all members to respond")
        self.assertEqual(query(0), 200)
        self.check_peak(daemon.take_peak())

    def test_huge_replies_that_stall_do_not_hold_up_another_target(self):
        status = b'{"role":"master","state":"running","a":"%b"}'
        stalled = []

        def stall(connection, _):
            stalled.append(connection)
            connection.sendall(http_reply(status % (b"x" * 15_000_000))[:12_000_000])

        healthy = http_reply(status % (b"x" * 400_000))
        slow = {"name": "slow", "members": self.members(4, stall), "interval": "2m", "timeout": "2m"}
        fast = {"name": "fast", "members": self.members(1, lambda connection, _: connection.sendall(healthy))}
        daemon = self.start(targets=[{"system": "patroni"} | target for target in (slow, fast)])
        until(lambda: len(stalled) >= 4, PATIENCE, "the huge replies")
        rounds = 'quorumwatch_probe_rounds_total{target="fast"}'
        before = sum(daemon.values(rounds))
        until(lambda: sum(daemon.values(rounds)) >= before + 3, PATIENCE, "three more probe rounds")
        self.assertEqual(daemon.values('quorumwatch_probe_success{target="fast"}'), [1])

    def test_many_long_expressions(self):
        rules = [{"alert": f"A{number}", "expr": "+".join("a" * 100)} for number in range(15_000)]
        file = self.write("rules.yml", {"groups": [{"name": "long", "rules": rules}]})
        self.assertEqual(self.run_command("check-rules", file).count("more than 200000 selectors"), 1)

    def test_many_large_target_files(self):
        for number in range(100):
            members = [f"10.0.{member // 250}.{member % 250}:1" for member in range(100)]
            targets = [{"system": "redis", "name": f"r{number}-{each}", "members": members} for each in range(90)]
            self.write(f"team-{number}.yml", {"targets": targets})
        config = self.write("q.yml", {"target_files": ["team-*.yml"]})
        self.assertIn("divide the targets among several daemons", self.run_command("check", config))

    def test_streamed_replies_wait_for_each_other(self):
        listing = http_reply(b'{"server_id":"a","consumers":5000,"a":"' + b"x" * 15_000_000 + b'"}')
        listed = set()

        def respond(connection, request):
            port = connection.getsockname()[1]
            if b"consumers=1" not in request:
                stream = {"name": "jobs", "state": {"consumer_count": 5000}}
                accounts = [{"name": "a", "stream_detail": [stream]}]
                state = {"server_id": str(port), "server_name": str(port), "account_details": accounts}
                connection.sendall(http_reply(json.dumps(state | {"consumers": 5000}).encode()))
                return
            connection.sendall(listing)
            listed.add(port)

        self.probe_once(system="nats", members=self.members(30, respond))
        self.assertEqual(len(listed), 30)

    def test_kafka_replies_from_many_brokers(self):
        padding = bytes(60 << 20)

        def respond(connection, request):
            api, version, correlation = struct.unpack(">hhi", request[4:12])
            if api != 18:
                connection.sendall(struct.pack(">ii", len(padding) + 4, correlation))
                return connection.sendall(padding)
            versions = b"".join(struct.pack(">hhhb", key, 0, 9, 0) for key in range(19))
            body = struct.pack(">ihb", correlation, 0, 20) + versions + bytes(5)
            self.assertGreaterEqual(version, 3)
            return connection.sendall(struct.pack(">i", len(body)) + body)

        self.assertIn(
            "trailing bytes",
            self.probe_once(system="kafka", bootstrap=self.members(8, respond)),
        )

    def test_yaml_aliases(self):
        (self.folder / "q.yml").write_text(f"hosts: {{a: [&x {'x' * 1_000_000}{', *x' * 1000}]}}")
        self.assertIn(
            "aliases expand to more than 16 MiB",
            self.run_command("check", self.folder / "q.yml"),
        )

    def test_a_recording(self):
        lines = [
            b"quorumwatch-recording 1",
            b"run",
            b"round system=kafka target=a",
            b"group topics=",
        ]
        (self.folder / "a.gz").write_bytes(gzip.compress(b"\n".join(lines) + b"," * 30_000_000 + b"\nend\n"))
        self.assertIn("limit of 96 MiB", self.run_command("replay", self.folder / "a.gz"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
