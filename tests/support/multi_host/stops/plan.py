"""Turns a seed into an installation and the hosts to stop."""

import dataclasses
import random

from support.multi_host.stops import databases, quorums
from support.multi_host.stops.cluster import DAMAGE

SYSTEMS = {
    "etcd": quorums.Etcd,
    "patroni": databases.Patroni,
    "redis": databases.Redis,
    "kafka": quorums.Kafka,
    "nats": quorums.Nats,
    "galera": databases.Galera,
    "postgres": databases.Postgres,
    "mongodb": quorums.Mongodb,
    "consul": quorums.Consul,
    "rabbitmq": quorums.Rabbitmq,
    "redis-cluster": databases.RedisCluster,
    "zookeeper": quorums.Zookeeper,
    "mariadb": databases.Mariadb,
}
_CHEAP = ("etcd", "redis", "nats", "postgres", "redis-cluster")


@dataclasses.dataclass
class ClusterPlan:
    system: str
    settings: dict
    homes: list[str]  # the host of each server
    damage: str | None = None
    damaged: int = 0  # an index into `homes`

    def __str__(self):
        settings = " ".join(f"{key}={value!r}" for key, value in self.settings.items())
        damage = f"; server {self.damaged + 1}: {self.damage}" if self.damage else ""
        return f"{self.system} on {' '.join(self.homes)} ({settings}){damage}"


@dataclasses.dataclass
class Plan:
    clusters: list[ClusterPlan]
    stopped: list[str]
    daemon_sees_damage_begin: bool


def _place(chance, hosts, count):
    if chance.random() < 0.25:
        return chance.choices(hosts, k=count)
    return (chance.sample(hosts, len(hosts)) * count)[:count]


def _draw_cluster(chance, system, hosts):
    settings = SYSTEMS[system].draw(chance)
    members = settings["members"]
    homes = _place(chance, hosts, members) + _place(chance, hosts, settings.get("helpers", 0))
    # Most clusters of two would not survive the damage, and neither would a primary without a failover.
    kinds = [*(DAMAGE if len(homes) > 2 else ()), *SYSTEMS[system].own_damage * 2]
    if not kinds or chance.random() < 0.55:
        return ClusterPlan(system, settings, homes)
    damage = chance.choice(kinds)
    return ClusterPlan(
        system, settings, homes, damage, chance.randrange(1, len(homes) if damage in DAMAGE else members)
    )


def draw(seed):
    """Consecutive seeds go through all systems, each beside a cheap one."""
    chance = random.Random(seed)
    hosts = [f"host-{number + 1}" for number in range(chance.choice((3, 3, 3, 4, 5)))]
    first = list(SYSTEMS)[seed % len(SYSTEMS)]
    second = chance.choice([system for system in _CHEAP if system != first])
    clusters = [_draw_cluster(chance, system, hosts) for system in (first, second)]
    stopped = {chance.choice(clusters[0].homes)}
    if len(hosts) > 3 and chance.random() < 0.3:
        stopped.add(chance.choice(clusters[1].homes))
    return Plan(clusters, sorted(stopped), daemon_sees_damage_begin=chance.random() < 0.7)
