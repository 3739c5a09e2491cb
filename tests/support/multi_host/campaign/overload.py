"""Decides whether the load on this machine has spoiled a run. The decision never depends on the alerts."""

import contextlib
import pathlib
import threading
import time

_SAMPLE_SECONDS = 2
# A longer wait for the CPU makes requests time out without a fault.
_LONGEST_STALL_SECONDS = 1.5


class StallMeter(threading.Thread):
    """Measures how late the clients' process wakes up, and how long each daemon's event loop waits for a core."""

    def __init__(self, daemon_pids):
        super().__init__(daemon=True)
        self._daemon_pids, self._waited = daemon_pids, {}
        self.longest = {"clients": 0.0, "daemons": 0.0}

    def run(self):
        step = 0.25
        while True:
            for _ in range(round(_SAMPLE_SECONDS / step)):
                due = time.monotonic() + step
                time.sleep(step)
                self._note("clients", time.monotonic() - due)
            with contextlib.suppress(OSError):  # A fault has just ended a daemon.
                for pid in self._daemon_pids():
                    waited = int(pathlib.Path(f"/proc/{pid}/schedstat").read_text().split()[1]) / 1e9
                    self._note("daemons", waited - self._waited.get(pid, waited))
                    self._waited[pid] = waited

    def _note(self, subject, seconds):
        self.longest[subject] = max(self.longest[subject], round(seconds, 2))


def evidence(record):
    """The reasons for which the run must be repeated."""
    reasons = [
        f"the {subject} waited {seconds} s for the CPU"
        for subject, seconds in record["longest_stalls"].items()
        if seconds > _LONGEST_STALL_SECONDS
    ]
    calm_until = min(event["began"] for event in (*record["faults"], record["routine"]) if event)
    for name, cluster in record["clusters"].items():
        attempts = (attempt for client in cluster["clients"] for attempt in client["attempts"])
        if any(not served and record["began"] < start and end < calm_until for start, end, served in attempts):
            reasons.append(f"a client of {name} failed before the first fault")
    return reasons
