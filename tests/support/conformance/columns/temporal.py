from support.conformance.column import QueueColumn, wait
from support.lab.qwlab import ask


class Temporal(QueueColumn):
    system, setup, up = "temporal", "the development server, and a task queue", "temporal"
    named = "billing"
    skips = {
        **dict.fromkeys(
            ("rolling_restart", "failover", "replaced", "killed", "hung", "flaky", "partition"),
            "The scenario needs several servers, and this setup has only one.",
        ),
        **dict.fromkeys(
            ("permission", "password"),
            "Temporal's test server has no authentication, so login failures are not tested.",
        ),
    }
    rebuilt_after = ("outage",)

    def keys(self):
        return {"members": self.members(), "namespaces": ["default", self.named], "task_queues": ["jobs"]}

    def namespace(self, words):
        self.shell(
            f"/proc/{self.node(self.names[0])['pid']}/exe operator namespace {words} --namespace {self.named} --address {self.addresses()[0]}:7233"
        )

    def prepare(self):
        self.namespace("create")
        wait(
            lambda: ask.get(self.addresses()[0], 7243, f"/api/v1/namespaces/{self.named}/task-queues/jobs", {}),
            "the namespace",
        )

    def outage(self):
        self.lab("kill", *self.names)

    def delete(self):
        self.namespace("delete --yes")

    restore = prepare
