"""Random set-ups of the systems that elect their leaders by majority."""

import json

from support.conformance.column import wait
from support.lab.qwlab import mongodb
from support.multi_host.campaign import clusters, connections
from support.multi_host.stops.cluster import RandomCluster


class Etcd(RandomCluster, clusters.Etcd):
    outage_seconds = 20

    @staticmethod
    def draw(chance):
        return {"members": chance.choice((2, 3, 3, 3, 4, 5)), "helpers": chance.choice((0, 0, 0, 1))}

    def lab_arguments(self):
        return f"{self.up} --members {self.size} --learners {self.chosen['helpers']}"

    def prepare(self):
        self.names, self.learners = self.names[: self.size], self.names[self.size :]
        super().prepare()

    def processes(self):
        return self.names + self.learners

    def keys(self):
        return super().keys() | {"members": [f"{self.address(name)}:2379" for name in self.processes()]}


class Consul(RandomCluster, clusters.Consul):
    @staticmethod
    def draw(chance):
        return {"members": chance.choice((2, 3, 3, 3, 4, 5))}

    def lab_arguments(self):
        return f"consul --acl --members {self.size}"


class Zookeeper(RandomCluster, clusters.Zookeeper):
    @staticmethod
    def draw(chance):
        members, observers = chance.choice(((3, 0), (3, 0), (3, 1), (4, 1), (4, 0)))
        return {"members": members, "observers": observers}

    def lab_arguments(self):
        voters = self.size - self.chosen["observers"]
        return f"zookeeper --tick 1000 --words srvr,mntr,conf --members {voters} --observers {self.size - voters}"


class Kafka(RandomCluster, clusters.Kafka):
    outage_seconds = 45

    @staticmethod
    def draw(chance):
        copies, min_isr = chance.choice(((3, 2), (3, 2), (3, 2), (3, 3), (2, 2), (2, 1), (1, 1)))
        return {"members": 3, "copies": copies, "min_isr": min_isr}

    def lab_arguments(self):
        return "kafka --set replica.lag.time.max.ms=10000"

    def prepare(self):
        self.client("topic create orders --copies {copies} --set min.insync.replicas={min_isr}".format(**self.chosen))

    def keys(self):
        return {"bootstrap": self.members(), "controllers": self.members("controller_port")}


class Mongodb(RandomCluster, clusters.Mongodb):
    @staticmethod
    def draw(chance):
        members, arbiters = chance.choice(((2, 0), (3, 0), (3, 0), (3, 0), (3, 1), (4, 0)))
        return {"members": members, "arbiters": arbiters, "priority_0": chance.choice((0, 0, 1, 2))}

    def lab_arguments(self):
        arbiters = self.chosen["arbiters"]
        return f"mongodb --election-timeout 4000 --majority --members {self.size - arbiters} --arbiters {arbiters}"

    def prepare_clients(self):
        wait(self._set_priorities, "the new priorities")

    def _set_priorities(self):
        primary = self.primary()
        config = mongodb.run(primary, {"replSetGetConfig": 1})["config"]
        others = [member for member in config["members"] if member["host"] != f"{primary}:{mongodb.PORT}"]
        for member in others[: self.chosen["priority_0"]]:
            member["priority"] = 0
        return mongodb.run(primary, {"replSetReconfig": config | {"version": config["version"] + 1}})


class _JetStreamConnection(connections.Nats):
    """A stream accepts messages without the meta group, but no application could declare a stream or a consumer."""

    _writes = 0

    def write(self, number):
        if self._writes % 10 == 0:
            config = self._call("$JS.API.STREAM.INFO.jobs", "")["config"]
            self._call("$JS.API.STREAM.UPDATE.jobs", json.dumps(config))
        self._writes += 1
        super().write(number)


class Nats(RandomCluster, clusters.Nats):
    connection_type, notice_seconds = _JetStreamConnection, 5

    @staticmethod
    def draw(chance):
        members, copies = chance.choice(((3, 3), (3, 3), (3, 2), (3, 1), (4, 3), (5, 3), (5, 5)))
        return {"members": members, "copies": copies}

    def lab_arguments(self):
        return f"nats --members {self.size}"

    def prepare(self):
        self.client("declare", f"num_replicas={self.chosen['copies']}", 'subjects=["jobs.*"]')


class Rabbitmq(RandomCluster, clusters.Rabbitmq):
    notice_seconds, outage_seconds = 15, 45

    @staticmethod
    def draw(chance):
        return {
            "members": 3,
            "copies": chance.choice((3, 3, 3, 2, "classic")),
            "partitions": chance.choice(("ignore", "pause_minority")),
        }

    def lab_arguments(self):
        return f"rabbitmq --set cluster_partition_handling={self.chosen['partitions']}"

    def restore(self):
        copies = self.chosen["copies"]
        quorum = ('x-queue-type="quorum"', f"x-quorum-initial-group-size={copies}")
        self.client("declare", *(() if copies == "classic" else quorum))
