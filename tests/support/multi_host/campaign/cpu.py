"""The machine's CPU load, which limits how many runs can share it."""

import pathlib
import threading
import time

# The servers of a run take about this long to start, which costs most of its CPU time.
_SETTLING_SECONDS = 20
_MOST_LOAD_TO_START = 0.65
_starting = threading.Lock()


def _ticks():
    user, nice, system, idle, iowait, *interrupts = map(int, pathlib.Path("/proc/stat").read_text().split()[1:9])
    busy = user + system + sum(interrupts)
    return busy, busy + nice + idle + iowait


def load_over(seconds):
    """The share of all cores that was in use, not counting processes with a lowered priority."""
    busy, total = _ticks()
    time.sleep(seconds)
    busy_after, total_after = _ticks()
    return (busy_after - busy) / (total_after - total)


def await_capacity():
    """Lets one run start at a time, when the previous ones have left room for it."""
    with _starting:
        while load_over(_SETTLING_SECONDS) > _MOST_LOAD_TO_START:
            pass
