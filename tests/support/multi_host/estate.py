"""Three machines that share several clusters, monitored in two layouts at once."""

import contextlib
import dataclasses
import json

from support.lab.qwlab import ask
from support.lab.qwlab.etcd import ROOT_PASSWORD
from support.multi_host.clients import Clients, sql
from support.multi_host.machines import DOMAIN, PATIENCE, Machines
from support.waiting import until

MACHINES = ("node-1", "node-2", "node-3")
# The hosts that run a daemon, and the port of their Alertmanager.
LAYOUTS = {"single": (("monitor",), 9093), "every_node": (MACHINES, 9094)}
HOSTS = ("monitor", *MACHINES)
# The password of the lab's etcd user `monitor`. The other systems get the same.
PASSWORD = "lab-monitor"
_PASSWORD_FILE = "monitor.password"
_POSTGRES = ("postgres", "--standbys", "2", "--set", "wal_retrieve_retry_interval=5s")


@dataclasses.dataclass(frozen=True)
class Setup:
    light: bool = True  # no ZooKeeper, chronyd or delay line, and fewer mesh packets
    disks: bool = False  # each server has its own file system
    passwords: bool = False  # the daemons log in to every cluster
    names: bool = False  # members are listed by DNS name


FULL, LIGHT = Setup(light=False), Setup()


def configuration(address, host, setup=FULL):
    """Of the daemon on `host`, with the built-in rules and the default intervals. Save it with write_configuration()."""
    listed = {machine: f"{machine}.{DOMAIN}" if setup.names else address[machine] for machine in MACHINES}

    def members(pattern):
        return [pattern.format(listed[machine]) for machine in MACHINES]

    etcd = {"system": "etcd", "name": "control", "members": members("{}:2379")}
    redis = {"system": "redis", "name": "sessions", "members": members("{}:6379"), "sentinels": members("{}:26379")}
    postgres = {"system": "postgres", "name": "orders", "members": members("{}:5432"), "username": "monitor"}
    mesh = {"system": "nodes", "name": "mesh", "members": members("{}")}
    if host not in MACHINES:
        mesh["peer_observations"] = False  # The layouts share the machines, but must not share evidence.
    if setup.passwords:
        for target in (etcd, redis, postgres):
            target.update(username="monitor", password_file=_PASSWORD_FILE)
        redis.update(sentinel_username="monitor", sentinel_password_file=_PASSWORD_FILE)
    if setup.light:
        targets = [etcd, redis, postgres, mesh | {"packets": 50}]
    else:
        targets = [
            etcd,
            redis,
            postgres,
            {"system": "zookeeper", "name": "coordination", "members": members("{}:2181")},
            mesh,
            {"system": "clocks", "name": "ntp", "members": members("ntp://{}")},
        ]
    return {
        "targets": targets,
        "hosts": {machine: sorted({address[machine], listed[machine]}) for machine in MACHINES},
        "reflector": {"listen": ["0.0.0.0:862"]},
        "rules": {"scrape_labels": {"instance": host}} if host in MACHINES else {},
    }


def write_configuration(path, settings):
    """Also writes the password file that the settings may refer to."""
    path.write_text(json.dumps(settings))
    password = path.with_name(_PASSWORD_FILE)
    password.touch(0o600)
    password.write_text(PASSWORD)


