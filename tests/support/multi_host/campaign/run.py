"""Carries out a plan, and returns what the clients and the pager experienced."""

import concurrent.futures
import contextlib
import dataclasses
import itertools
import json
import re
import threading
import time

from support.lab.qwlab import disks
from support.multi_host import recordings
from support.multi_host.campaign import cpu
from support.multi_host.campaign.clusters import CLUSTERS, FAILURES
from support.multi_host.campaign.injections import Injection, do_routine
from support.multi_host.campaign.pager import Pager
from support.multi_host.machines import DOMAIN, Machines

_CALM_SECONDS = 40
_RECOVERY_SECONDS = 150
# After the clusters have recovered.
_WATCHED_SECONDS = 120
_ALERTMANAGER_PORT = 9099


class Run(Machines):
    def __init__(self, plan, directory, build, program):
        super().__init__(
            directory,
            build,
            program,
            plan.machines,
            has_names=plan.uses(resource="resolver"),
            has_line=any(fault.mode == "slow" and fault.resource != "process" for fault in plan.faults),
        )
        self.plan, self.clusters = plan, {}
        self._daemon_hosts = self.machines if plan.layout == "every_node" else ("monitor",)
        self._attempts = {}  # target: [(time, whether the client was served)]
        self._clients = []
        self._stalls = []  # seconds by which this process woke up late
        self._loads = []  # of the CPU, for each minute
        self._stopped = threading.Event()

    def carry_out(self, output):
        """Saves the daemons' recordings and configuration in the directory `output`."""
        self.directory.chmod(0o755)  # Galera does not run as root.
        try:
            pager = self._start()
            began = time.time()
            injections = self._act()
            recovered = time.time() if self.await_recovery() else None
            time.sleep(_WATCHED_SECONDS)
            if not all(client.is_alive() for client in self._clients):
                raise AssertionError("a client has stopped, which would count as an outage")
            record = {
                "plan": dataclasses.asdict(self.plan),
                "title": str(self.plan),
                "began": began,
                "daemons_started": self._daemons_started,
                "recovered": recovered,
                "ended": time.time(),
                "longest_stall": max(self._stalls, default=0),
                "highest_load": max(self._loads, default=0),
                "machines": {machine: self.address[machine] for machine in self.machines},
                "faults": [
                    dataclasses.asdict(injection.fault)
                    | {"machines": injection.machines, "began": injection.began, "ended": injection.ended}
                    for injection in injections
                ],
                "clusters": {
                    cluster.name: self._experience_of(system, cluster) for system, cluster in self.clusters.items()
                },
                "still_firing": json.loads(self.get("pager", _ALERTMANAGER_PORT, "/api/v2/alerts")),
                "notifications": list(pager.notifications),
                "messages": list(pager.messages),
            }
            self._save_recordings(output)
            return record
        finally:
            self._stopped.set()
            self.lab("down")

    def machine_of(self, name):
        address = next(iter(self.clusters.values())).address(name)
        return next(machine for machine in self.machines if self.address[machine] == address)

    def signal(self, verb, names):
        """Skips the processes that another fault has ended."""
        nodes = self.lab("show")["nodes"]
        for name in (name for name in names if nodes.get(name, {}).get("state") in ("running", "stopped")):
            with contextlib.suppress(AssertionError):
                self.lab(verb, name)

    def revive(self, names):
        nodes = self.lab("show")["nodes"]
        for name in (name for name in names if nodes.get(name, {}).get("state") == "dead"):
            cluster = next((candidate for candidate in self.clusters.values() if name in candidate.names), None)
            with contextlib.suppress(AssertionError):  # Another fault's repair has started it.
                cluster.start_process(name) if cluster else self.lab("start", name)

    def freeze_disks_of(self, servers):
        with contextlib.suppress(AssertionError):  # Another fault has frozen them.
            self.lab("disk", "freeze", *servers)

    def heal_disks_of(self, servers):
        for server in servers:
            disks.heal(str(self.directory / "lab/data" / server))

    def await_recovery(self):
        """Whether all members work again. Some servers need a repair that the campaign does not know."""
        began = time.time()
        for turn in itertools.count(1):
            self.revive([name for cluster in self.clusters.values() for name in cluster.processes()])
            broken = [cluster for cluster in self.clusters.values() if not self._is_whole(cluster, began)]
            if not broken or time.time() > began + _RECOVERY_SECONDS:
                return not broken
            for cluster in broken if turn % 10 == 0 else ():
                with contextlib.suppress(*FAILURES):
                    cluster.recover()
            time.sleep(3)

    def _is_whole(self, cluster, since):
        at, served = self._attempts[cluster.name][-1]
        try:
            return at > since and served and cluster.is_whole()
        except Exception:  # Each client library has its own errors.
            return False

    def _start(self):
        self.join_machines()
        for system, homes in self.plan.clusters.items():
            self.clusters[system] = cluster = CLUSTERS[system]()
            if len(self.clusters) == 1:
                cluster.folder, cluster.variables = str(self.directory), {}
                cluster.paste("passwords")
            cluster.set_up(self, homes, self.plan)
            self._attempts[cluster.name] = [(time.time(), False)]
            self._clients.append(threading.Thread(target=self._use, args=(cluster,), daemon=True))
            self._clients[-1].start()
        if not self.await_recovery():
            raise AssertionError("the clients are not served before the first fault")
        if self.plan.uses(resource="resolver"):
            self.start_dns()
        pager = Pager(self.address["outside"])
        pager.write_configuration(self.directory / "alertmanager.yml")
        self.start_alertmanager("shipped", _ALERTMANAGER_PORT, self.directory / "alertmanager.yml")
        for host in self._daemon_hosts:
            (self.directory / f"{host}.yml").write_text(json.dumps(self._configuration(host)))
        for measure in (self._measure_stalls, self._measure_load):
            threading.Thread(target=measure, daemon=True).start()
        return pager

    def _configuration(self, host):
        targets = [cluster.settings() for cluster in self.clusters.values()]
        if self.plan.mesh:
            targets.append(
                {
                    "system": "nodes",
                    "name": "mesh",
                    "members": [self.address[machine] for machine in self.machines],
                    "packets": 50,
                }
            )
        hosts = {machine: [self.address[machine]] for machine in self.machines}
        for machine in self.machines if self.plan.uses(resource="resolver") else ():
            targets = json.loads(
                re.sub(rf"{re.escape(self.address[machine])}\b", f"{machine}.{DOMAIN}", json.dumps(targets))
            )
            hosts[machine].append(f"{machine}.{DOMAIN}")
        settings = {
            "targets": targets,
            "hosts": hosts,
            "causes": {"explain": True},
            "alertmanagers": [{"url": f"http://{self.address['pager']}:{_ALERTMANAGER_PORT}"}],
        }
        return settings | (
            {"reflector": {"listen": ["0.0.0.0:862"]}, "rules": {"scrape_labels": {"instance": host}}}
            if host != "monitor"
            else {}
        )

    def _start_daemons(self, halted=()):
        for host in self._daemon_hosts:
            if host not in halted:
                self.start_daemon(host)
        self._daemons_started = time.time()

    def _act(self):
        injections = [Injection(self, fault, f"fault{number}") for number, fault in enumerate(self.plan.faults)]
        is_older = bool(injections) and injections[0].fault.timing == "older"
        if not is_older:
            self._start_daemons()
            self.await_daemons(self._daemon_hosts)
            time.sleep(_CALM_SECONDS)
        if self.plan.routine:
            do_routine(self, self.plan.routine)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            playing = []
            for injection in injections:
                time.sleep(injection.fault.start)
                has_begun = threading.Event()
                playing.append(pool.submit(injection.play, has_begun))
                if injection.fault.timing == "older":
                    has_begun.wait(60)
                    time.sleep(20)
                    self._start_daemons(halted=injection.machines if injection.fault.resource == "host" else ())
            for task in playing:
                task.result()
        for host in (host for host in self._daemon_hosts if not (self.directory / host).exists()):
            self.start_daemon(host)
        return injections

    def _use(self, cluster):
        for number in itertools.count():
            if self._stopped.wait(1):
                return
            try:
                served = cluster.use(number)
            except Exception:  # A wipe removes the members and the client's state.
                served = False
            self._attempts[cluster.name].append((time.time(), served))

    def _measure_stalls(self):
        before = time.monotonic()
        while not self._stopped.wait(0.5):
            self._stalls.append(time.monotonic() - before - 0.5)
            before = time.monotonic()

    def _measure_load(self):
        while not self._stopped.is_set():
            self._loads.append(cpu.load_over(60))

    def _experience_of(self, system, cluster):
        lost = 0
        with contextlib.suppress(*FAILURES):
            lost = cluster.count_lost_writes()
        return {
            "machines": self.plan.clusters[system],
            "attempts": list(self._attempts[cluster.name]),
            "lost_writes": lost,
        }

    def _save_recordings(self, output):
        recordings.save(
            str(self.plan.seed),
            {host: self.recording(host) for host in self._daemon_hosts},
            self.address,
            output,
            configurations={host: self._configuration(host) for host in self._daemon_hosts},
        )
