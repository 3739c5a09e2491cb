"""For tests of what a daemon with default settings notices, without the write check. They take minutes, so CI replays their recordings."""

import contextlib
import json
import os
import unittest
from collections.abc import Callable, Iterator

from support.conformance.column import repeating
from support.daemon import Daemon
from support.lab.qwlab import ask
from support.waiting import PATIENCE, until
from support.watching import Watching

deep = unittest.skipUnless(os.environ.get("QW_DEEP"), "takes minutes; tests/run deep runs it")
# Longer than the minute for which writes may wait, at the default interval of 5 s.
ROUNDS_UNTIL_A_PAGE = 18


@contextlib.contextmanager
def clients(count: int, request: Callable[[], object], period: float = 0.5) -> Iterator[None]:
    """Clients that keep sending a request, whether or not it succeeds."""

    def attempt() -> None:
        with contextlib.suppress(ask.NotReady, OSError):
            request()

    with contextlib.ExitStack() as running:
        for _ in range(count):
            running.enter_context(repeating(attempt, period))
        yield


class DefaultDaemons(Watching):
    def start_daemon(self, name: str, system: str, members: object, **keys: object) -> Daemon:
        """A daemon with the name of an earlier one continues with its storage."""
        target = {"system": system, "name": "cluster", "members": members, **keys}
        daemon: Daemon = self.watch(f"- {json.dumps(target)}\n", name=name, interval="5s")
        daemon.rounds(1)
        return daemon

    def stop_daemon(self, name: str) -> None:
        self.lab("kill", "--in-order", name)

    def await_page(self, daemon: Daemon, alert: str, mentioning: str) -> None:
        def has_paged() -> bool:
            return any(
                (found["state"], found["labels"]["severity"]) == ("firing", "critical")
                and mentioning in found["annotations"]["description"]
                for found in daemon.alerts(alert)
            )

        until(has_paged, PATIENCE, lambda: f"{alert} to page for '{mentioning}'\n{daemon.page()[:3000]}", pause=2)
