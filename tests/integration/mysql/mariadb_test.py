#!/usr/bin/env tests/python
"""MariaDB through switch-overs, a cut, a second writer and TLS. QW_HANDOVERS: the number of switch-overs (default 15)."""

import os
import socket

from integration.mysql.mysql_cluster import WRITE, MysqlCluster, sql
from support.lab.qwlab import mysql
from support.waiting import PATIENCE, until
from support.watching import main

# A multiple of three, so that the first server is the source again.
SWITCH_OVERS = max(15, int(os.environ.get("QW_HANDOVERS") or 0) // 3 * 3)
FREEZES = """import socket, sys
server, kept = socket.create_server(("", 3306)), []
while True:
    kept.append(server.accept()[0])
    kept[-1].send(bytes.fromhex(sys.argv[1]))
"""


class Mariadb(MysqlCluster):
    def test_mariadb_switch_overs_and_a_second_writer(self):
        daemon = self.cluster(interval="250ms")
        daemon.expect_quiet()
        for turn in range(SWITCH_OVERS):
            old, new, other = (self.at[(turn + step) % 3] for step in range(3))
            position = sql(old, WRITE + "SET GLOBAL read_only = 1; SELECT @@gtid_binlog_pos")
            sql(other, f"SELECT MASTER_GTID_WAIT('{position}')")
            sql(
                new,
                f"SELECT MASTER_GTID_WAIT('{position}'); STOP REPLICA; RESET REPLICA ALL; SET GLOBAL read_only = 0;"
                + WRITE,
            )
            for replica in (old, other):
                mysql.follow(replica, new)
            daemon.expect_values(f'q_leader_claim{{member="{new}:3306"}}', 1)
        daemon.expect_values("q_replication_lag_entries", 0, 0)
        daemon.expect_values("q_split_brain_overlaps_total", 0, 0)
        daemon.expect_values("sum(q_leader_elections_total)", SWITCH_OVERS)
        daemon.expect_quiet(
            ElectionStorm="more than ten switch-overs in a minute",
            UnplannedElections="MariaDB does not report that a switch-over was planned",
        )
        self.second_writer(daemon)
        self.semi_sync_without_replicas(daemon, "rpl_semi_sync_master")
        self.dual_primary_pair(daemon)

    def dual_primary_pair(self, daemon):
        first, second, _ = self.at
        split = 'q_split_brain{kind="unfenced"} == 1'
        mysql.follow(first, second)
        daemon.expect_values(f'q_replication_link_up{{member="{first}:3306"}}', 1)
        for member in (first, second):
            sql(member, "SET GLOBAL read_only = 0")
        daemon.expect_values("q_leader_claim")
        for member in (first, second):
            sql(member, "STOP REPLICA")
        for row, member in enumerate((first, second), 1000):
            sql(member, f"SET gtid_domain_id = {row}; INSERT INTO lab.t VALUES ({row})")
        daemon.expect_values(split, 1)
        for member in (first, second):
            sql(member, "START REPLICA")
        daemon.expect_values(split)
        until(lambda: not daemon.current("SplitBrain") + daemon.current("NoLeader"), PATIENCE, "the alerts to end")

    def test_mariadb_with_tls_and_without_rights(self):
        self.at = first, _, third = self.servers("mysql", "--tls")
        sql(first, "CREATE USER quorumwatch IDENTIFIED BY 'none' REQUIRE SSL")
        self.write("mysql.password", "none")

        def configure(tls):
            self.configure("mysql", self.at, lambda text: text.replace("}", f", tls: {{{tls}}}}}"))

        configure("ca_file: lab/certs/ca.crt, server_name: localhost")
        self.all_answered()
        sql(third, "STOP REPLICA")
        sql(first, WRITE * 4)
        seen = self.until(
            lambda result: (
                sorted(result.values("replication_lag_entries")) == [0, 4]
                and len(result.values("certificate_expiry_seconds")) == 6
            ),
            "the lag",
        )
        self.assertEqual((seen.values("leaders"), len(seen.warned("REPLICA MONITOR"))), ([1], 3))
        for wrong in ("ca_file: lab/certs/other-ca.crt", "ca_file: lab/certs/ca.crt, server_name: other.example", ""):
            configure(wrong)
            self.until(lambda result: result.reasons.count("TLS/SSL error") == 3, wrong)

    def test_mariadb_at_a_unix_socket(self):
        (address,) = self.servers("mysql", "--members", "1")
        path = self.lab("show")["nodes"]["mysql-1"]["socket"]
        # The installation creates root with socket authentication.
        daemon = self.watch(
            f"- {{system: mysql, name: shop, members: [{path}, {path}.typo], username: root}}\n", interval="500ms"
        )
        daemon.expect_values(f'q_leader_claim{{member="{path}"}}', 1)
        daemon.expect_text("cannot connect to the socket: No such file")
        before = int(sql(address, "SHOW GLOBAL STATUS LIKE 'Aborted_connects'").split()[1])
        self.lab("stop", "mysql-1")
        daemon.expect_values("q_mysql_writable")
        daemon.rounds(8)
        self.lab("cont", "mysql-1")
        daemon.expect_values("q_mysql_writable", 1)
        self.assertLessEqual(int(sql(address, "SHOW GLOBAL STATUS LIKE 'Aborted_connects'").split()[1]) - before, 3)

    def test_only_a_stopped_server_counts_as_refusing(self):
        (address,) = self.servers("mysql", "--tls", "--members", "1")
        self.write("mysql.password", "lab")
        client = self.lab("run", "client", "--", "tail", "-f", "/dev/null")["pid"]
        server = self.lab("show")["nodes"]["mysql-1"]["pid"]
        on_client, on_server = (["nsenter", f"--net=/proc/{pid}/ns/net"] for pid in (client, server))

        def expect(reason):
            for tls in ("", ", tls: {ca_file: lab/certs/ca.crt}"):
                keys = f"members: [{address}], username: lab, password_file: mysql.password{tls}"
                self.write("quorumwatch.yml", f"targets: [{{system: mysql, name: shop, {keys}}}]")
                self.until(lambda result: result.reasons == f"{address}:3306: {reason}", reason, on_client)

        # Without a route, connect() fails immediately. An ICMP error arrives later.
        self.shell(f"ip route add unreachable {address}", on_client)
        expect("no route to host")
        self.shell(f"ip route del unreachable {address}", on_client)
        rule = "type filter hook input priority 0; tcp dport 3306 reject with icmp type net-unreachable"
        self.shell(f"nft 'table ip router {{ chain input {{ {rule}; }}; }}'", on_server)
        expect("network is unreachable")
        self.shell("nft delete table ip router", on_server)
        self.lab("kill", "mysql-1")
        expect("connection refused")

    def test_a_server_that_freezes_in_the_handshake_holds_nobody(self):
        (address,) = self.servers("mysql", "--tls", "--members", "1")
        with socket.create_connection((address, 3306)) as real:
            greeting = real.recv(1000)
        frozen = self.lab("run", "frozen", "--", "python3.15", "-c", FREEZES, greeting.hex())["address"]
        self.write("mysql.password", "lab")
        daemon = self.watch(
            f"- {{system: mysql, name: shop, members: [{address}, {frozen}], username: lab, password_file: mysql.password,\n"
            "   tls: {ca_file: lab/certs/ca.crt}}\n"
        )
        daemon.expect_text("accepted TLS, but the handshake timed out")
        daemon.expect_alert("MemberUnanswered")
        for verb, writable in (("stop", []), ("cont", [1])):
            self.lab(verb, "mysql-1")
            daemon.expect_values("q_mysql_writable", *writable)


if __name__ == "__main__":
    main()
