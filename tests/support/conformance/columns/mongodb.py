import contextlib
import os

from support.conformance.column import Column, wait
from support.lab.qwlab import ask, mongodb


class Mongodb(Column):
    system, setup, up = "mongodb", "A replica set of 3 members with access control", "mongodb --tls"
    secret, permission = "mongodb.password", "replSetGetStatus"
    load_period = 0.5
    skips = {"deleted": "The `deleted` scenario needs a lock, queue or stream, and this setup has none."}
    write_check, disk_megabytes = True, 1024
    failover_seconds = 12  # the election timeout, and one heartbeat

    def prepare(self):
        self.variables = {"MONGOSH": f"{mongodb.shell()} --host {self.primary()}"}
        self.paste("mongodb")

    def prepare_write_check(self):
        self.variables = {"MONGOSH": f"{mongodb.shell()} --host {self.primary()}"}
        self.paste("mongodb-write-check")

    def keys(self):
        return {"members": self.members(), "username": "quorumwatch", "password_file": self.secret}

    def tls_keys(self):
        return self.keys()

    def primary(self):
        return wait(lambda: mongodb.primaries(self.addresses()), "a primary")[0]

    @contextlib.contextmanager
    def holding_writes(self):
        with mongodb.connect(self.primary()) as backup:
            backup.run({"fsync": 1, "lock": True})
            yield
            backup.run({"fsyncUnlock": 1})

    def write_once(self):
        mongodb.write(self.primary())

    def accepts_write(self):
        # Random data, because the journal is compressed.
        insert = {
            "insert": "rows",
            "documents": [{"data": os.urandom(100_000).hex()}],
            "writeConcern": {"w": "majority"},
        }
        try:
            return any(
                mongodb.run(primary, insert, "lab", timeout=3) for primary in mongodb.primaries(self.addresses())
            )
        except ask.NotReady:
            return False

    def fail_over(self):
        mongodb.run(self.primary(), {"replSetStepDown": 15})

    def replace(self, name):
        self.stop_member(name)
        self.erase(name)
        self.start_member(name)
        wait(lambda: mongodb.hello(self.address(name)).get("secondary"), "the initial sync")

    def change_role(self, command):
        mongodb.run(
            self.primary(),
            {command: "quorumwatch", "privileges": [{"resource": {"cluster": True}, "actions": [self.permission]}]},
        )

    def revoke(self):
        self.change_role("revokePrivilegesFromRole")

    def grant(self):
        self.change_role("grantPrivilegesToRole")

    def failed_logins(self):
        """`hello` needs no login, and continues."""
        with open(self.node(self.names[0])["log"], encoding="utf-8") as log:
            return log.read().count("Failed to authenticate")
