#!/usr/bin/env tests/python
"""MongoDB replica sets and a sharded cluster. One short test always runs, and the others with QW_DEEP=1."""

import os
import socketserver
import struct
import threading
import unittest

from integration.mongodb.mongodb_cluster import ELECTION_TIMEOUT, MongoCluster, eventually, of
from support import runbook_pages
from support.lab.qwlab import ask, mongodb, mongodb_wire
from support.pasting import BLOCKS, printed
from support.watching import main

deep = unittest.skipUnless(os.environ.get("QW_DEEP"), "takes minutes; tests/run deep runs it")


def message(request_id, document, size=None):
    return struct.pack("<iiiiIB", size or 21 + len(document), 1, request_id, 2013, 0, 0) + document


class Mongodb(MongoCluster):
    def impostor(self, reply):
        """A server on loopback that answers each command with reply(request ID, command)."""

        class Handler(socketserver.StreamRequestHandler):
            def handle(self):
                while header := self.rfile.read(16):
                    size, request_id = struct.unpack_from("<ii", header)
                    self.wfile.write(reply(request_id, mongodb_wire.decode(self.rfile.read(size - 16)[5:])))

        server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler)
        server.daemon_threads = True
        server.handle_error = lambda *_: None  # The daemon resets the connection.
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(lambda: (server.shutdown(), server.server_close()))
        return f"127.0.0.1:{server.server_address[1]}"

    def check_bad_replies(self):
        secondary = mongodb_wire.encode(
            {"ok": 1, "maxWireVersion": 25, "setName": "rs0", "secondary": True, "me": "a:1", "passive": True}
        )
        errors = {
            self.impostor(lambda *_: b"HTTP/1.1 400 Bad Request\r\n\r\n"): "not a MongoDB message",
            self.impostor(lambda number, _: message(number, b"", size=2**30)): "exceeds the limit of 1 MiB",
            self.impostor(
                lambda number, _: message(number, secondary[:-9] + b"\x02x\0\xff\xff\xff\x7f\0\0")
            ): "not valid BSON",
            self.impostor(
                lambda number, _: message(number, mongodb_wire.encode({"ok": 1}))
            ): "no valid 'maxWireVersion'",
        }
        half = self.impostor(
            lambda number, command: message(number, secondary, size=None if "hello" in command else 2**30)
        )
        result = self.probe(self.target([*self.addresses, *errors, half]))
        reasons = {entry["member"]: entry["reason"] for entry in result.all["facts"]["unanswered"]}
        self.assertEqual(set(reasons), set(errors))
        for member, words in errors.items():
            self.assertIn(words, reasons[member])
        self.assertEqual(result.warned("exceeds the limit of 1 MiB"), {half})
        self.assertEqual((result.values("leaders"), result.values("quorum_members")), ([1], [3]))

    def test_primary_secondary_arbiter_with_a_delayed_member(self):
        *_, arbiter, delayed = self.start_set(
            "--members", "2", "--arbiters", "1", "--majority", "--delayed", "3600", *ELECTION_TIMEOUT
        )
        self.assertEqual(
            self.probe(printed("mongodb", self.addresses)).warned(f"add {delayed}:27017 to 'members'"), {""}
        )
        self.check_bad_replies()
        daemon = self.watch(self.target(), interval="1s")
        daemon.expect_values("q_quorum_failures_tolerated", 1)
        daemon.expect_values("q_replication_lag_seconds", 0, 0)
        daemon.expect_values("q_commits_hanging", 0)
        daemon.expect_values("count(count by (member) (q_clock_bound_seconds))", 4)
        daemon.expect_values(f"q_replication_link_up{of(arbiter)}")
        daemon.expect_text("has not replicated the user")
        daemon.expect_quiet()
        self.assert_metrics_are_sound(daemon)

        old = self.primary()
        mongodb.run(old, {"replSetStepDown": 60})
        self.expect_elections(daemon, planned=1, unplanned=0)
        daemon.expect_values('q_mongodb_election_info{reason="stepUpRequestSkipDryRun"}', 1)

        new = self.primary(but=old)
        self.lab("kill", self.name_of(old))
        with self.assertRaisesRegex(ask.NotReady, "timed out"):
            mongodb.write(new, wait_ms=500)
        daemon.expect_alert("CommitsHang", mentioning="majority")
        daemon.expect_values("q_leaders", 1)
        self.lab("start", self.name_of(old))
        daemon.expect_resolved()

    @deep
    def test_step_downs_and_kills_are_counted_once_with_their_cause(self):
        self.start_set(*ELECTION_TIMEOUT)
        daemon = self.watch(self.target(), interval="1s")
        planned = unplanned = 0
        for number in range(30):
            self.await_replication()
            daemon.expect_values("q_quorum_failures_tolerated", 1)
            old = self.primary()
            name = self.name_of(old)
            if number % 2:
                self.lab("kill", name)
                unplanned += 1
            elif number % 10:
                mongodb.run(old, {"replSetStepDown": 3, "secondaryCatchUpPeriodSecs": 2})
                planned += 1
            else:
                self.lab("kill", "--in-order", name)
                planned += 1
            self.primary(but=old)
            self.expect_elections(daemon, planned, unplanned)
            if self.lab("show")["nodes"][name]["state"] == "dead":
                self.lab("start", name)
        daemon.expect_values("q_split_brain_overlaps_total{kind='unfenced'}", 0)
        daemon.expect_values("q_leader_epoch_regressions_total", 0)
        # Thirty failovers in a row add up to an outage.
        self.assertLessEqual(
            daemon.fired(), {"NoLeader", "UnplannedElections", "ElectionStorm", "MemberUnanswered", "MemberRestarting"}
        )

    @deep
    def test_faults_of_the_primary(self):
        self.start_set(*ELECTION_TIMEOUT)
        daemon = self.watch(self.target(), interval="1s")
        self.await_replication()
        daemon.expect_values("q_mongodb_rollbacks_total", 0, 0, 0)

        old = self.primary()
        with mongodb.connect(old) as client:
            self.lab("cut", self.name_of(old))
            client.run({"insert": "rows", "documents": [{"_id": "lost"}], "writeConcern": {"w": 1}}, "lab")
        self.expect_elections(daemon, planned=0, unplanned=1)
        daemon.expect_alert("ReplicationLinkDown", mentioning=old)
        daemon.expect_values("q_quorum_failures_tolerated", 0)
        daemon.expect_values(f"q_commits_hanging{of(old)}", 0)
        # Until it accepts writes, the new primary could still fetch the document from the old one.
        mongodb.write(self.primary(but=old))
        self.lab("heal")
        daemon.expect_values(f"q_mongodb_rollbacks_total{of(old)}", 1)
        daemon.expect_text("rolled back writes")
        self.await_replication()

        paused = self.primary()
        self.lab("stop", self.name_of(paused))
        self.expect_elections(daemon, planned=0, unplanned=2)
        self.lab("cont", self.name_of(paused))
        self.await_replication()

        config = mongodb.run(self.primary(), {"replSetGetConfig": 1})["config"]
        config["members"][self.addresses.index(self.secondaries()[0])]["priority"] = 2
        mongodb.run(self.primary(), {"replSetReconfig": config | {"version": config["version"] + 1}})
        daemon.expect_values('q_mongodb_election_info{reason="priorityTakeover"}', 1)
        self.expect_elections(daemon, planned=1, unplanned=2)
        daemon.expect_values("q_leader_epoch_regressions_total", 0)
        daemon.expect_quiet(UnplannedElections="two primaries were lost")

        self.lab("kill", *map(self.name_of, self.secondaries()))
        daemon.expect_alert("QuorumLost")
        daemon.expect_alert("NoLeader")

    @deep
    def test_faults_of_a_secondary(self):
        self.start_set("--delayed", "15", *ELECTION_TIMEOUT)
        delayed = self.addresses[3]
        daemon = self.watch(self.target(), interval="1s")
        secondary = self.secondaries()[0]
        daemon.expect_values("count(q_mongodb_oplog_window_seconds)", 4)

        with mongodb.connect(secondary) as backup:
            backup.run({"fsync": 1, "lock": True})
            mongodb.write(self.primary())
            daemon.expect_alert("ReplicationLag", mentioning=secondary)
            daemon.expect_values(f"q_replication_link_up{of(secondary)}", 1)
            (lag,) = self.probe(self.target()).values("replication_lag_seconds", member=f"{secondary}:27017")
            self.assertGreater(lag, 0, "a new daemon knows a lower bound from the oplog")
            backup.run({"fsyncUnlock": 1})
        daemon.expect_resolved()

        mongodb.run(secondary, {"replSetMaintenance": True})
        daemon.expect_text("maintenance mode")
        daemon.expect_resolved()
        mongodb.run(secondary, {"replSetMaintenance": False})

        self.lab("cut", self.name_of(secondary))
        daemon.expect_alert("ReplicationLinkDown", mentioning=secondary)
        self.lab("heal")
        self.await_replication()

        self.restart_empty(secondary)
        self.await_replication()
        daemon.expect_values("q_mongodb_rollbacks_total", 0, 0, 0, 0)
        self.expect_elections(daemon, planned=0, unplanned=0)
        daemon.expect_values(f"max_over_time(q_replication_lag_seconds{of(delayed)}[10m]) < bool 30", 1)
        daemon.expect_quiet()

    @deep
    def test_a_member_that_lost_its_volume_initiates_a_set_of_the_same_name(self):
        self.start_set(*ELECTION_TIMEOUT)
        daemon = self.watch(self.target(), interval="1s")
        daemon.expect_quiet()
        lost = self.secondaries()[0]
        others = [self.name_of(address) for address in self.addresses if address != lost]
        # Otherwise it would get their configuration first.
        self.lab("cut", self.name_of(lost), "--from", *others)
        self.restart_empty(lost)
        daemon.expect_alert("MemberNotServing", mentioning=lost)
        mongodb.run(lost, {"replSetInitiate": {"_id": "rs0", "members": [{"_id": 0, "host": f"{lost}:27017"}]}})
        self.lab("heal")
        daemon.expect_alert("ClusterIdentitySplit")

        # The same once it has a user again, and reveals its replica set's ID.
        eventually(lambda: mongodb.run(lost, {"createUser": "lab", "pwd": "lab", "roles": ["root"]}), "a user")
        self.add_account(lost)
        daemon.expect_values("q_target_incomplete")
        daemon.expect_values('q_split_brain{kind="identity"}', 1)
        # And for a daemon that has no login at all.
        self.lab("kill", "--in-order", "daemon")
        self.watch(f"- {{system: mongodb, name: catalog, members: {self.addresses}}}\n", "anonymous").expect_alert(
            "ClusterIdentitySplit"
        )

    @deep
    def test_a_forced_reconfiguration_during_a_partition(self):
        self.start_set(*ELECTION_TIMEOUT)
        daemon = self.watch(self.target(), interval="1s")
        self.await_replication()
        daemon.expect_quiet()
        alone = self.secondaries()[0]
        self.lab("cut", self.name_of(alone))
        config = mongodb.run(alone, {"replSetGetConfig": 1})["config"]
        mongodb.run(
            alone,
            {"replSetReconfig": config | {"members": [config["members"][self.addresses.index(alone)]]}, "force": True},
        )
        daemon.expect_alert("SplitBrain")
        self.lab("heal")
        daemon.expect_alert("MemberNotServing")
        daemon.expect_text("not part of a replica set")

    @deep
    def test_sharded_cluster(self):
        router, config, *shards = self.servers(
            "mongodb", "--shards", "2", "--members", "2", "--delayed", "1", *ELECTION_TIMEOUT
        )
        self.add_account(router)
        first = self.probe(self.target([router]))
        self.assertEqual(first.labels("leaders", "scope"), {"settings", "shard1", "shard2"})
        self.assertEqual(first.values("leaders"), [1, 1, 1])
        self.assertEqual(first.warned("the login failed on shard1, shard2"), {""})

        daemon = self.watch(self.target([router]), interval="1s")
        daemon.expect_alert("MonitoringIncomplete")
        for members in (shards[:2], shards[3:5]):
            self.add_account(mongodb.primaries(members)[0])
        daemon.expect_values("count(q_member_up == 1)", 8)
        daemon.expect_quiet()
        self.assertEqual(
            len(self.probe(self.target([router])).values("member_up")), 8, "one round finds the hidden members"
        )

        mongodb.run(mongodb.primaries(shards[:2])[0], {"replSetStepDown": 15})
        daemon.expect_values('q_leader_elections_total{cause="planned", scope="shard1"}', 1)
        self.lab("kill", self.name_of(shards[3]))
        daemon.expect_alert("QuorumLost", mentioning="shard2")
        self.lab("start", self.name_of(shards[3]))
        daemon.expect_resolved()
        self.lab("kill", self.name_of(config))
        daemon.expect_alert("QuorumLost", mentioning="settings")
        self.lab("kill", self.name_of(router))
        daemon.expect_alert("TargetDown")

    @deep
    def test_logins_seed_list_and_runbooks(self):
        (address,) = self.start_set("--members", "1", "--tls")
        mongodb.run(
            address,
            {
                "createUser": "old",
                "pwd": "secret",
                "roles": [{"role": "clusterMonitor", "db": "admin"}],
                "mechanisms": ["SCRAM-SHA-1"],
            },
            "shop",
        )
        self.write("old.password", "secret")
        old = self.probe(
            self.target(
                username="old", password_file="old.password", auth_source="shop", tls={"ca_file": "lab/certs/ca.crt"}
            )
        )
        self.assertEqual(
            (old.all["facts"]["warnings"], old.values("leaders"), old.values("quorum_members")), ([], [1], [1])
        )
        self.assertEqual(len(old.values("mongodb_oplog_window_seconds")), 1)
        wrong = self.probe(self.target(password_file="old.password"))
        self.assertEqual(
            (wrong.warned("check 'username', 'password_file' and 'auth_source'"), wrong.values("leaders")),
            ({f"{address}:27017"}, [1]),
        )

        dns = self.lab(
            "run",
            "dns",
            "--",
            "dnsmasq",
            "--no-daemon",
            "--conf-file=/dev/null",
            "--no-resolv",
            "--no-hosts",
            "--local=/example/",
            "--srv-host=_mongodb._tcp.catalog.db.example,a.db.example,27017",
            f"--host-record=a.db.example,{address}",
            "--srv-host=_mongodb._tcp.catalog.other.example,a.db.example,27017",
        )
        self.write("resolv.conf", f"nameserver {dns['address']}\n")
        with_dns = [
            "unshare",
            "--mount",
            "sh",
            "-c",
            f'mount --bind {self.path("resolv.conf")} /etc/resolv.conf && exec "$@"',
            "sh",
        ]
        self.write("quorumwatch.yml", "targets:\n" + printed("mongodb-srv", []))
        self.until(lambda result: "certificate" in result.reasons, "TLS to be implied", with_dns)
        self.write(
            "quorumwatch.yml",
            "targets:\n"
            + BLOCKS["yaml mongodb-srv"].replace(
                "}", f", tls: {{ca_file: lab/certs/ca.crt, server_name: {address}}}}}"
            ),
        )
        seeded = self.all_answered(with_dns)
        self.assertEqual(
            (seeded.labels("leader_claim", "member"), seeded.all["facts"]["warnings"]), ({"a.db.example:27017"}, [])
        )
        self.write("quorumwatch.yml", "targets:\n" + printed("mongodb-srv", []).replace("catalog.db", "catalog.other"))
        self.until(
            lambda result: "outside its domain other.example" in result.stderr and not result.success,
            "the foreign host to be rejected",
            with_dns,
        )

        commands = {
            line
            for page in runbook_pages.pages().values()
            for block in page.blocks
            if (block.section, block.subsection) == ("First commands", "MongoDB")
            for line in block.text.splitlines()
        }
        self.assertTrue(commands)
        for command in commands:
            self.assertTrue(
                self.shell(
                    command.replace('echo "$n"; ', "")
                    .replace("$MONGOSH", mongodb.shell())
                    .replace("$MONGODB_NODES", address)
                ).strip(),
                command,
            )

    @deep
    def test_standalone(self):
        self.start_set("--standalone")
        daemon = self.watch(self.target())
        daemon.expect_values("count(count by (member) (q_clock_bound_seconds))", 1)
        daemon.expect_values("q_leaders")
        daemon.expect_values("q_target_warnings", 0)
        daemon.expect_quiet()


if __name__ == "__main__":
    main()
