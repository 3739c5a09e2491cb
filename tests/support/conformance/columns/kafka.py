import contextlib
import os
import subprocess

from support.conformance.column import Column
from support.paths import ROOT


class Kafka(Column):
    system, setup = "kafka", "3 KRaft nodes with TLS, SASL and ACLs, a consumer group and an event check"
    up = (
        "kafka --tls --sasl --set authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer "
        "--set super.users=User:lab;User:ANONYMOUS --set allow.everyone.if.no.acl.found=true --set replica.lag.time.max.ms=10000"
    )
    secret, named, permission = "kafka.password", "videos", "Describe"
    skips = {"crash_loop": "The daemon cannot detect a crash loop, because these servers do not report their uptime."}
    write_check, failover_seconds, disk_megabytes = True, 30, 1024

    def prepare(self):
        self.has_canary_topic = False
        self.write(self.secret, "lab-monitor")
        self.client("topic create orders --partitions 3 --set min.insync.replicas=2")
        self.client("commit --group billing orders/0=0 orders/1=0 orders/2=0")
        self.restore()

    def prepare_write_check(self):
        if not self.has_canary_topic:
            self.client("topic create quorumwatch-canary --partitions 3")
        self.has_canary_topic = True

    def accepts_write(self):
        try:
            return (
                subprocess.run(
                    self.command("produce orders --count 30 --rate 1000 --size 10000"),
                    capture_output=True,
                    timeout=5,
                    check=False,
                ).returncode
                == 0
            )
        except subprocess.TimeoutExpired:
            return False

    def failing_disks(self):
        return self.names

    def wipe(self):
        self.up += " --cluster-id d2lwZWQtd2lwZWQtd2lwZQ"
        super().wipe()

    def keys(self):
        return {
            "bootstrap": self.members(),
            "controllers": self.members("controller_port"),
            "tls": {"ca_file": "lab/certs/ca.crt"},
            "sasl": {"mechanism": "PLAIN", "username": "monitor", "password_file": self.secret},
            "events": [{"topic": self.named, "sequence": "/seq"}],
        }

    tls_keys = keys

    def command(self, words):
        return [
            os.path.join(ROOT, "tests/support/lab/kafka-client"),
            "--bootstrap",
            ",".join(self.members("peer_port")),
            *words.split(),
        ]

    def client(self, words):
        self.shell(" ".join(self.command(words)))

    @contextlib.contextmanager
    def load(self):
        self.run("consumer", *self.command("consume orders --group billing"))
        self.run("producer", *self.command(f"produce orders --rate {5 / self.load_period:.0f}"))
        yield
        self.end_load("producer", "consumer")

    def replace(self, name):
        self.stop_member(name)
        self.erase(name, "meta.properties", "bootstrap.checkpoint", below="log")
        self.start_member(name)

    def delete(self):
        self.client(f"topic delete {self.named}")

    def restore(self):
        self.client(f"topic create {self.named} --partitions 1")

    def acl(self, change):
        self.shell(
            f"ln -sf {ROOT}/deploy/demo/kafka-tool kafka-acls.sh; ./kafka-acls.sh --bootstrap-server {self.members('peer_port')[0]} "
            f"{change} --deny-principal User:monitor --operation Describe --group '*'"
        )

    def revoke(self):
        self.acl("--add")

    def grant(self):
        self.acl("--remove --force")
