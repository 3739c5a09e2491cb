#!/usr/bin/env tests/python
"""Servers beyond the daemon's size limits, with the Helm chart's 256 MiB as the limit of its data: it stays up, says what it leaves out and how to fix
that, and keeps the leaders in view."""

import contextlib
import http.server
import itertools
import json
import os
import tempfile
import threading
import unittest
import urllib.parse

from support.daemon import LocalDaemon
from support.paths import BUILD
from support.waiting import until

PATIENCE = 240


def endless(start, item):
    """A list that is longer than any limit, and ends when the daemon hangs up."""
    return itertools.chain([start], itertools.repeat(item * 1000, 5000))


def rabbitmq(path, query):
    queue = {
        "vhost": "/",
        "type": "quorum",
        "node": "a",
        "leader": "a",
        "members": ["a"],
        "online": ["a"],
        "consumers": 1,
        "messages": 0,
        "messages_ready": 0,
        "messages_unacknowledged": 0,
    }
    if path == "/api/queues":
        return {"page_count": 2000, "items": [queue | {"name": f"queue-{query['page']}-{i}"} for i in range(500)]}
    return {
        "/api/overview": {"node": "a", "object_totals": {"queues": 1_000_000}},
        "/api/nodes": [{"name": "a", "running": True}],
        "/api/vhosts": [{"name": "/"}],
        "/api/exchanges": [{"vhost": "/"}],
    }.get(path)


def nats(path, query):
    """It has more consumers than it admits."""
    if "consumers" in query:
        return endless('{"account_details": [{"stream_detail": [{"consumer_detail": [', '{"name": "worker"},')
    stream = {"name": "jobs", "cluster": {"leader": "a"}, "state": {"consumer_count": 30_000}}
    return {
        "/varz": {"server_name": "a"},
        "/jsz": {
            "server_id": "A",
            "consumers": 30_000,
            "meta_cluster": {"leader": "a", "cluster_size": 1},
            "account_details": [{"name": "$G", "id": "$G", "stream_detail": [stream]}],
        },
    }.get(path)


def consul(path, _):
    if path == "/v1/agent/members":
        return endless("[", '{"Name": "node", "Status": 1},')
    return {
        "/v1/operator/raft/configuration": {"Servers": [{"ID": "a", "Voter": True}]},
        "/v1/agent/self": {
            "Config": {"NodeID": "a", "Datacenter": "dc1"},
            "DebugConfig": {},
            "Member": {"Addr": "10.0.0.1", "Tags": {"port": "8300"}},
            "Stats": {
                "raft": {"state": "Leader", "term": "2", "commit_index": "9"},
                "consul": {"leader_addr": "10.0.0.1:8300"},
            },
        },
    }.get(path)


def haproxy(*_):
    return endless("# pxname,svname,type,status\n", "backend,server,2,UP" + ",0" * 100 + "\n")


class Handler(http.server.BaseHTTPRequestHandler):
    def do_HEAD(self):
        self.send_response(200)
        self.end_headers()

    def do_GET(self):
        url = urllib.parse.urlsplit(self.path)
        reply = self.server.reply(url.path, dict(urllib.parse.parse_qsl(url.query)))
        self.send_response(404 if reply is None else 200)
        self.end_headers()
        with contextlib.suppress(ConnectionError):
            for piece in reply if isinstance(reply, itertools.chain) else [json.dumps(reply)]:
                self.wfile.write(piece.encode())

    def log_message(self, *_):
        pass


class PastLimits(unittest.TestCase):
    def serve(self, reply):
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        server.reply = reply
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        return f"127.0.0.1:{server.server_port}"

    def test_the_daemon_names_each_limit_and_its_remedy(self):
        expected = {
            rabbitmq: "first 20,000 queues .*'queues.include'",
            nats: "more than 50,000.*'streams.include'",
            consul: "more than 100,000 nodes.*force-leave",
            haproxy: "exceed 16 MiB.*`stats scope`",
        }
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix="qw-limits-"))
        targets = [
            {"system": reply.__name__, "name": reply.__name__, "members": [self.serve(reply)]} for reply in expected
        ]
        targets[0]["username"] = "guest"
        with open(folder + "/quorumwatch.yml", "w", encoding="utf-8") as file:
            json.dump(
                {
                    "defaults": {"interval": "10s", "timeout": "10s"},
                    "targets": targets,
                    "rules": {"overrides": {"QuorumwatchMonitoringIncomplete": {"for": "1s"}}},
                },
                file,
            )
        daemon = LocalDaemon(
            folder, file.name, program=["prlimit", f"--data={256 << 20}", os.path.join(BUILD, "quorumwatch")]
        )
        self.addCleanup(daemon.stop)

        def query(text):
            result = json.loads(daemon.get("/api/v1/query?" + urllib.parse.urlencode({"query": text}), PATIENCE))[
                "data"
            ]["result"]
            return {series["metric"]["system"] for series in result}

        def expect_systems(text, *systems):
            until(lambda: query(text) == set(systems), PATIENCE, lambda: f"{text}: {query(text)}")

        systems = [reply.__name__ for reply in expected]
        expect_systems(
            'ALERTS{alertname="QuorumwatchMonitoringIncomplete", alertstate="firing", reason="limit"}', *systems
        )
        expect_systems("quorumwatch_probe_success == 1", *systems)
        expect_systems("quorumwatch_leaders == 1", "rabbitmq", "nats", "consul")
        with open(daemon.log, encoding="utf-8") as file:
            log = file.read()
        for warning in expected.values():
            self.assertRegex(log, warning)
        self.assertEqual(daemon.stop(), 0)


if __name__ == "__main__":
    unittest.main()
