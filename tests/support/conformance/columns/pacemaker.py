import json

from support import barrier
from support.conformance.column import Column, wait


class Pacemaker(Column):
    system, setup, up = "pacemaker", "3 nodes with fencing, each with a daemon", "pacemaker --members 3 --fencing"
    leader_scope = "vip"
    skips = {
        "deleted": "The `deleted` scenario needs a lock, queue or stream, and this setup has none.",
        "replaced": "The Pacemaker test nodes always restart with an empty disk, so `rolling_restart` already tests replacing a node.",
        **dict.fromkeys(
            ("password", "ca"), "The daemon queries Pacemaker locally, so there is no password or CA to test."
        ),
    }
    rebuilt_after = ("killed", "hung", "outage", "partition")
    permission = "(?i)permission|haclient|ACL"
    _READER = ("setpriv", "--reuid", "nobody", "--regid", "nogroup", "--groups", "haclient", "--no-new-privs")

    def prepare(self):
        self.variables = {"ACCOUNT": "nobody"}
        self.paste("pacemaker", self.inside(self.names[0]))
        # The daemons under test run on the first node, which therefore must not be the one that fails.
        self.admin(f"crm_resource --resource vip --ban --node {self.names[0]}")
        self.write(
            "peer.yml", json.dumps({"targets": [self.target() | {"interval": "10s"}], "rules": {"builtin": False}})
        )
        for name in self.names[1:]:
            self.start_peer(name)

    def inside(self, name):
        pid = self.node(name)["pid"]
        return ["nsenter", f"--target={pid}", "--net", "--mount", "--uts", f"--pid=/proc/{pid}/ns/pid_for_children"]

    def admin(self, command):
        return self.shell(command, self.inside(self.names[0]))

    def start_peer(self, name):
        self.run(
            f"peer-{name}",
            *self.inside(name),
            self.daemon,
            "run",
            f"--config.file={self.path('peer.yml')}",
            "--web.listen-address=0.0.0.0:10979",
            at=name,
        )

    def keys(self):
        return {"peers": self.addresses()[1:]}

    def home_of(self, daemon):
        return self.names[0], [*self.inside(self.names[0]), *self._READER]

    def probe_traffic(self):
        return "tcp dport 10979"

    load_period = 1

    def write_once(self):
        self.admin("crm_attribute --name load --update $RANDOM")

    def restartable(self):
        return self.names[1:]

    def stop_member(self, name):
        barrier.wait(self.path("lab"))
        self.shell(
            "crm_node --name; kill $(pidof pacemakerd); while pidof pacemakerd; do sleep 0.5; done; corosync-cfgtool -H",
            self.inside(name),
        )
        self.lab("kill", name, f"peer-{name}")

    def start_member(self, name, *options):
        self.lab("start", name, *options)
        self.start_peer(name)

    def follower(self):
        return next(name for name in self.names[1:] if name != self.leader())

    def fail_over(self):
        new = self.follower()
        self.admin(f"crm_resource --resource vip --move --node {new}")
        wait(lambda: self.leaders() == [new], "the resource to move")

    def kill(self, name):
        self.lab("kill", name)
        self.shell(f"touch lab/data/{name}/off")  # The fence agent finds the node powered off.

    def hang(self, name):
        self.lab("stop", name, f"peer-{name}")
        self.shell(f"touch lab/data/{name}/off")

    def outage(self):
        self.lab("kill", *self.names[1:])

    def revoke(self):
        self.admin("cibadmin --modify --xml-text \"<acl_permission id='reader-all' kind='deny'/>\"")

    def grant(self):
        self.admin("cibadmin --modify --xml-text \"<acl_permission id='reader-all' kind='read'/>\"")
