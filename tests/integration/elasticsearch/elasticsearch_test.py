#!/usr/bin/env tests/python
"""The faults that only Elasticsearch and OpenSearch have, on real servers."""

import os
import shutil
import signal
import unittest

from support import runbook_pages
from support.lab.qwlab import ask, elasticsearch, opensearch
from support.pasting import printed
from support.waiting import PATIENCE, until
from support.watching import Watching, main

deep = unittest.skipUnless(os.environ.get("QW_DEEP"), "takes minutes; tests/run deep runs it")


def request(address, method, path, body=None):
    """Repeats the request while the node is starting or has no master."""

    def attempt():
        try:
            return opensearch.request(address, method, path, body) or True
        except ask.NotReady:
            return None

    return until(attempt, PATIENCE, f"{method} {path}")


class Search(Watching):
    def watch_nodes(self, addresses):
        return self.watch(
            f"- {{system: opensearch, name: search, members: [{', '.join(addresses)}], shard_interval: 2s}}",
            interval="3s",
        )

    def test_a_yellow_node_is_quiet_and_a_second_cluster_pages(self):
        (first,) = self.servers("opensearch", "--members", "1")
        request(first, "POST", "/logs/_doc", {"text": "one"})
        daemon = self.watch_nodes([first])
        daemon.expect_values('q_shards_unassigned{system="elasticsearch"}', 1)
        daemon.expect_values("q_shards_leaderless", 0)
        daemon.expect_values('count(q_headroom_ratio{resource="disk"} > 0)', 1)
        daemon.expect_quiet()
        self.assert_metrics_are_sound(daemon)

        request(first, "PUT", "/logs/_settings", {"index.blocks.read_only_allow_delete": True})
        daemon.expect_alert("AlarmActive", "flood-stage")
        daemon.expect_text("logs")
        request(first, "PUT", "/logs/_settings", {"index.blocks.read_only_allow_delete": None})
        daemon.expect_resolved()

        (second,) = self.servers("opensearch", "--members", "1")
        self.lab("kill", "daemon")
        self.watch_nodes([first, second]).expect_alert("ClusterIdentitySplit")

    @deep
    def test_routine_work_and_faults_of_three_nodes(self):
        addresses = self.servers("opensearch")
        names = {address: f"opensearch-{number}" for number, address in enumerate(addresses, 1)}
        request(addresses[0], "PUT", "/logs", {"settings": {"number_of_shards": 1, "number_of_replicas": 2}})
        daemon = self.watch_nodes(addresses)

        def settle():
            request(addresses[0], "GET", "/_cluster/health/logs?wait_for_status=green&wait_for_nodes=3")
            daemon.expect_values("q_quorum_failures_tolerated", 1)
            daemon.expect_values("q_replication_link_up", 1, 1)

        def master():
            return until(
                lambda: [
                    address for address in addresses if daemon.values(f'q_leader_claim{{member="{address}:9200"}} == 1')
                ],
                PATIENCE,
                "a master",
            )[0]

        for name in names.values():
            settle()
            os.kill(self.lab("show")["nodes"][name]["pid"], signal.SIGTERM)
            until(lambda name=name: self.lab("show")["nodes"][name]["state"] == "dead", PATIENCE, f"{name} to stop")
            self.lab("start", name)
        settle()
        daemon.expect_quiet()
        daemon.expect_values('q_leader_elections_total{cause=~"failed|unplanned"}', 0, 0)
        self.run_runbook_commands(addresses)

        request(addresses[0], "POST", f"/_cluster/voting_config_exclusions?node_names={names[master()]}")
        daemon.expect_alert("QuorumAtRisk")
        daemon.expect_values('q_leader_elections_total{cause="planned"}', 1)
        request(addresses[0], "DELETE", "/_cluster/voting_config_exclusions?wait_for_removal=false")
        settle()

        # A write waits for a replica that is cut off, until the master removes that node.
        primary = next(
            shard["node"]
            for shard in request(addresses[0], "GET", "/_cat/shards/logs?format=json")
            if shard["prirep"] == "p"
        )
        writer = next(address for address in addresses if names[address] == primary)
        request(writer, "POST", "/logs/_doc", {"text": "creates the mapping"})
        replica = next(address for address in addresses if address not in (writer, master()))
        self.lab("cut", names[replica])
        with self.assertRaises(ask.NotReady):
            ask.exchange(
                "POST",
                writer,
                opensearch.PORT,
                "/logs/_doc",
                '{"text": "waits"}',
                {"Content-Type": "application/json"},
                None,
                3,
            )
        daemon.expect_values(
            f'q_replication_lag_entries{{member="{replica}:9200"}} == 1 and q_replication_lag_seconds > 0 and q_replication_link_up == 1',
            1,
        )
        daemon.expect_alert("ReplicationLinkDown", replica)
        self.lab("heal")
        settle()

        (elections,) = daemon.values("sum(q_leader_elections_total)")
        old = master()
        self.lab("cut", names[old])
        daemon.expect_values(f'q_leader_claim{{member!="{old}:9200"}} == 1', 1)
        daemon.expect_values("sum(q_leader_elections_total)", elections + 1)
        self.lab("heal")
        settle()
        self.assertLessEqual(daemon.fired(), {"ReplicationLinkDown", "ReplicationLag"})

        request(
            addresses[0],
            "PUT",
            "/unreplicated",
            {"settings": {"number_of_replicas": 0, "routing.allocation.require._name": "opensearch-3"}},
        )
        self.lab("kill", "opensearch-3")
        daemon.expect_alert("PartitionsLeaderless", "no active primary")
        daemon.expect_text("unreplicated")
        self.lab("kill", "opensearch-2")
        until(lambda: "QuorumLost" in daemon.fired(), PATIENCE, "QuorumLost to fire")

    def run_runbook_commands(self, addresses):
        self.variables = {
            "CURL": "curl -sS -m 10",
            "ES_NODES": " ".join(f"http://{address}:9200" for address in addresses),
        }
        blocks = {
            block.text
            for page in runbook_pages.pages().values()
            for block in page.blocks
            if block.subsection == "Elasticsearch"
        }
        self.assertTrue(blocks)
        for text in blocks:
            self.assertNotRegex(self.shell(text), r'^\s*$|"root_cause"', text)

    @deep
    def test_the_only_master_loses_its_volume(self):
        master, data = self.servers("opensearch", "--members", "1", "--data-nodes", "1")
        request(data, "POST", "/logs/_doc", {"text": "one"})
        daemon = self.watch_nodes([master, data])
        daemon.expect_values("q_replication_link_up", 1)
        daemon.expect_quiet()
        self.lab("kill", "opensearch-1")
        shutil.rmtree(self.path("lab/data/opensearch-1/data"))
        self.lab("start", "opensearch-1")
        daemon.expect_alert("ClusterIdentitySplit")
        self.assertEqual(request(master, "GET", "/_cluster/health")["status"], "green")

    @deep
    def test_the_documented_user_and_api_key(self):
        (address,) = self.servers("elasticsearch")
        shutil.copy(self.path("lab/certs/ca.crt"), self.path("http_ca.crt"))
        self.write(".netrc", "default login {} password {}\n".format(*elasticsearch.ADMIN.split(":")))
        self.variables = {"ES_URL": f"https://{address}:9200", "HOME": self.folder, "CURL_CA_BUNDLE": "http_ca.crt"}
        self.paste("elasticsearch")
        self.paste("elasticsearch-key")
        with_user = printed("elasticsearch", [address] * 3).replace(f", {address}:9200", "")
        with_key = (
            with_user.replace("name: search", "name: key").partition("  username:")[0]
            + "  api_key_file: elasticsearch.key\n"
        )
        daemon = self.watch(with_user + with_key, interval="3s")
        daemon.expect_values("q_leaders", 1, 1)
        daemon.expect_values("q_shards_leaderless", 0, 0)
        daemon.expect_quiet(
            **dict.fromkeys(
                ("CertificateExpires", "CertificateOverdue"), "the lab's certificates are valid for two days"
            )
        )
        self.assertRegex(self.shell("./quorumwatch discover"), rf"(?s)system: elasticsearch.*{address}:9200")


if __name__ == "__main__":
    main()
