import re
import subprocess
import urllib.request

from support.conformance.column import Column, wait
from support.lab.qwlab import ask


class Etcd(Column):
    system, setup = "etcd", "3 members with authentication, and a lock"
    up = "etcd --pre-vote --flag=--bcrypt-cost=4"
    leader_scope, secret, named, permission = "", "etcd.password", "jobs/leader", "jobs/leader: permission denied"
    rebuilt_after = ("replaced",)
    write_check, failover_seconds = True, 4

    def prepare(self):
        self.variables = {"ETCDCTL_ENDPOINTS": ",".join(self.members())}
        self.paste("etcd")
        self.paste("etcd-locks")
        self.shell("etcdctl user add root:lab; etcdctl user grant-role root root; etcdctl auth enable")
        self.variables["ETCDCTL_USER"] = "root:lab"
        self.token = None
        self.restore()

    def prepare_write_check(self):
        self.paste("etcd-write-check")

    def keys(self):
        return {
            "members": self.members(),
            "username": "quorumwatch",
            "password_file": self.secret,
            "locks": [self.named],
        }

    def load(self):
        self.token = None  # A token expires after five minutes without use.
        return super().load()

    def write_once(self):
        address = self.addresses()[0]
        self.token = (
            self.token
            or ask.post(address, 2379, "/v3/auth/authenticate", {"name": "root", "password": "lab"}, timeout=30)[
                "token"
            ]
        )
        ask.post(address, 2379, "/v3/kv/put", {"key": "bG9hZA==", "value": "MQ=="}, token=self.token, timeout=30)

    def write_through(self, name, data):
        if not self.token:
            self.write_once()
        ask.post(
            self.address(name), 2379, "/v3/kv/put", {"key": "bG9hZA==", "value": data}, token=self.token, timeout=3
        )

    def member_id(self, name):
        return re.search(rf"(?m)^(\w+), started, {name},", self.shell("etcdctl member list"))[1]

    def fail_over(self):
        self.shell(f"etcdctl move-leader {self.member_id(self.follower())}")

    def replace(self, name):
        def accepts(command):
            # etcd refuses to change its membership until all members have been connected for 5 s.
            return (
                subprocess.run(
                    [
                        "etcdctl",
                        "--user=root:lab",
                        f"--endpoints={self.address(self.leader())}:2379",
                        "member",
                        *command.split(),
                    ],
                    capture_output=True,
                    check=False,
                ).returncode
                == 0
            )

        removal = f"remove {self.member_id(name)}"
        self.lab("kill", name)
        wait(lambda: accepts(removal), "the removal")
        self.erase(name)
        wait(lambda: accepts(f"add {name} --peer-urls=http://{self.address(name)}:2380"), "the addition")
        self.lab("start", name, "--flag=--initial-cluster-state=existing")

    def delete(self):
        self.shell("etcdctl del jobs/leader")

    def restore(self):
        self.shell("etcdctl put jobs/leader job-1")

    def revoke(self):
        self.shell("etcdctl user revoke-role quorumwatch quorumwatch")

    def grant(self):
        self.shell("etcdctl user grant-role quorumwatch quorumwatch")

    def failed_logins(self):
        """Status requests need no login, and continue."""
        with urllib.request.urlopen(f"http://{self.members()[0]}/metrics", timeout=30) as reply:
            return sum(
                map(
                    float,
                    re.findall(
                        r'(?m)^grpc_server_started_total\{grpc_method="Authenticate".* (\S+)$', reply.read().decode()
                    ),
                )
            )
