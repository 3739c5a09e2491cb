import contextlib
import os

from support.conformance.column import wait
from support.conformance.columns import mongodb
from support.conformance.harmless.column import Bound, Harmless
from support.lab.qwlab.mongodb import connect, run, write


class Mongodb(Harmless, mongodb.Mongodb):
    setup_blocks = ("sh mongodb", "sh mongodb-write-check")
    bounds = {
        "connections": Bound("One to each server, and one more for the check", fixed=3 * 4),
        "documents": Bound("No documents"),
        "oplog bytes": Bound("under 200 bytes for each check", per_check=200),
    }

    def seed(self):
        run(self.primary(), {"insert": "orders", "documents": [{"_id": 1, "state": "paid"}]}, "shop")

    def application_state(self):
        return run(self.primary(), {"find": "orders"}, "shop")["cursor"]["firstBatch"]

    def assert_replicating(self):
        wait(lambda: write(self.primary(), w=3) or True, "a write to reach all members")

    @contextlib.contextmanager
    def downstream(self):
        """A change stream on the whole cluster, as Debezium opens."""
        start = run(self.primary(), {"appendOplogNote": 1, "data": {"msg": "start"}})["operationTime"]
        yield
        self.assert_replicating()
        stage = {"$changeStream": {"allChangesForCluster": True, "startAtOperationTime": start}}
        with connect(self.primary(), 30) as client:
            events = client.run({"aggregate": 1, "pipeline": [stage], "cursor": {}})["cursor"]["firstBatch"]
        self.assertEqual({event["ns"]["db"] for event in events}, {"lab"})

    def footprint(self):
        return {
            "connections": self.daemon_connections(),
            "documents": run(self.primary(), {"dbStats": 1}, "quorumwatch")["objects"],
            "oplog bytes": run(self.primary(), {"collStats": "oplog.rs"}, "local")["size"],
        }

    def rotate_password(self):
        self.write(self.secret, os.urandom(8).hex())
        self.prepare()

    def member_states(self):
        yield "a secondary is locked for a backup", self.locked(self.follower())
        yield from super().member_states()

    @contextlib.contextmanager
    def locked(self, name):
        with connect(self.address(name), 60) as client:
            client.run({"fsync": 1, "lock": True})
            yield name
            client.run({"fsyncUnlock": 1})

    def blocked_writes(self):
        return self.locked(self.leader())
