"""The faults of the estate, and the alerts that each must raise: exactly these, from the fault until the estate has recovered."""

import collections.abc
import dataclasses
import re
import time

from support.multi_host.estate import FULL, HOSTS, LIGHT, MACHINES, Setup

# These alerts mean that the test machine is short of CPU.
_NOISE = {"Watchdog", "LoopLag", "RoundsMissed", "RoundTripSlow", "ElectionMarginLow", "HeartbeatMarginLow"}


@dataclasses.dataclass
class Fault:
    cause: collections.abc.Callable
    seconds: int  # until the repair
    single: list
    every_node: list
    summary: str = ""  # the cause that the single daemon reports; an alert must carry it
    # Alerts that depend on how the clusters happen to react.
    possible: tuple = ()
    every_node_summary: str | None = (
        None  # the cause that a daemon on the machines reports, if it differs from `summary`
    )
    # Regular expressions that no cause and no alert may match. An alert is matched as "NAME ANNOTATION: TEXT".
    never: tuple = ()
    later: tuple = ()  # further steps of the fault, in order: (seconds after its start, function of the estate)
    setup: Setup = FULL
    recovery_seconds: int = 150  # after the repair; the default is longer than symptoms stay folded
    seen_by_once: bool = True  # false if one probe round cannot show the cause

    def summary_in(self, layout):
        return self.summary if layout == "single" or self.every_node_summary is None else self.every_node_summary


def name_of(labels):
    """For example "NoLeader orders@node-2" or "LinkFault node-1/node-2". Without `@`, the alerts of all daemons merge into one. None for noise."""
    name = labels["alertname"].removeprefix("Quorumwatch")
    about = labels.get("target") or "/".join(labels[key] for key in ("host", "peer") if labels.get(key))
    return (
        None
        if name in _NOISE
        else f"{name} {about}".strip() + (f"@{labels['instance']}" if "instance" in labels else "")
    )


def differences(fault, layout, alerts):
    """`alerts`: the name of each distinct alert."""
    expected, found = collections.Counter(getattr(fault, layout)), collections.Counter(filter(None, alerts))
    return [f"{layout}: missing {name}" for name in expected - found] + [
        f"{layout}: unexpected {name}" for name in found - expected if name.partition("@")[0] not in fault.possible
    ]


def wrong_wording(fault, layout, texts):
    """`texts`: what the layout's causes and alerts said."""
    summary = fault.summary_in(layout)
    problems = [f"{layout}: no '{summary}'"] if summary and not any(summary in text for text in texts) else []
    return problems + [
        f"{layout}: must not say '{text.strip()}'"
        for text in sorted(set(texts))
        if any(re.search(pattern, text) for pattern in fault.never)
    ]


def _cut_monitor(estate):
    for machine in MACHINES:
        estate.lab("cut", machine, "--from", "monitor")


def _reboot_all(estate):
    for machine in reversed(MACHINES):
        estate.power_off(machine, in_order=True)
        time.sleep(28)
        estate.power_on(machine)
        time.sleep(30)


def _pause_and_skew(estate):
    estate.lab("stop", "postgres-1")
    estate.set_clock("node-2", 300)


def _drop_between(estate, first, other, match=""):
    estate.drop([first], [other], match)
    estate.drop([other], [first], match)


def _unplug_node_2(estate):
    estate.drop(_BESIDES_NODE_2, ["node-2"])
    estate.drop(["node-2"], _BESIDES_NODE_2)


def _fill_disks(estate):
    estate.fill_disks("node-1")


def _kill_primary(estate):
    estate.lab("kill", "postgres-1")


def _power_off_two(estate):
    for machine in MACHINES[:2]:
        estate.power_off(machine)


def _hide_split(estate):
    """Only node-3 reaches the Redis on node-3, and only node-3 cannot reach the Redis on node-1."""
    estate.drop(HOSTS, ["node-3"], "tcp dport 6379")
    estate.drop(["node-3"], ["node-1"], "tcp dport 6379")
    estate.promote_redis("node-3")


def _cycle(start, stop, *, lasts, period, seconds):
    """The steps that repeat a fault which first started at second 0."""
    steps = [step for second in range(0, seconds, period) for step in ((second, start), (second + lasts, stop))]
    return tuple(step for step in steps[1:] if step[0] < seconds)


def _light(cause, seconds, *, both=None, **fields):
    """A fault of the light estate. `both`: the alerts, if they are the same in both layouts."""
    alerts = {} if both is None else {"single": both, "every_node": both}
    return Fault(cause, seconds, **{"setup": LIGHT, "recovery_seconds": 45, **alerts, **fields})


def _on(machines, *alerts):
    return [f"{alert}@{machine}" for machine in machines for alert in alerts]


