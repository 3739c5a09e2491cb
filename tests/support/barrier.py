"""Orders faults and repairs by what the daemons under test have observed. See lab/README.md."""

import contextlib
import contextvars
import json
import time
import urllib.parse
from collections.abc import Iterator
from pathlib import Path

from support.lab.qwlab.network import WATCHERS
from support.waiting import PATIENCE, until

# The lab's verbs that break or repair something.
VERBS = {"clock", "cont", "cut", "disk", "heal", "kill", "link", "remove", "start", "stop", "up"}

_daemons = {}  # by URL, so that a daemon replaces an earlier one at the same address
_is_suspended = contextvars.ContextVar("is_suspended", default=False)


def register(daemon) -> None:
    _daemons[daemon.url] = daemon


def wait(folder: str) -> None:
    """Waits until each daemon of the lab in `folder` has completed a probe round that began after this call."""
    if _is_suspended.get() or not _daemons:
        return
    since, addresses = time.time(), _reachable_addresses(folder)
    for daemon in list(_daemons.values()):
        if _takes_part(daemon, addresses):
            _await_round(daemon, since)


@contextlib.contextmanager
def same_step() -> Iterator[None]:
    """The faults and repairs in this block belong to the previous step, so they do not wait for a probe round."""
    token = _is_suspended.set(True)
    try:
        yield
    finally:
        _is_suspended.reset(token)


def _reachable_addresses(folder: str) -> set[str]:
    """The lab's hosts, except those that are cut off from the test or have a frozen program."""
    try:
        lab = json.loads(Path(folder, "state.json").read_text(encoding="utf-8"))
    except FileNotFoundError:
        return set()
    hosts, nodes = lab["hosts"].values(), lab["nodes"].values()
    cut_off = {host["address"] for host in hosts if WATCHERS in host["cut_from"]}
    frozen = {node["address"] for node in nodes if (node["system"], node["state"]) == ("program", "stopped")}
    return {host["address"] for host in hosts} - cut_off - frozen


def _takes_part(daemon, addresses: set[str]) -> bool:
    """A child of the test can reach every lab, so it takes part until it exits or is frozen."""
    if not daemon.process:
        return urllib.parse.urlsplit(daemon.url).hostname in addresses
    return daemon.process.poll() is None and ") T " not in Path(f"/proc/{daemon.process.pid}/stat").read_text()


def _await_round(daemon, since: float) -> None:
    def has_probed_or_exited() -> bool:
        try:
            return daemon.has_probed_since(since)
        except OSError as problem:
            if isinstance(getattr(problem, "reason", None), ConnectionRefusedError):
                return True
            raise

    until(has_probed_or_exited, PATIENCE, f"a new probe round of {daemon.url}", ignoring=OSError)
