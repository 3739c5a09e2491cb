"""Follows the #include lines of the project's C++ files. Paths are relative to the top of the checkout."""

import functools
import os
import re

from support.paths import ROOT


@functools.cache
def text(path):
    with open(os.path.join(ROOT, path), encoding="utf-8") as file:
        return file.read()


@functools.cache
def includes(path):
    """The project's headers that a file names."""
    found = set()
    for name in re.findall(r'^\s*#\s*include "([^"]+)"', text(path), re.M):
        for candidate in (name, os.path.normpath(os.path.join(os.path.dirname(path), name))):
            if os.path.exists(os.path.join(ROOT, candidate)):
                found.add(candidate)
    return found


@functools.cache
def closure(path):
    """A file with all the project's headers that it includes, directly or not."""
    seen, waiting = set(), [path]
    while waiting:
        current = waiting.pop()
        if current not in seen:
            seen.add(current)
            waiting += includes(current)
    return seen
