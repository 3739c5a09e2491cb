"""Finds the programs that tests/packages unpacks into the cache, because their packages conflict with others."""

import os
import shutil

from .conda import CACHE
from .errors import LabError

DIRECTORY = os.path.join(CACHE, "packages", "bin")


def program(name: str) -> str:
    """Returns the path of the machine's own program, or else of the unpacked program."""
    path = shutil.which(name, path=os.pathsep.join([*os.get_exec_path(), "/usr/sbin", DIRECTORY]))
    if not path:
        raise LabError(f"{name} is not installed (tests/packages installs it)")
    return path
