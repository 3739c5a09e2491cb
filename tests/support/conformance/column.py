"""What a system supplies to the suite: how to start, break and heal a cluster. The defaults suit three members that elect a leader."""

import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import threading
import time
from pathlib import Path

from support import barrier
from support.conformance.scenarios import CHECKED, SCENARIOS
from support.lab.qwlab import ask
from support.pasting import Round
from support.paths import ROOT
from support.waiting import PATIENCE, until
from support.watching import Watching

QUEUE_CLIENT = os.path.join(ROOT, "tests/support/lab/queue-client")
_TLS_PORT = 8443


def wait(condition, what, pause=1.0):
    """The first true result. A server that refuses counts as false. Polls slowly, because all columns run side by side."""
    return until(condition, PATIENCE, what, pause=pause, ignoring=ask.NotReady)


@contextlib.contextmanager
def repeating(action, period):
    """Calls `action` in the background at a fixed rate."""
    done, errors = threading.Event(), []

    def repeat():
        due = time.monotonic()
        try:
            while not done.wait(max(0, due - time.monotonic())):
                action()
                due += period
        except Exception as problem:  # Raised below, in the cell's thread.
            errors.append(problem)

    thread = threading.Thread(target=repeat)
    thread.start()
    try:
        yield
    finally:
        done.set()
        thread.join()
    if errors:
        raise errors[0]


