"""What a run does, as a function of its seed."""

import dataclasses
import math
import random


@dataclasses.dataclass(frozen=True)
class System:
    weight: int  # Systems that need much CPU time are drawn less often.
    sizes: tuple[int, ...]
    failover_seconds: int  # with the lab's settings
    smallest_with_failover: float = 3
    has_quorum: bool = True


SYSTEMS = {
    "etcd": System(3, (1, 2, 3, 3, 5), 2),  # twice the election timeout
    "redis": System(4, (1, 2, 3, 3, 5), 5, has_quorum=False),  # down-after-milliseconds, and the promotion
    "postgres": System(3, (1, 2, 2, 3, 5), 0, math.inf, has_quorum=False),
    "patroni": System(2, (2, 3), 22, 2, has_quorum=False),  # ttl and loop_wait
    "mariadb": System(2, (1, 2, 3), 0, math.inf, has_quorum=False),
    "galera": System(1, (3,), 6),  # evs.suspect_timeout, and the new view
    "consul": System(2, (1, 3, 3, 5), 6),  # twice the heartbeat timeout, and the election timeout
    "zookeeper": System(1, (1, 3, 3), 13),  # syncLimit and initLimit
    "mongodb": System(1, (1, 2, 3, 3), 12),  # the election timeout, and one heartbeat
    "nats": System(2, (1, 3, 3, 5), 9),  # the longest election timeout
    "rabbitmq": System(1, (1, 3), 10),  # 1.25 times net_ticktime
    "kafka": System(1, (1, 3), 15),  # 1.5 times replica.lag.time.max.ms
}
# These share a port, or the lab's name for a server.
_CONFLICTS = ({"mariadb", "galera"}, {"postgres", "patroni"}, {"etcd", "patroni"})
WITH_CONSUMER = ("redis", "nats", "rabbitmq", "kafka")

KINDS = ("routine", "harm", "survivable", "harm")
# The weight of each (resource, mode). A `link` joins a machine to everything, a `cluster_link` only to the other
# machines, and a `path` joins two machines.
HARMFUL = {
    ("host", "dead"): 4,
    ("host", "frozen"): 2,
    ("process", "dead"): 5,
    ("process", "frozen"): 3,
    ("link", "dead"): 2,
    ("cluster_link", "dead"): 5,
    ("disk", "full"): 1,
    ("disk", "frozen"): 2,
    ("disk", "wiped"): 1,
    ("connections", "exhausted"): 5,
    ("connections", "blocked"): 2,
    ("promotion", "mistaken"): 8,
    ("consumer", "dead"): 4,
    ("consumer", "frozen"): 3,
    ("consumer", "slow"): 3,
}
SURVIVABLE = {
    (resource, mode): 1
    for resource, modes in {
        "host": ("dead", "frozen"),
        "process": ("dead", "frozen", "slow"),
        "disk": ("full", "frozen"),
        "clock": ("skewed",),
        "link": ("dead", "lossy", "one-way"),
        "cluster_link": ("dead", "lossy", "slow"),
        "path": ("dead", "lossy", "slow", "one-way", "large"),
        "port": ("dead",),
        "resolver": ("dead",),
        "account": ("rejected",),
    }.items()
    for mode in modes
} | {("host", "dead"): 3, ("process", "dead"): 3, ("clock", "skewed"): 3}
# The resources and modes that the lab can break only in some systems.
_ONLY_IN = {
    "clock": {"redis"},
    "account": set(SYSTEMS) - {"zookeeper", "nats"},
    "consumer": set(WITH_CONSUMER),
    "promotion": {"redis", "postgres", "mariadb"},
    "exhausted": {"redis", "postgres", "patroni", "mariadb", "galera"},
    "wiped": set(SYSTEMS) - {"patroni"},
}
ROUTINES = ("rolling_restart", "switchover", "backup", "new_member", "daemon_restart", "daemon_reload")


