"""What the MongoDB tests share: servers with the documented account, and ways to break them."""

import json
import shutil
from pathlib import Path

from support.lab.qwlab import ask, mongodb
from support.waiting import PATIENCE, until
from support.watching import Watching

# The primary notices within this time that it is cut off. A shorter timeout causes elections on a busy machine.
ELECTION_TIMEOUT = ("--election-timeout", "4000")


def eventually(action, what):
    """The first true result. A server that refuses is tried again."""
    return until(action, PATIENCE, what, ignoring=ask.NotReady)


class MongoCluster(Watching):
    def start_set(self, *options):
        self.addresses = self.servers("mongodb", *options)
        self.add_account(self.primary())
        return self.addresses

    def add_account(self, address):
        self.variables = {"MONGOSH": f"{mongodb.shell()} --host {address}"}
        self.paste("mongodb")

    def target(self, addresses=None, **keys):
        return (
            "- "
            + json.dumps(
                {
                    "system": "mongodb",
                    "name": "catalog",
                    "members": addresses or self.addresses,
                    "username": "quorumwatch",
                    "password_file": "mongodb.password",
                    **keys,
                }
            )
            + "\n"
        )

    def probe(self, target):
        self.write("quorumwatch.yml", "defaults: {interval: 20s, timeout: 20s}\ntargets:\n" + target)
        return self.once()

    def name_of(self, address):
        return next(name for name, node in self.lab("show")["nodes"].items() if node["address"] == address)

    def primary(self, but=None):
        return eventually(
            lambda: mongodb.primaries([address for address in self.addresses if address != but]), "a primary"
        )[0]

    def secondaries(self):
        primary = self.primary()
        return [address for address in self.addresses if address != primary]

    def await_replication(self, count=3):
        eventually(lambda: mongodb.write(self.primary(), w=count) or True, f"a write to reach {count} members")

    def restart_empty(self, address):
        name = self.name_of(address)
        self.lab("kill", name)
        data = Path(self.path("lab/data"), name)
        shutil.rmtree(data)
        data.mkdir()
        self.lab("start", name)

    def expect_elections(self, daemon, planned, unplanned):
        for cause, count in (("planned", planned), ("unplanned", unplanned), ("unknown", 0)):
            daemon.expect_values(f'sum(q_leader_elections_total{{cause="{cause}"}})', count)


def of(address):
    """A label matcher for one member."""
    return f'{{member="{address}:{mongodb.PORT}"}}'
