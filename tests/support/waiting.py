"""Tests wait for a state, not for a duration."""

import os
import time
from collections.abc import Callable

# Tests run side by side on a busy machine, so this only ends a test that has failed.
PATIENCE = int(os.environ.get("QW_PATIENCE") or 120)


def until(condition, seconds, what, *, pause=0.1, ignoring=()):
    """Returns the first true result of `condition`. An exception of a type in `ignoring` counts as false.

    `what` is the message for a timeout: a text, or a function that returns one."""
    deadline, ignored = time.monotonic() + seconds, ""
    while True:
        try:
            if result := condition():
                return result
        except ignoring as problem:
            ignored = f"\nlast error: {problem}"
        if time.monotonic() >= deadline:
            raise AssertionError(f"timed out after {seconds} s: {what() if callable(what) else what}{ignored}")
        time.sleep(pause)


def eventually(assertion: Callable[[], object], seconds: float = PATIENCE) -> None:
    """Calls `assertion` until it raises no AssertionError, and raises its last failure after `seconds`.

    Metrics, alerts, pages, the journal and the log show a change at different times, so a wait for one of them does
    not cover another. Do not use this for something that must never happen."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            assertion()
            return
        except AssertionError:
            if time.monotonic() >= deadline:
                raise
        time.sleep(0.1)
