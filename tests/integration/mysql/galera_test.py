#!/usr/bin/env tests/python
"""Galera through a backup, a restart, a network partition, a second primary component and the loss of its quorum."""

import contextlib
import re
from pathlib import Path

from integration.mysql.mysql_cluster import WRITE, MysqlCluster, sql
from support.lab.qwlab import ask
from support.waiting import PATIENCE, until
from support.watching import main


class Galera(MysqlCluster):
    def is_fully_meshed(self):
        """Each node has its own connection to both peers, and has stopped asking for messages to be relayed."""
        shown = self.lab("show")
        for name, node in shown["nodes"].items():
            if node["system"] != "mysql":
                continue
            sockets = self.shell(
                f"ss -N {shown['hosts'][name]['namespace']} -Htn state established 'sport = :4567 or dport = :4567'"
            )
            peers = {line.split()[3].rpartition(":")[0] for line in sockets.splitlines()}
            relaying = re.findall(r"message relay requesting (on|off)", Path(node["log"]).read_text(errors="replace"))
            if peers != set(self.at) - {node["address"]} or relaying[-1:] == ["on"]:
                return False
        return True

    def accepts_a_write(self, address):
        with contextlib.suppress(ask.NotReady):
            sql(address, WRITE)
            return True
        return False

    def test_galera(self):
        daemon = self.cluster("--galera")
        first, second, third = self.at
        daemon.expect_quiet()
        sql(second, "SET GLOBAL wsrep_desync = ON")
        daemon.expect_values('q_galera_state{state="donor"}', 1)
        self.shell(f"mariadb-dump --no-defaults -h {second} -ulab -plab --lock-all-tables lab")
        daemon.expect_values("q_member_serving", 1, 1, 1)
        daemon.expect_quiet()
        sql(second, "SET GLOBAL wsrep_desync = OFF; SHUTDOWN")
        until(lambda: self.lab("show")["nodes"]["galera-2"]["state"] == "dead", PATIENCE, "the shutdown")
        daemon.expect_values("q_member_up", 0, 1, 1)
        self.lab("start", "galera-2")
        daemon.expect_values("q_mysql_group_size and q_member_serving == 1", 3, 3, 3)
        # A node that has just joined may reach one peer only through the other, and a cut of that one would split all three.
        until(self.is_fully_meshed, PATIENCE, "each node to be connected to both peers")
        self.lab("cut", "galera-3")
        daemon.expect_text(f"{third}:3306: member responds but is not serving clients: [a-z ]*in a minority")
        daemon.expect_values("q_quorum_failures_tolerated", 0)
        daemon.expect_alert("MemberNotServing", third)
        daemon.expect_alert("QuorumAtRisk")
        # The majority refuses writes too, until it has agreed on its new members.
        until(lambda: self.accepts_a_write(first), PATIENCE, "the majority to accept a write")
        self.assertRaises(ask.NotReady, sql, third, WRITE)
        self.assertEqual((daemon.fired(), daemon.values("q_leaders")), (set(), []))
        sql(third, "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=YES'")
        daemon.expect_values("count(q_member_serving == 1)", 3)
        daemon.expect_alert("SplitBrain")
        daemon.expect_text("each partition can accept writes")
        self.assert_metrics_are_sound(daemon)
        for name in ("galera-3", "galera-2"):
            self.lab("kill", name)
        daemon.expect_alert("QuorumLost")


if __name__ == "__main__":
    main()
