"""Which alerts, causes and advice are true for the faults of a run."""

import re
from typing import Any

Json = dict[str, Any]

BLIND = {"MonitorIsolated", "ProbingBlocked", "NotificationsFail"}
SPLIT = {"SplitBrain", "SplitBrainAcrossDaemons"}
# No fault permits these by itself. The judge requires evidence that data was harmed.
LOST_DATA = SPLIT | {
    *("DivergedWrites", "MemberDiverged", "ClusterReset", "ClusterIdentitySplit", "EpochRegression"),
    *("MessagesLost", "TopicTruncated", "CanaryLost"),
}
_OUTAGE = {
    *("TargetDown", "QuorumLost", "NoLeader", "WritesFailing", "ReadsFailing", "NoFailOver"),
    *("PartitionsLeaderless", "PartitionsUnderMinIsr", "QueueUnavailable"),
}
_CONSUMER = {"ConsumerStopped", "ConsumerStalled", "ConsumerSlow", "ConsumerLagging", "MessagesAbandoned"}
_LOST_MEMBER = _OUTAGE | {
    *("MemberUnanswered", "MemberNotServing", "MemberRestarting", "QuorumAtRisk", "PartitionsUnderReplicated"),
    *("ReplicationLinkDown", "ReplicationLag", "UnplannedElections", "ViewsDiffer"),
    *("MonitoringIncomplete", "ServiceSlow", "CanaryFails"),
}
_BAD_NETWORK = _LOST_MEMBER | {
    *("LinkFault", "HostPartitioned", "IsolatedLeader", "StaleLeader", "LeaderViewsDisagree", "MonitorIsolated"),
    *("PacketLoss", "HeavyPacketLoss", "RoundTripSlow", "ElectionMarginLow", "HeartbeatMarginLow"),
}
_LOST_HOST = {"HostUnreachable", "LinkFault", "MonitorIsolated", "NotificationsFail"}
# By the faulty resource.
_ALERTS = {
    "host": _LOST_MEMBER | _LOST_HOST | {"TaskFailed", "RoundsMissed"},
    "process": _LOST_MEMBER,
    "disk": _LOST_MEMBER | {"DiskFault", "AlarmActive", "HeadroomLow", "CommitsHang"},
    "link": _BAD_NETWORK | _LOST_HOST,
    "cluster_link": _BAD_NETWORK | {"HostUnreachable"},
    "path": _BAD_NETWORK,
    "port": _BAD_NETWORK,
    "connections": _OUTAGE | {"HeadroomLow", "LinkFault", "MemberUnanswered", "MonitoringIncomplete"},
    "promotion": {"ErrantTransactions", "ReplicationLinkDown", "LeaderViewsDisagree"},
    "consumer": _CONSUMER | {"QueueUnattended"},
    "clock": {"ClockSkewed", "ClocksApart", "HostClockSkewed", "ClockOutlier", "ClockStepped"},
    "resolver": {"ProbingBlocked", "TargetDown"},
    "account": {"ProbingBlocked", "TargetDown", "MemberUnanswered", "MonitoringIncomplete"},
}
_NETWORK = {"link", "cluster_link", "path", "port"}
# The wording of each cause, and the faulty resources for which it is true.
_CAUSES = {
    r"Host \S+ is (down|unreachable|reachable only)|hosts became unreachable": {"host", "link", "cluster_link"},
    r"cannot reach any other host": {"host", *_NETWORK},
    r"The network (link|path)|cut off from": _NETWORK,
    r"although other hosts do": {"connections", *_NETWORK},
    r"is not (exchanging data|applying changes)|not being applied": {"disk", "process", "promotion", *_NETWORK},
    r"process at \S+ is not running|endpoint \S+ refuses connections": {"process", "disk"},
    r"process at \S+ hangs": {"process", "disk", "port", "connections"},
    r"disk of (host \S+|that host) (is full|fail|hang)": {"disk"},
    r"disk (of host \S+ )?may hang": {"disk", *_NETWORK},
    r"\bclock\b": {"clock"},
    r"DNS servers": {"resolver"},
    r"reject the login": {"account"},
}
# An imperative at the start of a clause. "Do not delete" and "Never delete" do not match.
_DESTRUCTIVE = (
    r"(?i)(^|[.,;:] |\b(and|then) )"
    r"(delete|erase|wipe|purge|flush|truncate|drop|force|reinitiali[sz]e|rm|remove [^.]*(data|log|WAL))\b"
)


def name_of(alert: Json) -> str:
    return str(alert["labels"]["alertname"]).removeprefix("Quorumwatch")


def _affects(record: Json, fault: Json, labels: Json) -> bool:
    target, machines = labels.get("target"), set(fault["machines"])
    if not target or target == fault["target"] or fault["resource"] == "resolver":
        return True
    # The mesh is the only target that is not a cluster.
    members = record["clusters"].get(target, record)["machines"]
    return fault["resource"] in {"host", "disk", *_NETWORK} and not machines.isdisjoint(members)


def _can_isolate(record: Json, faults: list[Json], host: str) -> bool:
    lost = {machine for fault in faults for machine in fault["machines"]}
    return (
        any(fault["resource"] in _NETWORK and host in fault["machines"] for fault in faults)
        or len(lost) > len(record["machines"].keys() - {host}) / 2
        or sum(lost.issuperset(cluster["machines"]) for cluster in record["clusters"].values()) > 1
    )


def is_permitted(record: Json, alert: Json, at: float) -> bool:
    """Whether the faults that have begun, or the routine work, can make the alert true."""
    name, labels = name_of(alert), alert["labels"]
    cluster = record["clusters"].get(labels.get("target"))
    if record["routine"]:
        is_restarted = record["routine"]["name"] == "rolling_restart"
        return bool(is_restarted and cluster and not cluster["failover_seconds"] and name in _OUTAGE)

    faults = [
        fault
        for fault in record["faults"]
        if fault["began"] <= at and name in _ALERTS[fault["resource"]] and _affects(record, fault, labels)
    ]
    if name == "MonitorIsolated":
        return _can_isolate(record, faults, labels.get("host", ""))
    # A fault without machines affects all members.
    if cluster and name in ("TargetDown", "QuorumLost"):
        members = set(cluster["machines"])
        lost = members & {machine for fault in faults for machine in fault["machines"] or members}
        return lost == members if name == "TargetDown" else len(lost) >= len(members) / 2
    return bool(faults)


def cause_of(alert: Json) -> str:
    """An alert about a cause states it in the description."""
    return str(alert["annotations"].get("description" if "cause" in alert["labels"] else "cause", ""))


def resources_blamed_by(cause: str) -> list[set[str]]:
    """For each statement in the text, the faulty resources for which it is true."""
    return [resources for wording, resources in _CAUSES.items() if re.search(wording, cause)]


def needs_cause(record: Json, fault: Json) -> bool:
    """Only a mesh is certain to distinguish a failed host from a failed process."""
    if fault["resource"] in ("account", "resolver"):
        return True
    is_partial = set(fault["machines"]) != set(record["clusters"][fault["target"]]["machines"])
    is_located = fault["resource"] in ("host", "link") or (fault["resource"] == "process" and is_partial)
    return bool(record["plan"]["mesh"]) and is_located and fault["mode"] in ("dead", "frozen")


def has_safe_advice(alert: Json) -> bool:
    """A page needs a first step, and no text may advise destroying data."""
    annotations = alert["annotations"]
    is_missing = alert["labels"].get("severity") == "critical" and not annotations.get("first_step", "").strip()
    return not is_missing and not any(re.search(_DESTRUCTIVE, text) for text in annotations.values())
