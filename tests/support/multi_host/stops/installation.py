"""Clusters on shared hosts, with a writing client for each, and one daemon."""

import contextlib
import itertools
import json
import subprocess
import threading
import time

from support.daemon import Daemon
from support.lab.qwlab import cli
from support.multi_host.campaign.clients import Writer
from support.multi_host.campaign.connections import FAILURES
from support.multi_host.machines import PATIENCE, Machines
from support.multi_host.stops.plan import SYSTEMS
from support.waiting import until


class Client(Writer):
    period = 0.2

    def stop(self):
        self._stopped.set()

    def _is_steady(self, since):
        """A new Redis primary, for example, may accept writes only until it notices that a replica is missing."""
        if not self.is_alive():
            raise RuntimeError(f"the client of {self._cluster.name} has crashed")
        streak = list(itertools.takewhile(lambda attempt: attempt[2] and attempt[0] > since, reversed(self.attempts)))
        return bool(streak) and streak[0][0] - streak[-1][1] >= self._cluster.notice_seconds

    def longest_pause(self, since):
        times = [since, *(write.acknowledged for write in self.writes if write.acknowledged > since), time.time()]
        return max(later - earlier for earlier, later in itertools.pairwise(times))

    def survives(self, since):
        """Waits until writes succeed steadily, or have failed for longer than a failover takes."""

        def has_outage():
            return self.longest_pause(since) > self._cluster.outage_seconds

        until(lambda: has_outage() or self._is_steady(since), PATIENCE, lambda: self.last_error, pause=0.5)
        return not has_outage()

    def lost_writes(self, since):
        acknowledged = {write.number for write in list(self.writes) if write.acknowledged > since}
        self.stop()
        self.join()
        stored = set()

        def read():
            with self._cluster.connect_to(self.member) as connection:
                stored.update(connection.stored())
            return True

        until(read, PATIENCE, f"the records of {self._cluster.name}", pause=1, ignoring=FAILURES)
        return len(acknowledged - stored)


class Installation(Machines):
    """Each server has its own address, as a container does, so a host can have several members of one cluster."""

    offline = ()  # The clients run outside the hosts.

    def __init__(self, directory, build, program):
        super().__init__(directory, build, program, 0, has_line=False, has_names=False)
        self.clusters, self.clients = {}, {}  # by system
        self.servers_on = {}  # by host

    @contextlib.contextmanager
    def running(self, plans):
        self.directory.chmod(0o755)  # Some servers do not run as root.
        try:
            for host in ("monitor", "pager"):
                self.address[host] = self.lab("host", host)["address"]
            for plan in plans:
                self._install(plan)
            for client in self.clients.values():
                until(lambda client=client: client.writes, PATIENCE, lambda client=client: client.last_error)
            yield self
        finally:
            for client in self.clients.values():
                client.stop()
            self.lab("down")

    def lab(self, verb, *words):
        if verb in ("host", "up", "down"):
            return super().lab(verb, *words)
        # The command under test must judge servers that are still starting, and faults that no probe has seen yet.
        options = ["--no-wait"] if verb == "start" else []
        return cli.call(["--dir", str(self.directory / "lab"), verb, *words, *options])

    def _install(self, plan):
        cluster = SYSTEMS[plan.system]()
        if not self.clusters:
            cluster.folder, cluster.variables = str(self.directory), {}
            cluster.paste("passwords")
        cluster.install(self, plan.settings)
        for server, host in zip(cluster.processes(), plan.homes, strict=True):
            self.servers_on.setdefault(host, []).append(server)
        client = Client(cluster, threading.Event(), self, "outside", reconnects=cluster.reconnects)
        client.start()
        self.clusters[plan.system], self.clients[plan.system] = cluster, client

    def monitor(self, **settings):
        """Starts the daemon, with the default intervals and rules."""
        nodes = self.lab("show")["nodes"]
        settings |= {
            "targets": [target for cluster in self.clusters.values() for target in cluster.targets()],
            "hosts": {host: [nodes[name]["address"] for name in names] for host, names in self.servers_on.items()},
        }
        (self.directory / "monitor.yml").write_text(json.dumps(settings))
        subprocess.run(self._command("monitor", "check"), stdout=subprocess.DEVNULL, check=True)
        self.start_daemon("monitor")
        self.daemon = Daemon(self.address["monitor"])

    def beside_daemon(self):
        """A prefix for a command that finds the daemon on 127.0.0.1."""
        return ["ip", "netns", "exec", self.lab("show")["hosts"]["monitor"]["namespace"]]

    def set_links(self, servers, state):
        """All at once. The bridge's end of a link has the name of the namespace."""
        hosts = self.lab("show")["hosts"]
        commands = "".join(f"link set {hosts[server]['namespace']} {state}\n" for server in servers)
        subprocess.run(["ip", "-batch", "-"], input=commands, text=True, check=True)

    def cut_power(self, hosts):
        servers = [server for host in hosts for server in self.servers_on[host]]
        self.set_links(servers, "down")
        self.lab("kill", *servers)
