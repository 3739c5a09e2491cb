"""Which systems can raise which alert, and the rules that follow for runbooks: a section for each of these systems, and no command
of one system in front of somebody who was paged for another."""
import os
import re

from support import runbook_pages

# Directory in probes/systems: the heading of the system's sections, and a pattern for the system's own tools.
SYSTEMS = {
    "application": ("Application", None),
    "cassandra": ("Cassandra", r"\b(nodetool|cqlsh) "),
    "certificates": ("Certificates", None),
    "cockroachdb": ("CockroachDB", r"\bcockroach "),
    "consul": ("Consul", r"\bconsul "),
    "dns": ("DNS", None),
    "elasticsearch": ("Elasticsearch", r"\bES_NODES\b"),
    "etcd": ("etcd", r"\betcd(ctl|utl)? |\$ETCD"),
    "haproxy": ("HAProxy", r"stats;csv"),
    "kafka": ("Kafka", r"\bkafka-[a-z-]+\.sh"),
    "kubernetes": ("Kubernetes", r"\bget lease "),
    "mongodb": ("MongoDB", r"\bmongosh "),
    "multipath": ("Multipath", r"\bmultipathd? "),
    "mysql": ("MySQL", r"\b(mysql|mariadb) "),
    "nats": ("NATS", r"\bnats |/jsz"),
    "pacemaker": ("Pacemaker", r"\b(crm_|corosync-|stonith_admin)"),
    "postgres": ("PostgreSQL", r"\b(psql|pg_[a-z]+) "),
    "rabbitmq": ("RabbitMQ", r"\brabbitmq(ctl|-)"),
    "redis": ("Redis", r"\bredis-cli |\$REDIS_CLI"),
    "temporal": ("Temporal", r"\btemporal "),
    "zookeeper": ("ZooKeeper", r"\$ZOOKEEPER"),
}

_RAFT = {"etcd", "consul", "zookeeper", "kafka", "rabbitmq", "nats", "elasticsearch", "mongodb"}
_REPLICATED = _RAFT | {"redis", "postgres", "mysql"}
_LEADERS = _REPLICATED | {"pacemaker", "haproxy", "application"}
_QUEUES = {"rabbitmq", "nats", "redis", "temporal"}

# Signals know no system, so the systems that report the facts behind an alert are listed here. For an alert on a metric that only
# some systems export, the metric reference has the list. Any other alert is independent of the system, like those on clocks.
_BY_SIGNALS = {
    "TargetDown": set(SYSTEMS),
    "SplitBrain": _LEADERS,
    "SplitBrainAcrossDaemons": {"redis", "postgres", "mysql", "pacemaker", "application"},
    "IsolatedLeader": {"redis", "postgres", "mysql", "pacemaker"},
    "StaleLeader": _RAFT | {"mysql", "application"},
    "ClusterIdentitySplit": {"etcd", "consul", "zookeeper", "kafka", "redis", "postgres", "elasticsearch", "mongodb"},
    "MembersOfAnotherCluster": {"etcd", "consul", "kafka", "postgres", "elasticsearch", "mongodb"},
    "EpochRegression": _RAFT | {"redis", "postgres", "application"},
    "LeaderViewsDisagree": _LEADERS - {"application"},
    "ReplicationLinkDown": {"etcd", "consul", "redis", "postgres", "mysql", "zookeeper", "elasticsearch", "mongodb"},
    "CommitsHang": {"postgres", "mysql", "mongodb"},
    "DivergedWrites": {"redis", "postgres"},
    "ConsumerPoisoned": _QUEUES,
    "MessagesLost": {"kafka", "redis", "nats"},
    "ConsumerForgotten": {"kafka", "nats"},
    "MessagesAbandoned": {"redis"},
    "QueueUnavailable": {"rabbitmq", "nats"},
    "ElectionMarginLow": {"etcd", "consul", "kafka", "redis", "mongodb"},
    "LockNotInUse": {"consul", "etcd", "kubernetes", "redis"},
    "HeartbeatMarginLow": {"etcd"},
    "PartitionsLeaderless": {"kafka", "elasticsearch"},
    "UnplannedElections": _RAFT - {"elasticsearch"} | {"redis", "postgres", "kubernetes", "application"},
    **dict.fromkeys(("NoLeader", "ElectionStorm"), _LEADERS | {"kubernetes"}),
    **dict.fromkeys(("QuorumLost", "QuorumAtRisk"), _RAFT | {"redis", "mysql", "cassandra", "cockroachdb", "pacemaker"}),
    **dict.fromkeys(("ReplicationLag", "ReplicationLagLong"), _REPLICATED),
    **dict.fromkeys(("ConsumerStopped", "ConsumerStalled", "ConsumerSlow", "ConsumerLagging", "ConsumerLagLong"), _QUEUES | {"kafka"}),
    **dict.fromkeys(("ConsumerBlocked", "RetentionOvertakes", "TopicTruncated", "RebalanceStorm"), {"kafka"}),
    **dict.fromkeys(("DeadLettersPileUp", "DeadLettersStuck", "ConsumerFailing", "QueueUnattended"), {"rabbitmq"}),
}

