"""The faults of the estate, and the alerts that each must raise: exactly these, from the fault until the estate has recovered."""
import collections.abc
import dataclasses
import time

from support.multi_host.estate import MACHINES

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


def name_of(labels):
    """For example "NoLeader orders@node-2". Without `@`, the alerts of all daemons merge into one. None for noise."""
    name = labels["alertname"].removeprefix("Quorumwatch")
    about = labels.get("target") or labels.get("host", "")
    return None if name in _NOISE else f"{name} {about}".strip() + (f"@{labels['instance']}" if "instance" in labels else "")


def differences(fault, layout, alerts):
    """`alerts`: the name of each distinct alert."""
    expected, found = collections.Counter(getattr(fault, layout)), collections.Counter(filter(None, alerts))
    return ([f"{layout}: missing {name}" for name in expected - found]
            + [f"{layout}: unexpected {name}" for name in found - expected if name.partition("@")[0] not in fault.possible])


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


def _on(machines, *alerts):
    return [f"{alert}@{machine}" for machine in machines for alert in alerts]


_HANGS = ":5432 hangs or is firewalled, but its host node-1 responds."
FAULTS = {
    "power-loss": Fault(lambda estate: estate.power_off("node-1"), 340, summary="Host node-1 is down or cut off.",
                        single=["NoLeader orders", "HostUnreachable node-1"],
                        every_node=[*_on(MACHINES[1:], "NoLeader orders"), "HostUnreachable node-1"],
                        # The lab's machines keep their boot ID, so the daemon on node-1 takes the power loss for its own crash.
                        possible=("TaskFailed",)),
    "partition": Fault(lambda estate: estate.lab("link", "node-1", "--loss", "1"), 340, summary="Host node-1 is running, but is cut off",
                       single=["HostPartitioned node-1", "SplitBrain sessions", "DivergedWrites sessions"],
                       every_node=[*_on(["node-1"], "IsolatedLeader sessions", "IsolatedLeader orders", "MonitorIsolated node-1"),
                                   *_on(MACHINES[1:], "NoLeader orders"), "HostUnreachable node-1"],
                       # After the repair, the daemons see both primaries until Sentinel demotes the old one.
                       possible=("SplitBrain sessions", "DivergedWrites sessions")),
    "monitor-cut-off": Fault(_cut_monitor, 100, summary="quorumwatch cannot reach any other host", single=["MonitorIsolated"], every_node=[]),
    "bad-link": Fault(lambda estate: estate.lab("link", "node-1", "node-2", "--loss", "0.4", "--delay", "250"), 200,
                      single=[], every_node=_on(MACHINES[:2], "PacketLoss mesh", "HeavyPacketLoss mesh"),
                      # A daemon that is not on the link sees only its effects.
                      possible=("UnplannedElections control", "ReplicationLag sessions", "ReplicationLag orders", "ReplicationLinkDown orders")),
    "paused-primary": Fault(lambda estate: estate.lab("stop", "postgres-1"), 140, summary=_HANGS,
                            single=["NoLeader orders"], every_node=_on(MACHINES, "NoLeader orders")),
    "clock": Fault(lambda estate: estate.set_clock("node-2", 300), 80, summary="The clock of host node-2 is 5 min",
                   single=["HostClockSkewed node-2"], every_node=["HostClockSkewed node-2"]),
    "rolling-reboot": Fault(_reboot_all, 0, single=[], every_node=[]),
    "two-faults": Fault(_pause_and_skew, 80, summary=_HANGS, single=["NoLeader orders", "HostClockSkewed node-2"],
                        every_node=[*_on(MACHINES, "NoLeader orders"), "HostClockSkewed node-2"]),
}
