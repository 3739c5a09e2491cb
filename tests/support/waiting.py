"""Tests wait for a state, not for a duration."""
import os
import time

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
