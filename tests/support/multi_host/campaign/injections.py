"""Turns a fault of the plan into actions on the machines."""

import contextlib
import dataclasses
import pathlib
import threading
import time

from support.multi_host.campaign.connections import FAILURES

_MATCHES = {"lossy": "numgen random mod 100 < 30", "large": "meta length > 1400"}
_DELAY_MS = "250"


def _members_in_role(cluster, role):
    if role == "all" or cluster.size == 1:
        return list(cluster.names)
    if role == "follower":
        return [cluster.follower()]
    leader = cluster.leader()
    followers = [name for name in cluster.names if name != leader]
    return [leader, *(followers[: cluster.size // 2] if role == "majority" else ())]


class Injection:
    """Each `_break_RESOURCE` registers its repair, and may return a function that is called until the episode ends."""

    def __init__(self, run, fault, table):
        self.fault, self._run, self._table = fault, run, table
        self._cluster, self._clients = run.clusters[fault.system], run.clients[fault.system]
        self._members = _members_in_role(self._cluster, fault.role)
        self.machines = [self._cluster.machine_of[name] for name in self._members]
        self.disconnects = fault.resource == "host" or (fault.resource == "link" and fault.mode != "lossy")
        self.periods = []
        self.has_begun = threading.Event()
        self._packets = 0  # that the fault has dropped or delayed

    def play(self):
        """Returns after the last repair."""
        for pause, seconds in self.fault.episodes:
            time.sleep(pause)
            began = time.time()
            with contextlib.ExitStack() as repair:
                for machine in self.machines if self.disconnects else ():
                    self._run.offline.append(machine)
                    repair.callback(self._run.offline.remove, machine)
                keep_up = getattr(self, f"_break_{self.fault.resource}")(repair)
                self.has_begun.set()
                end = time.time() + seconds
                while time.time() < end:
                    keep_up() if keep_up else time.sleep(0.5)
            self.periods.append((began, time.time()))

    def outcome(self):
        """The fault's entry in the record. Its `machines` are the faulty ones, or both ends of a path or port."""
        resource, machines = self.fault.resource, self.machines
        if resource in ("resolver", "account", "consumer") or self.fault.mode == "wiped":
            machines = []
        elif resource in ("path", "port"):
            machines = [*machines, self._peer()]
        return dataclasses.asdict(self.fault) | {
            "target": self._cluster.name,
            "machines": machines,
            "began": self.periods[0][0],
            "ended": self.periods[-1][1],
            "periods": self.periods,
            "traversed": self._packets > 0 or resource not in ("cluster_link", "path", "port"),
        }

    def _peer(self):
        """At least half of the paths lead to another member of the same cluster."""
        is_member = self.fault.peer % 2 == 0 and self._cluster.size > 1
        machines = self._run.plan.clusters[self.fault.system] if is_member else self._run.machines
        others = [machine for machine in machines if machine not in self.machines]
        return others[self.fault.peer // 2 % len(others)]

    def _all_hosts(self):
        return [*self._run.machines, "monitor", "pager", "outside"]

    def _drop(self, repair, others, both_ways=True, match=""):
        self._run.drop(others, self.machines, match, self._table)
        if both_ways:
            receivers = [host for host in others if host not in ("outside", *self.machines)]
            self._run.drop(self.machines, receivers, match, self._table)
        repair.callback(self._remove_filters)

    def _remove_filters(self):
        self._packets += sum(self._run.matched_packets(machine, self._table) for machine in self._run.machines)
        self._run.stop_dropping(self._table)

    def _to_own_ports(self):
        return f"tcp dport {{ {', '.join(map(str, self._cluster.listening_ports))} }}"

    def _halt(self, repair, names):
        if self.fault.mode == "dead":
            self._run.signal("kill", names)
            repair.callback(self._run.revive, names)
        else:
            self._run.signal("stop", names)
            repair.callback(self._run.signal, "cont", names)

    def _servers(self):
        """Of all clusters, on the faulty machines."""
        homes = (home for cluster in self._run.clusters.values() for home in cluster.machine_of.items())
        return [name for name, machine in homes if machine in self.machines]

    def _break_host(self, repair):
        # A daemon must not outlive its machine's network, and a server's peers must not see its connections close.
        self._halt(repair, [f"quorumwatch-{machine}" for machine in self.machines])
        with contextlib.ExitStack() as network:
            self._drop(network, self._all_hosts())
            self._halt(repair, self._servers())
            repair.push(network.pop_all())

    def _break_process(self, repair):
        def starve():
            self._run.signal("stop", self._members)
            time.sleep(2.7)
            self._run.signal("cont", self._members)
            time.sleep(0.3)

        return starve if self.fault.mode == "slow" else self._halt(repair, self._members)

    def _break_disk(self, repair):
        def fill():
            self._run.fill_disks_of(servers)
            time.sleep(2)

        if self.fault.mode == "wiped":
            return self._cluster.wipe()
        servers = self._servers()
        repair.callback(self._run.revive, servers)
        repair.callback(self._run.heal_disks_of, servers)
        if self.fault.mode == "full":
            return fill
        self._run.lab("disk", "freeze", *servers)
        return None

    def _break_connections(self, repair):
        """An application leaks connections, or a firewall lets only established connections pass."""

        def leak():
            for member in self._members:
                with contextlib.suppress(*FAILURES):
                    while True:
                        repair.enter_context(self._cluster.connect_to(member))
            time.sleep(0.3)

        if self.fault.mode == "exhausted":
            leak()
            return leak
        match = f"{self._to_own_ports()} tcp flags & (syn | ack) == syn"
        return self._drop(repair, self._all_hosts(), both_ways=False, match=match)

    def _break_promotion(self, repair):
        """An operator promotes a replica beside a working primary, and directs new connections to it."""
        (member,), client = self._members, self._clients.reconnecting
        self._cluster.promote(member)
        repair.callback(self._cluster.undo_promotion, member)
        client.directed_to = member
        repair.callback(setattr, client, "directed_to", None)

    def _break_consumer(self, repair):
        self._clients.consumer.fault = self.fault.mode
        repair.callback(setattr, self._clients.consumer, "fault", None)

    def _break_clock(self, repair):
        number = self._members[0].removeprefix("redis-")
        self._run.set_redis_clock(number, 300 if self.fault.peer % 2 else -300)
        repair.callback(self._run.set_redis_clock, number, 0)

    def _break_network(self, repair, others):
        mode = self.fault.mode
        if mode != "slow":
            self._drop(repair, others, both_ways=mode not in ("one-way", "lossy"), match=_MATCHES.get(mode, ""))
            return
        (machine,) = self.machines
        self._run.count_packets(others, [machine], self._table)
        repair.callback(self._remove_filters)
        for other in set(others) - {machine}:
            self._run.lab("link", machine, other, "--delay", _DELAY_MS)
            repair.callback(self._run.lab, "link", machine, other, "--delay", "0")

    def _break_link(self, repair):
        self._break_network(repair, self._all_hosts())

    def _break_cluster_link(self, repair):
        self._break_network(repair, self._run.machines)

    def _break_path(self, repair):
        self._break_network(repair, [self._peer()])

    def _break_port(self, repair):
        self._drop(repair, [self._peer()], both_ways=False, match=self._to_own_ports())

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
