#!/usr/bin/python3
"""MariaDB, Galera, MySQL and a replication group through switch-overs, cuts and second writers."""
import socket

from watching import Watching, ask, main, mysql, printed, until

sql = mysql.sql
WRITE = "INSERT INTO lab.t VALUES ();"
MYSQL = ("--version", "9.6.0")
FREEZES = """import socket, sys
server, kept = socket.create_server(("", 3306)), []
while True:
    kept.append(server.accept()[0])
    kept[-1].send(bytes.fromhex(sys.argv[1]))
"""


class Mysql(Watching):
    def cluster(self, *options, interval="1s"):
        self.at = self.servers("mysql", *options)
        self.variables = {"MYSQL": f"mariadb --no-defaults -h {self.at[0]} -ulab -plab"}
        self.paste("mysql") if "--version" in options else self.paste("mariadb")
        daemon = self.watch(printed("mysql", self.at), interval=interval)
        daemon.shows("count(q_mysql_writable)", 3)
        return daemon

    def second_writer(self, daemon):
        first, second, third = self.at
        self.lab("cut", "mysql-3")
        sql(first, WRITE * 5)
        daemon.shows("q_replication_lag_entries", 0, 5)
        daemon.shows("count(q_replication_lag_seconds > 2)", 1)
        self.assertFalse(daemon.fired() - {"ElectionStorm"})
        sql(third, "SET GLOBAL read_only = 0;" + WRITE * 3)
        daemon.raises("SplitBrain")
        for member, count in ((first, 5), (second, 0), (third, 3)):
            daemon.shows(f'q_split_brain_diverged_transactions{{member="{member}:3306"}}', count)
        self.until(lambda one: one.values("split_brain", kind="unfenced") == [1], "one round to prove it")
        sql(third, "SET GLOBAL read_only = 1")
        self.lab("heal")
        daemon.says("a thread of its replication does not run: .*?(Duplicate entry|failed executing transaction)")
        daemon.raises("ErrantTransactions", None)
        self.assert_metrics_are_sound(daemon)

    def test_mariadb_switch_overs_and_a_second_writer(self):
        daemon = self.cluster(interval="250ms")
        for turn in range(51):
            old, new, other = (self.at[(turn + step) % 3] for step in range(3))
            position = sql(old, WRITE + "SET GLOBAL read_only = 1; SELECT @@gtid_binlog_pos")
            sql(other, f"SELECT MASTER_GTID_WAIT('{position}')")
            sql(new, f"SELECT MASTER_GTID_WAIT('{position}'); STOP REPLICA; RESET REPLICA ALL; SET GLOBAL read_only = 0;" + WRITE)
            for replica in (old, other):
                mysql.follow(replica, new)
            daemon.shows(f'q_leader_claim{{member="{new}:3306"}}', 1)
        daemon.shows("q_replication_lag_entries", 0, 0)
        daemon.shows("q_split_brain_overlaps_total", 0, 0)
        daemon.shows("sum(q_leader_elections_total)", 51)
        self.second_writer(daemon)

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
        seen = self.until(lambda one: sorted(one.values("replication_lag_entries")) == [0, 4] and len(one.values("certificate_expiry_seconds")) == 6, "the lag")
        self.assertEqual((seen.values("leaders"), len(seen.warned("REPLICA MONITOR"))), ([1], 3))
        for wrong in ("ca_file: lab/certs/other-ca.crt", "ca_file: lab/certs/ca.crt, server_name: other.example", ""):
            configure(wrong)
            self.until(lambda one: one.reasons.count("TLS/SSL error") == 3, wrong)

    def test_a_server_that_freezes_in_the_handshake_holds_nobody(self):
        address, = self.servers("mysql", "--tls", "--members", "1")
        with socket.create_connection((address, 3306)) as real:
            greeting = real.recv(1000)
        frozen = self.lab("run", "frozen", "--", "/usr/bin/python3", "-c", FREEZES, greeting.hex())["address"]
        self.write("mysql.password", "lab")
        daemon = self.watch(f"- {{system: mysql, name: shop, members: [{address}, {frozen}], username: lab, password_file: mysql.password,\n"
                            "   tls: {ca_file: lab/certs/ca.crt}}\n")
        daemon.says("timed out while connecting")
        for verb, writable in (("stop", []), ("cont", [1])):
            daemon.rounds(2)
            self.lab(verb, "mysql-1")
            daemon.shows("q_mysql_writable", *writable)

    def test_galera(self):
        daemon = self.cluster("--galera")
        first, second, third = self.at
        sql(second, "SET GLOBAL wsrep_desync = ON")
        daemon.shows('q_galera_state{state="donor"}', 1)
        self.shell(f"mariadb-dump --no-defaults -h {second} -ulab -plab --lock-all-tables lab")
        daemon.shows("q_member_serving", 1, 1, 1)
        sql(second, "SET GLOBAL wsrep_desync = OFF; SHUTDOWN")
        until(lambda: self.lab("show")["nodes"]["galera-2"]["state"] == "dead", 60, "the shutdown")
        self.lab("start", "galera-2")
        daemon.shows("q_mysql_group_size and q_member_serving == 1", 3, 3, 3)
        # A node that has just joined may still reach one peer through the other.
        daemon.rounds(8)
        self.lab("cut", "galera-3")
        daemon.says(f"{third}:3306: it answers, and is not serving: it is in a minority")
        daemon.shows("q_mysql_primary_components", 1)
        # The majority refuses writes too, until it has agreed on its new members.
        self.shell(f"until $MYSQL -e '{WRITE}'; do :; done", ["timeout", "60"])
        self.assertRaises(ask.NotReady, sql, third, WRITE)
        self.assertEqual((daemon.fired(), daemon.values("q_leaders")), (set(), []))
        sql(third, "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=YES'")
        daemon.shows("q_mysql_primary_components and on () count(q_member_serving == 1) == 3", 2)
        self.assert_metrics_are_sound(daemon)

    def test_mysql_second_writer(self):
        daemon = self.cluster(*MYSQL)
        daemon.shows("q_replication_lag_entries", 0, 0)
        self.second_writer(daemon)

    def test_mysql_group_fences_its_old_primary(self):
        daemon = self.cluster(*MYSQL, "--group")
        daemon.shows("q_member_serving", 1, 1, 1)
        daemon.shows("q_quorum_failures_tolerated", 1)
        self.lab("cut", "mysql-1")
        daemon.shows('q_split_brain{kind="fenced"}', 1)
        daemon.shows("q_member_serving", 0, 1, 1)
        daemon.rounds(4)
        self.assertFalse(daemon.fired() - {"StaleLeader"})


if __name__ == "__main__":
    main()
