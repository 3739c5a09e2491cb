import contextlib
import os

from support.conformance.column import wait
from support.conformance.columns import elasticsearch
from support.conformance.harmless.column import Bound, Harmless
from support.pasting import BLOCKS


class _Search(Harmless):
    bounds = {
        "connections": Bound("One to each node, and one more for the check", fixed=3 * 4),
        "peak connections": Bound("After timeouts, up to six more to each node", fixed=3 * (4 + 3 * 6)),
        "documents": Bound("no documents"),
        "translog bytes": Bound("under 100 bytes for each check", per_check=100),
    }

    def seed(self):
        self.request("PUT", "/orders/_doc/1?refresh=true", {"state": "paid"})

    def application_state(self):
        """What a search of all indices returns."""
        return wait(lambda: self.request("GET", "/*,-load/_search")["hits"]["hits"], "a search")

    def assert_replicating(self):
        copies = min(2, len(self.names))
        wait(lambda: self.request("POST", "/load/_doc", {"text": "a"})["_shards"]["successful"] == copies, "all copies")

    @contextlib.contextmanager
    def downstream(self):
        """A template for all indices, which adds them to the application's alias. OpenSearch requires `settings`."""
        self.request(
            "PUT",
            "/_index_template/all",
            {"index_patterns": ["*"], "priority": 7, "template": {"settings": {}, "aliases": {"shop": {}}}},
        )
        yield
        self.request("DELETE", "/_index_template/all")
        self.assertEqual(self.request("GET", "/quorumwatch-write-check")["quorumwatch-write-check"]["aliases"], {})
        wait(lambda: self.request("GET", "/_cluster/health/quorumwatch-write-check")["status"] == "green", "replicas")

    def footprint(self):
        self.request("POST", "/quorumwatch-write-check/_refresh")
        primary = self.request("GET", "/quorumwatch-write-check/_stats")["_all"]["primaries"]
        # A request that has timed out is held on a connection of its own until the node responds. A leak lasts.
        connections = [self.daemon_connections() for _ in range(20)]
        return {
            "connections": min(connections),
            "peak connections": max(connections),
            "documents": primary["docs"]["count"],
            "translog bytes": primary["translog"]["size_in_bytes"],
        }


class Opensearch(_Search, elasticsearch.Opensearch):
    has_disks = True
    setup_blocks = ("sh elasticsearch-write-check",)
    inapplicable = {"new_password": elasticsearch.Opensearch.skips["password"]}


class Elasticsearch(_Search, elasticsearch.Elasticsearch):
    setup_blocks = ("sh elasticsearch", "sh elasticsearch-write-check")
    inapplicable = dict.fromkeys(
        ("new_certificates", "each_member", "swapped_server", "old_leader"),
        "The scenario is tested with OpenSearch instead of Elasticsearch.",
    )

    def rotate_password(self):
        """The role also loses `delete`, which accounts of release 0.3.0 do not have."""
        self.write(self.secret, os.urandom(8).hex())
        self.grant()
        self.shell(BLOCKS["sh elasticsearch-write-check"].replace('"delete", ', ""))
