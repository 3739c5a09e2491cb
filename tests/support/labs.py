"""Calls the lab (lab/README.md), which starts and breaks real servers."""
import json
import os
import subprocess

from support import barrier
from support.paths import BUILD, LAB


class Unavailable(AssertionError):
    """The server cannot be installed on this machine. A test that does not catch this fails."""


def lab(folder, *words, build=BUILD):
    """Runs one command and returns its JSON output. The lab lives in `folder`, ends with this process, and takes its programs from `build`.

    A fault or a repair first waits until the daemons under test have observed the current state."""
    if words[0] in barrier.VERBS:
        barrier.wait(folder)
    done = subprocess.run([LAB, "--dir", folder, "--owner", str(os.getpid()), *words], capture_output=True, text=True, check=False,
                          env={**os.environ, "QW_BUILD_DIR": build or BUILD})
    if done.returncode != 0:
        raise (Unavailable if done.returncode == 77 else AssertionError)(f"lab {' '.join(words)}: {done.stderr}")
    return json.loads(done.stdout) if done.stdout.strip() else {}
