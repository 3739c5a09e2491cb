"""A cgroup v1 subtree for a lab's Kubernetes nodes. It is below the caller's own cgroup, so the caller's limits still apply."""

import errno
import os
import subprocess
import sys
import time
from pathlib import Path

from .errors import LabError, NotToBeHad

_KUBELET_NEEDS = {"cpu", "cpuacct", "cpuset", "devices", "freezer", "memory", "pids"}
# By default, all nodes together would get the CPU share of one process, and starve on a busy machine.
_CPU_SHARES = 8192
_REMOVAL_SECONDS = 120


def own() -> dict[str, str]:
    """The directory of this process's cgroup in each v1 hierarchy, by the hierarchy's controllers, such as "cpu,cpuacct"."""
    mounts = []
    for line in Path("/proc/self/mountinfo").read_text(encoding="utf-8").splitlines():
        mount, _, file_system = (part.split() for part in line.partition(" - "))
        if file_system[0] == "cgroup":
            mounts.append((set(file_system[-1].split(",")), mount[3], mount[4]))
    found = {}
    for line in Path("/proc/self/cgroup").read_text(encoding="utf-8").splitlines():
        # The v2 hierarchy, "0::PATH", has no controllers here and matches no mount.
        _, controllers, path = line.split(":", 2)
        for options, root, mount_point in mounts:
            if set(controllers.split(",")) <= options and Path(path).is_relative_to(root):
                found[controllers] = str(mount_point / Path(path).relative_to(root))
    return found


def require() -> None:
    writable = {
        name for controllers, path in own().items() if os.access(path, os.W_OK) for name in controllers.split(",")
    }
    if missing := _KUBELET_NEEDS - writable:
        raise NotToBeHad(
            f"the nodes cannot be confined: there is no writable cgroup v1 hierarchy for {', '.join(sorted(missing))}"
        )


def create(name: str) -> dict[str, str]:
    """Creates the subtree, which is removed when this process ends, even if it is killed."""
    groups = {controllers: os.path.join(path, name) for controllers, path in own().items()}
    # The write end stays open for the life of this process.
    reading, _ = os.pipe()
    subprocess.Popen(
        [sys.executable, "-B", "-m", __name__, *groups.values()],
        stdin=reading,
        cwd=Path(__file__).resolve().parents[1],
        start_new_session=True,
    )
    os.close(reading)
    for group in map(Path, groups.values()):
        _make(group)
        if (group / "cpu.shares").exists():
            (group / "cpu.shares").write_text(str(_CPU_SHARES))
    return groups


def cpu_prefix(groups: dict[str, str]) -> list[str]:
    """The words that make a command run in the subtree's CPU cgroup."""
    (group,) = [path for controllers, path in groups.items() if "cpu" in controllers.split(",")]
    return ["sh", "-c", 'echo $$ >"$0/cgroup.procs" && exec "$@"', group]


def enter_new(path: str, owner: int) -> None:
    """Replaces the cgroup with an empty one that belongs to `owner`, and moves this process into it."""
    remove(path)
    group = Path(path)
    _make(group)
    for entry in (group, *group.iterdir()):
        os.chown(entry, owner, owner)
    (group / "cgroup.procs").write_text(str(os.getpid()))


def remove(path: str) -> None:
    """Removes a cgroup and its descendants, as soon as their processes have ended."""
    deadline = time.monotonic() + _REMOVAL_SECONDS
    while os.path.isdir(path):
        try:
            for directory, _, _ in os.walk(path, topdown=False):
                os.rmdir(directory)
        except OSError as problem:
            if problem.errno not in (errno.EBUSY, errno.ENOENT) or time.monotonic() > deadline:
                raise LabError(f"cannot remove the cgroup {path}: {problem}") from None
            time.sleep(0.1)


def _make(group: Path) -> None:
    group.mkdir()
    # A new cpuset is empty, and accepts no process.
    for key in ("cpuset.cpus", "cpuset.mems"):
        if (group / key).exists():
            (group / key).write_text((group.parent / key).read_text())


if __name__ == "__main__":
    sys.stdin.read()
    for argument in sys.argv[1:]:
        remove(argument)
