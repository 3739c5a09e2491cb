#!/usr/bin/env tests/python
"""A firewall blocks new connections from other hosts, while the daemon's established connections keep working."""

import json
import re
import subprocess
from pathlib import Path

from support.waiting import PATIENCE, until
from support.watching import Watching, main


class Firewall(Watching):
    def start(self, system, port, *options):
        """Starts the servers, and counts the new connections to their client port. Returns the servers."""
        names = self.lab("up", system, *options, skip=f"{system} cannot be had here")["started"]
        nodes = self.lab("show")["nodes"]
        self.nodes = [nodes[name] for name in names]
        self.match = f'iifname != "lo" tcp dport {port} tcp flags & (syn | ack) == syn'
        self.nft("add table inet wall; add chain inet wall input { type filter hook input priority 0; }")
        self.nft(f"add rule inet wall input {self.match} counter")
        return json.dumps([node["address"] for node in self.nodes])

    def nft(self, rules):
        return [
            subprocess.check_output(["nsenter", f"--target={node['pid']}", "--net", "nft", rules], text=True)
            for node in self.nodes
        ]

    def logs(self):
        return [Path(node["log"]).read_text() for node in self.nodes]

    def wait_for_two_checks(self):
        def counts():
            return [int(re.search(r"packets (\d+)", table)[1]) for table in self.nft("list table inet wall")]

        until(lambda: min(counts()) >= 2, PATIENCE, "two connections to each client port")

    def expect_page_during_block(self, daemon, mentioning):
        daemon.expect_quiet()
        self.nft(f"add rule inet wall input {self.match} drop")
        daemon.expect_page("ReadsFailing", mentioning)
        self.nft("flush table inet wall")
        daemon.expect_values("q_service_outage_seconds")

    def test_the_daemon_on_an_etcd_members_host_pages(self):
        members = self.start("etcd", 2379, "--pre-vote")
        daemon = self.watch(f"  - {{system: etcd, name: control, members: {members}}}\n", name="local", at="etcd-1")
        daemon.expect_values("q_member_up", 1, 1, 1)
        self.expect_page_during_block(daemon, "new connections fail")

    def test_the_client_port_of_nats_is_checked_without_a_line_in_its_log(self):
        members = self.start("nats", 4222, "--tls")
        tls = f"tls: {{ca_file: {self.path('lab/certs/ca.crt')}}}"
        daemon = self.watch(f"  - {{system: nats, name: bus, members: {members}, {tls}}}\n")
        self.wait_for_two_checks()
        self.assertEqual([line for log in self.logs() for line in log.splitlines() if " - cid:" in line], [])
        self.expect_page_during_block(daemon, "client port 4222")

    def test_the_amqp_port_of_rabbitmq_is_checked_without_a_line_in_its_log(self):
        members = self.start("rabbitmq", 5672, "--members", "1")
        self.variables = {"RABBITMQ_URL": f"http://{self.nodes[0]['address']}:15672", "RABBITMQ_ADMIN": "guest:guest"}
        self.paste("rabbitmq")
        login = "username: quorumwatch, password_file: rabbitmq.password"
        daemon = self.watch(f"  - {{system: rabbitmq, name: broker, members: {members}, {login}}}\n")
        self.wait_for_two_checks()
        self.assertNotIn("AMQP connection", self.logs()[0])
        self.expect_page_during_block(daemon, "client port 5672")


if __name__ == "__main__":
    main()
