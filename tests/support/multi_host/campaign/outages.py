"""Finds the outages of a cluster in the attempts of its clients."""

import dataclasses
import itertools
from collections.abc import Iterable
from typing import Any

Period = tuple[float, float]
# A failure must page if it outlasts the failover time by this much, or takes up over a quarter of the window.
BEYOND_FAILOVER_SECONDS, WINDOW_SECONDS = 30, 300
# An outage is over, and its page must have ended, once clients have been served for this long.
RECOVERY_SECONDS, RECOVERY_AFTER_FLAPPING_SECONDS = 30, 90
# Failures up to 10 s apart form a burst. Bursts that fail for under 3 s are ignored; they cannot add up to a quarter.
_BURST_GAP_SECONDS, _SHORTEST_BURST_SECONDS = 10, 3
# A client that pauses for longer than this is not running, which is not a failure.
_LONGEST_PAUSE_SECONDS = 2


@dataclasses.dataclass
class Outage:
    start: float
    end: float
    is_flapping: bool
    must_page: bool = False

    @property
    def recovery_seconds(self) -> int:
        return RECOVERY_AFTER_FLAPPING_SECONDS if self.is_flapping else RECOVERY_SECONDS


def merged(periods: Iterable[Period], gap: float = 0) -> list[Period]:
    result: list[Period] = []
    for start, end in sorted(periods):
        if result and start - result[-1][1] <= gap:
            result[-1] = (result[-1][0], max(result[-1][1], end))
        else:
            result.append((start, end))
    return result


def _within(periods: list[Period], first: float, last: float) -> list[Period]:
    return [(max(start, first), min(end, last)) for start, end in periods if start < last and end > first]


def _duration(periods: list[Period]) -> float:
    return sum(end - start for start, end in periods)


def failures(clients: Iterable[dict[str, Any]], first: float, last: float) -> list[Period]:
    """Returns the periods in which any of the clients failed. A failed attempt counts until the next one ends."""
    failed = [
        (start, following[1] if following[0] - end <= _LONGEST_PAUSE_SECONDS else end)
        for client in clients
        for (start, end, is_ok), following in itertools.pairwise([*client["attempts"], [last, last]])
        if not is_ok
    ]
    return _within(merged(failed), first, last)


def bursts(failed: list[Period]) -> list[Period]:
    candidates = merged(failed, _BURST_GAP_SECONDS)
    return [burst for burst in candidates if _duration(_within(failed, *burst)) >= _SHORTEST_BURST_SECONDS]


def find(failed: list[Period], failover_seconds: float) -> list[Outage]:
    outages: list[Outage] = []
    for start, end in bursts(failed):
        served = start - outages[-1].end if outages else WINDOW_SECONDS
        if outages and served <= outages[-1].recovery_seconds:
            outages[-1].end, outages[-1].is_flapping = end, True
        else:
            is_interrupted = len(merged(_within(failed, start, end), _SHORTEST_BURST_SECONDS)) > 1
            outages.append(Outage(start, end, is_flapping=is_interrupted or served < WINDOW_SECONDS))

    # Failures that already required a page do not count towards the next one.
    counted_from = 0.0
    for outage in outages:
        outage.must_page = any(
            end - start > failover_seconds + BEYOND_FAILOVER_SECONDS
            or _duration(_within(failed, max(counted_from, end - WINDOW_SECONDS), end)) > WINDOW_SECONDS / 4
            for start, end in _within(failed, outage.start, outage.end)
        )
        if outage.must_page:
            counted_from = outage.end
    return outages