_HANGS = ":5432 hangs or is firewalled, but its host node-1 responds."
_BESIDES_NODE_2 = ("node-1", "node-3", "monitor", "pager")
_ISOLATED = ("cut off from the other hosts", "cannot reach any other host")
_HOST_DOWN = (r"Host \S+ is (down|unreachable)",)
_PROCESS = (r"process at \S+ hangs|endpoint \S+ refuses connections",)
_ALL_RUNNING = _ISOLATED + _HOST_DOWN + _PROCESS
_OUTAGE = ("no known leader", r"no \w+ has responded", "there has been no ", "fewer than a majority")
_SPLIT = ("SplitBrain sessions", "DivergedWrites sessions")
FAULTS = {
    "power-loss": Fault(
        lambda estate: estate.power_off("node-1"),
        340,
        summary="Host node-1 is down or cut off.",
        single=["NoLeader orders", "HostUnreachable node-1"],
        every_node=[*_on(MACHINES[1:], "NoLeader orders"), "HostUnreachable node-1"],
        # The lab's machines keep their boot ID, so the daemon on node-1 takes the power loss for its own crash.
        possible=("TaskFailed",),
    ),
    "partition": Fault(
        lambda estate: estate.lab("link", "node-1", "--loss", "1"),
        340,
        summary="Host node-1 is running, but is cut off",
        every_node_summary="Host node-1 is down or cut off.",
        single=["HostPartitioned node-1", "SplitBrain sessions", "DivergedWrites sessions"],
        every_node=[
            *_on(["node-1"], "IsolatedLeader sessions", "IsolatedLeader orders", "MonitorIsolated node-1"),
            *_on(MACHINES[1:], "NoLeader orders"),
            "HostUnreachable node-1",
        ],
        # After the repair, the daemons see both primaries until Sentinel demotes the old one.
        possible=("SplitBrain sessions", "DivergedWrites sessions"),
    ),
    "monitor-cut-off": Fault(
        _cut_monitor,
        100,
        summary="quorumwatch cannot reach any other host",
        every_node_summary="",
        single=["MonitorIsolated"],
        every_node=[],
    ),
    "bad-link": Fault(
        lambda estate: estate.lab("link", "node-1", "node-2", "--loss", "0.4", "--delay", "250"),
        200,
        single=[],
        every_node=["LinkFault node-1/node-2"],
        every_node_summary="between node-1 and node-2",
        # The single daemon is not on the link, and sees only its effects.
        possible=(
            "UnplannedElections control",
            "ReplicationLag sessions",
            "ReplicationLag orders",
            "ReplicationLinkDown orders",
            "LinkFault node-1/node-2",
        ),
    ),
    "paused-primary": Fault(
        lambda estate: estate.lab("stop", "postgres-1"),
        140,
        summary=_HANGS,
        single=["NoLeader orders"],
        every_node=_on(MACHINES, "NoLeader orders"),
    ),
    "clock": Fault(
        lambda estate: estate.set_clock("node-2", 300),
        80,
        summary="The clock of host node-2 is about 5 minutes",
        single=["HostClockSkewed node-2"],
        every_node=["HostClockSkewed node-2"],
    ),
    # PostgreSQL has no failover, so this is an outage. The recording lacks the fact that rules out a failover manager.
    "rolling-reboot": Fault(_reboot_all, 0, single=[], every_node=[], possible=("NoLeader orders",)),
    "two-faults": Fault(
        _pause_and_skew,
        80,
        summary=_HANGS,
        single=["NoLeader orders", "HostClockSkewed node-2"],
        every_node=[*_on(MACHINES, "NoLeader orders"), "HostClockSkewed node-2"],
    ),
    "bridge": _light(
        lambda estate: _drop_between(estate, "node-1", "node-2"),
        160,
        both=["LinkFault node-1/node-2"],
        summary="between node-1 and node-2",
        never=_ALL_RUNNING,
    ),
    # The single daemon sees only that replication fails, not the direction or the packet size.
    "one-way": _light(
        lambda estate: estate.drop(["node-1"], ["node-2"]),
        160,
        both=["LinkFault node-1/node-2"],
        summary="between node-1 and node-2",
        every_node_summary="all packets to node-2",
        never=(*_ALL_RUNNING, "all packets to node-1"),
    ),
    "mtu": _light(
        lambda estate: _drop_between(estate, "node-1", "node-2", "meta length > 1400"),
        160,
        both=["LinkFault node-1/node-2"],
        summary="between node-1 and node-2",
        every_node_summary="large packets",
        never=_ALL_RUNNING,
        seen_by_once=False,
    ),
    # One broken replication link does not tell the single daemon whether a firewall or the standby is at fault.
    "port-blocked": _light(
        lambda estate: estate.drop(["node-3"], ["node-1"], "tcp dport 5432"),
        160,
        single=["ReplicationLinkDown orders"],
        every_node=["LinkFault node-1/node-3"],
        summary="although other traffic passes between node-1 and node-3",
        seen_by_once=False,
        every_node_summary=":5432, although other hosts do",
        never=_ALL_RUNNING,
    ),
    "lossy-host": _light(
        lambda estate: estate.drop(["node-2"], _BESIDES_NODE_2, "numgen random mod 100 < 30"),
        130,
        both=["LinkFault node-2"],
        summary="node-2",
        never=_ALL_RUNNING,
        seen_by_once=False,
    ),
    "flap": _light(
        _unplug_node_2,
        260,
        later=_cycle(_unplug_node_2, lambda estate: estate.stop_dropping(), lasts=20, period=40, seconds=260),
        both=["HostUnreachable node-2"],
        # Each outage lasts about as long as the daemon on node-2 waits before it reports its isolation.
        possible=("MonitorIsolated node-2",),
        summary="node-2",
        never=_PROCESS,
        seen_by_once=False,
    ),
    # PostgreSQL refuses writes too, but only the write check would show that.
    "disk-full": _light(
        _fill_disks,
        120,
        later=tuple((second, _fill_disks) for second in range(2, 120, 2)),
        setup=Setup(disks=True),
        both=["DiskFault node-1"],
        summary="is full",
        never=_ISOLATED + _HOST_DOWN,
        # Sentinel replaces the primary, which accepts writes again after the repair.
        possible=_SPLIT,
    ),
    "disk-frozen": _light(
        lambda estate: estate.freeze_disks("node-1"),
        150,
        setup=Setup(disks=True),
        both=["DiskFault node-1", "WritesFailing orders"],
        summary="disk of",
        never=_ISOLATED + _HOST_DOWN,
        seen_by_once=False,
        # After the repair, the old Redis primary accepts writes until Sentinel demotes it.
        possible=_SPLIT,
    ),
    "crash-loop": _light(
        _kill_primary,
        120,
        later=_cycle(
            _kill_primary,
            lambda estate: estate.lab("start", "--no-wait", "postgres-1"),
            lasts=3,
            period=30,
            seconds=120,
        ),
        both=["MemberRestarting orders"],
        never=_ISOLATED + _HOST_DOWN,
    ),
    "paused-redis": _light(
        lambda estate: estate.lab("stop", "redis-1"),
        60,
        both=[],
        summary=_HANGS.replace("5432", "6379"),
        never=_ISOLATED + _HOST_DOWN,
        possible=_SPLIT,
    ),
    "paused-etcd": _light(
        lambda estate: estate.lab("stop", "etcd-1"),
        60,
        both=[],
        summary=_HANGS.replace("5432", "2379"),
        never=_ISOLATED + _HOST_DOWN,
    ),
    "password": _light(
        lambda estate: estate.change_password(),
        120,
        setup=Setup(passwords=True),
        both=["ProbingBlocked"],
        summary="login",
        never=_ALL_RUNNING + _OUTAGE,
    ),
    # The restart empties the daemons' address caches.
    "dns": _light(
        lambda estate: estate.stop_dns(),
        180,
        later=((70, lambda estate: estate.restart_daemons()),),
        setup=Setup(names=True),
        both=["ProbingBlocked"],
        summary="resolve",
        never=_ALL_RUNNING + _OUTAGE,
    ),
    # Ends before HostUnreachable fires.
    "dead-and-split": _light(
        lambda estate: estate.power_off("node-2"),
        100,
        later=((30, lambda estate: estate.promote_redis("node-3")),),
        single=list(_SPLIT),
        every_node=[*_on(("node-1", "node-3"), "SplitBrain sessions"), "DivergedWrites sessions"],
        possible=("TaskFailed",),
        never=(*_ISOLATED, *_PROCESS, r"^(SplitBrain|DivergedWrites) \S+ cause: .*node-2"),
    ),
    # No daemon sees both primaries, so only daemons that share their observations can prove the split brain.
    "hidden-split": _light(
        _hide_split,
        100,
        single=[],
        every_node=["SplitBrainAcrossDaemons sessions", "IsolatedLeader sessions@node-3"],
        never=_ISOLATED + _HOST_DOWN,
        possible=("DivergedWrites sessions", "ReplicationLinkDown sessions", "LinkFault node-1/node-3"),
    ),
    "restart": _light(
        lambda estate: estate.power_off("node-1"),
        360,
        summary="Host node-1 is down or cut off.",
        later=(
            (120, lambda estate: estate.restart_daemons()),
            (200, lambda estate: estate.reload_daemons()),
            (330, lambda estate: estate.restart_daemons()),
        ),
        single=["NoLeader orders", "HostUnreachable node-1"],
        every_node=[*_on(MACHINES[1:], "NoLeader orders"), "HostUnreachable node-1"],
        never=_ISOLATED + _PROCESS,
        possible=("TaskFailed", *_SPLIT),
    ),
    # The daemon on node-3 cannot tell this from its own isolation.
    "two-die": _light(
        _power_off_two,
        340,
        summary="Host node-1 is down or cut off.",
        every_node_summary="cannot reach any other host",
        single=[
            "NoLeader control",
            "QuorumLost sessions",
            "NoLeader orders",
            "HostUnreachable node-1",
            "HostUnreachable node-2",
        ],
        every_node=["MonitorIsolated node-3@node-3"],
        never=_PROCESS,
        # The machines stop a few seconds apart. In that time, node-1 may be found unreachable, and Sentinel may promote node-3.
        possible=("TaskFailed", "HostUnreachable node-1", "IsolatedLeader sessions", "NoLeader sessions"),
    ),
}
