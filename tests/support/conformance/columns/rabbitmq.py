import json

from support.conformance.column import QueueColumn, wait
from support.lab.qwlab import ask
from support.lab.qwlab.rabbitmq import GUEST


class Rabbitmq(QueueColumn):
    system, setup, up = "rabbitmq", "3 nodes with Mnesia, and a quorum queue", "rabbitmq"
    leader_scope, secret, named, permission = "jobs", "rabbitmq.password", "jobs", "permissions"
    split_brain = True
    rebuilt_after = ("hung", "partition")  # Mnesia stays split after both.
    skips = {
        "wiped": "The daemon's account cannot read RabbitMQ's cluster ID, and this setup has no standing backlog to lose."
    }
    write_check, failover_seconds, needs_write_check = True, 60, ("disk_frozen",)

    def prepare(self):
        self.variables = {"RABBITMQ_URL": f"http://{self.members()[0]}", "RABBITMQ_ADMIN": "guest:guest"}
        self.grant()
        self.restore()

    def prepare_write_check(self):
        self.paste("rabbitmq-write-check")

    def write_through(self, name, data):
        if not self.written_through:
            ask.exchange(
                "PUT",
                self.address(name),
                15672,
                "/api/queues/%2F/load",
                '{"durable": true, "arguments": {"x-queue-type": "quorum"}}',
                GUEST,
                None,
                30,
            )
        message = {
            "properties": {"delivery_mode": 2},
            "routing_key": "load",
            "payload": data,
            "payload_encoding": "string",
        }
        ask.exchange(
            "POST",
            self.address(name),
            15672,
            "/api/exchanges/%2F/amq.default/publish",
            json.dumps(message),
            GUEST,
            None,
            3,
        )

    def crash(self, name):
        """A node reports its uptime with its first statistics, about 5 s after the API has started."""
        super().crash(name)
        wait(
            lambda: (
                "uptime"
                in ask.get(
                    self.address(name),
                    15672,
                    f"/api/nodes/rabbit@{self.address(name)}?columns=uptime",
                    GUEST,
                    timeout=5,
                )
            ),
            "the uptime",
        )

    def failing_disks(self):
        return self.names

    def keys(self):
        return {
            "members": self.members(),
            "username": "quorumwatch",
            "password_file": self.secret,
            "queues": {"include": [self.named]},
        }

    def tool(self, program, words):
        first = self.names[0]
        self.in_network_of(
            first,
            "env",
            f"HOME={self.path('lab/data/' + first)}",
            f"/usr/lib/rabbitmq/bin/{program}",
            "--longnames",
            "-n",
            f"rabbit@{self.address(first)}",
            *words.split(),
        )

    def running(self, name):
        return sum(
            node["running"]
            for node in ask.get(self.address(name), 15672, "/api/nodes?columns=running", GUEST, timeout=5)
        )

    def follower(self):
        """Never the first node, through which a new one joins."""
        leaders = self.leaders()
        return next(name for name in reversed(self.names) if name not in leaders)

    def replace(self, name):
        self.stop_member(name)
        self.tool("rabbitmqctl", f"forget_cluster_node rabbit@{self.address(name)}")
        self.erase(name, below="mnesia")
        self.start_member(name)
        wait(lambda: self.running(name) == 3, "the node to join", pause=2)
        self.tool("rabbitmq-queues", f"grow rabbit@{self.address(name)} all")

    def partition(self):
        """Mnesia stays split after the network is back, and both sides accept changes."""
        leader = self.leader()
        self.lab("cut", leader)
        wait(lambda: sorted(map(self.running, self.names)) == [1, 2, 2], "both sides to notice the cut", pause=2)
        self.lab("heal")

    def remove(self, path):
        self.shell(f'curl -fsS -u "$RABBITMQ_ADMIN" -X DELETE "$RABBITMQ_URL/api/{path}"')

    def delete(self):
        self.remove("queues/%2F/jobs")

    def restore(self):
        self.client("declare", 'x-queue-type="quorum"')

    def revoke(self):
        self.remove("permissions/%2F/quorumwatch")

    def grant(self):
        self.paste("rabbitmq")
