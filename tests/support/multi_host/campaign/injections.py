"""Turns a fault of the plan into actions on the machines."""

import contextlib
import pathlib
import time

from support.multi_host.campaign.plan import FLAP_SECONDS

_MATCHES = {"lossy": "numgen random mod 100 < 30", "large": "meta length > 1400"}
_DELAY_MS = "250"


class Injection:
    """`machines` are the faulty ones: none for the resolver and the account, and both ends of a path or port."""

    def __init__(self, run, fault, table):
        self.fault, self._run, self._table = fault, run, table
        self._cluster = cluster = run.clusters[fault.system]
        self._member = cluster.leader() if fault.role == "leader" else cluster.follower()
        self._machine = run.machine_of(self._member)
        others = [run.machine_of(name) for name in cluster.names if name != self._member]
        # Half of the paths lead to another member of the same cluster.
        if fault.peer % 2:
            others = [machine for machine in run.machines if machine != self._machine]
        self._peer = others[fault.peer // 2 % len(others)]
        self.machines = (
            []
            if fault.resource in ("resolver", "account") or fault.mode == "wiped"
            else [self._machine, self._peer]
            if fault.resource in ("path", "port")
            else [self._machine]
        )
        self.began = self.ended = None

    def play(self, has_begun):
        """Returns after the last repair."""
        self.began = time.time()
        end = self.began + self.fault.seconds
        while True:
            episode_end = min(end, time.time() + FLAP_SECONDS) if self.fault.timing == "flapping" else end
            with contextlib.ExitStack() as repair:
                keep_up = getattr(self, f"_break_{self.fault.resource}")(repair)
                has_begun.set()
                while time.time() < episode_end:
                    keep_up() if keep_up else time.sleep(0.5)
            self.ended = time.time()
            if self.ended + FLAP_SECONDS >= end:
                return
            time.sleep(FLAP_SECONDS)

    def _drop(self, repair, sources, destinations, both_ways=True, match=""):
        self._run.drop(sources, destinations, match, self._table)
        if both_ways:
            self._run.drop(destinations, [host for host in sources if host != "outside"], match, self._table)
        repair.callback(self._run.stop_dropping, self._table)

    def _everything_else(self):
        return [*(machine for machine in self._run.machines if machine != self._machine), "monitor", "pager", "outside"]

    def _halt(self, repair, names):
        if self.fault.mode == "dead":
            self._run.signal("kill", names)
            repair.callback(self._run.revive, names)
        else:
            self._run.signal("stop", names)
            repair.callback(self._run.signal, "cont", names)

    def _break_host(self, repair):
        running = self._run.servers(self._machine, "running")
        # A daemon must not outlive its machine's network, and a server's peers must not see its connections close.
        self._halt(repair, [name for name in running if name.startswith("quorumwatch")])
        with contextlib.ExitStack() as network:
            self._drop(network, self._everything_else(), [self._machine])
            self._halt(repair, [name for name in running if not name.startswith("quorumwatch")])
            repair.push(network.pop_all())

    def _break_process(self, repair):
        def starve():
            self._run.signal("stop", [self._member])
            time.sleep(2.7)
            self._run.signal("cont", [self._member])
            time.sleep(0.3)

        return starve if self.fault.mode == "slow" else self._halt(repair, [self._member])

    def _break_disk(self, repair):
        def fill():
            self._run.fill_disks_of(servers)
            time.sleep(2)

        if self.fault.mode == "wiped":
            return self._cluster.wipe()
        servers = [
            name
            for cluster in self._run.clusters.values()
            for name in cluster.processes()
            if self._run.machine_of(name) == self._machine
        ]
        repair.callback(self._run.revive, servers)
        repair.callback(self._run.heal_disks_of, servers)
        if self.fault.mode == "full":
            return fill
        self._run.freeze_disks_of(servers)
        return None

    def _break_clock(self, repair):
        number = self._member.removeprefix("redis-")
        self._run.set_redis_clock(number, 300 if self.fault.peer % 2 else -300)
        repair.callback(self._run.set_redis_clock, number, 0)

    def _break_network(self, repair, others):
        if self.fault.mode != "slow":
            self._drop(
                repair,
                others,
                [self._machine],
                both_ways=self.fault.mode not in ("one-way", "lossy"),
                match=_MATCHES.get(self.fault.mode, ""),
            )
            return
        for other in others:
            self._run.lab("link", self._machine, other, "--delay", _DELAY_MS)
            repair.callback(self._run.lab, "link", self._machine, other, "--delay", "0")

    def _break_link(self, repair):
        self._break_network(repair, self._everything_else())

    def _break_cluster_link(self, repair):
        self._break_network(repair, [machine for machine in self._run.machines if machine != self._machine])

    def _break_path(self, repair):
        self._break_network(repair, [self._peer])

    def _break_port(self, repair):
        """All ports on which the member listens."""
        listening = self._cluster.in_network_of(self._member, "ss", "-Htlnp").splitlines()
        pid = f"pid={self._cluster.listener(self._member, self._cluster.node(self._member)['port'])},"
        ports = {line.split()[3].rpartition(":")[2] for line in listening if pid in line}
        self._drop(repair, [self._peer], [self._machine], both_ways=False, match=f"tcp dport {{ {', '.join(ports)} }}")

    def _break_resolver(self, repair):
        self._run.signal("stop", ["dns"])
        repair.callback(self._run.signal, "cont", ["dns"])

    def _break_account(self, repair):
        """The daemons are deployed with a wrong secret for this cluster."""
        secret = pathlib.Path(self._cluster.path(self._cluster.secret))
        repair.callback(self._run.restart_daemons)
        repair.callback(secret.write_text, secret.read_text())
        secret.write_text("6fbe1b2c-0000-4000-8000-000000000000")
        self._run.restart_daemons()


def do_routine(run, routine):
    def restart_in_turn(cluster):
        for name in cluster.restartable():
            cluster.restart(name)
            run.await_recovery()

    if routine in ("daemon_restart", "daemon_reload"):
        for _ in range(3):
            run.restart_daemons() if routine == "daemon_restart" else run.reload_daemons()
            time.sleep(20)
        return
    for cluster in run.clusters.values():
        {
            "rolling_restart": restart_in_turn,
            "switchover": lambda cluster: cluster.fail_over(),
            "backup": lambda cluster: cluster.back_up(),
            "new_member": lambda cluster: cluster.replace(cluster.follower()),
        }[routine](cluster)
        run.await_recovery()