class Estate(Machines):
    """Each machine runs etcd, Redis with a Sentinel, and PostgreSQL, all led by node-1. The full setup adds ZooKeeper and chronyd."""

    def __init__(self, directory, build, program, setup=FULL):
        super().__init__(directory, build, program, len(MACHINES), has_line=not setup.light, has_names=setup.names)
        self._setup = setup
        self._undo = contextlib.ExitStack()
        self.clients = None

    def __enter__(self):
        try:
            self._start()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        if self.clients:
            self.clients.stop()
        self.lab("down")

    def alerts(self, layout):
        """What the layout's Alertmanager has now."""
        return json.loads(self.get("pager", LAYOUTS[layout][1], "/api/v2/alerts"))

    def power_on(self, machine):
        self.lab("heal", machine)
        (self.directory / "lab/data" / machine.replace("node", "chrony") / "chronyd.pid").unlink(missing_ok=True)
        if dead := self.servers(machine, "dead"):
            self.lab("start", "--no-wait", *sorted(dead, key=lambda name: not name.startswith("postgres")))

    def set_clock(self, machine, seconds_ahead):
        """Of Redis and chronyd. etcd, ZooKeeper and the kernel's packet timestamps keep the true time."""
        self.set_redis_clock(machine.removeprefix("node-"), seconds_ahead)
        self.lab("clock", machine.replace("node", "chrony"), "--offset", str(seconds_ahead))

    def fill_disks(self, machine):
        self.fill_disks_of(self._servers_with_disks(machine))

    def freeze_disks(self, machine):
        self.lab("disk", "freeze", *self._servers_with_disks(machine))

    def change_password(self):
        """In all clusters. The daemons keep the old password."""
        self._set_password("changed")
        self._undo.callback(self._set_password, PASSWORD)

    def promote_redis(self, machine):
        """Makes a second primary, which the Sentinels are not permitted to demote."""
        self._redis(machine, ("REPLICAOF", "NO", "ONE"), ("ACL", "SETUSER", "default", "-slaveof", "-replicaof"))
        self._undo.callback(
            self._redis, machine, ("ACL", "SETUSER", "default", "+@all"), ("REPLICAOF", self.address["node-1"], 6379)
        )

    def stop_dns(self):
        self.lab("stop", "dns")
        self._undo.callback(self.lab, "cont", "dns")

    def repair(self):
        self._undo.close()
        self.stop_dropping()
        if self._setup.disks:
            self.lab("heal")
        for machine in MACHINES:
            if paused := self.servers(machine, "stopped"):
                self.lab("cont", *paused)
            if not self._setup.light:
                self.set_clock(machine, 0)
            self.power_on(machine)
        self.await_daemons(HOSTS)

    def _redis(self, machine, *commands, port=6379):
        with ask.Redis(self.address[machine], port, timeout=10) as server:
            for command in commands:
                server.ask(*command)

    def _etcd(self, address, path, body=None, timeout=1.0):
        token = None
        if self._setup.passwords:
            token = ask.post(
                address, 2379, "/v3/auth/authenticate", {"name": "root", "password": ROOT_PASSWORD}, timeout=timeout
            )["token"]
        return ask.post(address, 2379, path, body, token=token, timeout=timeout)

    def _set_password(self, password):
        """Also closes the daemons' connections, which would otherwise stay logged in."""
        self._etcd(
            self.address["node-1"], "/v3/auth/user/changepw", {"name": "monitor", "password": password}, timeout=10
        )
        sql(
            self.address["node-1"], f"alter role monitor password '{password}'; comment on role monitor is '{password}'"
        )
        # A standby accepts the old password until it has replayed the change.
        replayed = f"select 1 / count(*) from pg_shdescription where description = '{password}'"
        for machine in MACHINES:
            until(
                lambda machine=machine: sql(self.address[machine], replayed) is None,
                PATIENCE,
                f"the new password on {machine}",
                ignoring=ask.NotReady,
            )
            sql(
                self.address[machine],
                "select pg_terminate_backend(pid) from pg_stat_activity where usename = 'monitor'",
            )
            for port in (6379, 26379):
                self._redis(
                    machine,
                    ("ACL", "SETUSER", "monitor", "resetpass", f">{password}"),
                    ("CLIENT", "KILL", "USER", "monitor"),
                    port=port,
                )

    @staticmethod
    def _servers_with_disks(machine):
        return [machine.replace("node", system) for system in ("etcd", "redis", "sentinel", "postgres")]

    def _start(self):
        self.join_machines()
        for system in self._light_servers() if self._setup.light else self._full_servers():
            self.lab("up", "--share", ",".join(MACHINES), *(["--disk", "256"] if self._setup.disks else []), *system)
        until(self._move_etcd_leader, PATIENCE, "node-1 to lead etcd")
        self.clients = Clients([self.address[machine] for machine in MACHINES], self._etcd)
        self.clients.start(large_writes=self._setup.light)
        if self._setup.names:
            self.start_dns()
        routes = self.directory / "alertmanager.yml"
        routes.write_text("route: {receiver: nobody}\nreceivers: [{name: nobody}]\n")
        for layout in ("every_node", "single"):
            hosts, port = LAYOUTS[layout]
            self.start_alertmanager(layout, port, routes)
            for host in hosts:
                alertmanagers = {"alertmanagers": [{"url": f"http://{self.address['pager']}:{port}"}]}
                write_configuration(
                    self.directory / f"{host}.yml", configuration(self.address, host, self._setup) | alertmanagers
                )
                self.start_daemon(host)
        self.await_daemons(HOSTS)

    def _light_servers(self):
        etcd = ["etcd"]
        redis = [
            "redis",
            "--down-after",
            "5000",
            "--set",
            "appendonly=yes",
            "--set",
            f"appendfsync={'everysec' if self._setup.disks else 'no'}",
        ]
        postgres = list(_POSTGRES)
        if self._setup.passwords:
            etcd += ["--auth", "--flag=--bcrypt-cost=4"]
            redis += [
                "--acl",
                f"monitor on >{PASSWORD} +ping +time +role +info",
                "--sentinel-acl",
                f"monitor on >{PASSWORD} +ping +info +sentinel|masters +sentinel|ckquorum",
            ]
            postgres += ["--password", PASSWORD]
        return etcd, redis, postgres

    def _full_servers(self):
        return (
            ["etcd"],
            ["redis", "--down-after", "5000", "--binary", self.redis_with_clocks()],
            ["chrony", "--nodes", "3"],
            _POSTGRES,
            ["zookeeper", "--tick", "2000", "--words", "srvr,mntr,conf"],
        )

    def _move_etcd_leader(self):
        with contextlib.suppress(ask.NotReady):
            status = {machine: self._etcd(self.address[machine], "/v3/maintenance/status") for machine in MACHINES}
            target_id = status["node-1"]["header"]["member_id"]
            for machine, state in status.items():
                if state.get("leader") == state["header"]["member_id"] != target_id:
                    self._etcd(self.address[machine], "/v3/maintenance/transfer-leadership", {"targetID": target_id})
            return status["node-1"].get("leader") == target_id
        return False