@dataclasses.dataclass(frozen=True)
class Fault:
    resource: str
    mode: str
    timing: str  # steady, flapping, brief, or `older`, which is steady and begins before the daemons start
    system: str  # the fault is aimed at members of this cluster, or at their machines
    role: str  # leader, follower, all, or a majority that includes the leader, when the run begins
    peer: int  # selects the other end of a path or port
    episodes: tuple[tuple[int, int], ...]  # seconds of the pause before each episode, and of the episode

    @property
    def seconds(self):
        return sum(map(sum, self.episodes))

    def __str__(self):
        return f"{self.timing} {self.mode} {self.resource} ({self.system}, {self.role}, {self.seconds} s)"


@dataclasses.dataclass(frozen=True)
class Plan:
    seed: int
    kind: str  # Only the clients can tell whether a run did what its plan intended.
    machines: int
    clusters: dict[str, list[str]]  # the machines of each system's members
    client_machines: dict[str, str]  # the member's machine that also runs a client
    layout: str
    mesh: bool
    tls: bool
    write_check: bool
    faults: tuple[Fault, ...]
    routine: str | None
    daemons_restart_after: int | None  # seconds of the fault

    def uses(self, *, resource=None, mode=None):
        return any(resource in (None, fault.resource) and mode in (None, fault.mode) for fault in self.faults)

    def __str__(self):
        clusters = [f"{system} of {len(homes)}" for system, homes in self.clusters.items()]
        options = [name for name in ("mesh", "tls", "write_check") if getattr(self, name)]
        events = [*map(str, self.faults), self.routine, self.daemons_restart_after and "the daemons restart"]
        setup = ", ".join([f"{self.machines} machines", *clusters, self.layout, *options])
        return f"{setup}: {'; '.join(filter(None, events))}"


def failover_seconds(system, size):
    """0 if the cluster cannot replace its leader."""
    return SYSTEMS[system].failover_seconds if size >= SYSTEMS[system].smallest_with_failover else 0


def _deal(cards, number):
    """Consecutive numbers go through a shuffled deck, so that a short range of seeds has every card."""
    deck, position = divmod(number, len(cards))
    return random.Random(deck).sample(cards, len(cards))[position]


def _choose_fault(chance, weights, system):
    possible = [fault for fault in weights if all(system in _ONLY_IN.get(word, SYSTEMS) for word in fault)]
    return chance.choices(possible, [weights[fault] for fault in possible])[0]


def _flapping(chance, faulty_seconds):
    """The episodes vary around a random period, and together last at least `faulty_seconds`."""
    pause, length = chance.randint(6, 25), chance.randint(12, 50)
    episodes = [(0, length)]
    while sum(seconds for _, seconds in episodes) < faulty_seconds:
        episodes.append((round(pause * chance.uniform(0.7, 1.3)), round(length * chance.uniform(0.7, 1.3))))
    return tuple(episodes)


def _harmful_role(chance, system, size, resource, mode):
    """The members that must fail for clients to notice."""
    if resource == "promotion":
        return "follower"
    if resource == "consumer" or mode == "wiped":
        return "all"
    if SYSTEMS[system].has_quorum:
        if resource == "connections" or (resource == "process" and chance.random() < 0.3):
            return "all"
        return "majority" if size > 2 else chance.choice(("leader", "follower")[:size])
    if resource in ("connections", "cluster_link") or not failover_seconds(system, size):
        return "leader"
    # Redis needs only one server, but a majority of the Sentinels.
    return "majority" if system == "redis" and resource in ("host", "link") else "all"


def _draw_harmful(chance, system, size):
    weights = dict(HARMFUL)
    if size == 1:
        del weights["promotion", "mistaken"]
    if size > 2 and system == "redis":
        weights["cluster_link", "dead"] *= 4  # No other system has a split brain after a mere partition.
    elif size == 1 or not SYSTEMS[system].has_quorum:
        del weights["cluster_link", "dead"]
    resource, mode = _choose_fault(chance, weights, system)
    timing = chance.choices(("steady", "flapping", "older"), (13, 5, 2))[0]
    if resource in ("promotion", "consumer") or mode == "wiped":
        timing = "steady"
    if resource == "consumer":
        seconds = chance.randint(1000, 1150)  # A consumer warns after 15 minutes.
    elif timing == "older" or chance.random() < 0.15:
        seconds = chance.randint(90, 150)
    else:
        seconds = failover_seconds(system, size) + chance.randint(38, 70)
    episodes = _flapping(chance, chance.randint(85, 110)) if timing == "flapping" else ((0, seconds),)
    role = _harmful_role(chance, system, size, resource, mode)
    return Fault(resource, mode, timing, system, role, chance.randrange(100), episodes)