class Column(Watching):
    system = ""  # the directory in probes/systems
    setup = ""  # for the manual
    up = ""  # the arguments of `lab up`
    skips = {}  # scenario: why it does not apply
    known_gaps = {}  # scenario: (a pattern for the problems that the cell must have, their explanation)
    rebuilt_after = ()  # scenarios after which a new cluster is cheaper than a repair
    needs_history = ()  # scenarios in which a daemon that did not see the fault begin need only warn
    split_brain = False  # whether both sides accept writes after partition()
    leader_scope = None  # the `scope` label of the leadership to break
    stop_signal = signal.SIGTERM
    load_period = 0.1  # seconds between calls of write_once()
    secret = None  # the file with the password or token
    named = None  # what delete() deletes
    permission = None  # a pattern for the message after revoke()
    write_check = None  # the value of the target's key; None if the system stores no data
    needs_write_check = ()  # disk faults that only the write check can see
    untested = ()  # scenarios that apply, but have no recording yet
    disk_options = ""  # further arguments of `lab up` for the disk scenarios
    disk_megabytes = 512
    failover_seconds = 0  # how long the system may take to replace a leader whose disk has failed

    has_disks = False  # set by the runner for the disk scenarios
    waiting_clients = 4  # in `writes_held`
    written_through = None  # the member of the last accepts_write()

    # Start.

    @classmethod
    def skip_reason(cls, scenario):
        """Why the scenario does not apply, or None."""
        if SCENARIOS[scenario].storage and not cls.write_check:
            return "The system stores no data, or has no write check."
        if scenario == "connections_exhausted" and not hasattr(cls, "exhaust_connections"):
            return "The lab sets no connection limit in this setup."
        if scenario == "writes_held" and not hasattr(cls, "holding_writes"):
            return "The lab has no command that holds up the writes of this setup."
        if scenario in cls.untested:
            return "This scenario is untested, because its test does not yet run to completion."
        if scenario in cls.needs_write_check:
            return "This version of the server shows the fault only to the write check."
        return cls.skips.get(scenario) or cls.skips.get(scenario.removesuffix(CHECKED))

    @classmethod
    def is_rebuilt_after(cls, scenario):
        """Many servers need a restart or a repair after a disk fault."""
        return scenario.startswith(("disk_", "wiped")) or scenario.removesuffix(CHECKED) in cls.rebuilt_after

    def start(self):
        disk = ["--disk", str(self.disk_megabytes)] if self.has_disks else []
        options = self.disk_options.split() if self.has_disks else []
        self.names = self.lab("up", *disk, *self.up.split(), *options, skip=f"{self.system} is not available")[
            "started"
        ]
        self.prepare()

    def prepare(self):
        """Creates the account, and whatever the target names."""

    def prepare_write_check(self):
        """Creates what the write check needs, as the system's page describes it. It may be called again."""

    def keys(self):
        """The target's keys, besides `system` and `name`."""
        return {"members": self.members()}

    def home_of(self, daemon):
        """The lab host of a daemon, and a prefix for its command."""
        return daemon, []

    def tls_keys(self):
        """A target that verifies lab/certs/server.crt. By default HAProxy terminates TLS in front of one member."""
        name = self.names[0]
        self.shell(
            f"[ -e lab/certs ] || {ROOT}/tests/support/lab/certs lab/certs {self.address(name)}; cat lab/certs/server.{{crt,key}} >tls.pem"
        )
        self.write(
            "tls.cfg",
            "global\n maxconn 50\ndefaults\n timeout client 1m\n timeout server 1m\n timeout connect 5s\n"
            f"listen tls\n bind :{_TLS_PORT} ssl crt {self.path('tls.pem')}\n server member {self.members()[0]}\n",
        )
        self.run("tls", "haproxy", "-db", "-f", self.path("tls.cfg"), at=self.node(name)["host"])
        return self.keys() | {"members": [f"{self.address(name)}:{_TLS_PORT}"]}

    # Routine work. A column may also define write_once(), replace(name), delete(), restore(), revoke(), grant() and failed_logins().

    def load(self):
        """A context in which clients are at work."""
        wait(lambda: self.write_once() or True, "the first write")
        return repeating(self.write_once, self.load_period)

    def restartable(self):
        return self.names

    def stop_member(self, name):
        barrier.wait(self.path("lab"))
        self.shut_down(name, self.node(name)["port"], self.stop_signal)

    def start_member(self, name, *options):
        self.lab("start", name, *options)

    def restart(self, name):
        self.stop_member(name)
        self.start_member(name)

    def fail_over(self):
        """Without a command for it, leadership is handed over by a clean shutdown."""
        self.restart(self.leader())

    # Faults. A column may also define exhaust_connections(clients), whose effect ends with that ExitStack,
    # and the context manager holding_writes().

    def kill(self, name):
        self.lab("kill", name)

    def hang(self, name):
        self.lab("stop", name)

    def probe_traffic(self):
        """An nftables match for the packets that the daemons send to a member."""
        network = self.addresses()[0].rpartition(".")[0]
        return f"ip saddr {network}.100-{network}.199"

    def outage(self):
        self.lab("kill", *self.names[:2])

    def partition(self):
        self.lab("cut", self.leader())

    def failing_disks(self):
        return [self.leader()]

    def await_disk_check(self):
        """Waits for a check that the servers run themselves, so that its effect is not taken for a part of the steady phase."""

    def accepts_write(self):
        """Whether a client can write through any member."""
        for name in sorted(self.names, key=lambda member: member != self.written_through):
            with contextlib.suppress(ask.NotReady, OSError, subprocess.SubprocessError):
                self.write_through(name, os.urandom(100_000).hex())
                self.written_through = name
                return True
        return False

    def stop_clients(self):
        """Ends whatever accepts_write() has left waiting."""

    def repair_disks(self, names):
        """Many servers have exited, or stay read-only until they restart."""
        self.lab("heal")
        with barrier.same_step():
            for name, node in self.lab("show")["nodes"].items():
                if name in names and node["state"] != "dead":
                    self.kill(name)
        self.heal()

    def write_through(self, name, data):
        """Raises unless the data is stored within a few seconds. It is large, to use up what a server has preallocated on a full disk."""
        raise NotImplementedError

    def crash(self, name):
        """Returns when the member responds again. The daemons must notice the restart even if no probe fails."""
        self.kill(name)
        with barrier.same_step():
            self.start_member(name)
        self.settle()

    def store_data(self):
        """Writes what a wipe must lose, if load() leaves nothing behind."""

    def wipe(self):
        """Restarts all members with empty disks, and creates the account again."""
        self.lab("remove", *(name for name, node in self.lab("show")["nodes"].items() if node["system"] != "program"))
        self.start()

    def heal(self):
        """Members may need each other to become ready, so none is waited for. Call settle() for that."""
        self.lab("heal")
        with barrier.same_step():
            for name, node in self.lab("show")["nodes"].items():
                if name in self.names and node["state"] == "stopped":
                    self.lab("cont", name)
                elif name in self.names and node["state"] == "dead":
                    self.start_member(name, "--no-wait")

    # Helpers.

    def target(self, keys=None):
        return {"system": self.system, "name": "cluster", **(keys or self.keys())}

    def address(self, name):
        return self.node(name)["address"]

    def addresses(self):
        return [self.address(name) for name in self.names]

    def members(self, port="port"):
        return [f"{self.address(name)}:{self.node(name)[port]}" for name in self.names]

    def run(self, name, *command, at=None):
        return self.lab("run", "--at", at or name, name, "--", *command)

    def hold_sessions(self, clients, count, *command):
        """Starts clients that stay connected until the ExitStack closes their input."""
        for _ in range(count):
            clients.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, stderr=subprocess.DEVNULL))

    def listener(self, name, port):
        """The process that listens on a port. The lab may have started it through a wrapper."""
        return int(
            wait(
                lambda: re.search(r"pid=(\d+)", self.in_network_of(name, "ss", "-Htlnp", f"sport = :{port}")),
                f"{name} to listen",
                pause=0.2,
            )[1]
        )

    def shut_down(self, name, port, number=signal.SIGTERM):
        ended = Path(f"/proc/{self.node(name)['pid']}/stat")
        os.kill(self.listener(name, port), number)
        wait(lambda: not ended.exists() or ") Z " in ended.read_text(encoding="utf-8"), f"{name} to stop", pause=0.2)

    def erase(self, name, *kept, below=""):
        """Deletes a stopped member's data."""
        for entry in Path(self.path("lab/data"), name, below).iterdir():
            if entry.name not in kept:
                shutil.rmtree(entry) if entry.is_dir() else entry.unlink()

    def probe(self, *flags):
        self.write(
            "once.yml", json.dumps({"defaults": {"interval": "10s", "timeout": "10s"}, "targets": [self.target()]})
        )
        return subprocess.run(
            [*self.home_of("once")[1], self.daemon, "once", f"--config.file={self.path('once.yml')}", *flags],
            capture_output=True,
            text=True,
            check=False,
        )

    def settle(self):
        """Waits until the cluster is healthy."""
        wait(
            lambda: self.probe("--fail-on=warning").returncode == 0,
            lambda: "a healthy cluster:\n" + "".join((done := self.probe("--fail-on=warning")).stdout + done.stderr),
            pause=2,
        )

    def samples(self, metric):
        return Round(json.loads(self.probe("--output=json").stdout)).samples(metric)

    def end_load(self, producer, consumer):
        nodes = self.lab("show")["nodes"]
        self.assertEqual((nodes[producer]["state"], nodes[consumer]["state"]), ("running", "running"))
        self.lab("kill", "--in-order", producer)
        wait(
            lambda: {sample["value"] for sample in self.samples("consumer_lag_messages")} == {0},
            "the consumer to catch up",
        )
        self.lab("kill", "--in-order", consumer)

    def leaders(self):
        claimed = [
            sample["labels"]["member"].split(":")[0]
            for sample in self.samples("leader_claim")
            if sample["value"] == 1 and self.leader_scope in (None, sample["labels"].get("scope", ""))
        ]
        return [name for name in self.names if name in claimed or self.address(name) in claimed]

    def leader(self):
        return wait(self.leaders, "a leader")[0]

    def follower(self):
        leaders = self.leaders()
        return [name for name in self.names if name not in leaders][-1]


class QueueColumn(Column):
    """A system that tests/support/lab/queue-client supports. Its queue is `jobs`."""

    def client(self, *words):
        subprocess.run([QUEUE_CLIENT, self.system, self.addresses()[0], "jobs", *words], check=True, timeout=PATIENCE)

    @contextlib.contextmanager
    def load(self):
        for name, *words in (("worker", "work"), ("producer", "feed", str(2 * self.load_period))):
            self.run(name, QUEUE_CLIENT, self.system, self.addresses()[0], "jobs", *words)
        yield
        self.end_load("producer", "worker")
