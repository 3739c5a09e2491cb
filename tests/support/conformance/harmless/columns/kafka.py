import contextlib
import os
from pathlib import Path

from support.conformance.column import wait
from support.conformance.columns import kafka
from support.conformance.harmless.column import Bound, Harmless
from support.lab.qwlab import certificates
from support.pasting import BLOCKS, commands
from support.paths import ROOT


class Kafka(Harmless, kafka.Kafka):
    setup = "3 KRaft nodes with TLS, SASL and ACLs"
    up, has_disks = kafka.Kafka.up + " --set default.replication.factor=1", True
    setup_blocks = ("sh kafka", "sh kafka-canary")
    soak_interval, soak_count = 2, "q_kafka_canary_acknowledged_total"
    bounds = {
        "connections": Bound("up to two to each broker and to each bootstrap address", fixed=3 * (6 + 12)),
        "bytes beyond the bound": Bound("under 120 bytes for each message"),
    }
    inapplicable = {
        "downstream": "Consumers choose their topics, and the system's guide says how to exclude the canary's."
    }

    def prepare(self):
        self.client("topic create orders --partitions 3 --copies 3 --set min.insync.replicas=2")
        for tool in ("configs", "acls", "topics"):
            os.symlink(f"{ROOT}/deploy/demo/kafka-tool", self.path(f"kafka-{tool}.sh"))
        self.variables = {
            "KAFKA": f"--bootstrap-server {self.members('peer_port')[0]}",
            "PATH": f"{self.folder}:{os.environ['PATH']}",
        }

    def keys(self):
        login = {"mechanism": "SCRAM-SHA-512", "username": "quorumwatch", "password_file": self.secret}
        return {key: value for key, value in super().keys().items() if key != "events"} | {"sasl": login}

    def checked_target(self, keys=None):
        return super().checked_target(keys) | {"canary": {"interval": "100ms"}}

    def kcat(self, words):
        return self.shell(f"timeout 60 kcat -q -b {','.join(self.members('peer_port'))} {words}")

    def seed(self):
        self.client("topic create invoices --partitions 1 --copies 3")
        self.kcat("-P -t invoices <<<paid")

    def application_state(self):
        return self.kcat("-C -e -t invoices")

    def assert_replicating(self):
        wait(self.accepts_write, "a write")
        self.settle()

    def footprint(self):
        files = Path(self.path("lab/data"), self.names[0]).glob("log/quorumwatch-canary-*/*.log")
        size = sum(file.stat().st_size for file in files)
        ends = self.kcat("-Q" + "".join(f" -t quorumwatch-canary:{partition}:-1" for partition in range(3)))
        messages = sum(int(line.split()[-1]) for line in ends.splitlines())
        return {"connections": self.daemon_connections(), "bytes beyond the bound": max(0, size - 120 * messages)}

    def rotate_password(self):
        self.write(self.secret, os.urandom(8).hex())
        self.shell(commands(BLOCKS["sh kafka"])[0])

    @contextlib.contextmanager
    def serving_tls(self):
        yield self.keys(), "lab/certs"

    def reload_tls(self):
        """The controllers verify each other, so all must trust the new CA before any uses the new certificate."""
        self.restart_all()
        certificates.combined(certificates.paths(self.path("lab/certs"))["server"], self.path("lab/certs/server.pem"))
        self.restart_all()

    def restart_all(self):
        for name in self.names:
            self.stop_member(name)
            self.start_member(name)
            self.settle()