def _draw_survivable(chance, system, size):
    resource, mode = _choose_fault(chance, SURVIVABLE, system)
    timing = chance.choices(("steady", "flapping", "brief", "older"), (5, 2, 2, 1))[0]
    # The slowest warnings fire after 5 minutes.
    is_long = chance.random() < 0.3
    if timing == "flapping":
        episodes = _flapping(chance, chance.randint(220, 260) if is_long else chance.randint(55, 90))
    elif timing == "brief":
        episodes = ((0, chance.randint(5, 25)),)
    else:
        episodes = ((0, chance.randint(380, 410) if is_long else chance.randint(45, 120)),)
    role = chance.choice(("leader", "follower")) if failover_seconds(system, size) else "follower"
    return Fault(resource, mode, timing, system, role, chance.randrange(100), episodes)


def _draw_overlapping(chance, system, first):
    """A second fault. It leaves processes and disks alone, so that its repair cannot undo the first."""
    network = {fault: 1 for fault in SURVIVABLE if fault[0] in ("link", "cluster_link", "path", "port")}
    resource, mode = _choose_fault(chance, network, system)
    episode = (chance.randint(0, first.seconds // 2), chance.randint(30, 70))
    return Fault(resource, mode, "steady", system, "follower", chance.randrange(100), (episode,))


def _draw_size(chance, system, kind, routine):
    if routine in ("switchover", "new_member"):
        return 3  # These procedures come from the conformance suite.
    smallest = 1 if kind != "survivable" else 3 if SYSTEMS[system].has_quorum else 2
    return chance.choice([size for size in SYSTEMS[system].sizes if size >= smallest])


def draw(seed):
    chance = random.Random(seed)
    kind = KINDS[seed % len(KINDS)]
    routine = _deal(ROUTINES, seed // len(KINDS)) if kind == "routine" else None
    main = _deal([name for name, system in SYSTEMS.items() for _ in range(system.weight)], seed)
    neighbours = [name for name in ("etcd", "redis", "postgres", "nats") if name != main]
    neighbours = [name for name in neighbours if {name, main} not in _CONFLICTS]
    systems = [main, *chance.sample(neighbours, chance.choices((0, 1, 2), (11, 8, 1))[0])]
    sizes = {system: _draw_size(chance, system, kind, routine) for system in systems}

    faults, restart_after = [], None
    if not routine:
        faults.append((_draw_harmful if kind == "harm" else _draw_survivable)(chance, main, sizes[main]))
    if faults and faults[0].mode != "wiped":
        if chance.random() < 0.15:
            faults.append(_draw_overlapping(chance, chance.choice(systems), faults[0]))
        elif faults[0].timing == "steady" and chance.random() < 0.15:
            restart_after = chance.randint(10, faults[0].seconds - 10)

    # One machine is left for a daemon if a fault takes all machines of a cluster.
    spare = any(fault.role == "all" and fault.resource in ("host", "link") for fault in faults)
    count = max(chance.choice((3, 3, 4)), sizes[main] + spare, *sizes.values())
    machines = [f"node-{number + 1}" for number in range(count)]
    clusters = {system: chance.sample(machines, size) for system, size in sizes.items()}
    layout = chance.choice(("single", "every_node"))
    return Plan(
        seed,
        kind,
        count,
        clusters,
        {system: chance.choice(homes) for system, homes in clusters.items()},
        layout,
        mesh=chance.random() < 0.5 or layout == "every_node",
        # The lab's certificates have no DNS names.
        tls=chance.random() < 0.5 and all(fault.resource != "resolver" for fault in faults),
        write_check=chance.random() < 0.6,
        faults=tuple(faults),
        routine=routine,
        daemons_restart_after=restart_after,
    )
