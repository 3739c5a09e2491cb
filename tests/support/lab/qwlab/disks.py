"""A file system of its own for each server's data directory, which a test can fill or freeze."""

import os
import subprocess

from .command import run
from .errors import LabError

_FILLER = "lab-filler"


def create(directory, megabytes):
    image = directory + ".disk"
    run(["mkfs.ext4", "-q", "-m", "0", "-O", "^has_journal", image, f"{megabytes}M"])
    run(["mount", "-o", "loop,noatime", image, directory])
    os.remove(image)  # The loop device keeps the image until it is unmounted.
    os.rmdir(os.path.join(directory, "lost+found"))


def fill(directory):
    """Takes all free blocks. Call it again to take the blocks that a server has released."""
    _require_disk(directory)
    with open(os.path.join(directory, _FILLER), "ab") as filler:
        step = 1 << 30
        while step >= 1024:
            try:
                os.posix_fallocate(filler.fileno(), os.fstat(filler.fileno()).st_size, step)
            except OSError:
                step //= 2


def freeze(directory):
    _require_disk(directory)
    run(["fsfreeze", "--freeze", directory])


def heal(directory):
    if os.path.ismount(directory):
        subprocess.run(
            ["fsfreeze", "--unfreeze", directory], capture_output=True, check=False
        )  # It fails unless the disk is frozen.
        if os.path.exists(filler := os.path.join(directory, _FILLER)):
            os.remove(filler)


def of_lab(folder):
    data = os.path.join(folder, "data")
    return [entry.path for entry in os.scandir(data) if os.path.ismount(entry.path)] if os.path.isdir(data) else []


def remove_all(folder):
    """Call it before the servers are killed: a process that waits for a frozen disk does not end."""
    for directory in of_lab(folder):
        heal(directory)
        run(["umount", "--lazy", directory], check=False)


def _require_disk(directory):
    # fsfreeze and the filler would otherwise act on this machine's own file system.
    if not os.path.ismount(directory):
        raise LabError(f"{directory} has no disk of its own: start the cluster with `up --disk MB`")
