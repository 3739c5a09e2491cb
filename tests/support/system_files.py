"""Reads each probe's system.toml, from which the lints and the manual take what they know about a system. probes/README.md lists the keys."""

import dataclasses
import pathlib
import tomllib

from support.paths import ROOT

AREAS = ("Coordination", "Databases", "Queues", "Applications", "Infrastructure", "Machines")
HARMLESS_TESTS = ("frozen", "http_login", "retry_after")

# Signal: its heading in docs/metrics.md, and the alerts that a system with this signal can raise.
SIGNALS = {
    "leader": ("Leader", {"NoLeader", "ElectionStorm", "SplitBrain", "LeaderViewsDisagree", "HostPartitioned"}),
    "quorum": ("Quorum", {"QuorumLost", "QuorumAtRisk", "HostPartitioned"}),
    "replication_lag": ("Replication lag", {"ReplicationLag", "ReplicationLagLong"}),
    "service": ("Reads and writes", {"WritesFailing", "ServiceSlow", "DiskFault"}),
    "consumer_lag": (
        "Consumer lag",
        {"ConsumerStopped", "ConsumerStalled", "ConsumerSlow", "ConsumerLagging", "ConsumerLagLong"},
    ),
    "locks": ("Locks", {"LockNotInUse"}),
    "member_rtt": ("Round-trip time between members", set()),
    "round_trip": (
        "Response time",
        {"RoundTripSlow", "HostUnreachable", "MonitorIsolated", "LinkFault", "ProbingBlocked"},
    ),
    "clock": (
        "Clock",
        {
            "ClockSkewed",
            "ClockUnproved",
            "ClockStepped",
            "HostClockSkewed",
            "ClocksApart",
            "ClockOutlier",
            "OwnClockOutlier",
        },
    ),
}


@dataclasses.dataclass
class System:
    directory: pathlib.Path
    title: str
    links: dict[str, str]
    harmless_tests: list[str]
    harmless_keys: str = ""
    tools: str = ""
    signals: dict[str, str] = dataclasses.field(default_factory=dict)
    alerts: list[str] = dataclasses.field(default_factory=list)
    except_alerts: list[str] = dataclasses.field(default_factory=list)

    def __post_init__(self) -> None:
        for key, known in (("links", AREAS), ("signals", SIGNALS), ("harmless_tests", HARMLESS_TESTS)):
            if unknown := set(getattr(self, key)) - set(known):
                raise ValueError(f"{key}: {', '.join(sorted(unknown))} is not one of {', '.join(known)}")
        if not self.links:
            raise ValueError("links: name at least one area")

    def raised_alerts(self) -> set[str]:
        """The alerts on signals that the system can raise, without the prefix Quorumwatch."""
        return set(self.alerts).union(*(SIGNALS[signal][1] for signal in self.signals)) - set(self.except_alerts)


def _read(directory: pathlib.Path) -> System:
    path = directory / "system.toml"
    try:
        return System(directory, **tomllib.loads(path.read_text(encoding="utf-8")))
    except (OSError, TypeError, ValueError) as error:
        raise SystemExit(f"{path.relative_to(ROOT)}: {error}; see probes/README.md") from None


_DIRECTORIES = [
    path
    for pattern in ("systems/*", "network/*", "host")
    for path in pathlib.Path(ROOT, "probes").glob(pattern)
    if path.is_dir()
]
ALL = {directory.name: _read(directory) for directory in sorted(_DIRECTORIES, key=lambda path: path.name)}
