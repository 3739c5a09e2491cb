"""Which systems can raise which alert, and the rules that follow for runbooks: each of these systems has a section, and a system's
commands appear only in its own section."""

import re

from support import system_files

# The probes of network/ and host/ have no sections.
SYSTEMS = {name: system for name, system in system_files.ALL.items() if system.directory.parent.name == "systems"}

# The runbooks of these alerts are the same for all systems.
_WITHOUT_SECTIONS = {
    "ClockOutlier",
    "ClockSkewed",
    "ClockStepped",
    "ClockUnproved",
    "ClockUnsynchronised",
    "ClocksApart",
    "HeadroomLow",
    "HeavyPacketLoss",
    "HostClockSkewed",
    "HostPartitioned",
    "HostUnreachable",
    "LeaderStalled",
    "LeaderWithoutLock",
    "MethodDegraded",
    "MonitorIsolated",
    "OwnClockOutlier",
    "PacketLoss",
    "RoundTripSlow",
    "SinglePointOfFailure",
    "DiskFault",
    "LinkFault",
    "ProbingBlocked",
}

# For a rule that reads the verdict, the metric behind it, unless each system.toml declares the alert.
_MEASURED_BY = {
    "AlarmActive": "quorumwatch_alarm_active",
    "BackendDown": "quorumwatch_backend_usable_servers",
    "ClockOutlier": "quorumwatch_clock_outlier",
    "ClockSkewed": "quorumwatch_clock_state",
    "ClocksApart": "quorumwatch_clock_skew_state",
    "CloneStopped": "quorumwatch_pacemaker_clone_instances",
    "ConsumerBlocked": "quorumwatch_consumer_status",
    "ConsumerLagLong": "quorumwatch_consumer_lag_seconds",
    "ConsumerLagging": "quorumwatch_consumer_lag_seconds",
    "ConsumerSlow": "quorumwatch_consumer_status",
    "ConsumerStalled": "quorumwatch_consumer_status",
    "ConsumerStopped": "quorumwatch_consumer_status",
    "DiskFault": "quorumwatch_cause",
    "DnsNameMissing": "quorumwatch_dns_name_missing",
    "HeavyPacketLoss": "quorumwatch_rtt_loss_ratio",
    "HostClockSkewed": "quorumwatch_cause",
    "HostPartitioned": "quorumwatch_cause",
    "HostUnreachable": "quorumwatch_cause",
    "LinkFault": "quorumwatch_cause",
    "LocksUnavailable": "quorumwatch_lock_unreadable",
    "MemberNotServing": "quorumwatch_member_serving",
    "MemberUnanswered": "quorumwatch_member_probe_failures_total",
    "MonitorIsolated": "quorumwatch_cause",
    "MonitoringIncomplete": "quorumwatch_target_incomplete",
    "NoFailOver": "quorumwatch_sentinel_quorum_reachable",
    "OwnClockOutlier": "quorumwatch_clock_own_outlier",
    "PacketLoss": "quorumwatch_rtt_loss_confirmed",
    "PartitionWithoutQuorum": "quorumwatch_pacemaker_quorate",
    "PartitionsUnderMinIsr": "quorumwatch_kafka_partitions_under_min_isr",
    "PartitionsUnderReplicated": "quorumwatch_kafka_partitions_under_replicated",
    "ProbingBlocked": "quorumwatch_cause",
    "RangesUnavailable": "quorumwatch_cockroachdb_unavailable_ranges",
    "ReplicationLag": "quorumwatch_replication_lag_seconds",
    "ReplicationLagLong": "quorumwatch_replication_lag_seconds",
    "RetentionOvertakes": "quorumwatch_consumer_retention_seconds",
    "SlotHoldsLog": "quorumwatch_postgres_slot_retained_bytes",
    "SlotLost": "quorumwatch_postgres_slot_lost",
    "SlotsUnserved": "quorumwatch_slots_unserved",
    "TargetDown": "quorumwatch_probe_success",
}


def _main_metric(alert, rule):
    first = re.search(r"\bquorumwatch_[a-z_0-9]+", rule["expr"])
    return _MEASURED_BY.get(alert.removeprefix("Quorumwatch"), first[0] if first else "")


def _by_signals(alert):
    """Signals know no system, so each system.toml declares the alerts on signals that its system can raise."""
    if alert == "QuorumwatchTargetDown":
        return set(SYSTEMS)
    return {
        name for name, system in system_files.ALL.items() if alert.removeprefix("Quorumwatch") in system.raised_alerts()
    }


def raised_by(alerts, exporters):
    """The systems that each alert's runbook must cover. `exporters` has the systems of each metric that only some systems export."""
    found = {}
    for name, rule in alerts.items():
        by_signals = set() if name.removeprefix("Quorumwatch") in _WITHOUT_SECTIONS else _by_signals(name)
        found[name] = (by_signals or exporters.get(_main_metric(name, rule), set())) & set(SYSTEMS)
    return found


def applies_to(alerts, exporters, kinds, of_every_target, of_the_daemon):
    """The kinds of target that each alert applies to; none for an alert about the daemon. The last two arguments are metric names."""
    found = {}
    for name, systems in raised_by(alerts, exporters).items():
        first = _main_metric(name, alerts[name]).removesuffix("_bucket")
        found[name] = (
            kinds
            if first in of_every_target and systems in (set(), set(SYSTEMS))
            else systems or exporters.get(first) or _by_signals(name)
        )
        if not found[name] and first not in of_the_daemon:
            raise SystemExit(
                f"{name}: add it to `alerts` in the system.toml of each system that can raise it, or to SIGNALS in tests/support/system_files.py"
            )
    return found


def check_tables(alerts):
    """A renamed or misspelt alert must not go unnoticed."""
    named = {
        "tests/support/runbook_systems.py": _WITHOUT_SECTIONS | set(_MEASURED_BY),
        "tests/support/system_files.py": set().union(*(names for _, names in system_files.SIGNALS.values())),
        **{
            f"system.toml of {name}": {*system.alerts, *system.except_alerts}
            for name, system in system_files.ALL.items()
        },
    }
    for source, names in named.items():
        yield from (
            f"{source}: there is no alert {name}" for name in sorted(names) if "Quorumwatch" + name not in alerts
        )


def check_page(page, systems):
    """`systems` can raise the page's alert. The page of an alert that only one system raises needs no sections."""
    explained = {block.subsection for block in page.blocks if block.section == "First commands"}
    if len(systems) > 1:
        for heading in sorted({SYSTEMS[name].title for name in systems} - explained):
            yield f"{page.name}: 'First commands' has no section '### {heading}' with a command"
    for block in page.blocks:
        for name, system in SYSTEMS.items():
            if (
                block.info.startswith("sh")
                and system.tools
                and re.search(system.tools, block.text)
                and block.subsection != system.title
                and systems != {name}
            ):
                yield f"{block.where()}: a command for {system.title} outside a section '### {system.title}'"
