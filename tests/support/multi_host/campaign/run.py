"""Carries out a plan, and saves what the clients, the daemons and the pager experienced."""

import concurrent.futures
import contextlib
import dataclasses
import itertools
import json
import pathlib
import re
import subprocess
import time

from support.lab.qwlab import cli, disks
from support.multi_host.campaign import archive, overload
from support.multi_host.campaign.clients import Clients
from support.multi_host.campaign.clusters import CLUSTERS
from support.multi_host.campaign.connections import FAILURES
from support.multi_host.campaign.injections import Injection, do_routine
from support.multi_host.campaign.pager import Pager
from support.multi_host.campaign.plan import WITH_CONSUMER, failover_seconds
from support.multi_host.machines import DOMAIN, Machines
from support.paths import ROOT

_CALM_SECONDS = 25
_RECOVERY_SECONDS = 150
# After the clusters have recovered. Between these limits, the watch ends when all alerts have resolved.
_SHORTEST_WATCH_SECONDS, _LONGEST_WATCH_SECONDS = 40, 330
# Most alerts end within 90 s of a flapping fault, and a replay with another build must still reach that end.
_SHORTEST_WATCH_AFTER_FLAPPING_SECONDS = 100
_ALERTMANAGER_PORT = 9099
# The lab's verbs that begin and end each state of a daemon.
_BEGINS, _ENDS = {"run": "running", "start": "running", "stop": "frozen"}, {"kill": "running", "cont": "frozen"}


