"""Programs that Debian 12 does not have, from conda-forge: fetched once by micromamba, into .cache/ of the checkout."""

import fcntl
import os
import shutil
import subprocess

from .errors import NotToBeHad

CACHE = os.path.realpath(os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "..", "..", "..", ".cache"))


def program(package, version, name):
    """The path of one program of a package."""
    prefix = os.path.join(CACHE, f"{package}-{version}")
    path = os.path.join(prefix, "bin", name)
    os.makedirs(CACHE, exist_ok=True)
    # Tests that start at once share one download, and none takes a half-installed program.
    with open(prefix + ".lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if os.access(path, os.X_OK):
            return path
        if not shutil.which("micromamba"):
            raise NotToBeHad(f"there is no {name}, and no micromamba to fetch it from conda-forge")
        done = subprocess.run(
            ["micromamba", "create", "-q", "-y", "-p", prefix, "-c", "conda-forge", f"{package}={version}"],
            capture_output=True,
            text=True,
            check=False,
        )
    if done.returncode != 0:
        raise NotToBeHad(f"{package} {version} could not be fetched: {done.stderr[-500:]}")
    return path