_CLOCKS = {"etcd", "consul", "postgres", "redis", "mysql", "rabbitmq", "nats", "temporal", "cassandra", "nodes", "clocks", "host", "elasticsearch", "mongodb"}
_ROUND_TRIPS = _CLOCKS - {"host"} | {"zookeeper", "kafka", "cockroachdb", "application", "haproxy", "kubernetes"}

# The systems that can raise the remaining alerts on signals, for the manual. Their runbooks need no section per system.
_WITHOUT_SECTIONS = {
    **dict.fromkeys(("ClockSkewed", "ClockUnproved", "ClockStepped"), _CLOCKS),
    "HostClockSkewed": _CLOCKS - {"host"},
    "HostPartitioned": _LEADERS | {"cassandra", "cockroachdb"},
    **dict.fromkeys(("HostUnreachable", "MonitorIsolated"), _ROUND_TRIPS | {"dns", "certificates"}),
    **dict.fromkeys(("ClocksApart", "ClockOutlier", "OwnClockOutlier"), _CLOCKS - {"host"}),
    **dict.fromkeys(("PacketLoss", "HeavyPacketLoss", "MethodDegraded"), {"nodes"}),
    **dict.fromkeys(("LeaderWithoutLock", "LeaderStalled"), {"application"}),
    "ClockUnsynchronised": {"nodes", "clocks", "host"},
    "RoundTripSlow": _ROUND_TRIPS,
}


def raised_by(alerts, exporters):
    """The systems that can raise each alert. `exporters` has the systems of each metric that only some systems export."""
    found = {}
    for name, rule in alerts.items():
        first = re.search(r"\bquorumwatch_[a-z_0-9]+", rule["expr"])
        found[name] = _BY_SIGNALS.get(name.removeprefix("Quorumwatch")) or exporters.get(first and first[0], set()) & set(SYSTEMS)
    return found


def applies_to(alerts, exporters, kinds, of_every_target, of_the_daemon):
    """The kinds of target that each alert applies to; none for an alert about the daemon. The last two arguments are metric names."""
    found = {}
    for name, systems in raised_by(alerts, exporters).items():
        first = re.search(r"\bquorumwatch_[a-z_0-9]+", alerts[name]["expr"])[0].removesuffix("_bucket")
        found[name] = kinds if first in of_every_target and systems in (set(), set(SYSTEMS)) else (
            systems or exporters.get(first) or _WITHOUT_SECTIONS.get(name.removeprefix("Quorumwatch"), set()))
        if not found[name] and first not in of_the_daemon:
            raise SystemExit(f"tests/support/runbook_systems.py: list the systems that can raise {name}")
    return found


def check_tables(alerts):
    """A new system or a renamed alert must not go unnoticed by the tables above."""
    folders = {entry.name for entry in os.scandir(os.path.join(runbook_pages.ROOT, "probes", "systems")) if entry.is_dir()}
    for name in sorted(folders - set(SYSTEMS)):
        yield f"tests/support/runbook_systems.py: add the system {name}, and list it for each alert that it can raise"
    for name in sorted(name for name in _BY_SIGNALS if "Quorumwatch" + name not in alerts):
        yield f"tests/support/runbook_systems.py: there is no alert {name}"


def check_page(page, systems):
    """`systems` can raise the page's alert. The page of an alert that only one system raises needs no sections."""
    explained = {block.subsection for block in page.blocks if block.section == "First commands"}
    if len(systems) > 1:
        for heading in sorted({SYSTEMS[name][0] for name in systems} - explained):
            yield f"{page.name}: 'First commands' has no section '### {heading}' with a command"
    for block in page.blocks:
        for name, (heading, tools) in SYSTEMS.items():
            if block.info.startswith("sh") and tools and re.search(tools, block.text) and block.subsection != heading and systems != {name}:
                yield f"{block.where()}: a command for {heading} outside a section '### {heading}'"
