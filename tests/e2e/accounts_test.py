#!/usr/bin/env tests/python
"""Pastes every block of the systems' README.md pages into the real server, asks it through the printed configuration, and again with less.

    tests/e2e/accounts_test.py [Accounts.test_redis]
"""
import os
import pathlib
import re
import shutil
import subprocess
import sys
import unittest

from support.lab.qwlab import chrony
from support.conformance.harmless.columns import COLUMNS as HARMLESS_COLUMNS
from support.pasting import ALL_BLOCKS, BLOCKS, SYSTEM_PAGES, WITHIN, Pasting, commands
from support.paths import ROOT
from support.waiting import eventually

NOBODY = ["setpriv", "--reuid", "65534", "--regid", "65534", "--clear-groups", "--bounding-set", "-all", "--inh-caps", "-all",
          "--no-new-privs"]


class Accounts(Pasting):
    def setUp(self):
        super().setUp()
        self.paste("passwords")

    def test_etcd(self):
        member = self.up("etcd", "--members", "1")["etcd-1"]
        self.variables = {"ETCDCTL_ENDPOINTS": member["url"]}
        self.shell('etcdctl user add root:lab-root')
        self.shell('etcdctl user grant-role root root')
        self.paste("etcd")
        self.shell('etcdctl auth enable')
        address = {"10.0.0.1:2379, 10.0.0.2:2379, 10.0.0.3:2379": f"{member['address']}:{member['port']}"}
        self.configure("etcd", address)
        full = self.all_answered()
        self.assertEqual(full.values("leaders"), [1])
        self.assertEqual(full.values("quorum_members"), [1])
        version = next(reading["labels"]["version"] for reading in full.all["facts"]["readings"]
                       if reading["name"] == "quorumwatch_member_info")
        self.configure("etcd", address, lambda text: text.replace(", username: quorumwatch, password_file: etcd.password", ""))
        less = self.once()
        if version.startswith("3.4."):
            self.assertEqual(less.reasons, "")
        else:
            self.assertIn("user name is empty", less.reasons)
        self.write("etcd.password", "another one")
        self.configure("etcd", address)
        if not version.startswith("3.4."):
            self.assertIn("authenticate as quorumwatch", self.once().reasons)

    def test_etcd_locks(self):
        member = self.up("etcd", "--members", "1")["etcd-1"]
        self.variables = {"ETCDCTL_ENDPOINTS": member["url"]}
        self.paste("etcd")
        self.shell("etcdctl put jobs/leader job-1; etcdctl user add root:lab-root; etcdctl user grant-role root root; etcdctl auth enable")
        self.configure("etcd-locks", {"10.0.0.1:2379, 10.0.0.2:2379, 10.0.0.3:2379": f"{member['address']}:{member['port']}"})
        self.assertEqual(self.until(lambda one: one.warned("jobs/leader: permission denied"), "a warning").values("lock_held"), [])
        self.variables["ETCDCTL_USER"] = "root:lab-root"
        self.paste("etcd-locks")
        full = self.until(lambda one: not one.warned(""), "no warning")
        self.assertEqual((full.labels("lock_holder", "holder"), full.values("lock_canary_up")), ({"sha256:026ab639"}, [1]))

    def test_redis_cluster(self):
        nodes = [f"{node['address']}:{node['port']}" for node in self.up("redis-cluster", "--replicas", "0").values()]
        self.variables = {"REDIS_NODES": " ".join(nodes)}
        self.paste("redis")
        self.configure("redis-cluster", {"10.0.1.1:6379": nodes[0]})
        self.assertTrue(self.all_answered().warned("lacks +cluster|info +cluster|nodes"))
        self.paste("redis-cluster")
        self.assertTrue(self.all_answered().warned("no live holder has ever been seen for the lock jobs:leader"))
        self.shell(f"redis-cli -c -u redis://{nodes[0]} set jobs:leader job-1")
        full = self.all_answered()
        self.assertEqual((full.labels("leaders", "scope"), full.warned("")), ({"0-5460", "5461-10922", "10923-16383", "jobs:leader"}, set()))

    def test_etcd_certificate(self):
        member = self.up("etcd", "--members", "1", "--client-cert")["etcd-1"]
        for name in ("ca.crt", "ca.key"):
            shutil.copy(os.path.join(self.path("lab"), "certs", name), self.path("etcd-" + name))
        self.paste("etcd-certificate")
        address = {"10.0.0.1:2379, 10.0.0.2:2379, 10.0.0.3:2379": f"{member['address']}:{member['port']}"}
        self.configure("etcd-certificate", address)
        self.assertEqual(self.all_answered().values("leaders"), [1])
        self.configure("etcd-certificate", address, lambda text: text.replace(", cert_file: etcd.crt, key_file: etcd.key", ""))
        less = self.once()
        self.assertFalse(less.success)
        self.assertRegex(less.reasons, "certificate: the peer requires a client certificate, but none is configured: set cert_file and key_file")

    def test_consul(self):
        member = self.up("consul", "--members", "1", "--acl", skip="Consul cannot be had here")["consul-1"]
        os.mkdir(self.path("tools"))
        os.symlink(os.path.realpath(f"/proc/{member['pid']}/exe"), self.path("tools/consul"))
        self.variables = {"CONSUL_HTTP_ADDR": f"{member['address']}:{member['port']}", "PATH": self.path("tools") + ":" + os.environ["PATH"],
                          "CONSUL_HTTP_TOKEN": "6fbe1b2c-0000-4000-8000-6c61626c6162"}
        self.paste("consul")
        address = {"10.0.6.1:8500, 10.0.6.2:8500, 10.0.6.3:8500": f"{member['address']}:{member['port']}"}
        self.configure("consul", address)
        full = self.all_answered()
        self.assertEqual((full.values("leaders", scope=None), full.values("quorum_members")), ([1], [1]))
        self.assertEqual((full.values("lock_held"), full.values("gossip_members", state="alive"), full.warned("cannot be read")), ([0], [1], set()))
        self.assertEqual([one["text"].partition(" for ")[0] for one in full.all["facts"]["warnings"]], ["no live holder has ever been seen"])
        self.configure("consul", address, lambda text: text.replace(", token_file: consul.token", ""))
        self.assertIn("Permission denied", self.once().reasons)

    def test_zookeeper(self):
        line = BLOCKS["conf zookeeper zoo.cfg"].strip()
        started = self.up("zookeeper", "--members", "4", "--set", line, skip="ZooKeeper's jars cannot be had here")
        nodes = [started[f"zookeeper-{i}"]["address"] for i in (1, 2, 3)]
        self.configure("zookeeper", {f"10.0.4.{i + 1}:2181": f"{node}:2181" for i, node in enumerate(nodes)})
        full = self.all_answered()
        if full.values("leaders") == [1]:
            self.assertEqual(full.values("quorum_members"), [4], "one of them is not configured")
        self.lab("down")
        started = self.up("zookeeper", "--members", "3")
        nodes = [started[f"zookeeper-{i}"]["address"] for i in (1, 2, 3)]
        self.configure("zookeeper", {f"10.0.4.{i + 1}:2181": f"{node}:2181" for i, node in enumerate(nodes)})
        less = self.all_answered()
        self.assertEqual((less.values("leaders"), less.values("quorum_members")), ([1], [3]))
        self.assertEqual(less.values("quorum_failures_tolerated"), [1])

    def test_redis(self):
        nodes = self.up("redis", "--replicas", "1", "--sentinels", "1", "--password", "lab-redis", "--sentinel-password", "lab-redis")
        address = {name: f"{node['address']}:{node['port']}" for name, node in nodes.items()}
        self.variables = {"REDIS_NODES": f"{address['redis-1']} {address['redis-2']}", "SENTINELS": address["sentinel-1"],
                          "REDISCLI_AUTH": "lab-redis"}
        self.assertEqual(self.paste("redis").split(), ["OK", "OK"])
        self.assertEqual(self.paste("sentinel").split(), ["OK"])
        dry_run = f"redis-cli -h {nodes['redis-1']['address']} ACL DRYRUN quorumwatch CONFIG GET requirepass"
        self.assertIn("no permissions", self.shell(dry_run))
        self.configure("redis", {"10.0.1.1:6379": address["redis-1"], "10.0.1.2:6379": address["redis-2"],
                                 "10.0.1.1:26379, 10.0.1.2:26379, 10.0.1.3:26379": address["sentinel-1"]})
        full = self.all_answered()
        self.assertEqual(full.values("leaders"), [1])
        self.assertEqual(len(full.values("sentinel_quorum_reachable")), 1)
        self.assertEqual(full.clocks(), {address["redis-1"]: "redis_time", address["redis-2"]: "redis_time",
                                         address["sentinel-1"]: "redis_info"})

        def less(right, of="REDIS_NODES"):
            """A round without one of the rights, which is given back afterwards."""
            text = 'for node in $%s; do redis-cli -h "${node%%:*}" -p "${node##*:}" ACL SETUSER quorumwatch "%s"; done'
            self.shell(text % (of, "-" + right))
            one = self.once()
            self.shell(text % (of, "+" + right))
            return one

        self.assertEqual(less("ping", "SENTINELS").reasons, "")
        for right in ("ping", "role"):
            one = less(right)
            self.assertTrue(one.success and not one.reasons and one.values("leaders") == [1], right)
        one = less("time")
        self.assertEqual(one.reasons, "")
        self.assertEqual(set(one.clocks()), {address["sentinel-1"]})
        one = less("info")
        self.assertEqual((one.reasons, one.values("leaders")), ("", [1]))
        self.assertEqual(one.warned("+info"), {address["redis-1"], address["redis-2"]})
        for right in ("info", "sentinel|masters"):
            one = less(right, "SENTINELS")
            self.assertEqual(one.unanswered(), {address["sentinel-1"]}, right)
            self.assertIn("NOPERM", one.reasons)
        one = less("sentinel|ckquorum", "SENTINELS")
        self.assertEqual(one.reasons, "")
        self.assertEqual(one.values("sentinel_quorum_reachable"), [])
        self.assertEqual(less("sentinel|master", "SENTINELS").reasons, "")
        with open(self.path("quorumwatch.yml"), "a", encoding="utf-8") as file:
            file.write("  sentinel_master: mymaster\n")
        self.assertEqual(less("sentinel|masters", "SENTINELS").reasons, "")
        self.assertIn("NOPERM", less("sentinel|master", "SENTINELS").reasons)

    def test_postgres(self):
        nodes = self.up("postgres", "--standbys", "1", "--password", "lab-postgres")
        first, second = nodes["postgres-1"], nodes["postgres-2"]
        self.variables = {"PGHOST": first["address"], "PGUSER": "postgres", "PGDATABASE": "postgres"}
        network = re.sub(r"\d+$", "0/24", first["address"])

        def admit(name):
            """The page's line, and none that is for everybody."""
            line = BLOCKS[f"conf {name} pg_hba.conf"].replace("10.0.9.0/24", network)
            for node in (first, second):
                path = os.path.join(node["data"], "pg_hba.conf")
                with open(path, encoding="utf-8") as file:
                    kept = [old for old in file if not re.match(r"\S+ (all|replication) all ", old)]
                with open(path, "w", encoding="utf-8") as file:
                    file.writelines([*kept, line])
                self.shell(f"psql -h {node['address']} -c 'SELECT pg_reload_conf()'")

        self.paste("postgres")
        admit("postgres")
        self.configure("postgres", {f"10.0.2.{i}:5432": f"{node['address']}:5432" for i, node in ((1, first), (2, second))})
        full = self.until(lambda one: one.success and not one.reasons and one.values("replication_link_up") == [1], "the standby's link")
        self.assertEqual(full.values("leaders"), [1])
        self.assertEqual(full.warned("GRANT"), set())
        self.shell("psql -c 'REVOKE pg_monitor FROM quorumwatch'")
        less = self.until(lambda one: len(one.warned("GRANT pg_monitor")) == 2, "both servers to hide something")
        self.assertEqual(less.labels("target_incomplete", "reason"), {"permission"})
        self.assertEqual(less.reasons, "")
        self.shell("psql -c 'GRANT pg_monitor TO quorumwatch'")
        self.until(lambda one: not one.warned("GRANT"), "nothing to be hidden")

        self.shell(f"psql -h {second['address']} -c 'SELECT pg_promote()'")
        less = self.until(lambda one: one.warned("REPLICATION") and one.values("split_brain", kind="unfenced") == [1],
                          "two primaries, and the fork to be hidden")
        self.assertEqual(less.values("split_brain_diverged_bytes"), [])
        for node in (first, second):
            self.variables["PGHOST"] = node["address"]
            self.paste("postgres-history")
        self.assertTrue(self.once().warned("REPLICATION"), "pg_hba.conf does not admit it yet")
        admit("postgres-history")
        # Each of both lines is needed, the other is kept.
        with open(os.path.join(second["data"], "pg_hba.conf"), encoding="utf-8") as file:
            self.assertEqual(len(re.findall(" quorumwatch ", file.read())), 2)
        self.until(lambda one: not one.warned("REPLICATION") and len(one.values("split_brain_diverged_bytes")) == 1, "the fork")

    def kafka(self, nodes):
        """A cluster that allows nothing to whom it does not know."""
        started = self.up("kafka", "--nodes", str(nodes), "--fast", "--sasl",
                          "--set", "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                          "--set", "super.users=User:lab;User:ANONYMOUS", skip="Kafka's jars cannot be had here")
        self.nodes = [started[f"kafka-{i + 1}"]["address"] for i in range(nodes)]
        os.mkdir(self.path("tools"))
        for tool in ("configs", "acls", "topics"):
            os.symlink(os.path.join(ROOT, "deploy/demo/kafka-tool"), self.path(f"tools/kafka-{tool}.sh"))
        self.variables = {"KAFKA": f"--bootstrap-server {self.nodes[0]}:9092 --command-config admin.properties",
                          "PATH": self.path("tools") + ":" + os.environ["PATH"]}
        self.write("admin.properties", "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config="
                   "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"lab\" password=\"lab-lab\";\n")
        # The lab's own way around the authorizer.
        client = f"{ROOT}/tests/support/lab/kafka-client --bootstrap {self.nodes[0]}:9094"
        self.shell(f"{client} topic create orders --partitions 1 --copies 1 --set retention.ms=3600000")
        self.shell(f"seq 20 | kcat -P -b {self.nodes[0]}:9094 -t orders && {client} commit --group billing orders/0=1")

    def test_kafka(self):
        self.kafka(3)
        self.configure("kafka", {"10.0.3.1:9092": f"{self.nodes[0]}:9092",
                                 **{f"10.0.3.{i + 1}:9093": f"{node}:9093" for i, node in enumerate(self.nodes)}})
        user, topics, groups, cluster = commands(BLOCKS["sh kafka"])
        self.shell(user)
        # Each node learns of a new user and of a new right in its own time.
        less = self.until(lambda one: "CLUSTER_AUTHORIZATION_FAILED" in one.reasons and one.values("kafka_partitions") == [0],
                          "the controllers to refuse, and no partition to be seen")
        self.assertEqual(less.values("leaders"), [])
        self.until_page(self.start(), r"(?m)^quorumwatch_kafka_partitions\{.*\} 0$", "no partition to be seen")
        log = pathlib.Path(self.path("quorumwatch.log"))
        eventually(lambda: self.assertIn("kafka lists no topics", log.read_text(encoding="utf-8")))
        self.shell(groups)
        self.until(lambda one: one.values("kafka_partitions") == [0], "no partition to be seen")
        self.shell(cluster)
        less = self.all_answered()
        self.assertEqual(less.values("leaders"), [1])
        self.assertEqual(less.values("consumer_lag_messages"), [], "of a topic that may not be described")
        self.shell(topics)
        full = self.until(lambda one: one.values("consumer_lag_messages") == [19] and one.retentions() == [3600], "lag and retention")
        self.assertEqual(full.reasons, "")
        self.assertFalse(full.followed(), "only ClusterAction shows whom a controller follows")
        self.assertEqual(full.values("quorum_failures_tolerated"), [1], "the leader reports its voters")
        remove = commands(BLOCKS["sh kafka"].replace(" --add ", " --remove --force "))
        self.shell(remove[1].replace("--operation Describe ", ""))
        self.until(lambda one: one.values("consumer_lag_messages") == [19] and not one.retentions(), "no retention")
        self.shell(remove[2])
        self.shell(remove[3])
        self.until(lambda one: not one.values("consumer_lag_messages"), "no group to be seen")

    def test_kafka_canary(self):
        self.kafka(1)
        user = commands(BLOCKS["sh kafka"])[0]
        create, allow = commands(BLOCKS["sh kafka-canary"].replace("--replication-factor 3", "--replication-factor 1"))
        self.shell(user)
        self.shell(create)
        self.configure("kafka-canary", {"10.0.3.1:9092": f"{self.nodes[0]}:9092"})
        page = self.start()
        self.until_page(page, r"(?m)^quorumwatch_kafka_canary_up\{.*\} 0$", "the canary to be refused")
        self.shell(allow)
        self.until_page(page, r"(?m)^quorumwatch_kafka_canary_received_total\{.*\} [1-9]", "messages to come back")
        self.until_page(page, r"(?m)^quorumwatch_kafka_canary_up\{.*\} 1$", "the canary to sing")

    def test_clocks(self):
        self.addCleanup(self.lab, "down")
        address = self.lab("host", "clock")["address"]
        network = re.sub(r"\d+$", "0/24", address)
        lines = BLOCKS["conf clocks chrony.conf"].replace("10.0.9.0/24", network)
        self.configure("clocks", {"10.0.5.1": address})
        # `local` serves time without a source; -x keeps chronyd from touching this machine's clock.
        own = f"local stratum 8\npidfile {self.path('chronyd.pid')}\nallow all\n"
        for name, text in (("without", own), ("with", own + lines)):
            self.write("chrony.conf", text)
            self.lab("run", "--at", "clock", name, "--", chrony.program(), "-x", "-d", "-u", "root", "-f", self.path("chrony.conf"))
            if name == "with":
                self.all_answered()
                break
            less = self.until(lambda one: one.success, "NTP to answer")
            self.assertEqual(less.unanswered(), {f"chrony://{address}"})
            self.lab("kill", name)

    def test_nodes(self):
        self.addCleanup(self.lab, "down")
        self.lab("host", "home")
        namespace = self.lab("show")["hosts"]["home"]["namespace"]
        inside = ["ip", "netns", "exec", namespace]
        # As on a new machine, whatever this one allows.
        self.shell('sysctl -w net.ipv4.ping_group_range="1 0" net.ipv4.ip_unprivileged_port_start=1024', inside)
        self.configure("nodes", {"10.0.0.1": "127.0.0.1"})
        os.chmod(self.path("quorumwatch.yml"), 0o644)
        nobody = [*inside, *NOBODY]
        less = self.once(nobody)
        self.assertIn("net.ipv4.ping_group_range", less.reasons)
        self.assertEqual(less.values("rtt_seconds"), [])
        self.write("reflector.yml", "reflector: {listen: [\"127.0.0.1:862\"]}\ntargets: [{system: host, name: here}]\n")
        os.chmod(self.path("reflector.yml"), 0o644)
        reflector = [*nobody, self.daemon, "run", "--config.file=reflector.yml", "--web.listen-address=127.0.0.1:0"]
        refused = subprocess.run(reflector, cwd=self.folder, capture_output=True, text=True, check=False, timeout=WITHIN)
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("net.ipv4.ip_unprivileged_port_start", refused.stderr)
        self.paste("nodes", inside)
        self.assertEqual(len(self.all_answered(nobody).values("rtt_seconds", method="icmp")), 1)
        self.assertTrue(self.listens(reflector))

    def listens(self, command):
        """Whether a daemon gets as far as to serve its page, which it does after its reflector."""
        with subprocess.Popen(command, cwd=self.folder, stderr=subprocess.PIPE, text=True) as daemon:
            try:
                return any("listening" in line for line in daemon.stderr)
            finally:
                daemon.terminate()

    def test_host(self):
        self.configure("host", {})
        os.chmod(self.path("quorumwatch.yml"), 0o644)
        one = self.once(NOBODY)
        self.assertTrue(one.success)
        for source in ("kernel_clock", "tcp"):
            self.assertEqual(one.values("host_source_up", source=source), [1], source)

    def test_every_block_of_the_page_is_used(self):
        text = "".join(pathlib.Path(ROOT, "tests/e2e", name).read_text(encoding="utf-8") for name in ("accounts_test.py", "recipes_test.py", "../deep/example_stops", "../deep/k3s_etcd"))
        text += "".join(path.read_text(encoding="utf-8") for folder in ("integration", "support/conformance")
                        for path in pathlib.Path(ROOT, "tests", folder).rglob("*.py"))
        self.assertEqual(len(BLOCKS), len(ALL_BLOCKS), "two blocks have the same name")
        in_setups = {info for column in HARMLESS_COLUMNS.values() for info in column.setup_blocks}
        for block in (block for block in ALL_BLOCKS if block.info not in in_setups):
            kind, name, *_ = block.info.split()
            call = {"sh": rf"(paste\(|BLOCKS\[)\s*\"(sh )?{name}\"", "yaml": rf"((configure|ask|printed)\(|BLOCKS\[)\s*\"(yaml )?{name}\"",
                    "conf": rf"(admit\(|BLOCKS\[)\s*\"(conf )?{name}( [a-z.-]+)?\""}[kind]
            self.assertTrue(re.search(call, text), f"{block.where()}: nothing runs the block '{block.info}'")

    def test_every_system_page_is_linked(self):
        systems = [pathlib.Path(page).parent.name for page in SYSTEM_PAGES]
        for index, prefix in (("README.md", "docs/"), ("docs/accounts.md", "")):
            text = pathlib.Path(ROOT, index).read_text(encoding="utf-8")
            self.assertEqual([name for name in systems if f"({prefix}systems/{name}.md)" not in text], [], f"not linked from {index}")


if __name__ == "__main__":
    if os.geteuid() != 0 or not shutil.which("setpriv"):
        print("NOT TESTED: needs root, to start servers in network namespaces")
        sys.exit(1 if os.environ.get("CI") else 77)
    unittest.main(verbosity=2)