class Run(Machines):
    def __init__(self, plan, directory, build, program):
        super().__init__(
            directory,
            build,
            program,
            plan.machines,
            has_names=plan.uses(resource="resolver"),
            has_line=plan.uses(resource="path", mode="slow") or plan.uses(resource="cluster_link", mode="slow"),
        )
        self.plan = plan
        self.clusters, self.clients = {}, {}  # by system
        self.offline = []  # A machine is listed once for each fault that disconnects it.
        hosts = self.machines if plan.layout == "every_node" else ("monitor",)
        self._daemons = {host: {"running": [], "frozen": [], "cut_off": []} for host in hosts}
        self._stalls = overload.StallMeter(self._daemon_pids)

    def carry_out(self, output):
        """Saves the run's archive in the directory `output`."""
        self.directory.chmod(0o755)  # Galera does not run as root.
        try:
            self._start()
            record = self._describe() | {"began": time.time()}
            record |= self._do_routine() if self.plan.routine else self._inject_faults()
            record["recovered"] = time.time() if self.await_recovery() else None
            self._watch()
            record |= self._finish(record["began"])
            record["spoiled"] = overload.evidence(record)
            self._save(record, output)
        finally:
            self.lab("down")

    def lab(self, verb, *words):
        """Also notes the periods in which each daemon runs or is frozen."""
        if verb in ("up", "down"):
            return super().lab(verb, *words)
        # On a busy machine, a process for each step would stretch the start of a fault over several seconds.
        # The plan decides when the next fault begins, so neither the barrier nor a server's start may delay it.
        options = ["--no-wait"] if verb == "start" else []
        result = cli.call(["--dir", str(self.directory / "lab"), verb, *words, *options])
        for periods in (periods for host, periods in self._daemons.items() if f"quorumwatch-{host}" in words):
            if verb in _BEGINS:
                periods[_BEGINS[verb]].append([time.time(), None])
            elif verb in _ENDS:
                periods[_ENDS[verb]][-1][1] = time.time()
        return result

    def signal(self, verb, names):
        """Skips the processes that have exited or were never started."""
        if names := self._in_state("stopped" if verb == "cont" else "running", names):
            self.lab(verb, *names)

    def revive(self, names):
        for name in self._in_state("dead", names):
            cluster = next((candidate for candidate in self.clusters.values() if name in candidate.names), None)
            self.lab("start", name, *(cluster.start_flags(name) if cluster else ()))

    def heal_disks_of(self, servers):
        for server in servers:
            disks.heal(str(self.directory / "lab/data" / server))

    def await_recovery(self):
        """Whether all members and clients work again. Some servers need a repair that the campaign does not know."""
        began = time.time()
        for turn in itertools.count(1):
            time.sleep(2)
            broken = [cluster for system, cluster in self.clusters.items() if not self._is_whole(system, began)]
            if not broken or time.time() > began + _RECOVERY_SECONDS:
                return not broken
            if turn % 3 == 0:
                self.revive([name for cluster in broken for name in cluster.processes()])
            for cluster in broken if turn % 12 == 0 else ():
                with contextlib.suppress(*FAILURES):
                    cluster.recover()

    def _in_state(self, state, names):
        nodes = self.lab("show")["nodes"]
        return [name for name in names if nodes.get(name, {}).get("state") == state]

    def _daemon_pids(self):
        nodes = json.loads((self.directory / "lab/state.json").read_text())["nodes"]
        return [node["pid"] for name, node in nodes.items() if name.startswith("quorumwatch-") and node["pid"]]

    def _is_whole(self, system, since):
        clients = self.clients[system]
        try:
            return clients.are_served(since) and self.clusters[system].is_whole(clients.reconnecting.member)
        except FAILURES:
            return False

    def _start(self):
        self.join_machines()
        for system, homes in self.plan.clusters.items():
            self.clusters[system] = cluster = CLUSTERS[system]()
            if len(self.clusters) == 1:
                cluster.folder, cluster.variables = str(self.directory), {}
                cluster.paste("passwords")
            cluster.set_up(self, homes, self.plan)
            machine = self.plan.client_machines[system]
            self.clients[system] = Clients(cluster, self, machine, has_consumer=system in WITH_CONSUMER)
        if self.plan.uses(resource="resolver"):
            self.start_dns()
        self._pager = Pager(self.address["outside"])
        self._pager.write_configuration(self.directory / "alertmanager.yml")
        self.start_alertmanager("shipped", _ALERTMANAGER_PORT, self.directory / "alertmanager.yml")
        for host in self._daemons:
            (self.directory / f"{host}.yml").write_text(json.dumps(self._configuration(host)))
        if not self.await_recovery():
            errors = {system: clients.last_errors() for system, clients in self.clients.items()}
            raise AssertionError(f"the clusters do not work before the first fault: {errors}")
        self._stalls.start()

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
            "alerting": {"external_labels": {"daemon": host}},
            "alertmanagers": [{"url": f"http://{self.address['pager']}:{_ALERTMANAGER_PORT}"}],
        }
        if host != "monitor":
            settings["reflector"] = {"listen": ["0.0.0.0:862"]}
            settings["rules"] = {"scrape_labels": {"instance": host}}
        return settings

    def _describe(self):
        version = subprocess.check_output([self.program, "--version"], text=True)
        return {
            "seed": self.plan.seed,
            "title": str(self.plan),
            "plan": dataclasses.asdict(self.plan),
            "build": version.split()[-1].strip("()"),
            "machines": {machine: self.address[machine] for machine in self.machines},
        }

    def _start_daemons(self, halted=()):
        for host, periods in self._daemons.items():
            if host not in halted and not periods["running"]:
                self.start_daemon(host)

    def _monitor_healthy_clusters(self):
        self._start_daemons()
        self.await_daemons(self._daemons)
        time.sleep(_CALM_SECONDS)

    def _do_routine(self):
        self._monitor_healthy_clusters()
        machines = sorted(set().union(*self.plan.clusters.values()))
        routine = {"name": self.plan.routine, "machines": machines, "began": time.time()}
        do_routine(self, self.plan.routine)
        return {"faults": [], "routine": routine | {"ended": time.time()}}

    def _inject_faults(self):
        is_older = self.plan.faults[0].timing == "older"
        if not is_older:
            self._monitor_healthy_clusters()
        injections = [Injection(self, fault, f"fault{number}") for number, fault in enumerate(self.plan.faults)]
        first = injections[0]
        with concurrent.futures.ThreadPoolExecutor() as pool:
            playing = [pool.submit(injection.play) for injection in injections]
            first.has_begun.wait(60)
            if is_older:
                time.sleep(15)
                self._start_daemons(halted=first.machines if first.fault.resource == "host" else ())
            if self.plan.daemons_restart_after:
                time.sleep(self.plan.daemons_restart_after)
                self.restart_daemons()
            for task in playing:
                task.result()
                self._start_daemons()
        for injection, host in itertools.product(injections, self._daemons):
            if injection.disconnects and host in injection.machines:
                self._daemons[host]["cut_off"] += injection.periods
        return {"faults": [injection.outcome() for injection in injections], "routine": None}

    def _firing(self):
        alerts = json.loads(self.get("pager", _ALERTMANAGER_PORT, "/api/v2/alerts"))
        return [alert for alert in alerts if alert["labels"].get("severity") in ("critical", "warning")]

    def _watch(self):
        deadline = time.time() + _LONGEST_WATCH_SECONDS
        has_flapped = any(fault.timing == "flapping" for fault in self.plan.faults)
        time.sleep(_SHORTEST_WATCH_AFTER_FLAPPING_SECONDS if has_flapped else _SHORTEST_WATCH_SECONDS)
        while time.time() < deadline and (self._pager.has_open_page() or self._firing()):
            time.sleep(3)

    def _finish(self, began):
        ended, names = time.time(), [f"quorumwatch-{host}" for host in self._daemons]
        record = {
            "ended": ended,
            "daemons_started": min(periods["running"][0][0] for periods in self._daemons.values()),
            "longest_stalls": dict(self._stalls.longest),
            "notifications": list(self._pager.notifications),
            "messages": list(self._pager.messages),
            "still_firing": self._firing(),
            "crashed": self._in_state("dead", names),
        }
        self.lab("kill", "--in-order", *names)  # A daemon writes its last rounds when it stops.
        clusters = {
            cluster.name: {
                "system": system,
                "machines": self.plan.clusters[system],
                "write_check": self.plan.write_check,
                "failover_seconds": failover_seconds(system, cluster.size),
                **self.clients[system].finish(began, ended),
            }
            for system, cluster in self.clusters.items()
        }
        return record | {"daemons": self._daemons, "clusters": clusters}

    def _save(self, record, output):
        names = [*(f"{host}.yml" for host in self._daemons), "lab/certs/ca.crt"]
        texts = {name: (self.directory / name).read_text() for name in names if (self.directory / name).exists()}
        texts["alertmanager.yml"] = pathlib.Path(ROOT, "deploy/alertmanager.yml").read_text()
        archive.save(output, record, {host: self.recording(host) for host in self._daemons}, texts)
