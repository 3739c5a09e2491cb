"""What a run does, as a function of its seed."""

import dataclasses
import random

SYSTEMS = (
    "etcd",
    "redis",
    "postgres",
    "mariadb",
    "galera",
    "consul",
    "zookeeper",
    "mongodb",
    "nats",
    "rabbitmq",
    "kafka",
)
WITH_LOGIN = ("etcd", "redis", "postgres", "mariadb", "galera", "consul", "mongodb", "rabbitmq", "kafka")
# A `link` joins a machine to everything, a `cluster_link` only to the other machines, and a `path` joins two machines.
MODES = {
    "host": ("dead", "frozen"),
    "process": ("dead", "frozen", "slow"),
    "disk": ("full", "frozen", "wiped"),
    "clock": ("skewed",),
    "link": ("dead", "lossy", "one-way"),
    "cluster_link": ("dead", "lossy", "slow"),
    "path": ("dead", "lossy", "slow", "one-way", "large"),
    "port": ("dead",),
    "resolver": ("dead",),
    "account": ("rejected",),
}
TIMINGS = ("steady", "steady", "flapping", "brief", "older")
ROUTINES = ("rolling_restart", "switchover", "backup", "new_member", "daemon_restart", "daemon_reload")
# Longer than the 5 minutes after which the slowest warnings fire.
LASTING_SECONDS = 380
FLAP_SECONDS = 20


@dataclasses.dataclass(frozen=True)
class Fault:
    resource: str
    mode: str
    timing: str  # `older` is steady, and begins before the daemons start
    system: str  # the fault is aimed at a member of this cluster, or at that member's machine
    role: str  # of that member when the run begins
    peer: int  # selects the other end of a path or port
    start: int  # seconds after the first fault
    seconds: int

    def __str__(self):
        return f"{self.timing} {self.mode} {self.resource} at the {self.system} {self.role}"


@dataclasses.dataclass(frozen=True)
class Plan:
    seed: int
    machines: int
    clusters: dict  # system: the machines of its three members
    layout: str
    mesh: bool
    tls: bool
    write_check: bool
    faults: tuple
    routine: str | None

    def uses(self, *, resource=None, mode=None):
        return any(resource in (None, fault.resource) and mode in (None, fault.mode) for fault in self.faults)

    def __str__(self):
        options = [name for name in ("mesh", "tls", "write_check") if getattr(self, name)]
        return f"{', '.join([f'{self.machines} machines', *self.clusters, self.layout, *options])}: {self.routine or '; '.join(map(str, self.faults))}"


def _draw_fault(chance, systems, is_first):
    resource, mode = chance.choice([(resource, mode) for resource, modes in MODES.items() for mode in modes])
    # The lab can change only the clock of Redis.
    able = {"clock": ("redis",), "account": WITH_LOGIN}.get(resource, SYSTEMS)
    if not set(able) & set(systems):
        if not is_first:
            return _draw_fault(chance, systems, is_first)
        systems[0] = chance.choice(able)
    timing = "steady" if mode == "wiped" else chance.choice(TIMINGS)
    if timing == "older" and not is_first:
        timing = "steady"
    start = 0 if is_first else chance.randrange(0, 90)
    return Fault(
        resource,
        mode,
        timing,
        chance.choice([system for system in systems if system in able]),
        chance.choice(("leader", "follower")),
        peer=chance.randrange(100),
        start=start,
        seconds=chance.randrange(8, 25) if timing == "brief" else LASTING_SECONDS,
    )


def draw(seed):
    chance = random.Random(seed)
    count = chance.randint(3, 5)
    systems = chance.sample(SYSTEMS, chance.randint(1, 3))
    if {"mariadb", "galera"} <= set(systems):
        systems.remove(chance.choice(("mariadb", "galera")))  # They use the same port.
    faults = tuple(_draw_fault(chance, systems, number == 0) for number in range(chance.choice((0, 1, 1, 1, 2))))
    layout = chance.choice(("single", "every_node"))
    # The lab's certificates have no DNS names.
    tls = chance.random() < 0.5 and all(fault.resource != "resolver" for fault in faults)
    return Plan(
        seed,
        count,
        {system: chance.sample([f"node-{number + 1}" for number in range(count)], 3) for system in systems},
        layout,
        mesh=chance.random() < 0.5 or layout == "every_node",
        tls=tls,
        write_check=chance.random() < 0.5,
        faults=faults,
        routine=None if faults else chance.choice(ROUTINES),
    )
