"""The order of the manual's lists of alerts: by topic in docs/alerts.md, and by importance on a system's page. Names omit the prefix Quorumwatch."""

from collections.abc import Iterable

PREFIX = "Quorumwatch"
SEVERITIES = ("critical", "warning", "info")

# Topic: the rule files whose alerts belong to it, and the alerts that it takes from other files.
TOPICS: dict[str, tuple[str, str]] = {
    "Split brain and lost data": (
        "",
        "SplitBrain SplitBrainAcrossDaemons IsolatedLeader UnfencedTakeover DivergedWrites ErrantTransactions ClusterReset "
        "MemberDiverged ClusterIdentitySplit MembersOfAnotherCluster EpochRegression",
    ),
    "Outages": (
        "service",
        "TargetDown NoLeader QuorumLost CommitsHang AlarmActive SlotsUnserved RangesUnavailable PartitionsLeaderless "
        "PartitionsUnderMinIsr CloneStopped",
    ),
    "Causes": (
        "",
        "HostUnreachable HostPartitioned LinkFault DiskFault HostClockSkewed MonitorIsolated ProbingBlocked",
    ),
    "Leaders and locks": ("leadership", ""),
    "Cluster members": (
        "databases",
        "MemberUnanswered MemberRestarting ServiceSlow HeadroomLow QuorumAtRisk NodeUnclean PartitionWithoutQuorum FencingUnavailable MaintenanceForgotten",
    ),
    "Replication": ("replication", "PartitionsUnderReplicated ShardWithoutReplica FlowControl StaleReads"),
    "Consumers and queues": ("consumers queues", ""),
    "Network": ("round_trip", ""),
    "Clocks": ("clock", "ClockNearMaxOffset"),
    "Load balancers, DNS, certificates and multipath": ("infrastructure", ""),
    "quorumwatch itself": ("daemon scrapes", ""),
}

# A system's page starts with those of these alerts that apply to it.
MOST_IMPORTANT = (
    "TargetDown",
    "SplitBrain",
    "NoLeader",
    "QuorumLost",
    "WritesFailing",
    "DivergedWrites",
    "CommitsHang",
    "AlarmActive",
    "PartitionsLeaderless",
    "PartitionsUnderMinIsr",
    "SlotsUnserved",
    "NoFailOver",
    "ReplicationLinkDown",
    "ReplicationLag",
    "SlotLost",
    "ConsumerStopped",
    "ConsumerLagging",
    "QuorumAtRisk",
    "ClockSkewed",
)

Alerts = dict[str, dict[str, str]]


def _full(names: Iterable[str], alerts: Alerts) -> list[str]:
    found = [PREFIX + name for name in names]
    if unknown := [name for name in found if name not in alerts]:
        raise SystemExit(f"tests/e2e/docs/alert_lists.py: there is no alert {', '.join(unknown)}")
    return found


def by_topic(alerts: Alerts) -> dict[str, list[str]]:
    """Every alert, with the most severe first in each topic."""
    found = {topic: _full(names.split(), alerts) for topic, (_, names) in TOPICS.items()}
    placed = set().union(*found.values())
    topic_of = {f"{file}.rules.yml": topic for topic, (files, _) in TOPICS.items() for file in files.split()}
    for name, rule in alerts.items():
        if name in placed:
            continue
        if rule["file"] not in topic_of:
            raise SystemExit(f"{rule['file']}: add it to TOPICS in tests/e2e/docs/alert_lists.py")
        found[topic_of[rule["file"]]].append(name)
    return {
        topic: sorted(names, key=lambda name: SEVERITIES.index(alerts[name]["severity"]))
        for topic, names in found.items()
    }


def by_importance(system: str, alerts: Alerts, applies: dict[str, set[str]]) -> list[str]:
    """The system's alerts. After MOST_IMPORTANT come the alerts that the fewest other systems share."""
    first = _full(MOST_IMPORTANT, alerts)
    rest = sorted(
        set(alerts) - set(first),
        key=lambda name: (len(applies[name]), SEVERITIES.index(alerts[name]["severity"]), name),
    )
    return [name for name in first + rest if system in applies[name]]
