"""What a system supplies to the harmlessness suite, in addition to its conformance column."""

import contextlib
from dataclasses import dataclass
from pathlib import Path

from support import barrier
from support.conformance.column import wait
from support.lab.qwlab import certificates
from support.pasting import BLOCKS

_PROXY_PORT = 8443


@dataclass(frozen=True)
class Bound:
    """A measurement may grow by `fixed`, plus `per_check` for each write check."""

    documented: str  # the words on the system's page that state this bound
    per_check: float = 0
    fixed: float = 0


class Harmless:
    """A mixin for a subclass of Column. The defaults suit three members that elect a leader."""

    setup_blocks = ()  # the manual's blocks for the account and the check, such as "sh etcd-write-check"
    bounds = {}  # a key of footprint(): its Bound
    inapplicable = {}  # scenario: why it does not apply
    true_pages = {}  # scenario: {critical alert without its prefix: why it is correct there}
    spent_by = ()  # scenarios after which a new cluster is cheaper than a repair
    soak_copies = 1  # targets for each daemon in `many_checks`; each has its own connections
    soak_interval = 0.1  # seconds; doubled while most probe rounds time out
    soak_count = None  # a query that counts the checks, if they are independent of the probe rounds

    fleet = None  # the daemons of the current cell, set by the runner

    # All scenarios.

    def follow_manual(self):
        """Runs twice in a row on each cluster, after prepare()."""
        for info in self.setup_blocks:
            self.run_block(info, BLOCKS[info])

    def run_block(self, _info, text):
        self.shell(text)

    def seed(self):
        """Creates the application's data, once for each cluster and before follow_manual()."""
        raise NotImplementedError

    def application_state(self):
        """The application's data, which must be equal before and after a cell. It omits the test's own writes."""
        raise NotImplementedError

    def assert_replicating(self):
        """Writes as a client, and waits until every member has the write."""
        raise NotImplementedError

    def checked_target(self, keys=None):
        return {"write_check": self.write_check} | self.target(keys)

    # One hook for each scenario.

    def downstream(self):
        """A context with a standby cluster, subscriber or catch-all policy. The manual's setup runs inside it.

        It yields the targets of standby clusters, if any, and then asserts that the downstream is unaffected."""
        raise NotImplementedError

    def footprint(self):
        """{measurement: number}, as the servers report it. The first call precedes the daemons' connections."""
        raise NotImplementedError

    def rotate_password(self):
        """Changes the password on the servers and in the daemons' file. Should also end the old sessions."""
        raise NotImplementedError

    @contextlib.contextmanager
    def serving_tls(self):
        """Yields the target's keys, and the directory with ca.crt, server.{crt,key} and client.{crt,key}.

        By default, HAProxy terminates TLS in front of each member. For the servers' own TLS, also override
        reload_tls()."""
        certificates.make(self.path("proxy"), self.addresses())
        self._start_proxies()
        tls = {"ca_file": "proxy/ca.crt", "cert_file": "proxy/client.crt", "key_file": "proxy/client.key"}
        yield self.keys() | {"members": [f"{host}:{_PROXY_PORT}" for host in self.addresses()], "tls": tls}, "proxy"
        self._stop_proxies()

    def reload_tls(self):
        """Makes the servers read their certificate files again and close their connections, without an outage."""
        self._stop_proxies()
        self._start_proxies()

    def member_states(self):
        """Yields (description, context) for each state in which clients can still write. The leader is last."""
        leaders = self.leaders()
        for name in sorted(self.names, key=lambda name: name in leaders):
            yield f"{name} is down", self.down(name)

    @contextlib.contextmanager
    def down(self, name):
        self.kill(name)
        yield
        self.start_member(name)

    @contextlib.contextmanager
    def blocked_writes(self):
        """A context in which writes hang. Yields the member to replace. The default needs `has_disks`."""
        name = (self.leaders() or self.names)[0]
        self.lab("disk", "freeze", *self.names)
        try:
            yield name
        finally:
            self.lab("heal")

    def swap_server(self, name):
        """Starts a new process at the member's address. The daemons see nothing of the old process's end."""
        self.kill(name)
        with barrier.same_step():
            self.start_member(name)

    @contextlib.contextmanager
    def returned_leader(self):
        """Fails over, and yields when the old leader is back and considers itself writable.

        If it can commit alone (`split_brain`), assert after the yield that it has no new write."""
        old = self.leader()
        self.hang(old)
        with barrier.same_step():
            self.lab("cut", old)
        wait(self.accepts_write, "a new leader")
        self.fleet.await_checks()
        self.lab("cont", old)
        yield
        self.heal()

    # Helpers.

    def daemon_connections(self):
        """The connections of all daemons to all members."""
        members = " or ".join(f"dst {address}" for address in self.addresses())
        lists = [self.in_network_of(name, "ss", "-Htn", "state", "established", members) for name in self.fleet.daemons]
        return sum(len(text.splitlines()) for text in lists)

    def preallocated_bytes_used(self, name, pattern):
        """The size of a member's log files, without their trailing zeros."""
        files = list(Path(self.path("lab/data"), name).glob(pattern))
        self.assertTrue(files, pattern)
        return sum(len(file.read_bytes().rstrip(b"\0")) for file in files)

    def _start_proxies(self):
        directory = Path(self.path("proxy"))
        certificates.combined(certificates.paths(directory)["server"], directory / "server.pem")
        for name, member in zip(self.names, self.members(), strict=True):
            self.write(
                f"proxy/{name}.cfg",
                "global\n maxconn 100\ndefaults\n timeout client 1m\n timeout server 1m\n timeout connect 5s\n"
                f"listen tls\n server member {member}\n"
                f" bind :{_PROXY_PORT} ssl crt {directory}/server.pem ca-file {directory}/ca.crt verify required\n",
            )
            self.run(f"tls-{name}", "haproxy", "-db", "-f", f"{directory}/{name}.cfg", at=self.node(name)["host"])

    def _stop_proxies(self):
        self.lab("kill", *(f"tls-{name}" for name in self.names))
