#!/usr/bin/env tests/python
"""What OpenSearch shows without the write check. This test has recordings in tests/replay/evidence."""

from support.default_daemons import DefaultDaemons, clients, deep
from support.lab.qwlab.opensearch import request
from support.watching import main

WATERMARK = "cluster.routing.allocation.disk.watermark"


@deep
class Evidence(DefaultDaemons):
    def configure(self, settings):
        request(self.addresses[0], "PUT", "/_cluster/settings", {"persistent": settings})

    def writing(self, document):
        return clients(1, lambda: request(self.addresses[0], "POST", "/logs/_doc", document), period=1)

    def watch_as(self, name):
        return self.start_daemon(name, "opensearch", self.addresses)

    def test_search(self):
        self.addresses = self.servers("opensearch", "--members", "2", "--set", "indexing_pressure.memory.limit=64kb")
        request(self.addresses[0], "PUT", "/logs", {"mappings": {"properties": {"number": {"type": "long"}}}})
        self.routine_work()
        self.rejections()
        self.unassigned_replica()
        self.watermark()

    def routine_work(self):
        daemon = self.watch_as("routine")
        with self.writing({"number": "the application's mistake"}):
            daemon.rounds(6)
        daemon.expect_quiet()
        with self.writing({"number": 1}), self.writing({"line": "x" * 100_000}):
            daemon.expect_values('count(q_service_up{operation="write"} == 0)', 1)
            daemon.rounds(4)
            self.assertEqual(daemon.values("q_service_outage_seconds"), [])
        self.stop_daemon("routine")

    def rejections(self):
        daemon = self.watch_as("pressure")
        with self.writing({"line": "x" * 100_000}):
            self.await_page(daemon, "WritesFailing", "indexing pressure")
        self.stop_daemon("pressure")

        daemon = self.watch_as("breaker")
        self.configure({"indices.breaker.total.limit": "1%"})
        with self.writing({"number": 1}):
            self.await_page(daemon, "WritesFailing", "circuit breaker")
        self.configure({"indices.breaker.total.limit": None})
        self.stop_daemon("breaker")

    def unassigned_replica(self):
        daemon = self.watch_as("replica")
        daemon.expect_values("q_shards_without_replica", 0)
        request(self.addresses[0], "PUT", "/spare", {"settings": {"number_of_replicas": 2}})
        daemon.expect_values("q_shards_unassigned", 1)
        daemon.rounds(2)
        self.assertEqual(daemon.values("q_shards_without_replica"), [0])
        self.configure({"cluster.routing.allocation.enable": "primaries"})
        request(self.addresses[0], "PUT", "/orders", {"settings": {"number_of_shards": 2}})
        daemon.expect_alert("ShardWithoutReplica", "at least 2 shards")
        daemon.rounds(4)
        self.configure({"cluster.routing.allocation.enable": None})
        daemon.expect_values("q_shards_without_replica", 0)
        self.stop_daemon("replica")

    def watermark(self):
        nodes = request(self.addresses[0], "GET", "/_nodes/_local/stats/fs")["nodes"]
        available = next(iter(nodes.values()))["fs"]["total"]["available_in_bytes"]
        used = next(iter(nodes.values()))["fs"]["total"]["total_in_bytes"] - available
        # This leaves the node a twentieth of what it uses.
        free = f"{max(available - used // 20, 1)}b"
        self.configure(
            {f"{WATERMARK}.{level}": free for level in ("low", "high", "flood_stage")}
            | {"cluster.routing.allocation.disk.threshold_enabled": True}
        )
        self.watch_as("watermark").expect_values('count(q_headroom_ratio{resource="disk"} < 0.07)', 2)


if __name__ == "__main__":
    main()
